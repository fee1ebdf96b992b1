/** What is wrong with a job, as data. */
import type { Decided } from "../../../api/decisions.ts";
import type { TimeSpan } from "../../formats/span.ts";

/** The chart's alerts about one job, without `LockedCronJob` before their names. */
export const JOB_ALERTS = [
  "Failed",
  "Failing",
  "MayHaveFinished",
  "Late",
  "Missed",
  "Slow",
  "FallingBehind",
  "SuccessOverdue",
  "DeadlineMissed",
  "NeverSucceeded",
  "NotReady",
  "FleetOutOfSync",
  "Suspended",
  "OpenTimes",
  "Repeated",
  "UnknownSpan",
  "NeedsReview",
  "ScheduleEdited",
  "CalendarRunsOut",
] as const;
export type JobAlert = (typeof JOB_ALERTS)[number];

export interface Finding {
  /** A `ProblemReason`, or a reason of the operator. */
  readonly reason: string;
  /** In ms. */
  readonly since: number;
  /** Absent while no person has to act, and if another alert tells of the same cause. */
  readonly alert?: JobAlert | undefined;
  /** The message of the condition or the decision that shows it. */
  readonly message?: string | undefined;
  /** Runs do not start now. */
  readonly isHolding?: boolean;
  /** The decision about the run that it concerns. */
  readonly run?: Pick<Decided, "job" | "scheduledTime" | "reason"> | undefined;
  readonly span?: TimeSpan;
}

/** What the object does not show. Only the operator has the optional facts, and they change no problem that lasts, only its alert. */
export interface Knowledge {
  readonly now: number;
  /** When the oldest run was due that should have a Job by now, ms. */
  readonly dueSince?: number | undefined;
  /** A run waits for a failed upstream job, and an upstream job has an alert. */
  readonly isToldUpstream?: boolean;
}

/** A finding before the alerts are decided. */
export interface Candidate extends Finding {
  /** From when its alert fires, ms. Default: at once. */
  readonly alertsAt?: number;
  /** A success of a later run makes up for it, in a job that does not need every run. */
  readonly mayPass?: boolean;
}

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;
/** A deploy or a person may end a trouble within this time, ms. */
export const NOT_READY_MS = 15 * MINUTE_MS;
