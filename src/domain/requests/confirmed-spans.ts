/**
 * With `lockedcron confirm --from --to`, a person closes spans that are unknown or were done more than once, and with `skip` those before
 * the job's first period. This file tells for which of them that word still holds when the operator reads it. Pure.
 */
import { hasStarted, isResolution } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Resolution } from "./queued-request.ts";
import { overlaps, spanOf, type TimeSpan } from "../formats/span.ts";
import { openOrAtWork } from "../periods/coverage.ts";

/**
 * The spans of the request that nothing has touched since the person looked. A person checks Monday at 09:00, a backfill of Monday ends at
 * 09:01, and the operator reads the confirmation at 09:02. To close Monday would hide a repetition that nobody has checked.
 *
 * The line that closes a span touches it too, so each span is recorded once.
 * @param past the lines of the History and of the ledger
 */
export function spansLeft(
  ledger: Ledger,
  { spans = [], token: seen }: Resolution,
  past: readonly PastRun[],
): TimeSpan[] {
  const isNewer = ({ token = 0 }: { token?: number }): boolean => token > seen;
  const lines = past.filter(isNewer);
  // Each claim and each word takes one token. A token without a record may be a run of another cluster, or be lost in a restore.
  const tokens = new Set([...lines, ...ledger.runs.filter(isNewer)].map(({ token }) => token));
  const hasRecordOfEachToken = tokens.size === ledger.token - seen;
  if (!hasRecordOfEachToken) return [];
  const touched = [
    ...openOrAtWork(ledger),
    ...lines
      .filter((line) => hasStarted(line) || isResolution(line))
      .map(({ tick, spanFrom, previous = spanFrom }) => spanOf({ tick, previous })),
  ];
  return spans.filter(
    (span) => span.from < span.to && !touched.some((other) => overlaps(span, other)),
  );
}
