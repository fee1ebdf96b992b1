/** The plan of a CronJob that is taken over: what people do with the two objects, and what breaks. */
import type { CronJob } from "../../../src/api/cron-job.ts";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { crashOf, diceOf, disturbanceOf, endOf, restoreOf } from "../plan.ts";
import type { Crash, Disturbance, Frame, Restore, Work } from "../plan.ts";

export interface TakeoverPlan {
  seed: number;
  replicas: number;
  hasPolicy: boolean;
  /** The rest at the end of the history lasts at least so long. */
  lingersMs?: number;
  /** Two clusters and a witness. */
  isFleet?: boolean;
  /** How far the cache of the CronJob controller is behind, when nothing is wrong. */
  lagMs: number;
  /** Each CronJob begins with this. */
  cronJob: Omit<CronJob["spec"], "jobTemplate">;
  /** And each reference with this. */
  own: Partial<LockedCronJobSpec>;
  /** As from Kubernetes 1.37: the controller notes its CronJob's Job that has the name of its own. Before, it fails and backs off. */
  findsJobs?: boolean;
  /** cronJobRef.fallback. */
  fallsBack?: boolean;
  /** Jobs are deleted at their end, so their names protect nothing. */
  jobsVanish: boolean;
  work: Work[];
  steps: TakeoverStep[];
  lastsMs: number;
  /** Default: that of all histories. */
  begin?: string;
  expected?: Expected;
}

/** Of a fixed plan. It takes the place of the rules for times that are lost or late. */
export interface Expected {
  /** Each Job, as "hh:mm:ss cronjob" or "hh:mm:ss operator" with its scheduled time in UTC. */
  runs?: string[];
  /** So many times are recorded as missed. Default: any number. */
  missed?: number;
  /** The reason of Ready at the end, in the newest LockedCronJob. */
  ready?: string;
  /** How often the operator sends these requests. */
  requests?: Record<string, number>;
}

export type TakeoverStep = { site?: number } & (Act | Trouble | Crash | Disturbance | Restore);

/** `name` is a LockedCronJob, and `to` a CronJob. Both are "payout" by default. */
export type Act = { at: number; name?: string; to?: string } & (
  | { do: "deploy"; suspend?: boolean; ranAt?: number }
  | { do: "editSchedule"; schedule: string }
  /** `replace` removes the annotations. `applyExport` puts back those of a minute ago. */
  | { do: "replace" | "applyExport" }
  | { do: "editImage" | "suspendCronJob" | "resumeCronJob" | "deleteCronJob" }
  | { do: "refer" | "suspend" | "resume" | "delete" | "byHand" | "uninstall" }
  /** `giveBack` and `copy` do what `lockedcron migrate` does. `namesake` has a template, and no mark. */
  | { do: "giveBack" | "copy" | "namesake" }
);

/** `outage`: no replica runs. `lag`: the CronJob controller hears of nothing. */
export interface Trouble {
  do: "outage" | "lag";
  at: number;
  forMs: number;
}

const MINUTE = 60_000;
const SCHEDULES = ["* * * * *", "*/2 * * * *", "1-59/2 * * * *", "*/3 * * * *"];
/** docs/design/extensions.md#takeovers names 10 s as the limit without the policy. */
const LONGEST_LAG_MS = 7_000;

