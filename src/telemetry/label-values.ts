/** The label values for which a counter or a histogram starts at 0, because `rate` and `increase` do not see a first value. */
import { Reason } from "../api/reasons.ts";

export const ELECTION_OUTCOMES = ["won", "held", "noQuorum"] as const;
export const WAIT_OUTCOMES = ["acquired", "held", "noQuorum"] as const;
export const HOLD_ENDS = ["released", "maxHold", "taken"] as const;
export const RENEWAL_OUTCOMES = ["renewed", "noQuorum", "regained", "lost"] as const;

/** No type closes this list, so the queries for missed runs also read a series that begins above 0. */
export const MISS_REASONS: readonly Reason[] = [
  Reason.AlreadyPast,
  Reason.CatchUpLimit,
  Reason.ClusterPaused,
  Reason.CreateRefused,
  Reason.CronJobNotFound,
  Reason.CronJobNotHeld,
  Reason.Deleted,
  Reason.JobAlreadyActive,
  Reason.LedgerMissing,
  Reason.LedgerUnreadable,
  Reason.MayHaveRun,
  Reason.MutexBusy,
  Reason.MutexHolderUnknown,
  Reason.MutexNotAllowed,
  Reason.NoQuorum,
  Reason.NotCaughtUp,
  Reason.QueueFull,
  Reason.Restored,
  Reason.ScheduleChanged,
  Reason.StartedByCronJob,
  Reason.StopRequested,
  Reason.Superseded,
  Reason.Suspended,
  Reason.TooLate,
  Reason.PausedTooLong,
  Reason.UpstreamFailed,
  Reason.UpstreamPending,
  Reason.UpstreamSkipped,
];
