/** A team's pipelines, and the incidents of its quarter. An incident draws its details when it happens, from what people see then. */
import { RESTORES } from "./restores.ts";
import { diceOf, type Dice } from "../plan.ts";
import { BEGIN } from "../world/time.ts";
import { BY_HAND } from "./by-hand.ts";
import { COMBINATIONS, COMBINATIONS_OF_DATES } from "./combinations.ts";
import { INCIDENTS, OF_PERIODS, type Incident } from "./incidents.ts";
import rare from "./rare.json" with { type: "json" };
import {
  dateOf,
  DAY,
  HOUR,
  HOURS,
  timesIn,
  ZONES,
  type Cadence,
  type Timetable,
} from "./timetable.ts";
import { DATES_BY_HAND } from "./dates/by-hand.ts";
import { OF_DATES } from "./dates/incidents.ts";
import { POLICIES, type Policy } from "./dates/policies.ts";
import { LOSSES } from "./losses.ts";

export const ALL_INCIDENTS = {
  ...INCIDENTS,
  ...OF_DATES,
  ...BY_HAND,
  ...DATES_BY_HAND,
  ...RESTORES,
  ...COMBINATIONS,
};

export interface TeamJob {
  name: string;
  /** Without one, it inherits the times of the first job in `after`. */
  timetable?: Timetable;
  after: { name: string; require?: "All"; waitSeconds?: number }[];
  /** `spec.retry.limit` */
  tries: number;
  /** It has the default policies in place of `Queue`, so it drops all late times but the newest. */
  hasDefaults?: boolean;
  /** It has taken over a CronJob, which has its schedule and its template. */
  isReference?: boolean;
  /** Its program books its date, and its manifest has this policy. */
  dates?: Policy;
  /** Its template passes the period as arguments, so its program books nothing without one. */
  namesPeriod?: boolean;
}

export interface Pipeline {
  /** Each job stands behind those that it follows. */
  jobs: TeamJob[];
  from: number;
  to: number;
}

export interface QuarterStep {
  /** Steps of the same moment follow each other. */
  at: number;
  /** The name of its first job. */
  pipeline: string;
  incident: keyof typeof ALL_INCIDENTS;
  seed: number;
}

export interface QuarterPlan {
  seed: number;
  /** The share of the runs that fail. */
  failures: number;
  pipelines: Pipeline[];
  steps: QuarterStep[];
}

/** People begin work between two scheduled times. */
const FIRST = BEGIN + HOUR / 12;
const QUARTER_DAYS = 90;
/** Days of the quarter on which a month begins or clocks change. */
const TURNS = [18, 46, 59, 73, 77, 80];

/** For each job, those that it follows. `close` and `audit` have the times of a second schedule. */
const SHAPES: Record<string, string[]>[] = [
  { load: [] },
  { load: [], mail: ["load"] },
  { load: [], mail: ["load"] },
  { load: [], rate: ["load"], mail: ["rate"] },
  { load: [], close: ["load"] },
  { load: [], rate: ["load"], close: ["rate"] },
  { load: [], close: ["load"], audit: ["close"] },
  { load: [], rate: ["load"], tax: ["load"], mail: ["rate", "tax"] },
];

function jobsOf(
  { pick, chance }: Dice,
  shape: Record<string, string[]>,
  first: Cadence,
  second: Cadence,
): TeamJob[] {
  return Object.entries(shape).map(([name, before]) => ({
    name,
    ...((before.length === 0 || name === "close") && {
      timetable: {
        cadence: name === "close" ? second : first,
        hour: pick(...HOURS),
        zone: pick(...ZONES),
        holidays: chance(0.4) ? [] : undefined,
      },
    }),
    after: before.map((upstream) => ({
      name: upstream,
      ...(name === "close" && chance(0.6) && { require: "All" as const }),
      ...(chance(0.3) && { waitSeconds: 0 }),
    })),
    tries: pick(0, 0, 1, 2),
    ...(before.length === 0 && chance(0.2) && { hasDefaults: true }),
  }));
}

/** Runs cost most of the CPU time, so frequent jobs live only for a part of the quarter. */
function pipelineOf(dice: Dice, shape: Record<string, string[]>, isDaily: boolean): Pipeline {
  const { pick, between } = dice;
  if (!isDaily) {
    const jobs = jobsOf(dice, shape, pick("monthly", "halfMonthly"), "monthly");
    return { jobs, from: FIRST, to: FIRST + QUARTER_DAYS * DAY };
  }
  const second = pick<Cadence>("daily", "weekly", "weekly", "monthly");
  const jobs = jobsOf(dice, shape, pick("daily", "daily", "weekdays"), second);
  const from = FIRST + (pick(...TURNS) - between(2, 4)) * DAY;
  return { jobs, from, to: from + between(6, 9) * DAY };
}

/** It lives as long as the daily pipeline. */
function datedPipelineOf({ pick, chance }: Dice, { from, to }: Pipeline): Pipeline {
  const job: TeamJob = {
    name: "bill",
    timetable: { cadence: pick("daily", "weekdays"), hour: pick(...HOURS), zone: pick(...ZONES) },
    after: [],
    tries: pick(0, 0, 1),
    dates: pick("defaults", ...(Object.keys(POLICIES) as Policy[])),
    ...(chance(0.3) && { isReference: true }),
  };
  return { jobs: [job], from, to };
}

