/** Which times get a button for a new run. An obstacle that passes, such as a full queue, is for the dialog to explain. Pure. */
import { rfc3339 } from "../../base/text.ts";
import { keepsTime } from "../../client/requests/backfill.ts";
import { timesIn } from "../../client/requests/manual-runs.ts";
import { whyNoRetry } from "../../client/requests/retry.ts";
import type { Records, Span } from "../../client/view/may-have-run.ts";
import { isLeftToLaterRun, type PeriodRow } from "../../client/view/periods/row.ts";
import { timesFrom } from "../../domain/after/graph.ts";

/** A time may be unfinished because of another one: the run that got its period, or an overlapping run in doubt. */
export function offersRetry(records: Records, row: PeriodRow, now: number): boolean {
  if (!isLeftToLaterRun(row) && row.line?.outcome !== "Succeeded") return true;
  return whyNoRetry(records, { run: rfc3339(row.tick), isUnfinished: true }, now) === undefined;
}

/** A time that an edit has removed can run again only alone, and only if it has kept its period. */
export function offersBackfill({ object, past }: Records, { from, to }: Span): boolean {
  if (timesFrom(object.spec) !== undefined || timesIn(object, from, to) !== undefined) return true;
  return (
    from === to &&
    keepsTime(
      object,
      past.filter(({ tick }) => tick === from),
    )
  );
}
