/**
 * What the controller needs from the outside world. The operator plugs in the API server, Redis, winston and prom-client;
 * the model test plugs in a scripted world and explores every interleaving.
 */
import type { EventReason, Reason } from "../../api/reasons.ts";
import type { Event, KubeObject, LockedCronJob, Pod } from "../../api/types.ts";
import type { NewJob } from "../../domain/job/build.ts";
import type { LedgerState } from "../../domain/decide/types.ts";
import type { MainDecides, PodReport } from "../../domain/job/pod-report.ts";
import type { JobView } from "../../domain/job/job.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import type { Trace } from "../../domain/formats/mark.ts";
import type { Evidence, Exit, LostPod } from "../../domain/job/evidence.ts";

/** One version of a ledger. A write needs the version that it is based on, so it never overwrites an unread change. */
export interface LedgerRecord {
  uid: string;
  resourceVersion: string;
  /** Rises with each write of this object. */
  generation: number;
  /** It was created with its contents, as from a backup, and has not been written since. */
  isCopy: boolean;
  createdAt: number;
  /** When the garbage collector has deleted it, ms. Infinity while it has an owner, and absent for an orphan. */
  ownedUntil?: number | undefined;
  contents: LedgerState;
  /** Continues even when the contents are lost. */
  token: number;
}

/**
 * Ledgers, changed by compare-and-set. Errors are KubeErrors: `Conflict` when another replica was first, `AlreadyExists` on
 * create; with outcome `unknown` the write may have happened.
 */
export interface Ledgers {
  /** The newest version that this process has seen, its own writes included. */
  cached(key: string): LedgerRecord | undefined;
  /** Linearizable. */
  read(key: string): Promise<LedgerRecord | undefined>;
  /** The ledgers that have an open run, or a claim ahead of time. */
  inUse(): Iterable<[string, Ledger]>;
  /** The last ledger that this process read under this name, even if it is deleted or corrupt now. */
  last(key: string): { uid: string; ledger: Ledger } | undefined;
  forget(key: string): void;
  /** The watch has told of this object, and so of all that came before it. */
  isWatched(key: string, uid: string): boolean;
  /** Creates the object, without a ledger in it. */
  reserve(owner: LockedCronJob): Promise<LedgerRecord>;
  /** PUT with resourceVersion and uid. With `owner` the ledger changes its owner (the old one had the same name). */
  write(record: LedgerRecord, ledger: Ledger, owner?: LockedCronJob): Promise<LedgerRecord>;
  /** PUT as well: removes our finalizer from a ledger that is being deleted. */
  release(record: LedgerRecord): Promise<void>;
}

export interface Jobs {
  /** The Jobs of this LockedCronJob that the process has seen, its own creations included. */
  cached(key: string): readonly JobView[];
  /** The last version of a Job that was deleted a short time ago, if it had ended. */
  ended(uid: string): JobView | undefined;
  /** The watch has told that this Job was deleted. */
  sawDeleted(uid: string): boolean;
  /** Linearizable; also finds a Job that is not ours. Updates the cache, also when there is no Job. */
  read(namespace: string, name: string): Promise<JobView | undefined>;
  /** Where the period begins that the program of this Job is given, ms. Linearizable. */
  previousTimeOf(job: JobView): Promise<number | undefined>;
  /** Linearizable. */
  list(key: string): Promise<JobView[]>;
  /** Exactly one POST. No layer below repeats it. */
  create(job: NewJob): Promise<JobView>;
  /** By a dry run. Never rejects. */
  wouldCreate(job: NewJob): Promise<boolean>;
  /** Removes our finalizer and no other. A Job that is gone is no error. */
  dropFinalizer(job: JobView): Promise<void>;
  /** Restores the label that our watches select by. A Job that is gone is no error. */
  putLabel(job: JobView, name: string): Promise<void>;
  /** `Foreground`: it stays visible, in deletion, until its pods are gone. A Job that is gone is no error. */
  delete(job: JobView, propagation?: "Background" | "Foreground"): Promise<void>;
  /** Ends its pods. No new ones start until a person resumes it. A Job that is gone is no error. */
  suspend(job: JobView): Promise<void>;
  /** Sets its backoffLimit to 0. A Job that is gone is no error. */
  endPodRetries(job: JobView): Promise<void>;
  /** Makes the Job controller fail this very version of it. A Job that has changed or is gone is no error. */
  expire(job: JobView): Promise<void>;
  /** Linearizable: whether a pod of this Job is neither terminal nor deleted. */
  hasLivePods(namespace: string, jobUid: string): Promise<boolean>;
  /** The same by the name of the Job, for any uid. */
  hasLivePodsNamed(namespace: string, jobName: string): Promise<boolean>;
  /** Linearizable: the pods of this LockedCronJob that have not ended, as their Jobs made them. */
  livePods(key: string): Promise<Trace[]>;
  /** Linearizable. Of a Job with very many pods, only some. */
  podsOf(job: JobView): Promise<Pod[]>;
  /** The warnings about a Job or a pod, oldest first. Never rejects. */
  warningsAbout(namespace: string, name: string): Promise<Event[]>;
  /** How the newest failed container of this Job ended, if a pod still tells. Never rejects. */
  exitOf(namespace: string, jobUid: string): Promise<Exit | undefined>;
  podEnds: PodEnds;
}

