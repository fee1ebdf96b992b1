/** These types describe one run in the ledger, from its claim until no POST for it can arrive. */
import type { Requested } from "./past-run.ts";
import type { Reason } from "../../api/reasons.ts";
import type { OnLost } from "../../api/types.ts";
import type { Changes } from "./changes.ts";

export interface Run {
  /** The scheduled time, ms since the epoch. */
  tick: number;
  /** The scheduled time before it, where its period begins, ms. Absent in a trigger, and in a run that was rebuilt from its Job. */
  previous?: number;
  runId: string;
  jobName: string;
  /** Fencing token: strictly increasing per LockedCronJob. */
  token: number;
  lockKey: string;
  lockValue: string;
  attempts: Attempt[];
  /** How it is locked; absent when everything has its default. */
  lock?: LockTerms;
  waiting?: Waiting;
  /** When it got its locks, wall clock, ms; always with lock.atLeastSeconds. */
  lockedAt?: number;
  /** Why it was claimed; becomes the reason of its entry when its Job exists. */
  why: string;
  /**
   * uid of the deleted LockedCronJob with the same name that this run belonged to. It gets no Job any more, and has no lock.
   */
  formerOwner?: string;
  /** Set when the run's Job, or its placeholder, is known to exist. From then on no attempt is added. */
  jobUID?: string;
  /** Its Job is over and has no live pods. It excludes no other run, and only its attempts are left to settle. */
  ended?: boolean;
  /** It had no Job when another cluster took over. It gets none any more. */
  overruled?: true;
  /** A manual run: `tick` is when it was claimed, or the scheduled time that runs again. */
  manual?: Manual;
  /** It was claimed with spec.retry, and nothing about it has been lost since. */
  mayRetry?: true;
  /** How many earlier Jobs of its tries never started. Absent: it gets no restart, for the reasons that take `mayRetry` away. */
  restarts?: number;
  /** Why the operator stops it. Set before its Job is deleted. `isOutdated`: it cannot start, and the template has changed. */
  stop?: { reason: Reason; message: string; isOutdated?: true };
  /** Why its pods do not start. */
  pending?: string;
  /** It has ended, and lock.atLeastSeconds keeps its locks until then (wall clock, ms). Until then it excludes others. */
  keptUntil?: number;
  /** Set when the API server refused the last attempt; the next one waits until `retryAt` (wall clock, ms). */
  refusal?: { reason: string; message: string; at?: number; retryAt: number; count: number };
}

/** The permission to send one POST of the run's Job. */
export interface Attempt {
  /** 1, 2, … */
  n: number;
  /** The process that may send this attempt's POST: `<replica>/<nonce>`. */
  by: string;
  /** That POST can no longer arrive. */
  settled: boolean;
}

/**
 * spec.lock as it was when the run was claimed. An edit applies to the next run. Defaults are left out, because each run writes
 * the ledger.
 */
export interface LockTerms {
  leaseSeconds?: number;
  atLeastSeconds?: number;
  atMostSeconds?: number;
  onLost?: Exclude<OnLost, "Continue">;
  /** `namespace/name`, sorted: every run takes them in this order, so two runs never wait for each other. */
  mutexes?: string[];
  /** When the run gets its first attempt, its slot of each semaphore is added to `mutexes`. */
  semaphores?: Semaphore[];
}

/** A run that waits for its mutexes. Any replica may continue it. */
export interface Waiting {
  /** The process that claimed it, and that tries first. */
  by: string;
  /** Wall clock, ms. */
  since: number;
  until: number;
  retryMs: number;
  /** The mutex that it waits for; absent before the first look. */
  on?: { mutex: string; reason: string; message: string; isExternal?: true };
}

/** A run may take one of `slots` mutexes. `name` is `namespace/name`. */
export interface Semaphore {
  name: string;
  slots: number;
}

/** The request that a manual run belongs to, or a further try of a run (ledger/retries.ts). It changes no scheduled run. */
export interface Manual {
  /** The id of the trigger, the backfill or the try. Each id is carried out once. */
  id: string;
  /** `retry` is an automatic try. The runs of `lockedcron retry` have `backfill`. */
  kind: "trigger" | "backfill" | "retry";
  /** What a trigger changes. The ledger keeps it only until the Job exists. */
  changes?: Changes;
  requested?: Requested;
}

/** A manual run that the operator has not created: see ledger/external-jobs.ts. */
export interface ExternalJob {
  name: string;
  uid: string;
  /** When it was created, ms. Like the claim of a trigger, that is its time in the history. */
  tick: number;
  requested?: Requested;
  /** A person has asked to stop it. Set before it is deleted. */
  isStopped?: true;
  /** The history has its result. */
  ended?: true;
}
