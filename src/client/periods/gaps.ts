/** Rows for what lies between the periods of the known ones, so that the rows of a proof join. */
import { hasTime } from "../../domain/ledger/backlog.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { between, lastOf } from "../../domain/ledger/open-times.ts";
import { stateOfLine } from "../../domain/history/outcome.ts";
import { doneOf, isClosed, type Piece } from "../../domain/periods/coverage.ts";
import { spanOf, within, without, type TimeSpan } from "../../domain/formats/span.ts";
import { NO_TIMES, type Schedule } from "../../domain/schedule/schedule.ts";
import { isManual } from "../../domain/schedule/spec.ts";
import type { Records, Span } from "../facts/records.ts";
import { scheduleSpecOf, writtenTimes } from "../facts/schedule.ts";
import { earlyTime, recordsFrom, rowOfEarly } from "./early.ts";
import { MOST_ROWS, periodRecordsOf, type PeriodRow } from "./row.ts";
import { partIn, rowOfSpan, timesWithin } from "./spans.ts";
import { cursorOfPeriods } from "../../domain/periods/cursor-record.ts";
import { newestTime } from "../../domain/ledger/cursor.ts";
import { periodBySchedule } from "../../domain/periods/period.ts";

/**
 * @param known oldest first
 * @param pieces the coverage of all time
 */
export function withGaps(
  records: Records,
  known: readonly PeriodRow[],
  pieces: readonly Piece[],
  span: Span,
): PeriodRow[] {
  const { object, ledger } = records;
  if (isManual(scheduleSpecOf(object))) return [...known];
  const schedule = writtenTimes(object) ?? NO_TIMES;
  const first = span.from > -Infinity ? span.from : recordsFrom(records, known[0]?.tick);
  const done = doneOf(periodRecordsOf(records));
  const early = earlyTime(records);
  const { lastLaunched = 0 } = ledger;
  const { at, skipped } = cursorOfPeriods(ledger);
  // Each of these was a scheduled time, also if the present schedule lacks it.
  const ends = new Set([lastLaunched, at, skipped, ...known.map(({ previous }) => previous)]);
  const rows = new Map(known.map((row) => [row.tick, row]));
  const decided = {
    from: -Infinity,
    to: Math.max(
      lastDecided(records),
      lastLaunched,
      // A new job has decided no time, and its backfill ends on 4 December. The rest of December needs a row all the same.
      pieces.findLast(({ is, to }) => is === "unknown" && to <= early.until)?.to ?? 0,
      pieces.findLast(isClosed)?.to ?? 0,
      ...known
        .filter(({ line }) => line)
        .slice(-1)
        .map(({ tick }) => tick),
    ),
  };
  for (const gap of without(decided, known.map(spanOf))) {
    const isCutOff = ({ to }: TimeSpan): boolean => to < gap.to || ends.has(to);
    const stretches = within(early.spans, gap);
    for (const stretch of stretches) {
      // Without a start, the span begins with the oldest record.
      if (Math.max(span.from, stretch.from) === -Infinity) continue;
      const row = rowOfEarly(records, stretch, span, isCutOff(stretch));
      if (row !== undefined) rows.set(row.tick, row);
    }
    for (const piece of without(gap, stretches).flatMap((rest) => within(pieces, rest))) {
      const stored = rowOfSpan(piece, done);
      if (stored !== undefined) {
        const isEarly = piece.to <= early.until && ["confirmed", "givenUp"].includes(piece.is);
        const part = partIn(records, { ...stored, ...(isEarly && { isEarly }) }, span);
        if (part && (isClosed(piece) || piece.to >= first)) rows.set(part.tick, part);
        continue;
      }
      if (piece.to < first || piece.from >= span.to) continue;
      const named = isOfOldSchedule(piece, schedule)
        ? []
        : timesWithin(piece, schedule, { from: first, to: span.to }, MOST_ROWS);
      const ticks = isCutOff(piece) && named.at(-1) !== piece.to ? [...named, piece.to] : named;
      for (const tick of ticks) rows.set(tick, rowOfGap(piece, schedule, tick));
    }
  }
  return joined(
    [...rows.values()].toSorted((a, b) => a.tick - b.tick),
    records,
    schedule,
  );
}

/** A reference goes on from the moment at which it takes its CronJob over. A holiday before that moment belongs to its next run. */
function lastDecided({ object, ledger }: Records): number {
  const { lastTick, anchor } = ledger;
  const cursor = cursorOfPeriods(ledger);
  const isKnown = cursor.at !== undefined && cursor.lastTick >= lastTick;
  if (object.spec.cronJobRef === undefined || !isKnown) return lastTick;
  // An edit may have dropped the times before it.
  return Math.max(newestTime(cursor), Math.min(lastTick, anchor));
}

/**
 * The piece has a line whose time an edit has removed, so the present schedule would invent times. A line of several times also shows
 * the last but one: after an edit from `6,18` to `18`, that is a 06:00, and the other mornings would get no row.
 */
function isOfOldSchedule({ line }: Piece, schedule: Schedule): boolean {
  if (line === undefined) return false;
  const { tick, count, previous = tick } = line;
  return !hasTime(schedule, tick) || (count !== undefined && !hasTime(schedule, previous));
}

function rowOfGap(piece: Piece, schedule: Schedule, tick: number): PeriodRow {
  const times = isOfOldSchedule(piece, schedule) ? NO_TIMES : schedule;
  const row = { ...periodBySchedule(times, tick, piece), successes: 0 };
  const { is, line } = piece;
  if (line === undefined || (is === "unknown" && stateOfLine(line) !== "Unknown"))
    return { ...row, state: "Unknown" };
  return { ...row, state: stateOfLine(line), line };
}

/** A row without a recorded period answers for all since the row before it. */
function joined(rows: readonly PeriodRow[], { ledger }: Records, schedule: Schedule): PeriodRow[] {
  return rows.map((row, index) => {
    const before = rows[index - 1];
    if (row.previous !== undefined) return row;
    const { previous: written } = periodBySchedule(schedule, row.tick);
    // Of the times that wait, only those of the span have rows.
    const followsWaitingTime = written !== undefined && written > ticksFrom(ledger);
    if (row.state === "Waiting")
      return { ...row, previous: followsWaitingTime ? written : (before?.tick ?? written) };
    if (written === undefined && schedule.listed) return row;
    // An open time before the span has no row. A confirmation of this row must not close that time too.
    const open = between(ledger.openTimes?.ranges, before?.tick ?? -Infinity, row.tick - 1).at(-1);
    return { ...row, previous: open ? lastOf(open) : before?.tick };
  });
}