export function takeoverPlanOf(seed: number): TakeoverPlan {
  const dice = diceOf(seed + 0x5eed);
  const { pick, chance, between } = dice;
  const isFleet = chance(0.1);
  const hasPolicy = isFleet || chance(0.7);
  const replicas = isFleet ? 1 : pick(1, 2, 2, 3);
  const spanMs = 4 * MINUTE;
  const focus = MINUTE * pick(2, 2, 3);
  const near = (): number =>
    pick(between(-25_000, 0), between(-2_500, 400), between(-60, 250), between(0, 15_000));
  const moment = (): number => (chance(0.7) ? focus + near() : between(MINUTE, spanMs));
  const frame = { ...dice, replicas, jobs: [], spanMs: 90_000, intervals: [], moment, hasPolicy };
  const some = (count: number, draw: () => TakeoverStep[]) =>
    Array.from({ length: count }, draw).flat();
  const start = chance(0.4) ? moment() : between(1_000, MINUTE + 30_000);
  const isCopy = hasPolicy && !isFleet && chance(0.12);
  const steps = isFleet
    ? [...fleetOf(frame, start), ...some(pick(0, 0, 1), () => faultOf(frame))]
    : [
        { do: "deploy", at: isCopy || chance(0.85) ? 500 : later(frame, start) } as const,
        ...(isCopy
          ? copyOf(frame, start)
          : [{ do: "refer", at: start, name: pick("payout", "payout", "pay") } as const]),
        ...some(pick(0, 0, 1, 1, 2), () => faultOf(frame)),
      ];
  const { name = "payout" } = (steps.find((step) => step.do === "refer") as Act) ?? {};
  if (!isFleet && !isCopy) steps.push(...some(pick(0, 1, 1, 2, 3), () => actsOf(frame, name)));
  if (!isFleet && !isCopy && chance(0.05))
    steps.push({ ...restoreOf(frame, []), wipesRedis: false, declared: false });
  const work = Array.from({ length: 4 }, () => ({
    lastsMs: pick(
      between(100, 3_000),
      between(100, 3_000),
      between(3_000, 20_000),
      between(20_000, 100_000),
    ),
    stopsMs: pick(100, 1_500),
    fails: chance(0.1),
  }));
  return {
    seed,
    replicas,
    hasPolicy,
    isFleet,
    lagMs: pick(3, 3, 30, 400, 2_000),
    cronJob: {
      schedule: pick("* * * * *", ...SCHEDULES.slice(0, 2)),
      concurrencyPolicy: pick("Forbid", "Forbid", "Allow", "Replace"),
      ...(chance(0.15) && { startingDeadlineSeconds: pick(15, 100) }),
      ...(chance(0.1) && { successfulJobsHistoryLimit: 0 }),
    },
    own: chance(0.15) ? { concurrencyPolicy: "Queue" } : {},
    fallsBack: chance(0.6),
    findsJobs: chance(0.5),
    jobsVanish: chance(0.5),
    work,
    steps: steps.sort((a, b) => a.at - b.at),
    lastsMs: Math.max(...steps.map(endOfStep)),
  };
}

const endOfStep = (step: TakeoverStep): number =>
  step.do === "restore" || "backMs" in step
    ? endOf(step)
    : step.at + ("forMs" in step ? step.forMs : 0) + ("delayMs" in step ? (step.delayMs ?? 0) : 0);

type Setting = Frame & { hasPolicy: boolean };

const later = ({ pick, between }: Frame, at: number): number =>
  at + pick(between(5, 1_000), between(1_000, 25_000), between(25_000, 130_000));

function faultOf(f: Setting): TakeoverStep[] {
  const { pick, chance, between, moment } = f;
  const step = disturbanceOf(f);
  const only = pick("cronjobs", "cronjobs", "takeovers", "jobs", "ledgers", "lockedcronjobs");
  const crash = crashOf(f);
  const point = pick("write cronjobs", "write takeovers");
  if (crash.do === "kill" && crash.point !== undefined && chance(0.4)) {
    // No replica comes back soon from a crash in a launch.
    return [{ ...crash, backMs: between(40_000, 150_000) }];
  }
  return [
    pick<TakeoverStep>(
      crash.point !== undefined && chance(0.5) ? { ...crash, point } : crash,
      step.only === undefined ? step : { ...step, only },
      {
        do: "oldWatches",
        at: moment(),
        forMs: between(1_000, 80_000),
        only,
        ...(chance(0.5) && { slot: 0 }),
      },
      { do: "outage", at: moment(), forMs: pick(between(1_000, 40_000), between(40_000, 150_000)) },
      { do: "lag", at: moment(), forMs: between(500, f.hasPolicy ? 70_000 : LONGEST_LAG_MS) },
    ),
  ];
}

