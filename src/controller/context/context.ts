/** The parts that steps work with. */
import type { Key } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Upstreams } from "../../domain/after/upstream.ts";
import type { AttemptFate, LedgerState, DecisionExtensions } from "../../domain/decide/types.ts";
import type { Decision, ExtensionAction } from "../../domain/decide/steps.ts";
import type { Snapshot } from "../../domain/wiring/decide.ts";
import type { Attempt, Run, Manual } from "../../domain/formats/run.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { MutexQueues } from "../../domain/ledger/mutex-queue.ts";
import type { Mark } from "../../domain/formats/mark.ts";
import type { Schedule } from "../../domain/schedule/index.ts";
import type { Suspension } from "../../domain/suspend/suspension.ts";
import type { Metrics } from "../../telemetry/index.ts";
import type { Calendars } from "../caches/calendars.ts";
import type { NameCache } from "../caches/names.ts";
import type { CorrectedClock, LocalClock } from "../ports/clocks.ts";
import type {
  EventSink,
  Jobs,
  LedgerRecord,
  Ledgers,
  LockAttempt,
  Locks,
  Members,
  MutexRecords,
  MutexRecord,
  Observer,
  Owners,
  StepHook,
} from "../ports/interfaces.ts";
import type { Exit } from "../../domain/job/evidence.ts";
import type { Busy } from "../../domain/ledger/lock-terms.ts";
import type { ReconcileInput, StepInput, DecisionTo, StepResult } from "./step.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";

/** What each step has: which process this is, the time, and where to report. */
export interface Basics {
  /** `<replica>/<nonce>`: one per process, never used again. */
  process: string;
  replica: string;
  correctedClock: CorrectedClock;
  localClock: LocalClock;
  /** In [0, 1), as Math.random. */
  random: () => number;
  events: EventSink;
  observe: Observer;
  metrics: Metrics;
  onStep: StepHook;
}

/** The context of a step that needs these parts. */
export type Needs<Part extends keyof Context> = Basics & Pick<Context, Part>;

/** The parts that it takes to write the ledger, to end a run, to send a POST, and to read a schedule. */
export type Writes = "ledgers" | "marks" | "history" | "relations" | "withVerifiedUser";
export type Ends = Writes | "jobs" | "locks" | "mutexes";
// oxfmt-ignore
export type Sends = Writes | "jobs" | "owners" | "members" | "attempts" | "extensions" | "withTemplate" | "declaredAt";
export type Schedules = "calendars" | "relations";

/** The effect of one kind of decision, with the parts that it needs. */
export type Step<Do extends Decision["do"], Part extends keyof Context, Input = StepInput> = (
  context: Needs<Part>,
  input: Input,
  step: DecisionTo<Do>,
) => Promise<StepResult>;

/** All parts. Only the wiring and the reconcile loop take them whole. */
export interface Context extends Basics {
  ledgers: Ledgers;
  jobs: Jobs;
  owners: Owners;
  elections: Elections;
  locks: Locks;
  mutexes: MutexBook;
  members: Members;
  calendars: Pick<Calendars, "of">;
  attempts: AttemptBook;
  history: HistoryBook;
  marks: Marks;
  names: Pick<NameCache, "beside">;
  relations?: Relations | undefined;
  /** A large template is not kept. This reads it, for a Job that is about to be built. */
  withTemplate?: ((owner: LockedCronJob) => Promise<LockedCronJob>) | undefined;
  /** Adds the name of its user to a request, if the API server has checked that. */
  withVerifiedUser?: ((owner: LockedCronJob, manual: Manual) => Promise<Manual>) | undefined;
  extensions: StepExtensions;
  /** Set while an administrator has paused the whole cluster. */
  clusterPause(): Suspension | undefined;
  /** When an administrator has last declared a restore, ms. */
  declaredAt(): number | undefined;
  /** When a replica has last found a gap in the cluster's records, ms. */
  gapAt?(): number | undefined;
  /** Prefix of lock keys; tells clusters that share a Redis apart. */
  lockPrefix: string;
  /** Namespaces whose mutexes may be used from any other. */
  sharedMutexNamespaces: readonly string[];
}

/** What other LockedCronJobs mean for one; see relations/. */
export interface Relations {
  /** undefined without spec.after. */
  upstreamOf(key: Key): Upstreams | undefined;
  /** The scheduled times of the first job in spec.after; undefined without that field. */
  timesFor(key: Key): Schedule | undefined;
  /** The scheduled times of this job itself, with those that only its History has. */
  readTimes(key: Key): Promise<Schedule>;
  /** Its runs that are over, with those that only its History has. Oldest first. */
  readPast(key: Key, ledger: Ledger): Promise<readonly PastRun[]>;
  /** The names of the jobs that come after it, through all steps. */
  followersOf(key: Key): string[];
  /** So many runs its History has to keep, for the jobs after it. */
  runsToKeep(key: Key): number;
  /** How other jobs disagree with it on the slots of a semaphore. */
  disagreementOf(key: Key): string | undefined;
  /** undefined: no job has this semaphore. */
  slotsOf(semaphore: string): number | undefined;
}

