/** Plans of jobs that work together. Their schedules end, so each run that is to start has started when the history is over. */
import { faultsOf } from "../draw.ts";
import { COMMANDS, FIELDS, OTHERS, type Generator } from "../features.ts";
import { fleetPlanOf, type FleetPlan } from "../fleet/plan.ts";
import { RECOVERY_MS, STEP_MS } from "../judge/faults.ts";
import type { Rules } from "../judge/seen.ts";
import {
  diceOf,
  endOf,
  type Dice,
  type Frame,
  type JobPlan,
  type Plan,
  type Step,
} from "../plan.ts";
import { withDisruptions } from "./disruptions.ts";
import rare from "./rare.json" with { type: "json" };

export const COORDINATION_RARE = rare as unknown as Record<string, Plan>;

function jobOf(
  { pick, chance, between }: Dice,
  name: string,
  every: number,
  more: Partial<Rules>,
): JobPlan {
  const policy = pick<Rules["policy"]>(
    "Forbid",
    "Forbid",
    "Queue",
    "Queue",
    "Allow",
    "Skip",
    "Replace",
  );
  const catchUp = policy === "Queue" || (policy !== "Replace" && chance(0.3)) ? "All" : "Latest";
  const rules: Rules = {
    policy,
    catchUp,
    onResume: "CatchUp",
    ...(chance(0.3) && { maxActive: pick(1, 2, 2, 3) }),
    ...(chance(0.4) && { retry: { limit: pick(1, 2, 3), delaySeconds: pick(1, 3, 5) } }),
    ...(chance(0.1) && { ttlSeconds: pick(0, 30) }),
    ...more,
  };
  const fails = pick(0, 0.2, 0.5);
  const work = Array.from({ length: 5 }, () => ({
    lastsMs: pick(
      between(100, 3_000),
      between(100, 3_000),
      between(1_000, 12_000),
      between(8_000, 2_000 * every),
    ),
    stopsMs: pick(100, between(100, 6_000)),
    fails: chance(fails),
  }));
  return { name, every, rules, work };
}

/** Some jobs need a second semaphore or a mutex, in any order. A few give a larger number. */
function locksOf({ chance }: Dice, slots: number): Partial<Rules> {
  const semaphores = [{ name: "db", slots: chance(0.05) ? slots + 1 : slots }];
  if (chance(0.25)) semaphores.splice(chance(0.5) ? 0 : 1, 0, { name: "api", slots: 2 });
  return { semaphores, ...(chance(0.2) && { mutexes: ["books"] }) };
}

function pool(dice: Dice, every: number): JobPlan[] {
  const slots = dice.pick(1, 1, 2, 2, 2, 3);
  return Array.from({ length: slots + dice.pick(1, 1, 1, 2) }, (_, i) =>
    jobOf(dice, `job${i}`, dice.pick(every, every, 30), locksOf(dice, slots)),
  );
}

/** Most jobs also wait for one mutex, and a run of each outlasts its interval. */
function crowdedPool(dice: Dice): JobPlan[] {
  const { pick, chance, between } = dice;
  const semaphores = [{ name: "db", slots: pick(2, 3, 3) }];
  return Array.from({ length: 4 }, (_, i) => {
    const locks = { semaphores, ...(i < 3 && chance(0.8) && { mutexes: ["books"] }) };
    const job = jobOf(dice, `job${i}`, pick(10, 15), locks);
    job.work[0]!.lastsMs = between(10_000, 35_000);
    return job;
  });
}

function pipeline(dice: Dice, every: number, isLong: boolean): JobPlan[] {
  const { pick, chance } = dice;
  const after = (names: string[]): Partial<Rules> => ({
    after: names.map((name) => ({ name, ...(chance(0.6) && { waitSeconds: pick(0, 20) }) })),
  });
  const times = isLong ? undefined : pick<Rules["times"]>(...Array<undefined>(6), "manual", "at");
  const first = jobOf(dice, "import", every, times ? { times } : {});
  first.isInterval = times === undefined && chance(0.2);
  const slots = pick(0, 1, 1, 2);
  const reports = Array.from({ length: pick(1, 1, 1, 2, 3) }, (_, i) => {
    const own = times === undefined && chance(0.25);
    return jobOf(dice, `report${i}`, own ? pick(15, 20, 30) : every, {
      ...after(["import"]),
      ...(!own && { times: "after" }),
      ...(slots > 0 && locksOf(dice, slots)),
    });
  });
  const names = reports.filter(({ rules }) => rules.times === "after").map(({ name }) => name);
  const hasLast = names.length > 0 && chance(0.4);
  const last = hasLast ? [jobOf(dice, "summary", every, { ...after(names), times: "after" })] : [];
  return [first, ...reports, ...last];
}

/** The first job outlasts two of its times. The last one has its own schedule, and follows it directly or through another. */
function afterSlowJob(dice: Dice): JobPlan[] {
  const { pick, chance, between } = dice;
  const first = jobOf(dice, "import", 10, {});
  first.work[0]!.lastsMs = between(21_000, 33_000);
  const steps = chance(0.4)
    ? [jobOf(dice, "report", 10, { after: [{ name: "import" }], times: "after" })]
    : [];
  const after = [{ name: steps[0]?.name ?? "import", ...(chance(0.5) && { waitSeconds: 20 }) }];
  return [first, ...steps, jobOf(dice, "summary", pick(20, 20, 30), { after })];
}

function afterManualJobs(dice: Dice): JobPlan[] {
  const parents = ["left", "right"].map((name) => jobOf(dice, name, 15, { times: "manual" }));
  if (dice.chance(0.6)) for (const work of parents.flatMap((job) => job.work)) work.fails = false;
  const after = parents.map(({ name }) => ({ name }));
  return [...parents, jobOf(dice, "summary", 15, { after, times: "after" })];
}

