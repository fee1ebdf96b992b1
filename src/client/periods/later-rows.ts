/** The rows after a span that answer for times of it. */
import {
  endsPeriod,
  isResolution,
  isScheduled,
  passesPeriodOn,
} from "../../domain/ledger/lines.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { spanOf, without, type TimeSpan } from "../../domain/formats/span.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import type { Records, Span } from "../facts/records.ts";
import { hasCalendar, writtenTimes } from "../facts/schedule.ts";
import {
  linesHidingTimes,
  oldScheduleUntil,
  showsEditOfOrigin,
  waitsForTimeOfSpan,
} from "./followers.ts";
import { recordsFrom } from "./early.ts";
import type { PeriodRow } from "./row.ts";
import { partIn } from "./spans.ts";

const isOfDropped = (line: PastRun): boolean => !endsPeriod(line) && !passesPeriodOn(line);

/**
 * A daily job is suspended on 15 January, and edited on 2 February. The 18 dropped times have one line, in February, and January is
 * not done until their period is. The row of 1 February in a faultless job also reaches into January, but has no time of it.
 * @param next the place of the first row after the span
 * @returns the places of those rows. Rows of backfills may lie before them
 */
export function laterRowsOfSpan(
  records: Records,
  rows: readonly PeriodRow[],
  next: number,
  span: Span,
): number[] {
  const reaching = rows.flatMap((row, place) =>
    place >= next && !row.span && row.previous !== undefined && row.previous < span.to
      ? { row, place, previous: row.previous }
      : [],
  );
  if (reaching.length === 0) return [];
  const answersForSpan = ruleFor(records, rows, next, span);
  const gaps = gapsBetweenRows(rows.slice(0, next), span);
  return reaching
    .filter(
      ({ row, previous }) => gaps.some(({ to }) => to > previous) || answersForSpan(row, previous),
    )
    .map(({ place }) => place);
}

/**
 * The instants of the span, up to its last row, that no row has. They belong to a time of the span, whatever its schedule was. Monday and
 * Tuesday were left out, the job becomes weekly, and a backfill of the whole week fails. Only the row of that backfill has Monday's hours.
 * @param rows those up to the end of the span
 */
function gapsBetweenRows(rows: readonly PeriodRow[], span: Span): TimeSpan[] {
  const to = rows.at(-1)?.tick ?? -Infinity;
  return without({ from: span.from - 1, to }, rows.map(spanOf));
}

/** A client cannot read calendars, so it cannot tell whether a day without a run is still a holiday. The next run has that day's work. */
const mayHaveHoliday = ({ object }: Records, { from, to }: Span): boolean =>
  hasCalendar(object) && (writtenTimes(object)?.next(from - 1) ?? Infinity) <= to;

function ruleFor(
  records: Records,
  rows: readonly PeriodRow[],
  next: number,
  span: Span,
): (row: PeriodRow, previous: number) => boolean {
  const last = rows[next - 1];
  // The line of a skipped or dropped time may be gone with those before it.
  if (last?.span && !last.isEarly) return (row) => partIn(records, row, span) !== undefined;
  // No row names a time of the span, but the schedule from before an edit may have had one.
  const isBeforeEdit =
    span.to <= oldScheduleUntil(records) && recordsFrom(records, undefined) < span.to;
  const hasNoRow = (last?.tick ?? -Infinity) < span.from;
  if (hasNoRow && (isBeforeEdit || mayHaveHoliday(records, span))) return () => true;

  // A person's word may have taken the place of that line in its row.
  const dropped = records.past.filter(isOfDropped);
  const isDropped = ({ tick, line }: PeriodRow): boolean =>
    line !== undefined &&
    (isResolution(line) ? dropped.some((one) => one.tick === tick) : isOfDropped(line));
  const together = records.past.filter((line) => isScheduled(line) && line.count !== undefined);
  const hiding = linesHidingTimes(records);
  const isFollower = hasInheritedTimes(records.object.spec);
  const ofSeveral = dropped.find(
    ({ tick, count }) => span.to < tick && (count !== undefined || isFollower),
  );
  const isOriginEdited = last !== undefined && showsEditOfOrigin(records, last);

  return (row, previous) => {
    if (waitsForTimeOfSpan(records, row, Math.max(previous, last?.tick ?? 0), span)) return true;
    const isInRow = ({ tick }: PastRun): boolean =>
      previous < tick && tick <= row.tick && span.to < tick;
    if (hiding.some(isInRow)) return true;
    // The line of a failed or cancelled backfill may have taken the place of the one that stands for several times.
    const hasSeveralTimes = row.line?.count !== undefined || together.some(isInRow);
    // The dropped times may be those of a denser schedule that never had a run. A follower's line does not have their number.
    if (isDropped(row) && (hasSeveralTimes || isFollower)) return true;
    if (ofSeveral !== undefined && hasWaitedWith(records, row, ofSeveral)) return true;
    const hasRoomForTime =
      next === 0 ||
      hasSeveralTimes ||
      rows.slice(0, next).some((one) => one.tick - (one.previous ?? 0) <= span.to - previous);
    const hasUnnamedTimes = row.state === "Unknown" || hasSeveralTimes;
    const mayLackTimes = (hasUnnamedTimes && previous < records.ledger.anchor) || isOriginEdited;
    return hasRoomForTime && mayLackTimes;
  };
}

/**
 * Whether the time of the row was still waiting when an edit dropped those of this line. A suspended job with 08:00 and 20:00 loses its
 * evenings. Tuesday 08:00 starts on resume, and has the hours of Monday 20:00, although only the last evening has a line.
 */
const hasWaitedWith = ({ past }: Records, row: PeriodRow, dropped: PastRun): boolean =>
  !past.some(
    (line) =>
      line.tick >= row.tick && (line.startedAt ?? Infinity) < dropped.tick && isScheduled(line),
  );
