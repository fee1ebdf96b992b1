/**
 * What was seen of a cluster from outside. It is all that the judge gets, so real processes can be judged like simulated ones.
 * Times are ms since the epoch. Infinity means that it never happened.
 */
import type { Scrape } from "./alerts.ts";
import type { Exemption } from "./exemptions.ts";

export interface Seen {
  end: number;
  subjects: Subject[];
  faults: Fault[];
  /** Exceptions that the operator did not expect. */
  errors: string[];
  /** What programs have really done, which Kubernetes may never learn. Only in the simulation of one cluster. */
  programs?: { job: string; what: "finished" | "quit" | "lost"; at: number }[];
  /** All warning events, as `name reason: message`. Only for tests that ask for them. */
  warnings?: string[];
  /** The alerts and the problems of all jobs. Only in the simulation. */
  scrapes?: Scrape[];
  /** When an administrator had paused all runs. */
  clusterPauses?: Span[];
  /** What had been seen when etcd went down for a restore. */
  beforeRestore?: Seen;
}

export interface Span {
  from: number;
  to: number;
}

export interface Fault {
  /**
   * crash       one process ends, with or without warning
   * outage      no replica is ready and awake
   * unreliable  writes arrive late, or their answers are lost
   * manualRefused Kubernetes refuses only the Jobs of manual runs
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
    | "manualRefused"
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
  /** Until then its late requests arrive. */
  arrivesUntil?: number;
  /** It hits only one replica. */
  isPartial?: boolean;
  /** That replica is never healed, so `to` holds only for the others. */
  isForGood?: boolean;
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
  /** When the views and the metric showed a missed run. Absent where they are not watched: in a merged fleet, and with real processes. */
  alerts?: Span[];
  claims: Claim[];
  /** Each version of `status.waiting`. */
  waits: { at: number; entries: Wait[] }[];
  /** Each value of `consecutiveFailures`. */
  failures: { at: number; count: number }[];
  /** When a person gave each of its semaphores another number of slots. */
  slotEdits?: { at: number; slots: number }[];
  /** When its Ledger was deleted. */
  ledgerDeletions?: number[];
  /** When a person ended a pause after failures. */
  resumes?: number[];
  /** Only in a fleet. `sync` is the reason of the condition FleetInSync. */
  reports?: { at: number; sync: string; failures: number }[];
}

/** What a new subject has. */
export const nothingSeen = () => ({
  deletedAt: Infinity,
  requests: [],
  stops: [],
  runs: [],
  entries: [],
  statuses: [],
  warnings: [],
  claims: [],
  waits: [],
  failures: [],
});

/** A run that the operator has chosen, until it has its Job or is given up. */
export interface Claim extends Span {
  job: string;
  isManual: boolean;
  /** In a fleet: its cluster. */
  site?: number;
}

/** An entry of `status.waiting`. */
export interface Wait {
  source: string;
  scheduledTime?: string;
  request?: string;
  job?: string;
  reason: string;
  on: { kind: string; name: string };
  until?: string;
  endsWhen: string;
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
  mutexes?: string[];
  waitSeconds?: number;
  atLeastSeconds?: number;
  atMostSeconds?: number;
  /** onQuorumLoss is Wait. */
  waitsForRedis?: boolean;
  /** onScheduleChange is CatchUp. */
  catchesUpEdits?: boolean;
  pauseAfter?: number;
  /** Only coordination/judge.ts knows these. The checker of fleets also knows maxActive. */
  maxActive?: number;
  semaphores?: { name: string; slots: number }[];
  retry?: { limit: number; delaySeconds: number };
  after?: { name: string; waitSeconds?: number }[];
  /** `after`: it has the times of the first job there. `at`: it has only its first time. */
  times?: "after" | "manual" | "at";
}

export interface Spec {
  from: number;
  /** Its times are the multiples of so many seconds. */
  every: number;
  /** With `@every` they are so much later. */
  offsetMs?: number;
  /** It has another schedule than the one that its LockedCronJob was created with. */
  isEdited?: boolean;
  /** The schedule has no times in these spans. */
  except?: Span[];
  suspended: boolean;
  /** It has no spec.fleet, in a cluster of a fleet. */
  isOutside?: boolean;
}

export interface Request {
  at: number;
  kind: "trigger" | "backfill";
  /** A command has asked for this backfill. */
  isQueued?: boolean;
  id: string;
  /** One for a trigger, whose `time` is NaN. One for each scheduled time of a backfill. */
  runs: { time: number; job: string }[];
  /** When its LockedCronJob was deleted. */
  until?: number;
  /** When a person wrote another request into its annotation. */
  replacedAt?: number;
  /** The value of the variable that it sets. */
  env?: string | undefined;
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
  /** The value of the variable that a trigger may set. */
  env?: string | undefined;
  /** Until then lock.atLeastSeconds keeps its locks. */
  keptUntil?: number;
  /** Its Job was created suspended, as for Kueue. */
  isSuspended?: boolean;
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
  /** In any pod of the Job. Kubernetes may start a restored Job again, whatever its first outcome was. */
  programFailed?: true;
  programSucceededAt?: number;
  deletedAt: number;
  deletedByOperator?: boolean;
  /** When its Job was deleted, its LockedCronJob had another image. */
  wasOutdated?: boolean;
  /** The backup had its Job and no pod yet. So it got a new pod after the restore, which lived for so long. */
  revived?: Span;
}

/** "A run is active until its Job has ended and none of its pods is running." */
export const overAt = ({ endedAt, deletedAt, podAt, podOverAt }: Run): number =>
  Math.max(Math.min(endedAt, deletedAt), podAt === Infinity ? 0 : podOverAt);

/** While the run has its locks. */
export const activeSpan = (run: Run): Span => ({
  from: run.createdAt,
  to: Math.max(overAt(run), run.keptUntil ?? 0),
});

/** While other runs have to wait for it. */
export const blockingSpans = (run: Run): Span[] => [activeSpan(run), run.revived ?? []].flat();

/** A line of the history, and when it appeared. */
export interface Entry {
  at: number;
  time: number;
  outcome: string;
  reason: string;
  job: string;
  exitReason?: string | undefined;
  /** So many times up to `time` were missed together. */
  count: number;
  /** In a fleet: the cluster that has it. */
  site?: number;
}

/** @param line as `lockedcron history -o csv` prints it */
export function entryOfLine(line: string, at: number): Entry {
  const [time = "", outcome = "", reason = "", ...rest] = line.split(",");
  const [job = "", count = ""] = rest.slice(7);
  return {
    at,
    time: Date.parse(time),
    outcome,
    reason,
    exitReason: rest[3],
    job,
    count: Number(count) || 1,
  };
}

export interface Violation {
  /** The same for all violations of one rule. */
  kind: string;
  at: number;
  text: string;
  /** A user page allows it. */
  exemption?: Exemption | undefined;
}

/** Minutes and seconds. */
export const clock = (ms: number): string =>
  Number.isFinite(ms) ? new Date(ms).toISOString().slice(14, 23).replace(".000", "") : "never";