/** Each round triggers all manual jobs, in any order. Some rounds begin within one second. */
function triggersOf({ jobs, pick, chance, between, moment }: Frame): Step[] {
  const manual = jobs.flatMap(({ rules }, job) => (rules.times === "manual" ? [job] : []));
  if (manual.length === 0) return [];
  const burstAt = chance(0.4) ? moment() : undefined;
  const rounds = Array.from({ length: pick(1, 2, 3, 4) }, (_, round) =>
    burstAt === undefined ? moment() : burstAt + 150 * round,
  );
  return manual.flatMap((job) => {
    const delayMs = pick(0, between(0, 3_000));
    return rounds.map((at): Step => ({
      do: "trigger",
      at: at + delayMs,
      job,
      beside: false,
      by: "command",
    }));
  });
}

function jobsOf(seed: number, dice: Dice, every: number): JobPlan[] {
  if (seed % 20 === 0) return crowdedPool(dice);
  if (dice.chance(0.35)) return pool(dice, every);
  if (dice.chance(0.7)) return pipeline(dice, every, false);
  return dice.pick(afterSlowJob, afterManualJobs)(dice);
}

const ACTS = [
  FIELDS.suspend,
  COMMANDS["trigger"],
  COMMANDS["trigger --override"],
  COMMANDS["stop"],
  COMMANDS["retry"],
  COMMANDS["backfill"],
  COMMANDS["suspend --cluster"],
  OTHERS["kubectl edit schedule"],
  OTHERS["kubectl edit schedule"],
  OTHERS["kubectl delete job"],
  OTHERS["kubectl delete ledger"],
  OTHERS["kubectl replace --force"],
] as Generator[];

function actsOf(frame: Frame): Step[] {
  const { jobs, pick, chance, between, moment } = frame;
  const acts = Array.from({ length: pick(0, 1, 1, 2, 3) }, () => {
    const job = chance(0.4) ? 0 : between(0, jobs.length - 1);
    const hasSchedule = jobs[job]!.rules.times === undefined;
    const { steps = [] } = pick(...ACTS)(frame);
    return steps
      .filter((step) => hasSchedule || step.do !== "editSchedule")
      .map((step) => ({ ...step, job }));
  });
  const [at, slots] = [moment(), pick(1, 2, 4)];
  const edits = jobs.flatMap(({ rules }, job): Step[] =>
    rules.semaphores ? [{ do: "editSlots", at, job, slots }] : [],
  );
  return [...acts.flat(), ...(chance(0.15) ? edits : []), ...triggersOf(frame)];
}

/** Of the four fields, a fleet allows only maxActiveRuns. */
function inFleet(seed: number, { pick }: Dice): FleetPlan {
  const plan = fleetPlanOf(seed);
  const { rules } = plan.jobs[0]!;
  const policy = rules.policy === "Skip" || rules.policy === "Replace" ? "Forbid" : rules.policy;
  Object.assign(rules, { policy, maxActive: pick(2, 3) });
  return plan;
}

export function coordinationPlanOf(seed: number): Plan | FleetPlan {
  const dice = diceOf(seed + 0x40000000);
  const { pick, chance, between } = dice;
  if (chance(0.01)) return inFleet(seed, dice);
  // More runs than a ledger remembers pass while the job after them is suspended.
  const isLong = chance(0.01);
  const every = isLong ? 10 : pick(15, 20, 20, 30);
  const spanMs = every * 1000 * (isLong ? 15 : 2) + 5_000;
  const jobs = isLong ? pipeline(dice, every, true) : jobsOf(seed, dice, every);
  const isOneCrash = chance(0.3);
  const replicas = isOneCrash ? 2 : pick(1, 1, 2, 2, 2, 3);
  const focus = every * 1000 * between(1, Math.floor(spanMs / every / 1000));
  function moment(): number {
    const near = focus + pick(between(-5_000, 0), between(-60, 60), between(0, 15_000));
    return Math.max(2_000, chance(0.6) ? near : between(2_000, spanMs + 10_000));
  }
  const frame = { ...dice, replicas, jobs, spanMs, intervals: [10, 15, 20, 30], moment };
  const faults = faultsOf(frame, isOneCrash);
  const pause: Step[] = [
    { do: "suspend", at: 3_000, job: 1 },
    { do: "resume", at: spanMs, job: 1 },
  ];
  const steps = [...faults, ...actsOf(frame), ...(isLong ? pause : [])].sort((a, b) => a.at - b.at);
  const lastsMs = Math.max(spanMs, ...steps.map(endOf)) + 1;
  // After the recovery, each schedule has at least one more time.
  const isHarmless = faults.length === 0 || isOneCrash;
  const calmMs = lastsMs + (isHarmless ? 0 : RECOVERY_MS + STEP_MS);
  const offBeat = (ms: number): number => ms - (ms % 5_000) + 8_000;
  const notAfterMs = offBeat(isHarmless ? calmMs : calmMs + 25_000);
  for (const job of jobs.filter(({ rules }) => rules.times === undefined)) {
    job.notAfterMs = notAfterMs;
    // That saves runs which would show nothing new.
    if (!isHarmless)
      job.excludesMs = [
        offBeat(spanMs + 10_000),
        offBeat(Math.max(spanMs + 15_000, calmMs - 5_000)),
      ];
  }
  return withDisruptions({
    seed,
    replicas,
    jobs,
    steps,
    lastsMs,
    endsMs: notAfterMs + STEP_MS,
    isCoordinated: true,
  });
}
