/** For each rule, specs that break it, and near ones that do not. */
import type { JobTemplate } from "../../../src/api/types.ts";
import type { CONFLICT_RULES } from "../../../src/domain/wiring/conflicts.ts";
import type { ConflictFacts, Spec } from "../../../src/domain/conflicts/rule.ts";
import { templateFactsOf } from "../../../src/domain/conflicts/template.ts";
import { specWith } from "../../../src/domain/takeover/reference.ts";

export type RuleName = keyof typeof CONFLICT_RULES;

/** A spec, and what is around it. Without a source of times, it runs daily. */
export interface Example extends Spec {
  job?: object;
  /** The variables that its script names, such as `PREVIOUS`. */
  names?: string[];
  restartPolicy?: string;
  cronJob?: Parameters<typeof specWith>[1];
}

const DAILY = { schedule: "0 2 * * *" };
const MANUAL = { schedule: "@manual" };
const BERLIN = { timeZone: "Europe/Berlin" };
const after = (name: string, waitSeconds?: number): Spec => ({
  after: [{ name, ...(waitSeconds !== undefined && { waitSeconds }) }],
});
const afterAll = (name: string): Spec => ({ after: [{ name, require: "All" }] });

const OTHERS: Readonly<Record<string, Spec>> = {
  "team/daily": DAILY,
  "team/hourly": { schedule: "@hourly" },
  "team/minutely": { schedule: "* * * * *", concurrencyPolicy: "Queue" },
  "team/queued": { schedule: "@hourly", concurrencyPolicy: "Queue" },
  "team/queued-follower": { ...after("follower"), concurrencyPolicy: "Queue" },
  "team/third-day": { schedule: "0 2 1 * *", businessDays: { offset: 2 } },
  "team/after-third-day": after("third-day"),
  "team/early": {
    schedule: "0 18 L * *",
    businessDays: { roll: "Preceding" },
    concurrencyPolicy: "Queue",
  },
  "team/monthly": { schedule: "0 2 1 * *" },
  "team/london": { ...DAILY, timeZone: "Europe/London" },
  "team/new-york": { ...DAILY, timeZone: "America/New_York" },
  "team/follower": after("daily"),
  "team/jittered": { ...DAILY, jitterSeconds: 900 },
  "team/moved": { ...DAILY, businessDays: {} },
  "team/moved-queue": { ...DAILY, businessDays: {}, concurrencyPolicy: "Queue" },
  "team/daily-queue": { ...DAILY, concurrencyPolicy: "Queue" },
  "team/left": MANUAL,
  "team/right": MANUAL,
  "team/loop": after("report"),
};

export function factsOf({
  job,
  restartPolicy = "Never",
  cronJob,
  names = [],
  ...fields
}: Example): ConflictFacts {
  const hasTimes = (fields.schedules ?? fields.after ?? fields.cronJobRef) !== undefined;
  const written = hasTimes ? fields : { ...DAILY, ...fields };
  const template: JobTemplate = {
    spec: {
      backoffLimit: 0,
      ...job,
      template: {
        spec: {
          restartPolicy,
          containers: [{ name: "main", args: names.map((name) => `$LOCKEDCRON_${name}_TIME`) }],
        },
      },
    },
  };
  return {
    key: "team/report",
    spec: cronJob === undefined ? written : specWith(written, { ...DAILY, ...cronJob }),
    written,
    template: () => templateFactsOf(template),
    specOf: (key) => OTHERS[key],
    isSemaphore: (name) => name === "team/pool",
    year: 2027,
  };
}

