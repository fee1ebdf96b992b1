/**
 * This file turns lines of the history into done spans (docs/design/scheduling.md#lines-without-spans). Stored spans lack some
 * in short books, and after a rebuild, a restore, or a write that could not read the History. Pure.
 */
import { hash32 } from "../../base/hash.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import type { Past, PastRun } from "../formats/past-run.ts";
import { isDoubtful, withResult } from "../history/done-lines.ts";
import { linesOfCopies } from "../ledger/lines.ts";
import { isUncounted } from "../ledger/done-spans.ts";
import type { DoneSpans } from "../formats/done-spans.ts";
import { overlaps, spanOf, type TimeSpan } from "../formats/span.ts";
import type { SpannedLine } from "./line-periods.ts";

/** The hash of the ledger's newest line. The spans store it, so that a further line shows. */
export const hashOfNewest = (past: Past | undefined): number => hash32(past?.lines.at(-1) ?? "");

/** Whether the spans have each line of the ledger. */
export const hasAllLines = (done: DoneSpans | undefined, past: Past | undefined): boolean =>
  done?.counted?.line === hashOfNewest(past);

/**
 * Whether the ledger still has each line that the spans lack. It keeps ten lines, so after thirty runs during which the
 * History could not be read, only the History has the first twenty.
 */
export const needsNoHistory = (done: DoneSpans | undefined, past: Past | undefined): boolean =>
  hasAllLines(done, past) ||
  past?.lines.some((line) => hash32(line) === done?.counted?.line) === true;

/**
 * The spans with the results that they lack. The fencing token shows whether a result is
 * counted already, so that a Monday which is read twice does not become a double.
 * @param lines in the order of the history
 * @param past the history that they come from, which also has the manual runs
 */
export function withUncountedLines(
  stored: DoneSpans = {},
  lines: readonly SpannedLine[],
  past: readonly PastRun[],
): DoneSpans {
  const { succeeded = [], confirmed = [], givenUp = [], inDoubt = [], unknown = [] } = stored;
  const recorded: TimeSpan[] = [...succeeded, ...confirmed, ...givenUp, ...inDoubt, ...unknown];
  // A line does not say whether its run had `--unfinished`. So only a pod that has exited with 0 keeps the doubt.
  const timesWithExit0 = new Set(
    lines.flatMap(({ line }) => (isDoubtful(line) && line.exitCode === 0 ? line.tick : [])),
  );
  const copies = linesOfCopies(lines.map(({ line }) => line));
  return withToldLines(lines, past).reduce((done, { line, begin }) => {
    const span = line.told ?? spanOf({ tick: line.tick, previous: begin });
    // A run of the CronJob controller has no token, and short books drop successes. These are new if the spans have nothing of their period.
    const isNew =
      isUncounted(stored, line.token) ||
      (line.outcome === "Succeeded" && !recorded.some((one) => overlaps(one, span)));
    return isNew
      ? withResult(done, line, span, {
          isChecked: !timesWithExit0.has(line.tick) && !copies.has(line),
          checkedAt: kindOfRun(line) === "backfill" ? line.startedAt : undefined,
        })
      : done;
  }, stored);
}

/** The lines with those of the manual runs that were told their work, each in its place. */
function withToldLines(
  lines: readonly SpannedLine[],
  past: readonly PastRun[],
): readonly SpannedLine[] {
  const told = past.flatMap((line) => (line.told ? { line, begin: line.told.from } : []));
  if (told.length === 0) return lines;
  const places = new Map(past.map((line, place) => [line, place]));
  // The line of a confirmed Job is a copy.
  const placeOf = ({ line }: SpannedLine): number =>
    places.get(line) ?? past.findIndex(({ job }) => job === line.job);
  return [...lines, ...told].toSorted((a, b) => placeOf(a) - placeOf(b));
}
