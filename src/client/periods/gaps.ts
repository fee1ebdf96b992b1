/** Rows for what lies between the periods of the known ones, so that the rows of a proof join. */
import { parseTime } from "../../base/text.ts";
import { hasTime } from "../../domain/ledger/backlog.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { isScheduled } from "../../domain/ledger/lines.ts";
import { between, lastOf } from "../../domain/ledger/open-times.ts";
import { spannedLines } from "../../domain/legacy/lines.ts";
import { stateOfLine } from "../../domain/history/outcome.ts";
import { doneOf, isClosed, type Piece } from "../../domain/periods/coverage.ts";
import { spanOf, within, without } from "../../domain/formats/span.ts";
import { NO_TIMES, type Schedule } from "../../domain/schedule/schedule.ts";
import { isManual } from "../../domain/schedule/spec.ts";
import type { Records, Span } from "../facts/records.ts";
import { scheduleSpecOf, writtenTimes } from "../facts/schedule.ts";
import { MOST_ROWS, periodRecordsOf, type PeriodRow } from "./row.ts";
import { partIn, rowOfSpan, timesWithin } from "./spans.ts";
import { cursorOfPeriods } from "../../domain/periods/cursor-record.ts";
import { newestTime } from "../../domain/ledger/cursor.ts";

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
      pieces.findLast(isClosed)?.to ?? 0,
      ...known
        .filter(({ line }) => line)
        .slice(-1)
        .map(({ tick }) => tick),
    ),
  };
  for (const gap of without(decided, known.map(spanOf))) {
    for (const piece of within(pieces, gap)) {
      const stored = rowOfSpan(piece, done);
      if (stored !== undefined) {
        const part = partIn(records, stored, span);
        if (part && (isClosed(piece) || piece.to >= first)) rows.set(part.tick, part);
        continue;
      }
      if (piece.to < first || piece.from >= span.to) continue;
      const named = isOfOldSchedule(piece, schedule)
        ? []
        : timesWithin(piece, schedule, { from: first, to: span.to }, MOST_ROWS);
      const isCutOff = piece.to < gap.to || ends.has(piece.to);
      const ticks = isCutOff && named.at(-1) !== piece.to ? [...named, piece.to] : named;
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

/** Where a proof without `--from` begins. */
export function recordsFrom(records: Records, oldest: number | undefined): number {
  const { object, ledger } = records;
  const created = parseTime(object.metadata.creationTimestamp);
  // A deleted job of this name has left its lines, while a backfill says nothing of the times after it.
  const { line, begin } =
    spannedLines(periodRecordsOf(records)).find((one) => isScheduled(one.line)) ?? {};
  const together = line?.count === undefined ? undefined : begin;
  const { since = created, done } = ledger.openTimes ?? {};
  return Math.min(
    Math.max(created, oldest ?? created),
    Math.max(Math.min(created, since), (done?.succeeded?.[0]?.from ?? Infinity) + 1),
    together === undefined ? (line?.tick ?? Infinity) : together + 1,
    ledger.openTimes?.unknown?.first ?? Infinity,
  );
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
  const written = isOfOldSchedule(piece, schedule) ? null : schedule.previous(tick);
  const begin = Math.max(piece.from, written ?? -Infinity);
  const row = { tick, previous: begin > -Infinity ? begin : undefined, successes: 0 };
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
    const written = schedule.previous(row.tick) ?? undefined;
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
