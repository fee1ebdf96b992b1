/** One row for each scheduled time of a job, or for each span whose lines are gone: what `history --periods` proves. */
import type { LockedCronJob } from "../../api/types.ts";
import { bisect } from "../../base/bisect.ts";
import { timesFrom } from "../../domain/after/graph.ts";
import {
  endsPeriod,
  isResolution,
  passesPeriodOn,
  type PastRun,
} from "../../domain/history/past-run.ts";
import { hasTime } from "../../domain/ledger/backlog.ts";
import type { Ledger } from "../../domain/ledger/ledger.ts";
import { isScheduled } from "../../domain/ledger/period.ts";
import { runsAtWork } from "../../domain/ledger/retries.ts";
import { Refusal } from "../../domain/manual/change.ts";
import { MAX_LISTED_TIMES } from "../../domain/open-times/list.ts";
import { linesOfTimes, outcomeAt, type TimeOutcome } from "../../domain/open-times/outcome.ts";
import { parseInstant } from "../../domain/schedule/rfc3339.ts";
import { NO_TIMES } from "../../domain/schedule/schedule.ts";
import { isManual } from "../../domain/schedule/spec.ts";
import { commandFor } from "../reader.ts";
import { jobTime } from "../time/local.ts";
import type { Records, Span } from "./may-have-run.ts";
import { recordsFrom, withGaps } from "./periods/gaps.ts";
import { knownRows, rowOfEarlierWait } from "./periods/recorded.ts";
import {
  coverageOf,
  isLeftToLaterRun,
  MOST_ROWS,
  type PeriodRow,
  type PeriodState,
} from "./periods/row.ts";
import { partIn, rowOfTime, timesWithin } from "./periods/spans.ts";
import { withCoverage } from "./periods/states.ts";
import { scheduleSpecOf, writtenTimes } from "./runs.ts";

export type { PeriodRow, PeriodState };

/** Each instant of its period was done once, or has a person's word. */
export const isAccountedFor = ({ state }: Pick<PeriodRow, "state">): boolean =>
  ["Done", "Confirmed", "Skipped", "PassedOn"].includes(state);

/** The time was skipped or dropped, and a later run has done its period or is going to. */
export const belongsToNextRun = (row: PeriodRow): boolean =>
  isLeftToLaterRun(row) && (row.state === "Waiting" || isAccountedFor(row));

export const outcomeIn = (
  { object: owner, ledger, past }: Records,
  tick: number,
): TimeOutcome | undefined => outcomeAt({ owner, ledger, past }, tick);

/**
 * The times of the span, oldest first. Without a start, the span begins with the records. The last row lies after the span if it
 * answers for times of the span that an edit has removed.
 * @throws Refusal if it has too many times
 */
export function periodRows(records: Records, span: Span, now: number): PeriodRow[] {
  const rows = allRows(records, span, now);
  if (rows.length < MOST_ROWS) return rows;
  throw new Refusal(
    `the span has more than ${MAX_LISTED_TIMES} scheduled times. Choose a shorter one with --from and --to`,
  );
}

/** The same without the refusal. With `MOST_ROWS` or more, some are left out. */
export function allRows(records: Records, span: Span, now: number): PeriodRow[] {
  const pieces = coverageOf(records);
  const all = withGaps(records, knownRows(records, span, now), pieces, span);
  const end = bisect(all, ({ tick }) => tick > span.to);
  const rows = withCoverage(records, all, pieces);
  const answering = all.flatMap((row, index) =>
    index >= end && !row.span && answersForSpan(records, row, all, end, span)
      ? (rows[index] ?? [])
      : [],
  );
  // A backfill that has done the last hours of the span must not hide the dropped times before them.
  const extra = answering.find((row) => !isAccountedFor(row)) ?? answering[0];
  const shown = rows.filter(
    (row, index) => (index < end || row === extra || row.span) && span.from <= row.tick,
  );
  const wouldPass = shown.length > 0 && shown.every(isAccountedFor);
  const waiting = wouldPass ? rowOfEarlierWait(records, span) : undefined;
  return waiting === undefined ? shown : [waiting, ...shown];
}

/** An edit of its origin does not move the anchor of a follower. Only its times that the present schedule lacks show the edit. */
function editedAfter({ object, ledger, past }: Records): number {
  if (timesFrom(object.spec) === undefined || isManual(scheduleSpecOf(object)))
    return ledger.anchor;
  const schedule = writtenTimes(object) ?? NO_TIMES;
  const old = past.findLast((line) => isScheduled(line) && !hasTime(schedule, line.tick));
  return Math.max(ledger.anchor, old?.tick ?? 0);
}

const isOfDropped = (line: PastRun): boolean => !endsPeriod(line) && !passesPeriodOn(line);

/**
 * A daily job is suspended on 15 January, and edited on 2 February. The 18 dropped times have one line, in February, and January is
 * not done until their period is. The row of 1 February in a faultless job also reaches into January, but has no time of it.
 * @param row one after the span. Rows of backfills may lie before it
 * @param next the place of the first row after the span
 */
