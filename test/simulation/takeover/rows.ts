/** Fixed plans of CronJobs that are taken over, most of them with each Job that the docs lead one to expect. */
import type { Expected, TakeoverPlan, TakeoverStep } from "./plan.ts";

const [SECOND, MINUTE, HOUR] = [1_000, 60_000, 3_600_000];

function plan(
  minutes: number,
  steps: TakeoverStep[],
  expected: Expected,
  rest: Partial<TakeoverPlan> = {},
): TakeoverPlan {
  const isDeployed = steps.some((step) => step.do === "deploy");
  return {
    seed: 1,
    replicas: 1,
    hasPolicy: false,
    lagMs: 3,
    cronJob: { schedule: "* * * * *", concurrencyPolicy: "Forbid" },
    own: {},
    jobsVanish: true,
    work: lasting(2),
    steps: isDeployed ? steps : [{ do: "deploy", at: 500 }, ...steps],
    lastsMs: minutes * MINUTE + 30 * SECOND,
    expected,
    ...rest,
  };
}

const lasting = (...seconds: number[]) =>
  seconds.map((s) => ({ lastsMs: s * SECOND, stopsMs: 100, fails: false }));
const at = (minutes: number, seconds = 0) => ({ at: minutes * MINUTE + seconds * SECOND });
/** "1c 2o": the CronJob starts 12:01, and the operator 12:02. */
const runs = (text: string): string[] =>
  text
    .split(" ")
    .map(
      (run) =>
        `12:${run.slice(0, -1).padStart(2, "0")}:00 ${run.endsWith("c") ? "cronjob" : "operator"}`,
    );

/** One plan for each of two replicas, because either may rank first. */
function withOldReplica(
  name: string,
  planOf: (slot: number) => TakeoverPlan,
): Record<string, TakeoverPlan> {
  return Object.fromEntries(
    [0, 1].map((slot) => [`${name}-old-replica-${slot}`, { ...planOf(slot), replicas: 2 }]),
  );
}

const REFER = { do: "refer", ...at(1, 20) } as const;
const YESTERDAY: TakeoverStep[] = [
  { do: "deploy", at: 500, ranAt: -22 * HOUR },
  { do: "refer", at: 5_000 },
];
const NIGHTLY = {
  schedule: "30 2 * * *",
  timeZone: "Europe/Berlin",
  concurrencyPolicy: "Forbid",
} as const;
/** 02:30 does not exist, or comes at 00:30 and at 01:30 UTC. */
const SPRING = { cronJob: NIGHTLY, begin: "2027-03-28T00:55:00Z" };
const AUTUMN = { cronJob: NIGHTLY, begin: "2027-10-31T00:28:00Z" };
const EVERY = { cronJob: { schedule: "@every 90s", concurrencyPolicy: "Forbid" } } as const;
const EXCLUDED = {
  own: { excludes: [{ from: "2027-01-14T12:02:30Z", to: "2027-01-14T12:04:30Z" }] },
};
const BACKLOG = {
  own: { concurrencyPolicy: "Queue" },
  work: lasting(2, 150, 2, 2, 2, 2, 2, 2),
} as const;
const DEADLINE = {
  cronJob: { schedule: "* * * * *", concurrencyPolicy: "Forbid", startingDeadlineSeconds: 15 },
} as const;
const RESTORE = {
  do: "restore",
  ...at(2, 10),
  ageMs: 130 * SECOND,
  downMs: 10 * SECOND,
  bump: true,
  restarts: true,
  wipesRedis: false,
  declared: false,
} as const;
const AT_THE_TIME = { do: "refer", ...at(2), name: "pay" } as const;
/** With another name than its CronJob, the names of Jobs protect nothing. */
const PAY = { ...REFER, name: "pay" };
const LAGS = { lagMs: 400 };
const LATE_HOLD = {
  do: "lateRequests",
  ...at(2, 35),
  forMs: 25 * SECOND,
  delayMs: 25 * SECOND,
  only: "cronjobs",
} as const;
const OLD = { do: "oldWatches", ...at(2, 45), forMs: 30 * SECOND } as const;
const FLEET = { isFleet: true, hasPolicy: true };
const US = { site: 1 };
/** No CronJob has a timeZone, and the last time of one does not fit this schedule. */
const EVEN_FLEET = {
  ...FLEET,
  cronJob: { schedule: "*/2 * * * *", concurrencyPolicy: "Forbid" },
} as const;
const ODD_TIME = { do: "deploy", at: 500, ranAt: -MINUTE } as const;
const NAMESAKE: TakeoverStep[] = [
  { do: "namesake", at: 500 },
  { do: "deploy", ...at(0, 20) },
];
/** A first run reads no CronJob, and the Jobs of others are not watched. */
const NO_WATCH = { "get cronjobs": 0, "watch jobs !lockedcron.io/name": 0 };
const YEARLY = { cronJob: { schedule: "0 0 1 1 *" } };
const TWIN = { runs: [], ready: "CronJobActive" };

