/**
 * The objects that the operator reads and writes, as raw JSON. Only the fields that it uses have a type. All others are kept as
 * they are; typed clients would drop them.
 */

import type { FleetSpec, FleetStatus } from "./fleet.ts";
import type { ReferenceStatus } from "./reference.ts";
import type {
  ActiveJobReference,
  DecisionRecord,
  LockStatus,
  RestoreStatus,
} from "./run-status.ts";

export type { ActiveJobReference, DecisionRecord, LockStatus, RestoreStatus };

export interface OwnerReference {
  apiVersion: string;
  kind: string;
  name: string;
  uid: string;
  controller?: boolean;
  blockOwnerDeletion?: boolean;
}

export interface ObjectMeta {
  name: string;
  namespace: string;
  uid: string;
  resourceVersion: string;
  generation?: number;
  /** RFC 3339. */
  creationTimestamp: string;
  deletionTimestamp?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  finalizers?: string[];
  ownerReferences?: OwnerReference[];
}

export interface KubeObject {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
}

export interface Condition {
  type: string;
  status: "True" | "False" | "Unknown";
  reason: string;
  message: string;
  lastTransitionTime: string;
  observedGeneration?: number;
}

export type ConcurrencyPolicy = "Allow" | "Forbid" | "Replace" | "Skip" | "Queue";

export interface EnvVar {
  name: string;
  value?: string;
  valueFrom?: unknown;
}

export interface Container {
  name: string;
  image?: string;
  env?: EnvVar[];
  [field: string]: unknown;
}

export interface PodTemplate {
  metadata?: { labels?: Record<string, string>; annotations?: Record<string, string> };
  spec: {
    containers: Container[];
    initContainers?: Container[];
    [field: string]: unknown;
  };
}

export interface JobTemplate {
  metadata?: { labels?: Record<string, string>; annotations?: Record<string, string> };
  spec: { template: PodTemplate; [field: string]: unknown };
}

export type DstPolicy = "Kubernetes" | "WallClock" | "RunOnce";

/** When to run. Exactly one of `schedule` and `schedules` is there. */
export interface ScheduleSpec {
  schedule?: string;
  schedules?: readonly { schedule: string; timeZone?: string; name?: string }[];
  /** Also the default of those in `schedules`. */
  timeZone?: string;
  dstPolicy?: DstPolicy;
  /** What `H` and jitter are hashed from; default: `namespace/name`. */
  hashSeed?: string;
  jitterSeconds?: number;
  /** RFC 3339. */
  notBefore?: string;
  notAfter?: string;
  excludes?: readonly ExcludeSpec[];
}

/** Which events of a calendar count. */
export interface EventChoice {
  only?: readonly string[] | undefined;
  except?: readonly string[] | undefined;
}

/** Times without runs. Exactly one of `dates`, `calendar`, and `from` with `to` is there. */
export interface ExcludeSpec extends EventChoice {
  /** Such as `2026-12-24`, or `2026-12-24/2027-01-01` with both days. */
  dates?: readonly string[];
  /** RFC 3339. A run at `to` takes place. */
  from?: string;
  to?: string;
  calendar?: string;
}

export interface LockedCronJobSpec extends ScheduleSpec {
  startingDeadlineSeconds?: number;
  concurrencyPolicy?: ConcurrencyPolicy;
  /** With Queue: how many runs wait at most. */
  queueLimit?: number;
  /** Which missed runs start late; `limit` is for All. */
  catchUp?: { policy?: "None" | "Latest" | "All"; limit?: number };
  onResume?: "CatchUp" | "FromNow";
  onScheduleChange?: "CatchUp" | "FromNow";
  suspend?: boolean;
  /** RFC 3339. Suspended until then, also when `suspend` is false. */
  suspendUntil?: string;
  heartbeat?: boolean;
  /** After so many failed runs in a row, no scheduled run starts. */
  pauseAfterFailures?: number;
  /** A run fails if none of its pods has started after so long. */
  pendingTimeoutSeconds?: number;
  /** What a trigger may change: these variables, and the arguments. */
  manualRuns?: { env?: string[]; args?: boolean };
  successfulJobsHistoryLimit?: number;
  failedJobsHistoryLimit?: number;
  /** Exactly one of the two is there, until the controller has resolved the reference. */
  jobTemplate?: JobTemplate;
  cronJobRef?: { name: string };
  lock?: LockSpec;
  fleet?: FleetSpec;
}

export type OnLost = "Continue" | "Suspend" | "Delete";