/** Without an outcome, the Job was deleted before its end. */
export type JobRef = Pick<JobView, "namespace" | "name" | "uid"> &
  Partial<Pick<JobView, "outcome" | "failedPods">>;

/** What the watch of the pods, lists and the API server's watch cache have shown. */
export interface PodEnds {
  /** The pods of this LockedCronJob that are on a lost node. It sends no request. */
  lostOf(key: string): LostPod[];
  /** The pods of this Job that the replica has seen so far. It sends no request. */
  reportsOf(job: JobRef): PodReport[];
  /** Notes the pods that a Job has now, because a deleted Job no longer counts them. */
  expect(job: JobRef): Promise<void>;
  /** Whether one live list shows that no pod of a complete Job runs, and that none was interrupted or repeated. If not, ask `of`. */
  showSuccess(job: JobView): Promise<boolean>;
  /** Of a Job without live pods; undefined while the end of a pod is being looked for. */
  of(job: JobRef, mainDecides?: MainDecides): Promise<Evidence | undefined>;
}

export interface Owners {
  cached(key: string): LockedCronJob | undefined;
  /** Linearizable. */
  read(key: string): Promise<LockedCronJob | undefined>;
}

export type ElectionOutcome = "won" | "held" | "noQuorum";

export interface LockAttempt {
  outcome: ElectionOutcome;
  isValid(): boolean;
  /** What the lock contains, if it is held and most nodes agree: see lockValue of a run. */
  holder?: string;
  /** Held by keys without a time to live. No operator writes such keys, and they never expire. */
  stuck?: boolean;
}

/** The quorum lock as elections and runs use it. None of it rejects. */
export interface Locks {
  /** With the value that already has the key it wins again, and renews. Otherwise a live run would lose its own lock. */
  tryAcquire(key: string, value: string, leaseMs: number): Promise<LockAttempt>;
  extendMany(
    entries: readonly { key: string; value: string; leaseMs: number }[],
  ): Promise<readonly ("renewed" | "lost" | "noQuorum")[]>;
  release(key: string, value: string, leaseMs: number): Promise<unknown>;
}

/**
 * High-water marks on the Redis nodes (domain/restore/mark.ts). A mark is the text `<token> <generation> <anything>`, and the two
 * numbers give its order. Nothing here rejects, and nothing waits for a node that is down.
 */
export interface MarkStore {
  /** What the nodes have under this key. `isSure`: a majority has answered. */
  read(key: string): Promise<{ texts: string[]; isSure: boolean }>;
  /**
   * Each node takes the text, unless it has a mark of a higher order, other than `replaces`. The key expires after `ttlMs`.
   * Resolves when the command has left for a majority, or for all nodes that are connected. The others get it a moment later.
   * @param answered is called later. It gets a message for the status if a majority lacks the text because of refusals, and
   * undefined if a majority has taken it or is away
   */
  raise(
    key: string,
    text: string,
    ttlMs: number,
    replaces?: string,
    answered?: (refusal: string | undefined) => void,
  ): Promise<void>;
}

