/**
 * The objects that the operator reads and writes, as raw JSON. Only the fields that it uses have a type. All others are kept as
 * they are; typed clients would drop them. The fields of `spec` are declared in spec/.
 */

import type {
  ActiveJobReference,
  DecisionRecord,
  FleetStatus,
  LockStatus,
  OpenTimesStatus,
  ReferenceStatus,
  RequestStatus,
  RestoreStatus,
  PauseStatus,
  SkipStatus,
  WaitingStatus,
} from "./status.ts";
import type { LockedCronJobSpec } from "./spec/index.ts";

export type { ActiveJobReference, DecisionRecord, LockStatus, RestoreStatus };
export type { FleetSpec } from "./spec/fleet.ts";
export type { FieldNameOf, FieldPath, LockedCronJobSpec } from "./spec/index.ts";
export type { Container, EnvVar, JobTemplate, PodTemplate } from "./spec/job.ts";
export type { LockSpec, OnLost } from "./spec/lock.ts";
export type { ConcurrencyPolicy } from "./spec/runs.ts";
export type {
  BusinessDaysSpec,
  DstPolicy,
  EventChoice,
  ExcludeSpec,
  ScheduleSpec,
} from "./spec/schedule.ts";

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

export interface LockedCronJobStatus {
  observedGeneration?: number;
  conditions?: Condition[];
  active?: ActiveJobReference[];
  activeCount?: number;
  waiting?: WaitingStatus[];
  lastScheduleTime?: string;
  /** Only in a fleet: where the newest run started. */
  lastCluster?: string;
  fleet?: FleetStatus;
  lastSuccessfulTime?: string;
  lastFailureTime?: string;
  consecutiveFailures?: number;
  /** How the newest run that had a Job has ended. */
  lastResult?: DecisionRecord["outcome"];
  /** The longest of the last successful runs. */
  usualRunSeconds?: number;
  /** Only with spec.successDeadlineSeconds: the oldest scheduled time that still has to succeed, and by when. */
  successDeadline?: { scheduledTime: string; time: string };
  nextScheduleTime?: string;
  nextScheduleTimes?: string[];
  /** Only where spec.businessDays moves runs: the last time, those that wait, and the next ones. */
  movedTimes?: { scheduledTime: string; time: string }[];
  /** The moved time of `lastScheduleTime`, if it is the earlier one. */
  lastEarlyTime?: string;
  /** The schedules with numbers for each `H`. */
  resolvedSchedules?: { schedule: string; timeZone: string; name?: string }[];
  /** The newest fencing token given to a run. */
  token?: number;
  lock?: LockStatus;
  /** The newest trigger that started a run. */
  lastTrigger?: string;
  /** The backfills and retries that have ended last, then the open ones. Absent: the operator has no queue for them. */
  requests?: RequestStatus[];
  openTimes?: OpenTimesStatus;
  skips?: SkipStatus[];
  pauses?: PauseStatus[];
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
  terminated?: {
    exitCode: number;
    reason?: string;
    message?: string;
    startedAt?: string;
    finishedAt?: string;
  };
}

export interface ContainerStatus {
  name: string;
  containerID?: string;
  state?: ContainerState;
  lastState?: ContainerState;
  restartCount?: number;
}

export interface Pod extends KubeObject {
  spec?: { nodeName?: string; initContainers?: { name: string; restartPolicy?: string }[] };
  status?: {
    phase?: string;
    conditions?: {
      type: string;
      status: string;
      reason?: string;
      message?: string;
      lastTransitionTime?: string;
    }[];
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
  involvedObject: { kind?: string; name?: string; uid?: string; fieldPath?: string };
  type?: string;
  reason?: string;
  message?: string;
  count?: number;
  /** When it last happened. Some reporters set only one of them. */
  lastTimestamp?: string | null;
  eventTime?: string | null;
}
