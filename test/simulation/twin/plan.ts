/** What happens to a fleet. All of it is drawn before either side plays, so both meet the same events. */
import { mulberry32 } from "../../builders/random.ts";
import type { Work } from "../plan.ts";
import { scheduleOf } from "../takeover/cron-controller.ts";
import { BEGIN } from "../world/time.ts";
import { drawFleet, type Member } from "./fleet.ts";

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** Each pod waits so long for its image and volumes. */
export const POD_WAIT_MS = 10_000;
/** Until then, the takeovers settle. */
const FIRST_TIME = BEGIN + 5 * MINUTE;

/** Assumptions for a cluster with an autoscaler and spot nodes. Never tune them to reach the goal. */
export const RATES = {
  perRun: { "short error": 1 / 100, refusal: 1 / 500 },
  perDayOfPod: { drain: 2, preemption: 1, "lost node": 1 / 2 },
  perMonth: { deploys: 6, outages: 4 },
};
/** The shortest and the longest. Each order of magnitude between them is as likely. */
const LENGTHS = {
  error: [5_000, 10 * MINUTE],
  /** From the first run that meets a bad deploy. */
  rollback: [10 * MINUTE, 2 * HOUR],
  outage: [2 * MINUTE, 2 * HOUR],
} as const;
const LOST_NODES = [
  { how: "nodeDeleted", isOff: true },
  { how: "reboot", isOff: true },
  { how: "nodeDeleted" },
  { how: "nodeLost", deletedAfterMs: 15 * MINUTE },
] as const;

export interface Span {
  from: number;
  to: number;
}

export interface Incident {
  cause: keyof typeof RATES.perRun | keyof typeof RATES.perDayOfPod;
  /** What the first pod of the run meets. */
  first?: Pick<Work, "disruption" | "isRefused">;
  /** What each of its pods meets. */
  each?: Pick<Work, "failsUntil">;
}

export interface Run {
  job: string;
  time: number;
  /** The next scheduled time of its job. */
  next: number;
  incident?: Incident | undefined;
}

export interface Deploy extends Span {
  job: string;
  fault: "missingImage" | "failingProgram";
}

export interface Plan {
  seed: number;
  fleet: Member[];
  /** Those of each job are in order. */
  runs: Run[];
  deploys: Deploy[];
  /** Of the controller that starts the runs: the CronJob controller on one side, and the operator on the other. */
  outages: Span[];
  end: number;
}

export interface Settings {
  seed: number;
  jobs: number;
  days: number;
  rates: typeof RATES;
  /** Multiplies each rate. */
  roughness: number;
}

type Random = () => number;

const oneOf = <T>(all: readonly T[], random: Random): T => all[Math.floor(random() * all.length)]!;
const lengthIn = ([least, most]: readonly [number, number], random: Random): number =>
  Math.round(least * (most / least) ** random());

export function drawPlan(settings: Settings): Plan {
  const { seed, jobs, days, rates, roughness } = settings;
  const random = mulberry32(seed);
  const fleet = drawFleet(jobs, random);
  const end = FIRST_TIME + days * DAY;
  const runs = fleet.flatMap((member) =>
    runsOf(member, end).map((run) => ({
      ...run,
      incident: drawIncident(member, run.time, settings, random),
    })),
  );
  const times = (perMonth: number) => ({ length: Math.round((perMonth * roughness * days) / 30) });
  const ofJobs = [...Map.groupBy(runs, ({ job }) => job).values()];
  const deploys = Array.from(times(rates.perMonth.deploys), (_, i): Deploy => {
    const { job, time } = oneOf(oneOf(ofJobs, random), random);
    const fault = i % 2 === 0 ? "missingImage" : "failingProgram";
    return { job, fault, from: time - MINUTE, to: time + lengthIn(LENGTHS.rollback, random) };
  });
  const outages = Array.from(times(rates.perMonth.outages), () => {
    const from = FIRST_TIME + Math.floor(random() * days * DAY);
    return { from, to: from + lengthIn(LENGTHS.outage, random) };
  });
  return {
    seed,
    fleet,
    runs,
    deploys: apart(deploys, (a, b) => a.job === b.job),
    outages: apart(outages, () => true),
    end,
  };
}

export const overlaps = (a: Span, b: Span): boolean => a.from <= b.to && b.from <= a.to;

/** Leaves out each span that overlaps a rival which was drawn before it. */
const apart = <T extends Span>(all: T[], areRivals: (a: T, b: T) => boolean): T[] =>
  all.filter((a, i) => !all.slice(0, i).some((b) => areRivals(a, b) && overlaps(a, b)));

function runsOf({ name: job, spec }: Member, end: number): Run[] {
  const schedule = scheduleOf(spec);
  const runs: Run[] = [];
  for (let time = schedule.next(FIRST_TIME)!; time < end; time = runs.at(-1)!.next)
    runs.push({ job, time, next: schedule.next(time)! });
  return runs;
}

/** A run meets at most one. */
function drawIncident(
  { lastsMs }: Member,
  time: number,
  { rates, roughness }: Settings,
  random: Random,
): Incident | undefined {
  const podMs = POD_WAIT_MS + lastsMs;
  const happens = (chance: number): boolean => random() < chance * roughness;
  for (const cause of ["drain", "preemption"] as const) {
    if (happens((rates.perDayOfPod[cause] * podMs) / DAY))
      return {
        cause,
        first: { disruption: { how: cause, afterMs: Math.floor(random() * podMs) } },
      };
  }
  if (happens((rates.perDayOfPod["lost node"] * lastsMs) / DAY)) {
    const disruption = {
      ...oneOf(LOST_NODES, random),
      afterMs: POD_WAIT_MS + Math.floor(random() * lastsMs),
    };
    return { cause: "lost node", first: { disruption } };
  }
  if (happens(rates.perRun.refusal)) return { cause: "refusal", first: { isRefused: true } };
  if (!happens(rates.perRun["short error"])) return undefined;
  const failsUntil = time + POD_WAIT_MS + lengthIn(LENGTHS.error, random);
  return { cause: "short error", each: { failsUntil } };
}
