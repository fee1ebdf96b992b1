/**
 * This file records the newest success of a job, and finds the last success before a run. The program gets that as
 * LOCKEDCRON_LAST_SUCCESS_TIME, and may begin its work there. So a time that is not certain is left out. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { withConfirmation } from "./doubt.ts";
import {
  endOf,
  ROUNDING_MS,
  isLostInRestore,
  isOfUnknownWork,
  isScheduled,
} from "../ledger/lines.ts";
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { restoredAt } from "../ledger/ledger.ts";
import type { LockedCronJob } from "../../api/types.ts";

/**
 * The newest scheduled time that has succeeded; 0 if there is none. It is undefined after a restore, and if `lastSuccess` was
 * raised without `succeeded`: by another cluster, or by a rebuild from the status.
 */
function newestSuccess(ledger: Ledger): number | undefined {
  const { succeeded, lastSuccess } = ledger;
  if (restoredAt(ledger) > (lastSuccess ?? 0)) return undefined;
  if (lastSuccess === undefined) return 0;
  return succeeded?.at === lastSuccess ? succeeded.tick : undefined;
}

/** On Monday, a person starts a Job with Friday's date. The next run must not begin its work on Monday. */
const worksUpToItsTime = (run: Pick<PastRun, "requested"> = {}): boolean =>
  !isOfUnknownWork(run) && run.requested?.date === undefined;

/**
 * The ledger after a success. `lastSuccess` says when a run last succeeded, and `succeeded` has the newest scheduled time with a
 * success. If Friday has succeeded, a backfill of the Monday before it raises `lastSuccess`, and that time stays Friday.
 */
export function withLastSuccess(
  ledger: Ledger,
  run: Pick<Run, "tick" | "manual"> | undefined,
  endedAt: number,
): Ledger {
  const { succeeded: _, ...rest } = ledger;
  const at = Math.max(endedAt, ledger.lastSuccess ?? 0);
  const ownTime = run !== undefined && worksUpToItsTime(run.manual) ? run.tick : 0;
  const before = newestSuccess(ledger);
  // If the earlier successes are not known, only a run after which no scheduled time has started is surely the newest.
  const isNewestStarted = ownTime > 0 && ownTime >= (ledger.lastLaunched ?? 0);
  const isKnown = before !== undefined || isNewestStarted;
  return {
    ...rest,
    lastSuccess: at,
    ...(isKnown && { succeeded: { tick: Math.max(ownTime, before ?? 0), at } }),
  };
}

const lacksResult = ({ reason }: PastRun): boolean =>
  isLostInRestore(reason) || reason === Reason.JobGone;

/**
 * The scheduled time of the newest success before that of a run; undefined when there is none, or it is not known.
 *
 * Friday has succeeded, and Wednesday is backfilled, so only the lines can tell. If Monday has succeeded and Tuesday has failed,
 * the answer is Monday. If Tuesday's Job was deleted, or ran in another cluster, it may have succeeded, and there is no answer.
 */
export function lastSuccessBefore(
  { owner, ledger }: { owner: LockedCronJob; ledger: Ledger },
  { tick, previous }: Pick<Run, "tick" | "previous">,
): number | undefined {
  const newest = newestSuccess(ledger) ?? Infinity;
  const past = resultsIn(ledger.past).map((run) => withConfirmation(owner, run));
  const successes = past.filter(
    (run) => run.outcome === "Succeeded" && run.tick < tick && worksUpToItsTime(run),
  );
  const time = Math.max(newest < tick ? newest : 0, ...successes.map((run) => run.tick));
  // The lines have all results since a scheduled run that is among them, unless some were lost or are in another cluster.
  const hasNewest = past.some(
    (run) => run.outcome === "Succeeded" && endOf(run) + ROUNDING_MS >= (ledger.lastSuccess ?? 0),
  );
  const hasAllSince = (run: PastRun): boolean =>
    hasNewest && isScheduled(run) && endOf(run) > restoredAt(ledger);
  const hasGap =
    past.some((run) => run.tick > time && lacksResult(run)) ||
    (previous !== undefined && past.every((run) => run.tick !== previous));
  const isKnown = newest < tick || time === previous || (!hasGap && successes.some(hasAllSince));
  return time > 0 && isKnown ? time : undefined;
}
