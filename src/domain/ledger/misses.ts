/** This file tells whether a job's own spec accepts that a run never started. If it does not, a person has to learn of that run. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJobSpec } from "../../api/types.ts";
import { DEFAULT_WAIT_SECONDS } from "./lock-terms.ts";

/** `job` is set only for a trigger, a backfill or a try. */
interface Miss {
  reason: string;
  job?: string | undefined;
}

/**
 * - `wanted`: a policy or a person has left the run out.
 * - `tolerated`: the run was late, and the spec lets a later run do its work.
 * - `lost`: any other reason, also one of a newer release.
 */
export type MissKind = "wanted" | "tolerated" | "lost";

/** A lost run is a problem for at least so long, ms. */
export const LOST_RUN_MS = 3_600_000;

const toleratedIf = (isAsked: boolean): MissKind => (isAsked ? "tolerated" : "lost");

export function kindOfMiss({ reason, job }: Miss, spec: LockedCronJobSpec): MissKind {
  switch (reason) {
    case Reason.JobAlreadyActive:
    case Reason.Backfill:
    case Reason.BackfillCancelled:
    case Reason.ScheduleChanged:
    case Reason.StopRequested:
    case Reason.Suspended:
    case Reason.StartedByCronJob:
    case Reason.UpstreamSkipped:
    case Reason.SkipRequested:
    case Reason.GivenUp:
    case Reason.Confirmed:
      return "wanted";
    // The condition Restored reports the times that need a review.
    case Reason.Restored:
    case Reason.MayHaveRun:
      return "wanted";
    // The run before this try counts as a failure.
    case Reason.RetryCancelled:
      return "tolerated";
    // The spec lets a newer scheduled time do the work of an older one, but not that of a request or a try.
    case Reason.Superseded:
      return toleratedIf(job === undefined);
    case Reason.TooLate:
    case Reason.PausedTooLong:
    case Reason.NotCaughtUp:
      return toleratedIf(hasLaterRuns(spec));
    case Reason.QueueFull:
      return toleratedIf(spec.queueLimit !== undefined);
    case Reason.CatchUpLimit:
      return toleratedIf(spec.catchUp?.limit !== undefined);
    case Reason.MutexBusy: {
      // The API server fills in the default, so only another value is a choice of the user.
      const { waitSeconds = DEFAULT_WAIT_SECONDS } = spec.lock ?? {};
      const hasLimit =
        waitSeconds !== DEFAULT_WAIT_SECONDS ||
        spec.startingDeadlineSeconds !== undefined ||
        spec.catchUp?.policy === "None";
      return toleratedIf(hasLimit && hasLaterRuns(spec));
    }
    default:
      return "lost";
  }
}

/** No later run does the work of a job with `@at`. */
const hasLaterRuns = ({ schedule = "" }: LockedCronJobSpec): boolean => !schedule.includes("@at ");
