/** Ends a copy or its way back if `lockedcron migrate` has not. Pure. */
import { DONE_UNTIL_ANNOTATION, MOVED_BACK_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { activeRuns } from "../ledger/ledger.ts";
import { isUnderWay, markIn } from "../objects/move-mark.ts";
import { suspensionOf } from "../suspend/suspension.ts";
import type { TakeoverFacts, TakeoverStep } from "./facts.ts";
import { hasActiveJob, isActive, startedBy } from "./give-way.ts";
import { expiryOf } from "./hold.ts";
import { givesWay, isMovedBack, MOVED_BACK } from "./move.ts";
import { isHeldBack } from "./reference.ts";

/** Once no run is active, the command needs only seconds. So long is left to it, ms. */
export const CUT_SHORT_MS = 60_000;

export const endMove = (f: TakeoverFacts): TakeoverStep | undefined => {
  const owner = f.users.find(({ metadata, spec }) => metadata.name === f.name && !spec.cronJobRef);
  if (owner === undefined) return undefined;
  return isUnderWay(owner) ? endOfCommand(f, owner) : endByHand(f, owner);
};

/**
 * A person has suspended or deleted the CronJob to which a new job gave way. That job becomes a copy, or next week's deploy of the old
 * manifest would start each run a second time.
 */
function endByHand(f: TakeoverFacts, owner: LockedCronJob): TakeoverStep | undefined {
  const { name: by, cronJob, now } = f;
  if (!givesWay(owner) || isMovedBack(owner)) return undefined;
  if (suspensionOf(owner, now, f.ledgerOf(owner)) !== undefined) return undefined;
  // While the CronJob has a run due, its controller may just be starting that. Only a job that still gives way would notice.
  const hasEnded =
    cronJob === undefined
      ? isHeldBack(owner)
      : !isActive({ ...f, cronJob }) && expiryOf(cronJob) > now;
  const doneUntil = cronJob === undefined ? owner.metadata.creationTimestamp : rfc3339(now);
  const annotations = { [DONE_UNTIL_ANNOTATION]: doneUntil };
  return hasEnded ? { do: "markAsCopy", by, owner, annotations } : undefined;
}

/**
 * The command suspends both objects and waits for the last run. If a laptop is closed meanwhile, neither would ever run again. The
 * operator cannot resume a CronJob, so the LockedCronJob goes on.
 */
function endOfCommand(f: TakeoverFacts, owner: LockedCronJob): TakeoverStep | undefined {
  const { name: by, cronJob } = f;
  const mark = markIn(owner);
  if (owner.spec.suspend !== true) return undefined;
  // A person who suspends this CronJob next week does not want the copy to start.
  if (cronJob !== undefined && cronJob.spec.suspend !== true)
    return mark === "back" ? { do: "endMove", by, owner, annotations: MOVED_BACK } : undefined;
  // Without its mark, a person has suspended or deleted the CronJob, and not the command.
  if (mark === "over" && markIn(cronJob) !== "over") return undefined;
  const ledger = f.ledgerOf(owner);
  if (ledger?.suspended !== true || activeRuns(ledger).length > 0) return undefined;
  const twin = { cronJob, jobs: f.jobs, lastStarted: f.lastStarted };
  if (hasActiveJob(twin)) return undefined;
  // The way back may just have created the CronJob, and then its age says nothing of the runs.
  const { creationTimestamp } = (mark === "over" ? cronJob : owner)?.metadata ?? {};
  const doneUntil = rfc3339(Math.max(startedBy(twin), parseTime(creationTimestamp)));
  const annotations = {
    [DONE_UNTIL_ANNOTATION]: cronJob === undefined ? null : doneUntil,
    [MOVED_BACK_ANNOTATION]: null,
  };
  return { do: "endMove", by, owner, annotations, resumes: true };
}
