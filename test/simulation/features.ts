/**
 * What each field of the spec, each command and each use of kubectl adds to a plan. draw.ts lets each pair of them meet.
 * A new field does not compile until it is here, and a new command fails features.unit.test.ts.
 */
import type { FieldPath } from "../../src/api/spec/index.ts";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import type { Rules } from "./judge/seen.ts";
import type { Act, Frame, JobPlan, Step } from "./plan.ts";
import { VARIABLE } from "./world/witness.ts";

/** Rules and fields are those of the first job, and so are the acts. */
export interface Part {
  rules?: Partial<Rules>;
  job?: Partial<
    Pick<JobPlan, "isInterval" | "isList" | "notBeforeMs" | "notAfterMs" | "excludesMs">
  >;
  spec?: LockedCronJobSpec;
  steps?: Step[];
  /** The mutexes of further jobs. */
  rivals?: string[][];
  /** The share of its pods that fail. */
  fails?: number;
}

export type Generator = (frame: Frame) => Part;

/** Why a field or a command has no generator. */
export type Reason =
  /** It cannot change whether or when a run starts or ends. */
  | { noEffect: string }
  /** The generators of these fields, or the plans with this flag of main.ts, play it. */
  | { playedBy: string }
  /** It can affect runs, and only the named tests cover it. */
  | { testedIn: string };

/** A field with properties needs an entry for each of them, except for these, which one entry covers. */
type Whole = "jobTemplate" | "cronJobRef" | "fleet" | "retry";
type Field = Exclude<FieldPath, `${Whole}.${string}` | "lock" | "catchUp" | "manualRuns">;

/** An act without its moment and its job. */
type Deed = Act extends infer One ? (One extends Act ? Omit<One, "at" | "job"> : never) : never;

const now = (f: Frame, deed: Deed, at = f.moment()): Act => ({ ...deed, at, job: 0 });
const aWhile = ({ pick, between, spanMs }: Frame): number =>
  pick(between(1_200, 8_000), between(8_000, spanMs));
const once =
  (deed: (f: Frame) => Deed): Generator =>
  (f) => ({ steps: [now(f, deed(f))] });

/** The second one undoes the first one. */
function forAWhile(f: Frame, first: Deed, second: Deed, at = f.moment()): Act[] {
  return [now(f, first, at), now(f, second, at + aWhile(f))];
}

/** Requests in quick succession, or each after the run of the one before. */
function triggers(f: Frame, counts: number[], deed: () => Deed): Act[] {
  let at = f.moment();
  return Array.from({ length: f.pick(...counts) }, (_, i) => {
    if (i > 0) at += f.pick(1, f.between(1, 300), f.between(300, 4_000), f.between(4_000, 20_000));
    return now(f, deed(), at);
  });
}

const trigger = (f: Frame, by = f.pick("command" as const, "kubectl" as const)) =>
  ({ do: "trigger", by, beside: false }) as const;

const backfill = ({ pick, chance, between }: Frame): Deed => ({
  do: "backfill",
  by: pick("command", "kubectl"),
  beside: chance(0.3),
  ...(chance(0.8) && { latest: between(1, 3) }),
});

/** A moment that is no scheduled time. */
const betweenTimes = (ms: number): number => ms - (ms % 5_000) + 3_000;
const edit = (f: Frame): Deed => ({ do: "editSchedule", every: f.pick(...f.intervals) });
const BOOKS = { rules: { mutexes: ["books"] }, rivals: [["books"]] };
const ONLY_TIMES = {
  noEffect: "it chooses the scheduled times, before anything is decided about them",
};