function answersForSpan(
  records: Records,
  row: PeriodRow,
  rows: readonly PeriodRow[],
  next: number,
  span: Span,
): boolean {
  if (row.previous === undefined || row.previous >= span.to) return false;
  const { object, ledger } = records;
  const { previous } = row;
  // The line of a skipped or dropped time may be gone with those before it.
  if (rows[next - 1]?.span) return partIn(records, row, span) !== undefined;
  // No row names a time of the span, but the schedule from before an edit may have had one.
  const isBeforeEdit = span.to <= editedAfter(records) && recordsFrom(records, undefined) < span.to;
  if (isBeforeEdit && (rows[next - 1]?.tick ?? -Infinity) < span.from) return true;
  const schedule = writtenTimes(object) ?? NO_TIMES;
  // A follower waits for Sunday, which its origin has missed together with Saturday. Only the origin knows that Saturday was no holiday.
  if (row.state === "Waiting" && timesFrom(object.spec) !== undefined) {
    const unnamed = { from: Math.max(previous, rows[next - 1]?.tick ?? 0), to: row.tick };
    if (timesWithin(unnamed, schedule, span, 1).length > 0) return true;
  }
  const hasRoomForTime =
    next === 0 ||
    row.line?.count !== undefined ||
    rows.slice(0, next).some((one) => one.tick - (one.previous ?? 0) <= span.to - previous);
  // A person's word may have taken the place of that line in its row.
  const dropped = records.past.filter(isOfDropped);
  const isDropped = ({ tick, line }: PeriodRow): boolean =>
    line !== undefined &&
    (isResolution(line) ? dropped.some((one) => one.tick === tick) : isOfDropped(line));
  const hasUnnamedTimes = row.state === "Unknown" || row.line?.count !== undefined;
  // A follower learns of the dropped times only when it gets to them. Until then, only its last period shows the edit.
  const last = rows[next - 1];
  const isOriginEdited =
    timesFrom(object.spec) !== undefined &&
    last !== undefined &&
    (!hasTime(schedule, last.tick) || schedule.previous(last.tick) !== last.previous);
  // A run that has waited with the dropped times has started after them.
  const startedAt = row.line?.startedAt ?? Infinity;
  const mayLackTimes =
    (hasUnnamedTimes && previous < ledger.anchor) ||
    isOriginEdited ||
    rows.slice(next).some((one) => isDropped(one) && one.tick <= startedAt);
  // The dropped times may be those of a denser schedule that never had a run. A follower's line does not have their number.
  const mayBeDenser = isDropped(row) && (row.line?.count ?? timesFrom(object.spec)) !== undefined;
  return mayBeDenser || (hasRoomForTime && mayLackTimes);
}

/** The ledger names a Job that may have done a time, also after its line is gone. */
export const timeOfDoubt = ({ openTimes }: Ledger, name: string): number | undefined =>
  openTimes?.ranges?.find(({ job, manualJob }) => job === name || manualJob === name)?.first ??
  openTimes?.done?.inDoubt?.find(({ job }) => job === name)?.tick;

/** @param wanted the name of a Job, or a scheduled time @throws Refusal */
export function timeNamed(records: Records, wanted: string): number {
  const { object, ledger, past } = records;
  const tick =
    parseInstant(wanted) ??
    linesOfTimes(object, past).findLast(({ job }) => job === wanted)?.tick ??
    past.findLast(({ job }) => job === wanted)?.mayHaveDone ??
    runsAtWork(ledger).find(({ jobName }) => jobName === wanted)?.tick ??
    timeOfDoubt(ledger, wanted);
  if (tick !== undefined) return tick;
  throw new Refusal(
    `--run: "${wanted}" is no Job of a scheduled time of ${object.metadata.name}, and no day or time such as 2026-01-31T06:00. ${toListPeriods(object)}`,
  );
}

export const toListPeriods = ({ metadata }: LockedCronJob): string =>
  `To list its times: ${commandFor(metadata, "history", "--periods")}`;

export function findPeriodRow(records: Records, tick: number, now: number): PeriodRow | undefined {
  const row = periodRows(records, { from: tick, to: tick }, now).find(
    (one) => one.tick === tick || one.span,
  );
  if (row?.span === undefined) return row;
  // A mistyped time must not close a part of the span.
  const isTime = row.tick === tick || hasTime(writtenTimes(records.object) ?? NO_TIMES, tick);
  return isTime || row.state === "Done" ? rowOfTime(records, row, tick) : undefined;
}

/** @throws Refusal if the job has not had this time */
export function periodRowAt(records: Records, tick: number, now: number): PeriodRow {
  const row = findPeriodRow(records, tick, now);
  if (row !== undefined) return row;
  throw new Refusal(
    `--run: ${jobTime(records.object, tick)} is no past scheduled time of ${records.object.metadata.name}. ${toListPeriods(records.object)}`,
  );
}