function actsOf(f: Frame, name: string): Act[] {
  const at = f.moment();
  const [now, then] = [at, later(f, at)].map((moment) => ({ at: moment, name })) as [Act, Act];
  const both = (first: Act["do"], second: Act["do"]) =>
    [
      { ...now, do: first },
      { ...then, do: second },
    ] as Act[];
  const second = { at: f.between(1_000, at), do: "refer", name: "second" } as const;
  return f.pick<Act[]>(
    [{ at, do: "editImage" }],
    [{ at, do: "editSchedule", schedule: f.pick(...SCHEDULES) }],
    [{ at, do: f.pick("replace", "replace", "applyExport") }],
    [{ at, do: "byHand" }],
    both("suspendCronJob", "resumeCronJob"),
    both("suspend", "resume"),
    both("deleteCronJob", "deploy").slice(0, f.pick(1, 2, 2, 2)),
    both("delete", "refer").slice(0, f.pick(1, 2)),
    both("giveBack", "refer").slice(0, f.pick(1, 1, 2)),
    [second, { at, name, do: f.pick("delete", "giveBack") } as const].slice(0, f.pick(1, 2, 2)),
    [
      { at: 600, do: "deploy", to: "other" },
      { at, name, do: "refer", to: "other" },
      { ...then, do: "refer" } as const,
      // With the name of the first CronJob, their Jobs would be in each other's way.
    ].slice(0, name === "payout" ? 1 : f.pick(2, 3)) as Act[],
    [{ at, do: "uninstall" }],
  );
}

/** A deploy resumes the CronJob. Then its team may follow the advice of the status. */
function copyOf(f: Frame, at: number): Act[] {
  const resumed = later(f, at + 15_000);
  const steps: Act[] = [
    { at, do: "copy" },
    { at: resumed, do: "resumeCronJob" },
    { at: later(f, resumed), do: "refer" },
  ];
  return steps.slice(0, f.pick(2, 3));
}

/** The CronJob runs in the first cluster. The second one is new, runs it too, or has stood by. */
function fleetOf(f: Frame, at: number): TakeoverStep[] {
  const [on, first] = [{ site: 1, at: later(f, at) }, f.pick(0, 0, 1)];
  const refer = (site: number) => ({ site, do: "refer", at: site === first ? at : on.at }) as const;
  const second = f.pick<TakeoverStep[]>(
    [
      { site: 0, do: "refer", at },
      { ...on, do: "refer" },
      { ...on, do: "deploy", at: f.pick(on.at, later(f, on.at)) },
    ],
    [{ site: 1, do: "deploy", at: 500 }, refer(0), refer(1)],
    [
      { site: 1, do: "deploy", at: 500, suspend: true, ranAt: f.pick(-MINUTE, -60 * MINUTE) },
      refer(0),
      refer(1),
      { site: 1, do: "resumeCronJob", at: later(f, on.at + 1_500) },
    ],
  );
  const rolledOut = later(f, on.at);
  const edit = { do: "editSchedule", schedule: f.pick(...SCHEDULES) } as const;
  const edits = [0, 1].map((site) => ({ ...edit, site, at: later(f, rolledOut) }));
  const there = {
    site: f.pick(0, 1),
    at: Math.max(...second.map((step) => step.at)) + f.between(15_000, 90_000),
  };
  const both = (one: Act["do"], other: Act["do"]) =>
    [
      { ...there, do: one },
      { ...there, do: other, at: later(f, there.at) },
    ] as TakeoverStep[];
  const errand = f.pick<TakeoverStep[]>(
    [],
    edits,
    both("suspendCronJob", "resumeCronJob"),
    both("deleteCronJob", "deploy"),
    both("replace", "editImage"),
    [{ ...there, do: "outage", forMs: f.between(5_000, 100_000) }],
  );
  return [{ do: "deploy", at: 500 }, ...second, ...errand];
}

export function* smallerTakeover(plan: TakeoverPlan): Iterable<TakeoverPlan> {
  const { steps, replicas, work } = plan;
  for (const [i, step] of steps.entries()) {
    const isNeeded = plan.isFleet === true && ["deploy", "refer", "editSchedule"].includes(step.do);
    if (!isNeeded) yield { ...plan, steps: steps.toSpliced(i, 1) };
  }
  if (replicas > 1 && !steps.some((step) => "slot" in step && step.slot === replicas - 1)) {
    yield { ...plan, replicas: replicas - 1 };
  }
  if (work.length > 1) yield { ...plan, work: [{ lastsMs: 1_000, stopsMs: 100, fails: false }] };
}