/** Where fleets and takeovers join the steps; wiring/extensions.ts connects them. For a job that uses neither, each one changes nothing. */
export interface StepExtensions extends Pick<DecisionExtensions, "keepsResult"> {
  /** What they add to a snapshot, and the ledger as they see it. */
  snapshotOf(key: Key, owner: Snapshot["owner"], ledger: LedgerState): Pick<Snapshot, "ledger">;
  /** @param input undefined without a ledger */
  carryOut(
    seen: ReconcileInput,
    input: StepInput | undefined,
    step: Decision & ExtensionAction,
  ): Promise<StepResult>;
  /** Makes sure that this cluster owns the job. Like `checkOwnership`, it returns how the step ends if not. */
  confirmOwnership(input: StepInput): Promise<StepResult | undefined>;
  /** It sends no request, so nothing can happen between its answer and a POST. */
  checkOwnership(input: StepInput): StepResult | undefined;
  /** Takes the run's mutexes outside of this cluster. @returns the highest token there, or why the run has to wait */
  takeMutexes(input: StepInput, run: Run): Promise<{ busy?: Busy; token: number }>;
  /** Never rejects. @returns `wait`: why the POST must not leave now */
  beforePost(key: Key, run: Run): Promise<{ wait?: string; afterPost?(): Promise<void> }>;
  /** The last time that another controller has run. 0 if there is none, and undefined while that is not known. */
  ranUntil(key: Key, owner: LockedCronJob): number | undefined;
}

/** What this process knows about its attempts; see runs/attempts.ts. */
export interface AttemptBook {
  /** ORDER: before the POST leaves. From here on the attempt may not be sent again. */
  sending(runId: string, n: number): void;
  /** The POST was answered, whatever the answer. */
  answered(runId: string, n: number): void;
  /** The POST surely did not leave: it may be sent after all. */
  notSent(runId: string, n: number): void;
  fateOf(run: Run, attempt: Attempt): AttemptFate;
}

/** A scheduled time that this replica tries to win. */
export interface Candidate {
  key: Key;
  runId: string;
  jobName: string;
  lockKey: string;
}

export interface Election extends LockAttempt {
  /** Run id and a nonce: what the lock holds when it was won. */
  lockValue: string;
  /** Of the lock when it was taken, ms. */
  leaseMs: number;
}

export interface Elections {
  elect(candidate: Candidate): Promise<Election>;
}

/** Who holds a mutex, and when it may be taken away; see mutexes/holders.ts. */
export interface MutexBook {
  readonly records: MutexRecords;
  /** By the caches alone; undefined when no run of this ledger waits for mutexes. */
  queuesFor(ledger: Ledger | undefined): MutexQueues | undefined;
  /** The same for all runs. */
  queues(): MutexQueues;
  /** The caches know the holder's run, and not that it is over. With `mutex`: and it has no other slot in place of this one. */
  livesByCache(holder: string, mutex?: string): boolean;
  /** Linearizable. ORDER: after the mutex that names the holder was read. */
  isOver(holder: string, mutex?: string): Promise<boolean>;
  /**
   * Frees this very version, and the lock that its holder left in Redis; rejects with Conflict when the mutex has changed.
   * ORDER: only after isOver() said so.
   */
  free(record: MutexRecord): Promise<MutexRecord>;
  /**
   * Frees everything that the run holds, in the cluster and in Redis. ORDER: only after the ledger says that it is over.
   * Never rejects: the sweep, or the next run that wants the mutex, finds what was not freed.
   */
  freeAllOf(key: Key, run: Run): Promise<void>;
  lockKey(mutex: string): string;
}

/** High-water marks; see marks/book.ts. Nothing here rejects. */
export interface Marks {
  /** What is known beyond the cached ledger. */
  of(key: Key): Mark | undefined;
  /** Asks the Redis nodes. @returns whether a majority has answered */
  recall(key: Key): Promise<boolean>;
  /** ORDER: only for a version that the API server has confirmed, and before a POST that it allows. */
  raise(key: Key, record: LedgerRecord): Promise<void>;
  /** This was due before the process began, and Redis may still tell that it has run. */
  awaitsRedis(dueAt: number): boolean;
  /** The highest token that the mutex is known to have had. */
  tokenOf(mutex: string): Promise<number>;
  raiseToken(mutex: string, token: number): Promise<void>;
}

/** A run that has failed, or was stopped. */
export interface FailedRun {
  job: string;
  jobUid: string;
  /** Of a failed pod that is still there. */
  exit: Exit | undefined;
  /** A time limit, a person or a newer run has ended it. */
  isCutOff: boolean;
}

/** Keeps the runs that are over. It does so later, and loses nothing that a run needs. */
/** A version of a ledger, and the schedule that this version has. */
export interface PeriodSource {
  owner: LockedCronJob;
  ledger: Ledger;
  schedule: Schedule | undefined;
}

export interface HistoryBook {
  /** The newest runs in this ledger are a batch. */
  add(key: Key, ledger: Ledger): void;
  /** The batch of a process that has ended may be lost. So the first write after the start of this one adds the lines again. */
  addAfterRestart(key: Key, before: Ledger, ledger: Ledger, periods?: PeriodSource): void;
  /** Stores in the History the periods that the lines of a migrated ledger lack. */
  storePeriods(key: Key, periods: PeriodSource): void;
  /** A run has failed. The end of its log is kept as well, if the settings say so. */
  addFailed(key: Key, ledger: Ledger, run: FailedRun): void;
  /** Gives a renamed job the History of its former name. */
  continueFrom(key: Key, former: Key, owner: LockedCronJob): Promise<void>;
  /** Writes its batch at once. @returns whether it has one that is worth waiting for */
  flush(key: Key): boolean;
  /** Why its History cannot be read, and what to do. Never rejects. */
  check(key: Key): Promise<string | undefined>;
  stop(graceMs: number): Promise<unknown>;
}
