/**
 * Ends a copy or its way back if `lockedcron migrate` has not. The command suspends both objects and waits for the last run. If a
 * laptop is closed meanwhile, neither would ever run again. The operator cannot resume a CronJob, so the LockedCronJob goes on. Pure.
 */
import { DONE_UNTIL_ANNOTATION, MOVED_BACK_ANNOTATION } from "../../api/names.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { activeRuns } from "../ledger/ledger.ts";
import { markIn } from "../objects/move-mark.ts";
import type { TakeoverFacts, TakeoverStep } from "./facts.ts";
import { hasActiveJob, startedBy } from "./give-way.ts";
import { MOVED_BACK } from "./move.ts";

/** Once no run is active, the command needs only seconds. So long is left to it, ms. */
export const CUT_SHORT_MS = 60_000;

export function endMove(f: TakeoverFacts): TakeoverStep | undefined {
  const { name: by, cronJob } = f;
  const owner = f.users.find(({ metadata, spec }) => metadata.name === by && !spec.cronJobRef);
  const mark = markIn(owner);
  if (owner?.spec.suspend !== true || mark === undefined) return undefined;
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
