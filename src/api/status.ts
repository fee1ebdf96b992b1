/** The parts of the status of a LockedCronJob. */
import type { NativePolicy } from "./native-policy.ts";

/** One entry of status.decisions: what happened to a run, and why. Times are RFC 3339. */
export interface DecisionRecord {
  time: string;
  scheduledTime?: string;
  decision: "Launched" | "Missed" | "Finished" | "Waiting";
  reason: string;
  message: string;
  replica: string;
  /** Of a run that has started, and of a manual run that was given up. */
  job?: string;
  /** With `Finished`. */
  outcome?: "Succeeded" | "Failed" | "Stopped";
  /** Of a manual run: the scheduled time whose work it may have done. */
  mayHaveDone?: string;
}

export interface ActiveJobReference {
  apiVersion: string;
  kind: string;
  namespace: string;
  name: string;
  uid?: string;
}

/** The lock of the newest run that is active. */
export interface LockStatus {
  key?: string;
  holder?: string;
  /** Mutexes that the run holds or waits for, and the slots that it holds, `namespace/name`. */
  mutexes?: string[];
  /** A live replica that renews it. */
  renewedBy?: string;
}

/** A restore from a backup that no person has reviewed. Times are RFC 3339. */
export interface RestoreStatus {
  /** When the operator recognised it. */
  time: string;
  problem?: string;
  mayHaveRun?: { first: string; last: string; count: number }[];
}

/** status.cronJob: what the CronJob of spec.cronJobRef says, for those who read only the LockedCronJob. */
export interface ReferenceStatus {
  name: string;
  /** Of the CronJob, as far as the operator has seen it. */
  generation?: number;
  schedule?: string;
  timeZone?: string;
  concurrencyPolicy?: NativePolicy;
  startingDeadlineSeconds?: number;
  suspend?: boolean;
  /** Separated by commas. */
  images?: string;
}

/** What this cluster knows of the LockedCronJob in the others. All clusters are named as in `fleet.cluster` of the chart. */
export interface FleetStatus {
  /** This cluster. */
  cluster: string;
  /** This cluster gets no new runs, also no triggers and backfills. */
  drained?: true;
  /** Another cluster that has the turn: it starts a run, or has an active one. */
  turn?: string;
  /** The other clusters that have it, and would start its runs. */
  active?: string[];
  /** The other clusters that have it, and start no scheduled runs: it is suspended there, its CronJob is not taken over, or the cluster is paused or drained. */
  inactive?: string[];
  /** The cluster of `turn` runs it without spec.fleet, or another cluster has the schedule that counts. */
  standsBack?: "RunsOutsideFleet" | "ScheduleDiffers";
  /** The trigger of this cluster was passed to the one that has the turn, and runs there. */
  passedOn?: { trigger: string; cluster: string };
}

/** What asks for a run. `Retry` is spec.retry; `lockedcron retry` asks for a backfill of one time. */
export const RUN_SOURCES = ["Schedule", "Trigger", "Backfill", "Retry"] as const;
export type RunSource = (typeof RUN_SOURCES)[number];

/** One entry of status.waiting: a run that has no Job yet, and why. Times are RFC 3339. */
export interface WaitingStatus {
  source: RunSource;
  /** Absent for a trigger that is not claimed yet. */
  scheduledTime?: string;
  /** The id of the trigger, the backfill or the retry. */
  request?: string;
  /** The name that its Job will have. */
  job?: string;
  reason: string;
  /** Stands behind "the run waits:". */
  message: string;
  on: {
    kind:
      | "Job"
      | "Mutex"
      | "Semaphore"
      | "LockedCronJob"
      | "CronJob"
      | "Lease"
      | "Cluster"
      | "Redis";
    name: string;
  };
  /** Up to three runs that hold the mutex or the slots. `lockedCronJob` is `namespace/name`. */
  holders?: { lockedCronJob: string; job: string }[];
  /** The times of the job in `on` that it lacks. `time` is the first in its way. The others are only for `require: All`. */
  lacks?: { time: string; count?: number; ranges?: { first: string; last: string }[] };
  /** The latest end of this wait. Absent: there is no limit. */
  until?: string;
  endsWhen:
    | "JobEnds"
    | "MutexIsFree"
    | "UpstreamSucceeds"
    | "TimePasses"
    | "BackendAnswers"
    | "UserActs";
}

/** A backfill or a retry that the operator has accepted. */
export interface RequestStatus {
  id: string;
  kind: "Backfill" | "Retry";
  /** `Done`: each of its times has started or was skipped. Only `Open` can change. */
  state: "Open" | "Done" | "Cancelled" | "Refused";
  acceptedTime: string;
  from: string;
  to: string;
  /** Its times, those that it has not reached, and those that it has reached and not started. */
  total: number;
  remaining: number;
  skipped?: number;
  /** The scheduled time that it starts next. */
  next?: string;
  /** Why it was cancelled or refused, or else why it has last skipped a time. */
  reason?: string;
  message?: string;
  user?: string;
  /** The job that was asked, if that is another one. */
  origin?: string;
  downstream?: boolean;
}

/** Why a scheduled time is open. With the last two, its work may be done. */
export const OPEN_STATES = [
  "Failed",
  "Stopped",
  "Missed",
  "Outdated",
  "InDoubt",
  "MayHaveRun",
] as const;
export type OpenState = (typeof OPEN_STATES)[number];

/** The scheduled times that are not done, of a job that needs each time. Times are RFC 3339. */
export interface OpenTimesStatus {
  /** Each time that has become open since then is counted. */
  since?: string;
  count: number;
  oldest?: string;
  /** The newest ones. The periods of a range have the same length, and the first one begins at `periodStart`. */
  ranges?: {
    first: string;
    last: string;
    count: number;
    periodStart?: string;
    state: OpenState;
    manualJob?: string;
  }[];
  /** Up to so many times of this span are open, and it is not known which. */
  unknown?: { first: string; last: string; count: number };
  /** The oldest span that was done twice although nobody had asked for that, until a person confirms it. */
  repeated?: { from: string; to: string };
  /** The oldest span of which no record tells how often it was done, until a person confirms it. */
  unknownSpan?: { from: string; to: string };
}

/** A scheduled time that a person has asked to leave out. */
export interface SkipStatus {
  scheduledTime: string;
  user?: string;
  note?: string;
}

/** A pause that holds or is planned, and that is not in the spec. Times are RFC 3339. */
export interface PauseStatus {
  /** Absent for the pause of the cluster. */
  id?: string;
  /** What `lockedcron suspend` was given: a name, `--all` or a selector, or `--cluster`. */
  scope: "Job" | "Selection" | "Cluster";
  from?: string;
  /** Absent: a person has to end it. */
  until?: string;
  note?: string;
  user?: string;
  /** The API server has checked `user`. */
  verified?: true;
}
