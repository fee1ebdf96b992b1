/** Release 0.2.0 has no list of open times, so after a rollback its lines enter the list when their times are long decided. Pure. */
import type { PastRun } from "../formats/past-run.ts";
import { MAX_COUNTED, type Backlog } from "../ledger/backlog.ts";
import type { Schedule } from "../schedule/schedule.ts";

/** The times of a line, counted back in the present schedule; undefined if they were too many to count. */
export function backlogOfOldLine(
  schedule: Schedule,
  { tick, count = 1 }: PastRun,
): Backlog | undefined {
  if (count >= MAX_COUNTED) return undefined;
  let from = tick;
  for (let left = count; left > 0; left--) from = schedule.previous(from) ?? from - 1;
  return { from, schedule };
}