export const FIELDS: Record<Field, Generator | Reason> = {
  schedule: () => ({ job: { isInterval: true, isList: false } }),
  schedules: () => ({ job: { isList: true, isInterval: false } }),
  timeZone: ONLY_TIMES,
  dstPolicy: ONLY_TIMES,
  hashSeed: ONLY_TIMES,
  jitterSeconds: { testedIn: "test/domain/schedule" },
  notBefore: (f) => ({ job: { notBeforeMs: betweenTimes(f.moment()) } }),
  notAfter: (f) => ({ job: { notAfterMs: betweenTimes(f.spanMs + aWhile(f)) } }),
  excludes(f) {
    const from = betweenTimes(f.moment());
    return { job: { excludesMs: [from, betweenTimes(from + 5_000 + aWhile(f))] } };
  },
  businessDays: { playedBy: "the calendar plans" },
  "businessDays.roll": { playedBy: "the calendar plans" },
  "businessDays.offset": { playedBy: "the calendar plans" },
  "businessDays.weekdays": { playedBy: "the calendar plans" },

  startingDeadlineSeconds: ({ pick }) => ({ rules: { deadlineSeconds: pick(10, 10, 25, 90) } }),
  concurrencyPolicy: { playedBy: "every plan" },
  "catchUp.policy": { playedBy: "every plan" },
  onResume: { playedBy: "every plan" },
  queueLimit: ({ pick }) => ({ rules: { policy: "Queue", catchUp: "All", limit: pick(1, 2, 3) } }),
  "catchUp.limit": ({ pick }) => ({
    rules: { policy: pick("Forbid", "Skip", "Allow"), catchUp: "All", limit: pick(1, 2, 3) },
  }),
  onScheduleChange: (f) => ({ rules: { catchesUpEdits: true }, steps: [now(f, edit(f))] }),
  suspend: (f) => ({ steps: forAWhile(f, { do: "suspend" }, { do: "resume" }) }),
  suspendUntil: once((f) => ({ do: "suspend", forMs: aWhile(f) })),
  pauseAfterFailures: (f) => ({
    rules: { pauseAfter: f.pick(1, 1, 2) },
    fails: 0.7,
    steps: [now(f, { do: "resumeWhenPaused", afterMs: f.between(100, 25_000) }, 2_000)],
  }),
  pendingTimeoutSeconds: (f) => ({
    rules: { pendingSeconds: f.pick(30, 60) },
    steps: forAWhile(f, { do: "breakImage" }, { do: "fixImage" }),
  }),
  "manualRuns.env": (f) => ({
    spec: { manualRuns: { env: [VARIABLE] } },
    steps: triggers(f, [2, 3], () => ({ ...trigger(f), env: f.chance(0.6) })),
  }),
  "manualRuns.args": {
    playedBy: "manualRuns.env, whose variables travel in the same part of a request",
  },

  jobTemplate: (f) => ({
    rules: { ttlSeconds: f.pick(0, 0, 2, 30) },
    steps: f.chance(0.5) ? forAWhile(f, { do: "suspendJobs" }, { do: "resumeJobs" }) : [],
  }),
  cronJobRef: { playedBy: "--takeover" },
  successfulJobsHistoryLimit: () => ({ spec: { successfulJobsHistoryLimit: 0 } }),
  failedJobsHistoryLimit: () => ({ spec: { failedJobsHistoryLimit: 0 } }),
  successDeadlineSeconds: { noEffect: "it only sets a condition" },
  heartbeat: { noEffect: "it only reports runs" },

  "lock.mutexes": ({ pick }) =>
    pick<Part>(
      BOOKS,
      { rules: { mutexes: ["books", "stock"] }, rivals: [["books"], ["stock"]] },
      { rules: { mutexes: ["books"] }, rivals: [["books", "stock"], ["stock"]] },
      {
        rules: { mutexes: ["books", "stock"] },
        rivals: [
          ["stock", "till"],
          ["books", "till"],
        ],
      },
    ),
  "lock.waitSeconds": ({ pick }) => ({
    ...BOOKS,
    rules: { ...BOOKS.rules, waitSeconds: pick(0, 8, 25) },
  }),
  "lock.retryIntervalSeconds": () => ({ ...BOOKS, spec: { lock: { retryIntervalSeconds: 30 } } }),
  "lock.leaseSeconds": ({ pick }) => ({ spec: { lock: { leaseSeconds: pick(15, 60) } } }),
  "lock.atLeastSeconds": ({ pick }) => ({ rules: { atLeastSeconds: pick(8, 12, 25) } }),
  "lock.atMostSeconds": ({ pick }) => ({ rules: { atMostSeconds: pick(25, 40) } }),
  // No other program takes a lock here, so no run may be ended for it.
  "lock.onLost": ({ pick }) => ({ spec: { lock: { onLost: pick("Suspend", "Delete") } } }),
  "lock.onQuorumLoss": (f) => ({
    rules: { waitsForRedis: true },
    steps: [{ do: "redisAway", at: f.moment(), forMs: aWhile(f), expires: f.chance(0.5) }],
  }),

  "lock.semaphores": { playedBy: "--coordination" },
  after: { playedBy: "--coordination" },
  maxActiveRuns: { playedBy: "--coordination" },
  retry: { playedBy: "--coordination" },

  fleet: { playedBy: "--fleet" },
};