/** spec.lock; an edit applies to the next run. */
export interface LockSpec {
  /** Lease of the run's lock in seconds; it is renewed each third of it. */
  leaseSeconds?: number;
  /** How long a run waits for busy mutexes. */
  waitSeconds?: number;
  /** How often it tries again meanwhile. */
  retryIntervalSeconds?: number;
  /** The lock is held for so long at least. The run is stopped after so long at most. */
  atLeastSeconds?: number;
  atMostSeconds?: number;
  /** `name` (in the namespace of the LockedCronJob) or `namespace/name`. */
  mutexes?: string[];
  /** What to do when another holder takes a run's lock. */
  onLost?: OnLost;
  /** Without a Redis majority: start runs by the ledger alone, or wait for the majority. */
  onQuorumLoss?: "Proceed" | "Wait";
}

export interface LockedCronJobStatus {
  observedGeneration?: number;
  conditions?: Condition[];
  active?: ActiveJobReference[];
  activeCount?: number;
  lastScheduleTime?: string;
  /** Only in a fleet: where the newest run started. */
  lastCluster?: string;
  fleet?: FleetStatus;
  lastSuccessfulTime?: string;
  lastFailureTime?: string;
  consecutiveFailures?: number;
  nextScheduleTime?: string;
  nextScheduleTimes?: string[];
  /** The schedules with numbers for each `H`. */
  resolvedSchedules?: { schedule: string; timeZone: string; name?: string }[];
  /** The newest fencing token given to a run. */
  token?: number;
  lock?: LockStatus;
  /** The newest trigger that started a run. */
  lastTrigger?: string;
  /** How far the newest backfill is. */
  backfill?: { id?: string; cursor?: string };
  restore?: RestoreStatus;
  cronJob?: ReferenceStatus;
  decisions?: DecisionRecord[];
  /** Release of the tz database that was used for these times. */
  tzdata?: string;
}

export interface LockedCronJob extends KubeObject {
  spec: LockedCronJobSpec;
  status?: LockedCronJobStatus;
}

export interface JobCondition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
  lastTransitionTime?: string;
}

export interface Job extends KubeObject {
  spec?: { ttlSecondsAfterFinished?: number; [field: string]: unknown };
  status?: {
    conditions?: JobCondition[];
    startTime?: string;
    completionTime?: string;
    active?: number;
    ready?: number;
    terminating?: number;
    uncountedTerminatedPods?: { succeeded?: string[]; failed?: string[] };
    succeeded?: number;
    failed?: number;
  };
}

interface ContainerState {
  running?: object;
  waiting?: { reason?: string; message?: string };
  terminated?: { exitCode: number; reason?: string; message?: string; finishedAt?: string };
}

export interface ContainerStatus {
  name: string;
  state?: ContainerState;
  lastState?: ContainerState;
  restartCount?: number;
}

export interface Pod extends KubeObject {
  spec?: { nodeName?: string; initContainers?: { name: string; restartPolicy?: string }[] };
  status?: {
    phase?: string;
    conditions?: { type: string; status: string; reason?: string; message?: string }[];
    initContainerStatuses?: ContainerStatus[];
    containerStatuses?: ContainerStatus[];
  };
}

/** A Ledger or a Mutex. Only the operator may write them, and people can read them. */
export interface StoredRecord extends KubeObject {
  spec: {
    /** The run that has it now. */
    holder?: string;
    token?: number;
    /** Since when the holder has it. RFC 3339. */
    since?: string;
    /** The ledger as JSON. The API server does not look into it, which saves work on each write. */
    contents?: string;
  };
}

/** Runs that are over. Only the operator may write it. See kube/history.ts. */
export interface HistoryObject extends KubeObject {
  spec: { runs?: string; days?: string; logs?: string };
}

export interface ConfigMap extends KubeObject {
  data?: Record<string, string>;
  /** What is not UTF-8 text, as Base64. */
  binaryData?: Record<string, string>;
}

export interface Lease extends KubeObject {
  spec?: {
    holderIdentity?: string | null;
    leaseDurationSeconds?: number;
    /** RFC 3339 with microseconds. */
    acquireTime?: string;
    renewTime?: string;
    leaseTransitions?: number;
  };
}

export interface Event {
  metadata: Partial<ObjectMeta>;
  involvedObject: { kind?: string; name?: string };
  type?: string;
  reason?: string;
  message?: string;
  count?: number;
  /** When it last happened. Some reporters set only one of them. */
  lastTimestamp?: string | null;
  eventTime?: string | null;
}