const RETRY = { retry: { limit: 3 } };
const ALL: Spec = { catchUp: { policy: "All" } };
const NONE: Spec = { catchUp: { policy: "None" } };
const QUEUE: Spec = { concurrencyPolicy: "Queue" };
const ALLOW: Spec = { concurrencyPolicy: "Allow" };
const MUTEX = { mutexes: ["books"] };
const SLOTS = { semaphores: [{ name: "pool", slots: 2 }] };
const REFERENCE = { cronJobRef: { name: "report" } };
const FALLBACK = { cronJobRef: { name: "report", fallback: true } };
const delayed = (delaySeconds: number, schedule?: string): Spec => ({
  retry: { limit: 3, delaySeconds },
  ...(schedule && { schedule }),
});
const onExit = (action: string, operator: string, ...values: number[]): object => ({
  action,
  onExitCodes: { operator, values },
});
const failurePolicy = (...rules: object[]): Example => ({
  ...RETRY,
  job: { podFailurePolicy: { rules } },
});

const UNMOVED: Example = { ...QUEUE, names: ["PREVIOUS", "SCHEDULED"] };
const MOVED: Example = { ...QUEUE, names: ["PREVIOUS_MOVED", "MOVED"] };
const EARLY: Spec = { schedule: "0 18 L * *", businessDays: { roll: "Preceding" } };

interface Examples {
  /** Each with a part of its message. */
  broken: (readonly [Example, string])[];
  sound: Example[];
}