const READS = { noEffect: "it changes nothing in a cluster" };

/** By the name of the command, and maybe one of its flags. */
export const COMMANDS: Record<string, Generator | Reason> = {
  next: READS,
  lint: READS,
  convert: READS,
  calendar: READS,
  completion: READS,
  list: READS,
  status: READS,
  history: READS,
  logs: READS,
  trigger: (f) => ({ steps: triggers(f, [1, 2, 3, 5], () => trigger(f, "command")) }),
  "trigger --override"(f) {
    let isFirst = true;
    const deed = (): Deed => {
      const beside = isFirst || f.chance(0.2);
      isFirst = false;
      return { ...trigger(f), beside };
    };
    return { steps: triggers(f, [1, 2, 2, 3], deed) };
  },
  stop: once(() => ({ do: "stopRuns" })),
  retry: (f) => ({ fails: 0.5, steps: [now(f, { do: "retry" }, f.moment() + aWhile(f))] }),
  backfill: (f) => ({ steps: triggers(f, [1, 1, 2], () => backfill(f)) }),
  cancel: { testedIn: "test/simulation/requests/queue.sim.test.ts" },
  confirm: { testedIn: "test/run-locks/doubts.ts" },
  skip: { testedIn: "test/simulation/requests/skip.sim.test.ts" },
  restored: { testedIn: "test/simulation/requests/restores.sim.test.ts" },
  suspend(f) {
    const steps = forAWhile(f, { do: "suspend" }, { do: "resume" });
    // A person catches up on the times of the pause, before it ends.
    return {
      steps: [
        ...steps,
        now(f, backfill(f), Math.max(steps[0]!.at, steps[1]!.at - f.between(0, 6_000))),
      ],
    };
  },
  "suspend --cluster": (f) => ({
    steps: f.chance(0.5)
      ? forAWhile(f, { do: "pauseCluster" }, { do: "resumeCluster" })
      : [now(f, { do: "pauseCluster", forMs: aWhile(f) })],
  }),
  resume: { playedBy: "suspend and pauseAfterFailures" },
  migrate: { playedBy: "--takeover" },
  ui: { playedBy: "the commands, whose request code it uses" },
  "ui-server": { playedBy: "the commands, whose request code it uses" },
  "fleet join": { playedBy: "--fleet" },
  "fleet status": READS,
  "fleet drain": { playedBy: "--fleet" },
  "fleet undrain": { playedBy: "--fleet" },
  check: { noEffect: "it only tests what the operator needs" },
  locks: READS,
  "mutex-options": READS,
  operator: { playedBy: "every plan" },
  "redis-password": { playedBy: "the fault redisAway, which is the worst that it can cause" },
  "redis-certificate": { playedBy: "the fault redisAway, which is the worst that it can cause" },
  "release-finalizers": {
    noEffect: "it is for a cluster without an operator, in which no run starts",
  },
};

/** What happens without a field or a command. */
export const OTHERS: Record<string, Generator> = {
  "kubectl annotate": (f) => ({ steps: triggers(f, [1, 2, 3, 5], () => trigger(f, "kubectl")) }),
  "kubectl edit schedule": once(edit),
  "kubectl edit no time": once(() => ({ do: "editNoTime" })),
  "kubectl delete job": once((f) => ({ do: "deleteJob", foreground: f.chance(0.3) })),
  "kubectl delete finished job": once((f) => ({
    do: "deleteJobAtEnd",
    afterMs: f.pick(1, 20, f.between(20, 2_000)),
  })),
  "kubectl delete ledger": once(() => ({ do: "deleteLedger" })),
  "kubectl replace --force": once((f) => ({
    do: "createAgain",
    afterMs: f.pick(5, f.between(100, 15_000)),
  })),
  "a policy refuses manual Jobs"(f) {
    const at = f.moment();
    const request = now(f, f.pick<Deed>(trigger(f), backfill(f)), at + 1);
    return { steps: [{ do: "manualRefused", at, forMs: f.between(5_000, f.spanMs) }, request] };
  },
};
