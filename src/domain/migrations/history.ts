/** This file stores the periods that old lines of a History lack (docs/design/packaging.md#stored-data). Pure. */
import { Reason } from "../../api/reasons.ts";
import { hasPeriodCell, runOfLine, withPeriodCell } from "../formats/past-run.ts";
import type { PastRun } from "../formats/past-run.ts";
import { certainBegin, spannedLines } from "../periods/line-periods.ts";
import type { PeriodRecords } from "../history/records.ts";
import { hasStarted, isDroppedByEdit, isResolution } from "../ledger/lines.ts";
import { kindOfRun } from "../ledger/run-kind.ts";

/** Whether today's line of such a time has its period. In the others, a period would mean that the next run gets it. */
const wantsPeriod = (line: PastRun | undefined): line is PastRun =>
  line !== undefined &&
  line.count === undefined &&
  kindOfRun(line) !== "trigger" &&
  !isResolution(line) &&
  !isDroppedByEdit(line) &&
  (hasStarted(line) || line.outcome === "Missed" || line.reason === Reason.JobAlreadyActive);

/**
 * The lines with the periods that can be inferred for them. Releases up to 0.2.0 store no period, and 0.3.0 none for most successes. A
 * daily job has run Monday, and becomes hourly. Inferred after that edit, Monday's period would be unknown, so it is stored before.
 * @param facts a version of the ledger, and the schedule that this version has
 */
export function withInferredPeriods(
  lines: readonly string[],
  facts: Omit<PeriodRecords, "past">,
): readonly string[] {
  if (!lines.some((line) => !hasPeriodCell(line) && wantsPeriod(runOfLine(line)))) return lines;
  const runs = lines.map(runOfLine);
  const records = { ...facts, past: runs.filter((run) => run !== undefined) };
  // The line of a confirmed Job is a copy, so the time and the Job name a line.
  const keyOf = ({ tick, job, outcome }: PastRun): string => `${tick} ${job ?? outcome}`;
  const begins = new Map(spannedLines(records).map(({ line, begin }) => [keyOf(line), begin]));
  return lines.map((text, index) => {
    const line = runs[index];
    if (hasPeriodCell(text) || !wantsPeriod(line)) return text;
    const begin = begins.get(keyOf(line));
    // A later time may belong to another schedule.
    const isKnown = begin !== undefined && line.tick <= (facts.ledger?.lastTick ?? 0);
    return isKnown && begin < line.tick && certainBegin(records, line.tick, begin) === begin
      ? withPeriodCell(text, line.tick - begin)
      : text;
  });
}