/** The status of its CronJob is true. */
const TRUE = { hasPolicy: true, jobsVanish: false };
const FALLS_BACK = { ...TRUE, fallsBack: true };
const outage = (minutes: number, seconds: number, forSeconds = 120) =>
  ({ do: "outage", ...at(minutes, seconds), forMs: forSeconds * SECOND }) as const;

export const TAKEOVER_ROWS: Record<string, TakeoverPlan> = {
  "fallback-outage": plan(
    5,
    [REFER, outage(2, 30)],
    { runs: runs("1c 2o 3c 4c 5o"), missed: 0 },
    FALLS_BACK,
  ),
  "fallback-has-the-name-of-a-held-claim": plan(
    6,
    [REFER, { ...RESTORE, at: 159_769, ageMs: 76_212, downMs: 5_643, restarts: false }],
    { runs: runs("2o 4c 6o") },
    {
      ...FALLS_BACK,
      ...LAGS,
      seed: 2647,
      findsJobs: true,
      work: lasting(1),
      cronJob: { schedule: "*/2 * * * *", concurrencyPolicy: "Forbid" },
    },
  ),
  "fallback-announced": plan(
    5,
    [REFER, outage(2, 50, 100)],
    { runs: runs("1c 2o 3c 4c 5o"), missed: 0 },
    FALLS_BACK,
  ),
  "fallback-held-early": plan(
    5,
    [REFER, outage(2, 50, 100)],
    { runs: runs("1c 2o 4c 5o"), missed: 1 },
    { ...FALLS_BACK, jobsVanish: true },
  ),
  "fallback-claimed-and-held-early": plan(
    6,
    [REFER, { do: "kill", ...at(2, 50), point: "claimed", backMs: 90 * SECOND, podGoes: true }],
    { runs: runs("1c 2o 4c 5o 6o"), missed: 1 },
    { ...FALLS_BACK, jobsVanish: true },
  ),
  "fallback-behind-a-run": plan(
    5,
    [REFER, outage(2, 30, 130)],
    { runs: runs("1c 2o 4c 5o"), missed: 1 },
    { ...FALLS_BACK, work: lasting(2, 130, 2, 2) },
  ),
  "fallback-waits-for-excludes": plan(
    5,
    [REFER, outage(2, 20, 140)],
    { runs: runs("1c 2o 5o") },
    { ...FALLS_BACK, ...EXCLUDED },
  ),
  "fallback-waits-while-suspended": plan(
    4,
    [REFER, { do: "suspend", ...at(2, 10) }, outage(2, 20, 120)],
    { runs: runs("1c 2o") },
    FALLS_BACK,
  ),
  "fallback-when-refused": plan(
    4,
    [REFER, { do: "webhookRefuses", ...at(2, 30), forMs: 80 * SECOND }],
    { runs: runs("1c 2o 3c 4o"), missed: 0 },
    FALLS_BACK,
  ),
  "fallback-late-post": plan(
    4,
    [
      REFER,
      { do: "lateRequests", ...at(2, 59), forMs: 2 * SECOND, delayMs: 80 * SECOND, only: "jobs" },
      outage(3, 1, 85),
    ],
    { runs: runs("1c 2o 3c 4c") },
    { ...FALLS_BACK, cronJob: { schedule: "* * * * *", successfulJobsHistoryLimit: 1 } },
  ),
  "stored-waits": plan(5, [REFER, outage(2, 30)], { runs: runs("1c 2o 4o 5o"), missed: 1 }, TRUE),
  // The edit skips 12:05, and the CronJob controller must not start it once the policy has ended.
  "ref-deleted-after-a-skip": plan(
    13,
    [
      REFER,
      { do: "editSchedule", ...at(6), schedule: "5,30 * * * *" },
      { do: "delete", ...at(13) },
    ],
    { runs: [] },
    { ...TRUE, ...YEARLY },
  ),
  "ref-back-beside-a-run": plan(
    4,
    [REFER, { do: "giveBack", ...at(2, 10) }],
    { runs: runs("1c 2o 3c 4c") },
    { ...TRUE, cronJob: { schedule: "* * * * *" }, work: lasting(2, 200, 2, 2) },
  ),
  "ref-second-behind-a-run": plan(
    4,
    [REFER, { ...REFER, ...at(1, 30), name: "second" }, { do: "giveBack", ...at(2, 10) }],
    { runs: runs("1c 2o 4o") },
    { ...TRUE, work: lasting(2, 130, 2) },
  ),
  "fallback-replace": plan(
    5,
    [REFER, outage(2, 30)],
    { runs: runs("1c 2o 3c 4c 5o"), missed: 0 },
    {
      ...FALLS_BACK,
      cronJob: { schedule: "* * * * *", concurrencyPolicy: "Replace" },
      work: lasting(90),
    },
  ),
  "ref-deleted-after-its-start": plan(
    3,
    [REFER, { do: "delete", ...at(2, 0.1) }],
    { runs: runs("1c 2o 3c") },
    { ...TRUE, lagMs: 2_000 },
  ),
  "ref-not-taken-while-refused": plan(
    4,
    [{ do: "webhookRefuses", ...at(1, 10), forMs: 2 * MINUTE }, REFER],
    { runs: runs("1c 2c 3c 4o"), missed: 0 },
    TRUE,
  ),
  "ref-spring": plan(40, YESTERDAY, { runs: ["01:00:00 operator"] }, SPRING),
  "ref-autumn": plan(64, YESTERDAY, { runs: ["00:30:00 operator"], missed: 0 }, AUTUMN),
  "ref-autumn-between": plan(
    64,
    [YESTERDAY[0]!, { do: "refer", ...at(10) }],
    { runs: ["00:30:00 cronjob"], missed: 0 },
    AUTUMN,
  ),
  "ref-autumn-back": plan(
    65,
    [...YESTERDAY, { do: "giveBack", ...at(64) }],
    { runs: ["00:30:00 operator"] },
    AUTUMN,
  ),
  "ref-every": plan(
    7,
    [
      { do: "refer", ...at(2) },
      { do: "giveBack", ...at(5) },
    ],
    { runs: ["12:01:30 cronjob", "12:03:00 operator", "12:04:30 operator", "12:06:00 cronjob"] },
    { ...EVERY },
  ),
  "ref-every-deleted": plan(
    7,
    [
      { do: "refer", ...at(2) },
      { do: "delete", ...at(4, 20) },
    ],
    { runs: ["12:01:30 cronjob", "12:03:00 operator", "12:04:30 cronjob", "12:06:00 cronjob"] },
    EVERY,
  ),
  "ref-jitter": plan(
    4,
    [
      { do: "refer", ...at(1, 1) },
      { do: "giveBack", ...at(3, 0.2) },
    ],
    { runs: runs("1c 2o 3c 4c") },
    { own: { jitterSeconds: 50 } },
  ),
  "ref-excludes": plan(5, [REFER], { runs: runs("1c 2o 5o"), missed: 0 }, EXCLUDED),
  "ref-excludes-back": plan(
    5,
    [REFER, { do: "giveBack", ...at(4, 20) }],
    { runs: runs("1c 2o 5c") },
    EXCLUDED,
  ),
  "ref-queue": plan(5, [REFER], { runs: runs("1c 2o 3o 4o 5o"), missed: 0 }, BACKLOG),
  "ref-queue-behind-cronjob": plan(
    5,
    [{ do: "refer", ...at(4, 10) }],
    { runs: runs("1c 2c 3o 4o 5o") },
    BACKLOG,
  ),
  "ref-queue-replaced": plan(
    5,
    [REFER, { do: "replace", ...at(4, 10) }],
    { runs: runs("1c 2o 3o 4o 5o") },
    BACKLOG,
  ),
  "ref-queue-back": plan(
    5,
    [REFER, { do: "giveBack", ...at(4, 10) }],
    { runs: runs("1c 2o 4c 5c") },
    BACKLOG,
  ),
  "ref-queue-outage": plan(
    6,
    [REFER, { do: "outage", ...at(4, 10), forMs: MINUTE }],
    { runs: runs("1c 2o 5c 6o"), missed: 2 },
    BACKLOG,
  ),
  "ref-deadline": plan(
    4,
    [REFER, { do: "outage", ...at(2, 30), forMs: MINUTE }],
    { runs: runs("1c 2o 4o"), missed: 1 },
    { ...DEADLINE, hasPolicy: true },
  ),
  "ref-deadline-at-the-time": plan(
    3,
    [{ do: "refer", ...at(2) }],
    { runs: runs("1c 2o 3o") },
    DEADLINE,
  ),
  "ref-short-deadline": plan(
    4,
    [
      { do: "refer", ...at(1, 57) },
      { do: "outage", ...at(2, 36), forMs: 23 * SECOND },
    ],
    { runs: runs("1c 2o 3o 4o") },
    { cronJob: { ...DEADLINE.cronJob, startingDeadlineSeconds: 5 }, hasPolicy: true },
  ),
  "ref-cronjob-deleted": plan(
    5,
    [
      REFER,
      { do: "deploy", at: 500 },
      { do: "deleteCronJob", ...at(2, 30) },
      { do: "deploy", ...at(4, 30) },
    ],
    { runs: runs("1c 2o 5o"), missed: 2 },
  ),
  "ref-before-cronjob": plan(
    3,
    [
      { do: "refer", at: 500 },
      { do: "delete", ...at(0, 10) },
      { do: "deploy", ...at(0, 20) },
      REFER,
    ],
    { runs: runs("1c 2o 3o") },
  ),
  "ref-old-export": plan(3, [REFER, { do: "applyExport", ...at(2, 50) }], {
    runs: runs("1c 2o 3o"),
  }),
  "ref-at-the-time": plan(3, [AT_THE_TIME], { runs: runs("1c 2c 3o") }, LAGS),
  "ref-job-is-gone": plan(
    3,
    [
      AT_THE_TIME,
      { do: "oldWatches", at: AT_THE_TIME.at + 30, forMs: 20 * SECOND, only: "cronjobs" },
    ],
    { runs: runs("1c 2c 3o") },
    LAGS,
  ),
  "ref-hold-too-late": plan(
    4,
    [REFER, LATE_HOLD, { do: "oldWatches", ...at(2, 50), forMs: 30 * SECOND }],
    { runs: runs("1c 2o 3c 4o") },
  ),
  "ref-hold-arrives-late": plan(
    4,
    [REFER, LATE_HOLD, { do: "oldWatches", ...at(2, 50), forMs: MINUTE, only: "jobs" }],
    { runs: runs("1c 2o 3c 4o") },
  ),
  "ref-back-waits": plan(
    3,
    [REFER, { do: "giveBack", ...at(2, 10) }],
    { runs: runs("1c 2o 3c") },
    { work: lasting(2, 70) },
  ),
  "ref-deleted": plan(3, [REFER, { do: "delete", ...at(2, 50) }], { runs: runs("1c 2o 3c") }),
  "ref-deleted-while-the-controller-lags": plan(
    4,
    [REFER, { do: "lag", ...at(1, 56), forMs: 40 * SECOND }, { do: "delete", ...at(2, 6) }],
    { runs: runs("1c 2o 3c 4c") },
    { ...FALLS_BACK, findsJobs: true },
  ),
  "ref-back-then-old-export": plan(
    3,
    [REFER, { do: "giveBack", ...at(2, 10) }, { do: "applyExport", ...at(3, 5) }],
    { runs: runs("1c 2o") },
    { ...TRUE, work: lasting(2, 120) },
  ),
  "ref-second": plan(3, [REFER, { ...REFER, name: "second" }, { do: "delete", ...at(2, 50) }], {
    runs: runs("1c 2o 3o"),
  }),
  "ref-in-use": plan(2, [REFER, { do: "refer", ...at(1, 30), name: "second" }], {
    runs: runs("1c 2o"),
    ready: "CronJobInUse",
  }),
  "ref-by-hand": plan(
    2,
    [REFER, { do: "byHand", ...at(1, 55) }],
    { runs: runs("1c 2o") },
    { work: lasting(10) },
  ),
  "ref-by-hand-with-replace": plan(
    2,
    [REFER, { do: "byHand", ...at(1, 55) }],
    { runs: runs("1c 2o") },
    { cronJob: { schedule: "* * * * *", concurrencyPolicy: "Replace" }, work: lasting(20) },
  ),
  "ref-uninstall": plan(
    4,
    [REFER, { do: "uninstall", ...at(2, 50) }],
    { runs: runs("1c 2o 3c 4c") },
    { hasPolicy: true },
  ),
  "ref-uninstall-after-a-run": plan(
    4,
    [REFER, { do: "uninstall", ...at(3, 5) }],
    { runs: runs("1c 2o 3o 4c") },
    { hasPolicy: true },
  ),
  "ref-uninstall-reopens": plan(
    3,
    [REFER, { do: "uninstall", ...at(2, 42) }],
    { runs: runs("1c 2o 3c") },
    { hasPolicy: true },
  ),
  "copy-resumed": plan(
    3,
    [
      { do: "copy", ...at(1, 20) },
      { do: "resumeCronJob", ...at(2, 20) },
    ],
    { runs: runs("1c 2o 3o"), ready: "CronJobActive" },
    { hasPolicy: true },
  ),
  "copy-resumed-in-outage": plan(
    4,
    [
      { do: "copy", ...at(1, 20) },
      { do: "outage", ...at(1, 22), forMs: 2 * MINUTE },
      { do: "resumeCronJob", ...at(1, 40) },
    ],
    { runs: runs("1c 2c 3c 4o"), ready: "CronJobActive" },
    { hasPolicy: true },
  ),
  "copy-suspended-beside-hold": plan(
    3,
    [
      { do: "copy", ...at(1, 10) },
      { do: "resumeCronJob", ...at(1, 20) },
      { do: "suspend", ...at(1, 30) },
      { do: "resume", ...at(2, 10) },
    ],
    { runs: runs("1c 2o 3o") },
    { hasPolicy: true },
  ),
  "ref-other-schedule": plan(
    3,
    [
      REFER,
      { do: "deploy", at: 500 },
      { do: "editSchedule", ...at(1, 30), schedule: "0 * * * *" },
      { do: "deleteCronJob", ...at(1, 35) },
      { do: "outage", ...at(1, 45), forMs: 85 * SECOND },
      { do: "deploy", ...at(2, 10) },
    ],
    { runs: runs("1c 3o") },
    { hasPolicy: true },
  ),
  ...withOldReplica("ref-back", (slot) =>
    plan(
      3,
      [
        PAY,
        { ...OLD, slot },
        {
          do: "lateRequests",
          ...at(2, 45),
          forMs: 20 * SECOND,
          delayMs: 18 * SECOND,
          only: "ledgers",
          slot: 1 - slot,
        },
        { do: "giveBack", ...at(2, 59.8), name: "pay" },
      ],
      {},
    ),
  ),
  ...withOldReplica("ref-back-keeps-its-run", (slot) =>
    plan(
      3,
      [REFER, { ...OLD, ...at(2, 5), only: "cronjobs", slot }, { do: "giveBack", ...at(2, 6) }],
      {},
      { ...TRUE, work: lasting(2, 70) },
    ),
  ),
  ...withOldReplica("ref-elsewhere", (slot) =>
    plan(
      3,
      [
        PAY,
        { do: "deploy", at: 500 },
        { ...OLD, slot },
        { do: "refer", ...at(2, 46), name: "pay", to: "missing" },
      ],
      { ready: "CronJobNotFound" },
    ),
  ),
  ...withOldReplica("ref-new", (slot) =>
    plan(
      3,
      [
        { ...REFER, to: "missing", name: "first" },
        { ...OLD, ...at(2, 5), forMs: 80 * SECOND, only: "lockedcronjobs", slot },
        { do: "refer", ...at(2, 10) },
      ],
      { runs: runs("1c 2c 3o"), requests: { "delete takeovers": 0 } },
    ),
  ),
  "ref-claim-given-up": plan(
    4,
    [
      PAY,
      { do: "lag", ...at(2, 35), forMs: 30 * SECOND },
      { do: "webhookRefuses", ...at(2, 59), forMs: 3 * SECOND },
    ],
    { runs: runs("1c 2o 3c 4o") },
  ),
  "ref-refused-then-deleted": plan(
    8,
    [
      REFER,
      { do: "webhookRefuses", ...at(1, 15), forMs: 15 * SECOND },
      { do: "deleteCronJob", ...at(1, 25) },
    ],
    { runs: runs("1c"), ready: "CronJobNotFound" },
  ),
  "ref-restore": plan(
    6,
    [REFER, RESTORE],
    { runs: runs("1c 2o 3o 4o 5o 6o"), ready: "Scheduled" },
    { hasPolicy: true },
  ),
  // 12:03 is written ahead, and waits in a suspension. The restore takes both back, so the controller starts it and leaves no Job.
  "ref-restore-of-a-held-time": plan(
    3,
    [
      { do: "refer", at: 152_983 },
      { ...RESTORE, at: 159_576, ageMs: 21_773, downMs: 3_225, restarts: false },
      { do: "suspendCronJob", at: 178_397 },
    ],
    { runs: runs("1c 2c 3c") },
    {
      ...FALLS_BACK,
      seed: 8_000_085,
      replicas: 3,
      hasPolicy: false,
      lagMs: 400,
      findsJobs: true,
      work: lasting(1),
      cronJob: { schedule: "* * * * *", concurrencyPolicy: "Allow", successfulJobsHistoryLimit: 0 },
    },
  ),
  // The administrator suspends the CronJob before its controller starts, until the reference is back.
  "ref-restore-before-takeover": plan(
    6,
    [
      REFER,
      { ...RESTORE, ...at(1, 10) },
      { do: "lag", ...at(3, 20), forMs: 15 * SECOND },
      { do: "suspendCronJob", ...at(3, 32) },
      { do: "refer", ...at(3, 40) },
      { do: "resumeCronJob", ...at(3, 50) },
    ],
    { runs: runs("1c 2o 3o 4o 5o 6o"), ready: "Scheduled" },
    { hasPolicy: true },
  ),
  // The time 12:03 is written ahead, and the controller goes on with the next ones.
  "ref-queue-loses-a-time": plan(
    8,
    [REFER, outage(2, 50, 150)],
    { runs: runs("1c 2o 4c 5c 6o 7o 8o"), missed: 1 },
    { own: { concurrencyPolicy: "Queue" } },
  ),
  "ref-name-of-another": plan(
    0,
    [
      { do: "deploy", at: 500 },
      { do: "deploy", at: 500, to: "other" },
      { do: "refer", at: 900, to: "other" },
    ],
    TWIN,
  ),
  "ref-fleet-new-cluster": plan(
    5,
    [
      { do: "deploy", at: 500 },
      REFER,
      { ...US, do: "deploy", ...at(3, 5) },
      { ...US, do: "refer", ...at(3, 5) },
    ],
    { runs: runs("1c 2o 3o 4o 5o") },
    FLEET,
  ),
  "ref-fleet-in-turn": plan(
    4,
    [
      { do: "deploy", at: 500 },
      { ...US, do: "deploy", at: 500 },
      { do: "refer", ...at(0, 30) },
      { ...US, do: "refer", ...at(1, 30) },
    ],
    { runs: runs("1o 1c 2o 3o 4o") },
    FLEET,
  ),
  "ref-fleet-standby-first": plan(
    3,
    [
      { do: "deploy", at: 500 },
      { ...US, do: "deploy", at: 500, suspend: true, ranAt: -HOUR },
      { ...US, do: "refer", ...at(1, 10) },
      { ...US, do: "resumeCronJob", ...at(1, 12) },
      { do: "refer", ...at(1, 40) },
    ],
    { runs: runs("1c 2o 3o") },
    FLEET,
  ),
  "ref-fleet-standby-of-unknown-zone": plan(
    4,
    [
      { do: "deploy", at: 500 },
      { ...US, ...ODD_TIME, suspend: true },
      { ...US, do: "refer", ...at(1, 10) },
      { do: "refer", ...at(1, 20) },
      { ...US, do: "resumeCronJob", ...at(1, 40) },
    ],
    { runs: runs("2o 4o") },
    EVEN_FLEET,
  ),
  "ref-fleet-standby-of-unknown-zone-joins-late": plan(
    4,
    [
      { do: "deploy", at: 500 },
      { ...US, ...ODD_TIME, suspend: true },
      REFER,
      { do: "suspendCronJob", ...at(2, 20) },
      { ...US, do: "refer", ...at(2, 40) },
      { ...US, do: "resumeCronJob", ...at(3, 20) },
    ],
    { runs: runs("2o 4o") },
    EVEN_FLEET,
  ),
  "ref-fleet-all-of-unknown-zone": plan(
    1,
    [
      ODD_TIME,
      { ...US, ...ODD_TIME },
      { ...US, do: "refer", ...at(0, 10) },
      { do: "refer", ...at(0, 20) },
    ],
    { runs: [], ready: "UnknownTimeZone" },
    { ...FLEET, cronJob: { schedule: "0 2 * * *" } },
  ),
  "ref-fleet-standby-refuses-jobs": plan(
    4,
    [
      { do: "deploy", at: 500 },
      { ...US, do: "deploy", at: 500, suspend: true },
      REFER,
      { ...US, do: "webhookRefuses", ...at(1, 25), forMs: 90 * SECOND },
      { ...US, do: "refer", ...at(1, 30) },
      { ...US, do: "resumeCronJob", ...at(1, 40) },
    ],
    { runs: runs("2o 4o") },
    EVEN_FLEET,
  ),
  "no-reference": plan(
    3,
    [
      { do: "namesake", at: 500 },
      { do: "deploy", at: 500, to: "other", suspend: true },
    ],
    { runs: runs("1o 2o 3o"), requests: NO_WATCH },
  ),
  "twin-later": plan(5, NAMESAKE, TWIN, YEARLY),
  "twin-restart": plan(
    6,
    [...NAMESAKE, { do: "outage", ...at(6), forMs: 25 * SECOND }],
    TWIN,
    YEARLY,
  ),
  "twin-while-down": plan(
    1,
    [...NAMESAKE, { do: "outage", ...at(0, 15), forMs: 20 * SECOND }],
    TWIN,
    YEARLY,
  ),
};
