/** The state of a row follows from what has become of its whole period, and not only from its own runs. */
import { orNone, present } from "../../base/present.ts";
import {
  hasStarted,
  isLeftOutBefore,
  isScheduled,
  isWordOnSpan,
} from "../../domain/ledger/lines.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import {
  isCompleteAt,
  needsEachTime,
  openAt,
  overlapping,
} from "../../domain/ledger/open-times.ts";
import { isOpenState, stateOfLine } from "../../domain/history/outcome.ts";
import { isClosed, type Piece } from "../../domain/periods/coverage.ts";
import { wasDone } from "../../domain/periods/repeats.ts";
import { contains, merged, spanOf, within, type TimeSpan } from "../../domain/formats/span.ts";
import type { Records } from "../facts/records.ts";
import { writtenTimes } from "../facts/schedule.ts";
import { isLeftToLaterRun, type PeriodRow, type PeriodState } from "./row.ts";
import { skippedPeriod } from "../../domain/ledger/cursor.ts";
import { cursorOfPeriods, endOfLastPeriod } from "../../domain/periods/cursor-record.ts";

/** @param pieces the coverage of all time */
export function withCoverage(
  records: Records,
  rows: readonly PeriodRow[],
  pieces: readonly Piece[],
): PeriodRow[] {
  const { object, ledger } = records;
  const owned = rows.filter((row) => !isLeftToLaterRun(row));
  const coming = ofNextRun(records);
  const ofLaterRuns = merged([...owned.map(spanOf), ...coming]);

  /** A monthly job becomes weekly, and its second week is backfilled. The first week has no record, and the next run will do it. */
  const isStillToCome = (piece: Piece): boolean =>
    piece.is === "notDone" &&
    piece.line === undefined &&
    coming.some((span) => contains(span, piece));

  /** Saturday is skipped, and Sunday's run, which has both days, has not come or has failed. Saturday waits for it. */
  function stateOfSkipped(row: PeriodRow, parts: readonly Piece[]): PeriodState {
    const { line } = row;
    const left = parts.filter((piece) => !isClosed(piece));
    // The line does not say why a job before this one has left the time out.
    const lacksCause = isLeftOutBefore(line);
    if (lacksCause && !needsEachTime(object) && !followsPassedOn(records, row)) return "LeftOut";
    if (left.every((piece) => ofLaterRuns.some((span) => contains(span, piece)))) return "Waiting";
    if (lacksCause) return "Unknown";
    // After an edit, a backfill has done the end of the skipped period. No retry can do just the rest.
    return parts.some(wasDone) ? "InDoubt" : "Missed";
  }

  /** After an edit, two backfills do the halves of a day in doubt. The day is no longer open, and either half may be a second run. */
  function mayBeListed(row: PeriodRow): boolean {
    const list = ledger?.openTimes;
    return !isCompleteAt(list, row.tick) || overlapping(list?.ranges, spanOf(row)).length > 0;
  }

  function stateOf(row: PeriodRow, parts: readonly Piece[]): PeriodState {
    const { state, tick } = row;
    if (state === "Active" || state === "Waiting" || state === "Outdated" || state === "MayHaveRun")
      return state;
    if (state === "Unknown" && row.line === undefined && parts.every(isStillToCome))
      return "Waiting";
    const left = parts.filter((piece) => !isClosed(piece));
    const isOpen =
      openAt(ledger.openTimes, tick) !== undefined ||
      (isOpenState(state) &&
        row.line !== undefined &&
        hasStarted(row.line) &&
        !isClosedSince(row.line, parts));
    const hasResult =
      state === "Done" || state === "Confirmed" || state === "Skipped" || state === "PassedOn";
    if (left.length > 0 && isLeftToLaterRun(row)) return stateOfSkipped(row, parts);
    if (state === "Skipped" && left.length > 0 && left.every((piece) => isDoubtOfOther(row, piece)))
      return state;
    if (left.length > 0 && hasResult)
      return left.some(({ is }) => is === "inDoubt") && mayBeListed(row) ? "InDoubt" : "Unknown";
    if (left.length > 0 || isOpen)
      return state !== "Unknown" && parts.some(hasHadRun) ? "InDoubt" : state;
    if (parts.some(({ is }) => is === "doneAgain")) return "Repeated";
    if (parts.some(({ isAtWork }) => isAtWork)) return "Active";
    if (hasResult) return state;
    if (parts.some(({ is }) => is === "givenUp")) return "Skipped";
    return parts.some(({ is }) => is === "confirmed") ? "Confirmed" : "Done";
  }

  return rows.map((row) => {
    const parts = within(pieces, spanOf(row));
    const state = stateOf(row, parts);
    // The time has succeeded twice, and a person has confirmed a span around it. The row shows that word, as after `confirm --run`.
    const word = state === "Done" ? wordOnSpan(parts) : undefined;
    if (word !== undefined) return { ...row, state: "Confirmed", line: word };
    const isPartlyDone = state === "InDoubt" && parts.some(wasDone);
    const missing = isPartlyDone
      ? merged(parts.filter((piece) => !wasDone(piece) && !isClosed(piece)))
      : [];
    const repeated = merged(parts.filter(({ is }) => is === "doneAgain"));
    return { ...row, state, ...present({ missing: orNone(missing), repeated: orNone(repeated) }) };
  });
}

/** Monday and Tuesday have got no run, and the next one may get both. It could not leave out a confirmed Tuesday alone. */
const followsPassedOn = ({ ledger }: Records, { previous = -Infinity }: PeriodRow): boolean =>
  previous > (endOfLastPeriod(ledger) ?? Infinity);

/**
 * Monday 06:00 was given up. After an edit, a backfill of Monday 04:00 ends in doubt. That time has its own row, and whatever its Job
 * has done, the older one needs no work.
 */
const isDoubtOfOther = ({ tick }: PeriodRow, { is, line, timesDone }: Piece): boolean =>
  is === "inDoubt" && timesDone === 0 && line !== undefined && line.tick !== tick;

/**
 * A month has failed. After an edit, a person gives up its first hours, and other runs do the rest. A restore may have lost the line
 * of a repair, but no run comes before the scheduled one.
 */
const isClosedSince = (own: PastRun, parts: readonly Piece[]): boolean =>
  parts.every(
    (piece) =>
      isClosed(piece) &&
      (piece.line === undefined
        ? isScheduled(own)
        : (piece.line.token ?? 0) > (own.token ?? Infinity)),
  );

const wordOnSpan = (parts: readonly Piece[]): PastRun | undefined =>
  parts.find(({ is, line }) => is === "confirmed" && isWordOnSpan(line))?.line;

/** A run has done it, or may have. The hours that a partly done time lacks are in doubt only for that time. */
const hasHadRun = (piece: Piece): boolean =>
  wasDone(piece) ||
  (piece.is === "inDoubt" && piece.mayBeRepaired === true) ||
  (piece.line !== undefined && stateOfLine(piece.line) === "InDoubt");

/** The next scheduled run gets all that was passed on since the last time that has kept its period. */
function ofNextRun({ object, ledger, past }: Records): TimeSpan[] {
  if (writtenTimes(object)?.next(ticksFrom(ledger)) === null) return [];
  const kept = past.filter((line) => isScheduled(line) && !isLeftToLaterRun({ line }));
  const from = Math.max(ledger.lastLaunched ?? 0, ...kept.map(({ tick }) => tick));
  // After a restore, only the cursor knows that a time was skipped.
  const { previous = from } = skippedPeriod(cursorOfPeriods(ledger)) ?? {};
  return [{ from: Math.min(from, previous), to: Infinity }];
}
