/** A person's word on spans that are unknown or were done more than once: `lockedcron confirm --from --to`. Pure. */
import { hasStarted, isResolution } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Resolution } from "./queued-request.ts";
import { overlaps, spanOf, type TimeSpan } from "../formats/span.ts";
import { openOrAtWork } from "../periods/coverage.ts";

/**
 * The spans of the request that nothing has touched since the person looked. A backfill that ends in between is a double that nobody
 * has checked. The line that confirms a span touches it too, so each is recorded once.
 * @param past with the lines of the ledger
 */
export function spansLeft(
  ledger: Ledger,
  { action, spans = [], token: seen }: Resolution,
  past: readonly PastRun[],
): TimeSpan[] {
  const isNewer = ({ token = 0 }: { token?: number }): boolean => token > seen;
  const lines = past.filter(isNewer);
  // Each claim and each word takes one token. One without a record may be a run of another cluster, or be lost in a restore.
  const tokens = new Set([...lines, ...ledger.runs.filter(isNewer)].map(({ token }) => token));
  if (action !== "Confirm" || tokens.size !== ledger.token - seen) return [];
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
