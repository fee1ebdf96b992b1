/**
 * What was seen of a cluster from outside. It is all that the judge gets, so real processes can be judged like simulated ones.
 * Times are ms since the epoch. Infinity means that it never happened.
 */
export interface Seen {
  end: number;
  subjects: Subject[];
  faults: Fault[];
  /** Exceptions that the operator did not expect. */
  errors: string[];
  /** What had been seen when etcd went down for a restore. */
  beforeRestore?: Seen;
}

export interface Fault {
  /**
   * crash       one process ends, with or without warning
   * outage      no replica is ready and awake
   * unreliable  writes arrive late, or their answers are lost
   * awaitsRedis "A replica that starts without Redis waits up to 20 s for it, before it starts a run that is late already."
   *
   * Of one cluster in a fleet:
   * cutOff      most votes do not answer it, or do not count
   * noPods      a quota refuses all pods
   *
   * Of a fleet, seen as one cluster (fleet/delays.ts):
   * waits       the docs say that nothing starts
   * rollout     the same, and an edit need not count yet
   * standsBy    a cluster that starts nothing may go first, so each step takes `delayMs` more
   */
  kind:
    | "crash"
    | "freeze"
    | "outage"
    | "apiAway"
    | "unreliable"
    | "oldWatches"
    | "createFails"
    | "ledgerFails"
    | "jobUpdatesFail"
    | "redisAway"
    | "awaitsRedis"
    | "restore"
    | "cutOff"
    | "noPods"
    | "waits"
    | "rollout"
    | "standsBy";
  from: number;
  to: number;
  /** Words of its error, which the status has to repeat. */
  cause?: string;
  /** When the snapshot of a restore was taken. */
  backupAt?: number;
  delayMs?: number;
  /** It hits only one replica. */
  isPartial?: boolean;
}

/** One LockedCronJob. One that is created again is another subject with the same name. */
export interface Subject {
  name: string;
  uid: string;
  rules: Rules;
  /** The first one begins with its creation. */
  specs: Spec[];
  deletedAt: number;
  /** When it did not exist: see successors.ts. `isTroubled`: a fault may have hidden how its predecessor ended. */
  gaps?: { from: number; to: number; isEdited: boolean; isTroubled: boolean }[];
  requests: Request[];
  /** `time` is NaN for a manual run. */
  stops: { at: number; job: string; time: number }[];
  runs: Run[];
  entries: Entry[];
  statuses: { at: number; ready: boolean; reason: string; message: string }[];
  warnings: { at: number; reason: string }[];
  /** When a person ended a pause after failures. */
  resumes?: number[];
  /** Only in a fleet. `sync` is the reason of the condition FleetInSync. */
  reports?: { at: number; sync: string; failures: number }[];
}

/** The part of the spec that is never edited. */
export interface Rules {
  policy: "Forbid" | "Queue" | "Skip" | "Replace" | "Allow";
  catchUp: "Latest" | "All" | "None";
  onResume: "CatchUp" | "FromNow";
  /** queueLimit or catchUp.limit. */
  limit?: number;
  deadlineSeconds?: number;
  pendingSeconds?: number;
  ttlSeconds?: number;
  mutex?: string;
  pauseAfter?: number;
}

export interface Spec {
  from: number;
  /** Its times are the multiples of so many seconds. */
  every: number;
  /** With `@every` they are so much later. */
  offsetMs?: number;
  suspended: boolean;
  /** It has no spec.fleet, in a cluster of a fleet. */
  isOutside?: boolean;
}

export interface Request {
  at: number;
  kind: "trigger" | "backfill";
  id: string;
  runs: number;
  /** When its LockedCronJob was deleted. */
  until?: number;
  /** Its runs may overlap with others. */
  beside: boolean;
  /** In a fleet: the cluster that was asked. */
  site?: number;
}

/** A Job and its pod. A placeholder is no run. */
export interface Run {
  job: string;
  time: number;
  token?: number;
  /** In a fleet: its cluster. */
  site?: number;
  /** In a fleet: from then on the other clusters may act as if it did not exist. */
  apartFrom?: number;
  /** The id of the trigger or the backfill. */
  request?: string | undefined;
  /** When its POST left. Where that is not known: when the Job was created. */
  sentAt: number;
  createdAt: number;
  /** When the ledger first had the uid of its Job. */
  recordedAt?: number;
  podAt: number;
  runningAt: number;
  /** When the deletion of its live pod began. */
  stoppingAt: number;
  podOverAt: number;
  /** When the Job got its outcome. */
  endedAt: number;
  outcome?: "Succeeded" | "Failed";
  deletedAt: number;
  deletedByOperator?: boolean;
}

/** A line of the history, and when it appeared. */
export interface Entry {
  at: number;
  time: number;
  outcome: string;
  reason: string;
  job: string;
  /** So many times up to `time` were missed together. */
  count: number;
  /** In a fleet: the cluster that has it. */
  site?: number;
}

/** @param line as `lockedcron history -o csv` prints it */
export function entryOfLine(line: string, at: number): Entry {
  const [time = "", outcome = "", reason = "", ...rest] = line.split(",");
  const [job = "", count = ""] = rest.slice(7);
  return { at, time: Date.parse(time), outcome, reason, job, count: Number(count) || 1 };
}

export interface Violation {
  /** The same for all violations of one rule. */
  kind: string;
  at: number;
  text: string;
}

/** Minutes and seconds. */
export const clock = (ms: number): string =>
  Number.isFinite(ms) ? new Date(ms).toISOString().slice(14, 23).replace(".000", "") : "never";