/** A mutex as a replica has read it. */
export interface MutexRecord {
  /** `namespace/name`. */
  mutex: string;
  uid: string;
  resourceVersion: string;
  /** As holderOf() makes it; undefined: free. */
  holder: string | undefined;
  /** The highest token that was given to a holder; never decreases while the mutex exists. */
  token: number;
}

/** Mutexes, changed by compare-and-set. Errors are KubeErrors, as those of Ledgers. */
export interface MutexRecords {
  /** The newest version that this process has seen. */
  cached(mutex: string): MutexRecord | undefined;
  all(): Iterable<[string, MutexRecord]>;
  /** Linearizable. */
  read(mutex: string): Promise<MutexRecord | undefined>;
  /** Creates it (record undefined), or writes holder and token into this very version. */
  write(
    mutex: string,
    record: MutexRecord | undefined,
    next: { holder: string | undefined; token: number },
  ): Promise<MutexRecord>;
}

/** Which replicas live, and which processes are proven dead. */
export interface Members {
  /**
   * Names of the replicas that are alive as far as this one knows, itself included.
   * @param namespace only those that run the LockedCronJobs of this one. Two installations may share the namespace of the operator.
   */
  live(namespace?: string): readonly string[];
  /**
   * alive     it may be running
   * silent    its membership has expired: it may be dead, paused or cut off
   * dead      proven: its Lease was taken from it, without which it sends nothing
   * past      dead for longer than any of its requests can still be in flight
   */
  stateOf(process: string): "alive" | "silent" | "dead" | "past";
  /**
   * Whether this process may send: it held its Lease a moment ago, so no replica has counted it as dead for long enough.
   * Never rejects.
   */
  confirm(): Promise<boolean>;
}

export interface EventSink {
  event(
    regarding: KubeObject,
    type: "Normal" | "Warning",
    reason: EventReason,
    message: string,
  ): void;
}

/** What happened, for logs and notifications, and for the metrics that go with them. What is only measured goes to `metrics`. */
export interface Observer {
  /** A step that was decided; `outcome` says how it ended. */
  step(o: {
    key: string;
    action: string;
    reason: Reason;
    message: string;
    outcome: string;
    tick?: number;
    runId?: string;
    token?: number;
    error?: unknown;
    ms: number;
  }): void;
  elected(o: {
    key: string;
    runId: string;
    tick: number;
    outcome: ElectionOutcome;
    ms: number;
  }): void;
  launched(o: {
    key: string;
    tick: number;
    /** Since the scheduled time; undefined for a past run that runs again. */
    latencyMs: number | undefined;
    rank: number;
    runId: string;
    token: number;
    attempt: number;
  }): void;
  missed(o: { key: string; reason: string; count: number }): void;
  /** A run has its Job. Called once for each run. */
  started(o: { owner: LockedCronJob | undefined; run: Omit<PastRun, "outcome"> }): void;
  /** A run is over, or was missed. With `isRetried`, an automatic retry follows its Job. */
  past(o: {
    key: string;
    owner: LockedCronJob | undefined;
    run: PastRun;
    isRetried?: boolean;
  }): void;
  /** A run has all its mutexes, or has given up for a reason. */
  mutexWait(o: { key: string; outcome: "taken" | "gaveUp"; ms: number; reason?: Reason }): void;
  /** A run waits for a mutex. */
  mutexBusy(o: { key: string; mutex: string }): void;
}

/** Called at each step of the launch protocol. Tests kill or pause the process there; production passes none. */
export type StepHook = (
  point:
    | "elected"
    | "claimed"
    | "mutexesTaken"
    | "granted"
    | "ended"
    | "created"
    | "started"
    | "finalizerDropped"
    | "statusWritten",
  key: string,
) => Promise<void>;