export const EXAMPLES: Readonly<Record<RuleName, Examples>> = {
  wrongPeriodPair: {
    broken: [
      [{ ...UNMOVED, ...EARLY }, "on 2027-01-29, so no run sees the rows"],
      [{ ...UNMOVED, ...EARLY, businessDays: { roll: "ModifiedFollowing" } }, "on 2027-01-29"],
      [{ ...UNMOVED, ...after("early") }, "Use LOCKEDCRON_PREVIOUS_MOVED_TIME and"],
      [
        { ...UNMOVED, ...EARLY, schedule: "0 6 * * FRI", excludes: [{ calendar: "bank" }] },
        "when calendar bank",
      ],
      [{ ...QUEUE, ...EARLY, names: ["PREVIOUS", "MOVED"] }, "have gaps or overlap"],
      [{ ...QUEUE, ...EARLY, names: ["PREVIOUS_MOVED", "SCHEDULED"] }, "have gaps or overlap"],
      [MOVED, "which is for jobs with businessDays"],
    ],
    sound: [
      { ...MOVED, ...EARLY },
      { ...MOVED, ...after("early") },
      { ...MOVED, ...after("unknown") },
      { ...EARLY, names: ["SCHEDULED"] },
      { ...QUEUE, ...EARLY, names: ["PREVIOUS", "SCHEDULED", "MOVED"] },
      { ...UNMOVED, ...EARLY, businessDays: { roll: "Preceding", offset: 1 } },
      { ...UNMOVED, ...EARLY, schedule: "0 6 * * FRI" },
    ],
  },
  periodDropped: {
    broken: [
      [{ ...NONE, names: ["PREVIOUS"] }, "catchUp.policy None runs are missed"],
      [
        { ...MOVED, ...EARLY, concurrencyPolicy: "Skip" },
        "it names LOCKEDCRON_PREVIOUS_MOVED_TIME",
      ],
      [{ ...UNMOVED, onResume: "FromNow" }, "onResume FromNow runs are missed"],
    ],
    sound: [UNMOVED, { names: ["PREVIOUS"] }, { ...NONE, names: ["LAST_SUCCESS", "PREVIOUS"] }],
  },
  withoutScheduledTimes: {
    broken: [
      [{ ...MANUAL, ...after("daily", 60) }, "To follow daily, remove schedule"],
      [{ ...MANUAL, successDeadlineSeconds: 60 }, "a trigger has no deadline"],
      [{ ...MANUAL, startingDeadlineSeconds: 0 }, "spec.startingDeadlineSeconds: "],
      [{ ...MANUAL, ...NONE }, "spec.catchUp: "],
      [{ ...MANUAL, ...QUEUE, queueLimit: 2 }, "spec.queueLimit: "],
      [{ ...MANUAL, concurrencyPolicy: "Skip" }, "Write Forbid"],
      [{ ...MANUAL, pauseAfterFailures: 2 }, "spec.pauseAfterFailures: "],
      [{ ...MANUAL, jitterSeconds: 5 }, "spec.jitterSeconds: "],
      [{ ...MANUAL, excludes: [{ calendar: "holidays" }] }, "spec.excludes: "],
      [{ ...MANUAL, notBefore: "2027-01-01T00:00:00Z" }, "spec.notBefore: "],
      [{ ...MANUAL, notAfter: "2027-01-01T00:00:00Z" }, "spec.notAfter: "],
    ],
    sound: [
      { ...MANUAL, ...QUEUE, ...RETRY },
      { ...after("left"), pauseAfterFailures: 2 },
      { ...DAILY, ...after("left") },
    ],
  },
  periodTooLong: {
    broken: [
      [
        { ...DAILY, after: [{ name: "minutely", require: "All" }] },
        "minutely has more than 1000 runs",
      ],
    ],
    sound: [
      { schedule: "0 2 1 * *", after: [{ name: "queued", require: "All" }] },
      { ...DAILY, ...after("minutely") },
    ],
  },
  dueBeforeUpstream: {
    broken: [
      [
        { schedule: "0 8 1 * *", ...after("third-day") },
        "before third-day each time, as on 2027-01-01",
      ],
      [{ schedule: "0 8 4 * *", ...after("after-third-day") }, "at times, as on 2027-01-04"],
      [{ after: [{ name: "monthly" }, { name: "third-day" }] }, "spec.after[1]: "],
    ],
    sound: [
      after("third-day"),
      ...["0 8 5 * *", "0 8 * * *", "0 8 * * MON", "* * * * * *", "@every 720h"].map(
        (schedule) => ({ schedule, ...after("third-day") }),
      ),
      { schedule: "0 8 * * 1-5", ...after("moved") },
      { schedule: "0 8 L * *", businessDays: { roll: "Preceding" }, ...after("daily") },
      { schedule: "0 8 1 * *", businessDays: {}, ...after("hourly") },
    ],
  },
  requiredTimeDropped: {
    broken: [
      [{ ...DAILY, ...afterAll("hourly") }, "Give hourly concurrencyPolicy Queue"],
      [{ schedule: "@monthly", ...afterAll("queued-follower") }, "Give daily and follower "],
    ],
    sound: [
      afterAll("hourly"),
      ...["queued", "left", "loop", "unknown"].map((name) => ({ ...DAILY, ...afterAll(name) })),
    ],
  },
  inheritedTimeDropped: {
    broken: [
      [{ ...after("daily"), ...QUEUE }, "Give daily concurrencyPolicy Queue"],
      [{ ...after("queued-follower"), ...ALL }, "Give daily and follower "],
    ],
    sound: [
      after("daily"),
      { ...DAILY, ...after("hourly"), ...QUEUE },
      ...["queued", "loop", "unknown"].map((name) => ({ ...after(name), ...QUEUE })),
    ],
  },
  weekendRunsMoved: {
    broken: [
      [{ businessDays: {}, ...QUEUE }, "the runs of 3 days start on one day"],
      [
        {
          schedules: [{ schedule: "0 2 1 * *" }, DAILY],
          businessDays: { weekdays: "MON-SAT" },
          ...ALL,
        },
        'write "0 2 * * 1-6"',
      ],
    ],
    sound: [
      { businessDays: { weekdays: "SUN-SAT" }, ...QUEUE },
      { schedule: "0 2 28-31 * *", businessDays: {}, ...QUEUE },
      { ...after("moved-queue"), ...QUEUE },
    ],
  },
  movedTimeDropped: {
    broken: [
      [{ businessDays: {} }, "set concurrencyPolicy to Queue"],
      [{ schedule: "0 2 1,3 * *", businessDays: {}, ...ALLOW }, "only one of them starts"],
      [
        { schedule: "0 2 * * 1-5", businessDays: {}, excludes: [{ calendar: "holidays" }] },
        "spec.businessDays: ",
      ],
      [after("moved"), "spec.after: "],
    ],
    sound: [
      { schedule: "0 2 * * 0-6", businessDays: {}, ...QUEUE },
      { schedule: "0 2 * * 1-5", businessDays: { offset: 2 } },
      { schedule: "0 2,14 1,15 * *", businessDays: {}, excludes: [{ calendar: "holidays" }] },
    ],
  },
  movedTimeDelayed: {
    broken: [
      [{ schedule: "0 2,14 * * 0-6", businessDays: {}, ...QUEUE }, "one job for each time of day"],
    ],
    sound: [{ schedule: "0 2,14 1 * *", businessDays: {}, ...QUEUE }],
  },
  delayAboveMaximum: {
    broken: [
      [{ retry: { limit: 1, delaySeconds: 90_000, maxDelaySeconds: 60 } }, "each delay to 60"],
    ],
    sound: [{ retry: { limit: 1, delaySeconds: 60, maxDelaySeconds: 60 } }],
  },
  nextTimeCancelsTries: {
    broken: [
      [
        delayed(1800, "*/15 * * * *"),
        "waits 1800 s, and the next scheduled time cancels it within 900 s",
      ],
      [{ ...RETRY, schedule: "@every 1m", ...NONE }, "catchUp.policy to All"],
      [
        { ...delayed(86_400), ...BERLIN, concurrencyPolicy: "Replace" },
        "concurrencyPolicy to Queue",
      ],
      [{ ...delayed(3600), ...after("hourly") }, "within 3600 s"],
      [{ ...delayed(86_400), ...REFERENCE, cronJob: {} }, "within 86400 s"],
      [{ ...delayed(50_400), schedules: [DAILY, { schedule: "0 12 * * *" }] }, "within 50400 s"],
    ],
    sound: [
      delayed(899, "*/15 * * * *"),
      ...["0-20 * * * *", "* 0-22 * * *", "* * * * 0-5", "* * 1-30 * *", "* * * 1-11 *"].map(
        (withPause) => delayed(1800, withPause),
      ),
      delayed(1800, "0 0 30 2 *"),
      delayed(1800, "@at 2027-01-04T06:00:00Z"),
      { ...delayed(86_400), jitterSeconds: 600 },
      { ...delayed(86_400), ...QUEUE },
      { ...delayed(86_400), ...after("loop") },
      { ...delayed(86_400), ...after("unknown") },
    ],
  },
  eachExitIsFinal: {
    broken: [[failurePolicy(onExit("FailJob", "NotIn", 0)), "List only the final codes"]],
    sound: [
      // Kubernetes' own retries multiply with spec.retry, and do not defeat it.
      { ...RETRY, restartPolicy: "OnFailure", job: { backoffLimit: undefined } },
      { ...RETRY, job: { backoffLimit: undefined, podFailurePolicy: { rules: [] } } },
      { ...RETRY, job: { backoffLimit: 1, podReplacementPolicy: "TerminatingOrFailed" } },
      failurePolicy(onExit("FailJob", "In", 42)),
      failurePolicy(onExit("FailJob", "NotIn", 0, 75)),
      failurePolicy(onExit("Count", "In", 75), onExit("FailJob", "NotIn", 0)),
    ],
  },
  noTimeForUpstream: {
    broken: [
      [{ ...after("daily"), ...NONE }, "daily takes over 60 s, because catchUp.policy None"],
      [{ ...after("daily"), startingDeadlineSeconds: 30 }, "daily takes over 30 s"],
    ],
    sound: [
      { ...after("daily"), ...NONE, schedule: "0 6 * * *" },
      { ...after("minutely"), ...NONE },
      { ...after("daily"), startingDeadlineSeconds: 61 },
    ],
  },
  noWaitForTrigger: {
    broken: [
      [
        { after: [{ name: "left" }, { name: "right", waitSeconds: 0 }] },
        "spec.after[1].waitSeconds: 0 leaves",
      ],
    ],
    sound: [after("left", 0), { after: [{ name: "left" }, { name: "daily", waitSeconds: 0 }] }],
  },
  repairWaitCutShort: {
    broken: [
      [{ ...after("hourly", 3601), concurrencyPolicy: "Forbid" }, "Write at most 3600"],
      [{ ...after("daily", 601), startingDeadlineSeconds: 600 }, "is missed after 600 s"],
      [{ ...DAILY, ...after("daily", 600), ...NONE }, "is missed after 60 s"],
    ],
    sound: [after("hourly"), after("hourly", 3600), { ...after("queued", 7200), ...QUEUE }],
  },
  orderChangesWithClocks: {
    broken: [
      [
        { schedule: "0 3 * * *", ...BERLIN, ...after("daily") },
        "daily is in UTC and that of this job in Europe/Berlin",
      ],
      [{ schedule: "30 3 * * 1", ...BERLIN, ...after("follower") }, "previous success of follower"],
      [{ schedule: "0 3 1 * *", ...BERLIN, ...after("monthly") }, "previous success of monthly"],
      [{ schedule: "30 7 * * *", ...BERLIN, ...after("new-york") }, "America/New_York"],
      [{ schedule: "30 1 * * *", ...after("london") }, "Europe/London"],
    ],
    sound: [
      { schedule: "0 4 * * *", ...BERLIN, ...after("daily") },
      { schedule: "0 3 * 1 *", ...BERLIN, ...after("daily") },
      { schedule: "0 3 * * *", ...BERLIN, ...after("london") },
      { schedule: "0 3 * * *", ...BERLIN, ...after("hourly") },
      { schedule: "@hourly", ...BERLIN, ...after("daily") },
    ],
  },
  deadlineWithoutCatchUp: {
    broken: [[{ ...NONE, startingDeadlineSeconds: 61 }, "write at most 60"]],
    sound: [
      { ...NONE, startingDeadlineSeconds: 60 },
      { ...NONE, ...REFERENCE, cronJob: { startingDeadlineSeconds: 300 } },
    ],
  },
  deadlineEmptiesBacklog: {
    broken: [
      [{ ...QUEUE, queueLimit: 5, startingDeadlineSeconds: 300 }, "Queue keeps no backlog"],
      [{ ...ALL, startingDeadlineSeconds: 300 }, "raise it above 86400"],
    ],
    sound: [
      { ...QUEUE, startingDeadlineSeconds: 300, schedule: "0,10,11 2 * * *" },
      { ...ALL, ...RETRY, startingDeadlineSeconds: 300 },
    ],
  },
  catchUpLimitUnused: {
    broken: [
      [{ catchUp: { limit: 5 } }, "Set the policy to All"],
      [{ ...QUEUE, queueLimit: 9, catchUp: { limit: 5 } }, "Write queueLimit: 5"],
    ],
    sound: [{ catchUp: { policy: "All", limit: 5 } }],
  },
  catchUpSkipped: {
    broken: [[{ ...ALL, concurrencyPolicy: "Skip" }, "Set concurrencyPolicy to Forbid"]],
    sound: [{ ...ALL, ...RETRY, concurrencyPolicy: "Skip" }],
  },
  jitterPastDeadline: {
    broken: [
      [{ jitterSeconds: 600, successDeadlineSeconds: 600 }, "jitterSeconds (600)"],
      [{ ...after("jittered"), successDeadlineSeconds: 600 }, "jitterSeconds (900)"],
    ],
    sound: [{ schedule: "* * * * *", jitterSeconds: 600, successDeadlineSeconds: 600 }],
  },
  lockBelowActiveRuns: {
    broken: [
      [{ ...ALLOW, maxActiveRuns: 2, lock: MUTEX }, "mutex books admits only 1"],
      [{ maxActiveRuns: 3, lock: SLOTS }, "semaphore pool admits only 2"],
    ],
    sound: [{ maxActiveRuns: 2, lock: SLOTS }],
  },
  mutexPreventsOverlap: {
    broken: [[{ ...ALLOW, lock: MUTEX }, "Write Queue or Forbid"]],
    sound: [
      { ...ALLOW, lock: SLOTS },
      { ...REFERENCE, lock: MUTEX, cronJob: { concurrencyPolicy: "Allow" } },
    ],
  },
  mutexNamedAsSemaphore: {
    broken: [
      [
        { lock: { mutexes: ["books", "pool"], ...SLOTS } },
        "spec.lock.mutexes[1]: team/pool is also",
      ],
    ],
    sound: [{ lock: { mutexes: ["other/pool"] } }],
  },
  lockWaitUnused: {
    broken: [
      [{ lock: { waitSeconds: 600 } }, "without lock.mutexes"],
      [{ lock: { ...MUTEX, waitSeconds: 600 }, startingDeadlineSeconds: 300 }, "write at most 300"],
      [{ lock: { ...SLOTS, waitSeconds: 600 }, ...NONE }, "write at most 60"],
    ],
    sound: [{ lock: { waitSeconds: 0 } }, { lock: { ...MUTEX, waitSeconds: 86_400 }, ...NONE }],
  },
  keptLockExcludesNothing: {
    broken: [[{ ...ALLOW, lock: { atLeastSeconds: 60 } }, "delays no run"]],
    sound: [{ ...ALLOW, lock: { ...SLOTS, atLeastSeconds: 60 } }],
  },
  keptLockOutlastsInterval: {
    broken: [
      [{ schedule: "@hourly", lock: { atLeastSeconds: 3600 } }, "Write less than 3600"],
      [
        { ...after("hourly"), maxActiveRuns: 2, lock: { atLeastSeconds: 7200 } },
        "Write less than 7200",
      ],
    ],
    sound: [{ schedule: "@hourly", maxActiveRuns: 2, lock: { atLeastSeconds: 7199 } }],
  },
  templateEndsRunSooner: {
    broken: [
      [{ lock: { atMostSeconds: 61 }, job: { activeDeadlineSeconds: 60 } }, "stops it after 60 s"],
    ],
    sound: [{ lock: { atMostSeconds: 60 }, job: { activeDeadlineSeconds: 60 } }],
  },
  pendingTimeoutUnreached: {
    broken: [[{ pendingTimeoutSeconds: 61, lock: { atMostSeconds: 60 } }, "no pod gets 61 s"]],
    sound: [{ pendingTimeoutSeconds: 60, lock: { atMostSeconds: 60 } }],
  },
  fallbackRuledOut: {
    broken: [
      [{ ...FALLBACK, ...after("daily", 60) }, "ignore spec.after"],
      [{ ...FALLBACK, lock: MUTEX }, "ignore spec.lock.mutexes"],
      [{ ...FALLBACK, lock: SLOTS }, "ignore spec.lock.semaphores"],
      [{ ...FALLBACK, lock: { atLeastSeconds: 5 } }, "ignore spec.lock.atLeastSeconds"],
      [{ ...FALLBACK, maxActiveRuns: 2 }, "ignore spec.maxActiveRuns"],
      [{ ...FALLBACK, ...QUEUE }, "ignore spec.concurrencyPolicy"],
    ],
    sound: [{ ...FALLBACK, ...RETRY }],
  },
  cronJobReplacesLateRuns: {
    broken: [
      [{ ...REFERENCE, ...ALL, cronJob: { concurrencyPolicy: "Replace" } }, "the CronJob has"],
    ],
    sound: [{ ...REFERENCE, ...ALL, ...QUEUE, cronJob: { concurrencyPolicy: "Replace" } }],
  },
};
