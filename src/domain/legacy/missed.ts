/**
 * Releases up to 0.2.0 have no list of open times. After a rollback, their lines enter the list when their times are long
 * decided, so the ledger's backlog no longer has those times. Pure.
 */
import type { PastRun } from "../formats/past-run.ts";
import { MAX_COUNTED, type Backlog } from "../ledger/backlog.ts";
import type { Schedule } from "../schedule/schedule.ts";

/**
 * The times of a line of a release up to 0.2.0, counted back in the present schedule; undefined if they were too many to count.
 * For a daily job, a line of Sunday with the count 3 gives the times after Thursday.
 */
export function backlogOfOldLine(
  schedule: Schedule,
  { tick, count = 1 }: PastRun,
): Backlog | undefined {
  if (count >= MAX_COUNTED) return undefined;
  let from = tick;
  for (let left = count; left > 0; left--) from = schedule.previous(from) ?? from - 1;
  return { from, schedule };
}