/** A calendar begins with some of the job's own days, so that there are holidays to remove. */
function withHolidays({ chance }: Dice, pipeline: Pipeline): Pipeline {
  const jobs = pipeline.jobs.map((job) => {
    const { timetable } = job;
    if (timetable?.holidays === undefined) return job;
    const holidays = timesIn(timetable, pipeline.from, pipeline.to)
      .filter(() => chance(0.25))
      .map((time) => dateOf(timetable.zone, time));
    return { ...job, timetable: { ...timetable, holidays } };
  });
  return { ...pipeline, jobs };
}

function stepsOf(
  { pick, between, chance }: Dice,
  { jobs, from, to }: Pipeline,
  days: number,
  incidents: object = INCIDENTS,
): QuarterStep[] {
  const hours = (to - from) / HOUR;
  /** On some days a scheduled time comes while people work. */
  function moment(): number {
    const at = from + between(hours / 4, hours - 1) * HOUR;
    const [due] = timesIn(jobs[0]!.timetable!, at, to - HOUR);
    return due !== undefined && chance(0.25) ? due - between(2_000, 60_000) : at;
  }
  return Array.from({ length: days }, moment).flatMap((at) =>
    Array.from({ length: between(1, 3) }, () => ({
      at,
      pipeline: jobs[0]!.name,
      incident: pick(...(Object.keys(incidents) as Incident[])),
      seed: between(1, 1e9),
    })),
  );
}

/** An incident of several nights must begin early. */
function firstThirdOf(pipeline: Pipeline): Pipeline {
  const { from, to } = pipeline;
  return { ...pipeline, to: from + (to - from) / 3 };
}

export function quarterPlanOf(seed: number): QuarterPlan {
  const dice = diceOf(seed);
  const isDaily = dice.chance(0.6);
  const pipelines = [
    pipelineOf(dice, dice.pick(...SHAPES), isDaily),
    pipelineOf(dice, { fees: [] }, !isDaily),
  ].map((pipeline) => withHolidays(dice, pipeline));
  const steps = pipelines.flatMap((one, index) => stepsOf(dice, one, index === 0 ? 3 : 1));
  const failures = dice.pick(0.1, 0.25, 0.4);
  steps.push(...stepsOf(dice, pipelines[0]!, 1, OF_PERIODS));
  const { repairByHand } = INCIDENTS;
  steps.push(stepsOf(dice, pipelines[0]!, 1, { repairByHand })[0]!);
  for (const { jobs } of pipelines) if (dice.chance(0.4)) jobs[0]!.isReference = true;
  for (const [incident, act] of Object.entries(LOSSES))
    steps.push(stepsOf(dice, dice.pick(pipelines[0]!, ...pipelines), 1, { [incident]: act })[0]!);
  const dated = datedPipelineOf(dice, pipelines[isDaily ? 0 : 1]!);
  pipelines.push(dated);
  steps.push(...stepsOf(dice, dated, 3, OF_DATES));
  for (const job of pipelines.flatMap(({ jobs }) => jobs))
    if (!job.dates && !job.hasDefaults && dice.chance(0.3)) job.namesPeriod = true;
  steps.push(stepsOf(dice, pipelines[0]!, 1, BY_HAND)[0]!);
  steps.push(stepsOf(dice, dice.pick(pipelines[0]!, pipelines[1]!), 1, BY_HAND)[0]!);
  steps.push(stepsOf(dice, dated, 1, DATES_BY_HAND)[0]!);
  const { retryAndWait } = BY_HAND;
  if (pipelines[0]!.jobs.length > 1 && dice.chance(0.4))
    steps.push(stepsOf(dice, pipelines[0]!, 1, { retryAndWait })[0]!);
  steps.push(stepsOf(dice, dice.pick(pipelines[0]!, ...pipelines), 1, RESTORES)[0]!);
  for (const job of pipelines[0]!.jobs.slice(1))
    if (!job.namesPeriod && dice.chance(0.2)) job.hasDefaults = true;
  if (dice.chance(0.5)) {
    const dates = dice.pick<Policy>("defaults", "Queue");
    dated.jobs.push({ name: "sum", after: [{ name: "bill" }], tries: 0, dates });
  }
  steps.push(stepsOf(dice, firstThirdOf(pipelines[0]!), 1, COMBINATIONS)[0]!);
  steps.push(stepsOf(dice, firstThirdOf(dated), 1, COMBINATIONS_OF_DATES)[0]!);
  return { seed, failures, pipelines, steps: steps.toSorted((a, b) => a.at - b.at) };
}

export const QUARTER_RARE = rare as Record<string, QuarterPlan>;

export function* smallerQuarter(plan: QuarterPlan): Iterable<QuarterPlan> {
  const { pipelines, steps } = plan;
  for (const [i, { jobs }] of pipelines.entries()) {
    const others = steps.filter(({ pipeline }) => pipeline !== jobs[0]!.name);
    yield { ...plan, pipelines: pipelines.toSpliced(i, 1), steps: others };
  }
  for (let i = steps.length - 1; i >= 0; i--) yield { ...plan, steps: steps.toSpliced(i, 1) };
  if (plan.failures > 0) yield { ...plan, failures: 0 };
  for (const [i, one] of pipelines.entries()) {
    if (one.jobs.length > 1)
      yield { ...plan, pipelines: pipelines.with(i, { ...one, jobs: one.jobs.slice(0, -1) }) };
    const to = (steps.at(-1)?.at ?? one.from) + HOUR;
    if (one.from < to && to < one.to)
      yield { ...plan, pipelines: pipelines.with(i, { ...one, to }) };
  }
}
