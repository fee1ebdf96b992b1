/** What the controller of one replica needs, and what it offers. */
import type { GapSign } from "../../domain/restore/gap.ts";
import type { Key } from "../../api/names.ts";
import type { Timers } from "../../base/clock.ts";
import type { LockBackend } from "../../domain/status/conditions.ts";
import type { DeletedJob } from "../../domain/status/deleted.ts";
import type { JobFacts } from "../../domain/status/job-gauges.ts";
import type { Suspension } from "../../domain/suspend/suspension.ts";
import type { KubeClient } from "../../kube/index.ts";
import type { Metrics } from "../../telemetry/index.ts";
import type { WatchHealth } from "../caches/watches.ts";
import type { CorrectedClock, LocalClock } from "../ports/clocks.ts";
import type { EventSink, Locks, MarkStore, Observer, StepHook } from "../ports/interfaces.ts";
import type { Fleet } from "../../domain/fleet/interfaces.ts";
import type { WorkQueueOptions } from "../queue/workqueue.ts";

export interface ControllerOptions {
  client: KubeClient;
  locks: Locks;
  /** Absent without Redis. Then only the living replicas remember. */
  markStore?: MarkStore | undefined;
  lockBackend(): LockBackend;
  events: EventSink;
  observe: Observer;
  metrics: Metrics;
  localClock: LocalClock;
  correctedClock: CorrectedClock;
  timers: Timers;
  /** Calls `beat` once a second, until it is stopped. Default: node-cron, on the clock of this machine. */
  startPulse?(beat: () => void): () => Promise<void>;
  random: () => number;
  replica: string;
  process: string;
  podName: string | undefined;
  namespace: string;
  watchNamespaces: readonly string[];
  lockPrefix: string;
  sharedMutexNamespaces: readonly string[];
  workers: number;
  rankDelayMs: number;
  electionLeaseMs: number;
  takeOverAfterMs: number;
  membershipLeaseSeconds: number;
  /** Of how many failed runs the end of the log is kept. */
  keepFailedLogs: number;
  /** It creates references for the label lockedcron.io/takeover. */
  takeoverByLabel?: boolean;
  /** How long a request may be in flight, ms; see runs/attempts.ts. Only tests make it shorter. */
  requestBoundMs?: number | undefined;
  hooks: {
    watchHealth(health: WatchHealth): void;
    /** The PriorityClasses cannot be read. */
    prioritiesFailed(error: unknown): void;
    membershipHealth(trouble: string | undefined): void;
    membershipTrouble(what: string, error: unknown): void;
    superseded(by: string): void;
    /** Each second, while this replica leaves all jobs to these, which have an older ledger format. None: that wait is over. */
    waitsFor?(replicas: readonly string[]): void;
    /** The API server has older versions than before. The replica reads everything again. */
    rewound?(): void;
    /** This replica has recorded a gap in the cluster's records. */
    gapFound?(sign: GapSign): void;
    queue: NonNullable<WorkQueueOptions["hooks"]>;
    onLostFailed(key: Key, error: unknown): void;
    statusFailed(key: Key, error: unknown): void;
    historyFailed(key: Key, error: unknown): void;
    /** The log of a failed run could not be read, or the watch of pods that finds such logs has failed. */
    logFailed(key: Key, error: unknown): void;
    podWatchFailed?(error: string): void;
    /** A read or a write for a CronJob has failed. @param what its key, or the resource */
    takeoverFailed?(what: string, error: unknown): void;
    /** A read of a calendar did not come to an end. */
    calendarFailed?(name: string, why: string, next: string): void;
  };
  /** A person chose the id of this cluster, so another one may have it, too. */
  mayHaveTwin?: boolean;
  /** Only in a fleet. */
  fleet?: Fleet | undefined;
  onStep?: StepHook | undefined;
}

/** What stays the same when the controller begins again after a restore. The rest is in InstanceOptions. */
export interface SharedOptions extends Omit<ControllerOptions, "process" | "hooks"> {
  hooks: Omit<
    ControllerOptions["hooks"],
    "watchHealth" | "membershipHealth" | "superseded" | "rewound"
  >;
}

export interface ControllerStats {
  lockedCronJobs: number;
  queued: number;
  replicas: number;
  locksHeld: number;
  pulseAt: number;
  /** An administrator has paused the whole cluster. */
  pause: Suspension | undefined;
}

export interface Controller {
  /** Starts the watches. Resolves when every cache is complete. From then on runs start, unless it waits for older replicas. */
  start(signal: AbortSignal): Promise<void>;
  /** Starts no more runs, finishes what is in flight, and leaves the rest to the other replicas. */
  stop(graceMs: number): Promise<{ unfinished: Key[] }>;
  /** The lock backend changed: every status reports it. */
  lockBackendChanged(): void;
  stats(): ControllerStats;
  /** Sets the gauges in `metrics`. */
  setGauges(): void;
  /** Why this replica needs a restart; undefined while it makes progress. */
  standstill(): string | undefined;
  /** The LockedCronJobs for which this replica ranks first, so that one replica reports on each. */
  facts(): Iterable<JobFacts>;
  /** Likewise, the jobs whose deletion is a problem. */
  deletedJobs(): DeletedJob[];
  /** A hash of the spec of each LockedCronJob in the fleet; undefined when another replica reports them. */
  fleetSpecs(): ReadonlyMap<Key, string> | undefined;
}
