/** The rows of the times that have a record of their own, or are due. */
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { backlogOf, hasTime, listTimes } from "../../domain/ledger/backlog.ts";
import { isWordOnSpan } from "../../domain/ledger/lines.ts";
import { isOfTrigger, manualOfTry, runsAtWork } from "../../domain/ledger/retries.ts";
import { spannedLines, type SpannedLine } from "../../domain/periods/line-periods.ts";
import { lastOf, openAt, overlapping } from "../../domain/ledger/open-times.ts";
import { endOfLastPeriod } from "../../domain/periods/cursor-record.ts";
import { outcomesOf } from "../../domain/history/outcome.ts";
import { shownRanges } from "../../domain/requests/open-times-status.ts";
import { withCoveredOutcomes } from "../../domain/periods/open-times/covered.ts";
import { NO_TIMES, type Schedule } from "../../domain/schedule/schedule.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { isStopped } from "../../domain/suspend/pause.ts";
import { scheduledWait } from "../facts/coming-times.ts";
import type { Records, Span } from "../facts/records.ts";
import { dueUpTo, toldTime } from "../facts/moved.ts";
import { hasHiddenTimes, timesBeforeEdit, writtenTimes } from "../facts/schedule.ts";
import { MOST_ROWS, periodRecordsOf, type PeriodRow } from "./row.ts";
import { periodBySchedule } from "../../domain/periods/period.ts";

/** Oldest first, and also those outside of the span. Each has the state of its own runs. */
export function knownRows(records: Records, span: Span, now: number): PeriodRow[] {
  const { object, ledger } = records;
  const rows = recordedRows(records, span);
  const told = toldTime(object);
  // A suspended job names no next time. If none waits either, the written schedule has times that the job has never had.
  const mayBeBehind = !hasHiddenTimes(object) || told > 0;
  // The proof of a follower has a row for the time that it waits for, and only its origin knows the times after that one.
  const followsWait = (tick: number): boolean =>
    hasInheritedTimes(object.spec) &&
    ticksFrom(ledger) < told &&
    told < tick &&
    (told < span.from || rows.get(told)?.state === "Waiting");
  // Until the operator has seen an edit, the times of the old schedule wait too.
  for (const schedule of [writtenTimes(object), timesBeforeEdit(records)].filter(
    (one) => one !== undefined,
  ))
    for (const row of dueRows(records, schedule, span, now)) {
      // A follower that is behind may have a backfill here, and still has to run the times of an older schedule around it.
      const hidesWait =
        mayBeBehind && rows.get(row.tick)?.state === "Done" && !followsWait(row.tick);
      if (!rows.has(row.tick) || hidesWait) rows.set(row.tick, row);
    }
  return [...rows.values()].toSorted((a, b) => a.tick - b.tick);
}

function recordedRows(records: Records, span: Span): Map<number, PeriodRow> {
  const { ledger } = records;
  const facts = periodRecordsOf(records);
  const rows = new Map<number, PeriodRow>();
  const shown = { ranges: shownRanges(ledger) };
  const newest = new Map(
    spannedLines(facts)
      .filter(({ line }) => !isWordOnSpan(line))
      .map((one) => [one.line.tick, one]),
  );
  // An open time after the span may have the period of a skipped time in it.
  const later = overlapping(ledger.openTimes?.ranges, { from: span.to, to: span.to }).map(lastOf);
  const window = { ...span, to: Math.max(span.to, ...later), most: MOST_ROWS + later.length };
  const outcomes = withCoveredOutcomes(outcomesOf(facts, window), facts);
  for (const [tick, { state, line, successes, listed, manualJob }] of outcomes) {
    const spanned = newest.get(tick);
    // A cancelled backfill may have had a time that never was one of the job.
    if (!listed && !spanned && line.job !== undefined) continue;
    const previous = listed?.ms
      ? tick - listed.ms
      : (line.previous ?? (spanned && beginOfLast(spanned, facts.schedule)));
    const isWaiting = listed !== undefined && openAt(shown, tick) === undefined;
    rows.set(tick, {
      tick,
      previous,
      state: isWaiting ? "Waiting" : state,
      successes,
      line,
      ...present({ manualJob }),
    });
  }
  const tries = (ledger.retries ?? []).filter((retry) => !isOfTrigger(manualOfTry(retry)));
  for (const [state, runs] of [
    ["Waiting", tries],
    ["Active", runsAtWork(ledger)],
  ] as const)
    for (const { tick, previous } of runs)
      rows.set(tick, { tick, previous, state, successes: rows.get(tick)?.successes ?? 0 });
  return rows;
}

/** Of a line with several times, the row has the last period. If an edit has removed those times, it stands for all of them. */
function beginOfLast({ line, begin }: SpannedLine, schedule = NO_TIMES): number | undefined {
  if (line.count === undefined || !hasTime(schedule, line.tick)) return begin;
  return periodBySchedule(schedule, line.tick, { from: begin ?? -Infinity }).previous;
}

/** After an outage from Friday to Monday, the status of a job that starts only its latest time names Monday. The weekend was no holiday. */
const namesFirstDueTime = (object: LockedCronJob, ledger: Ledger, now: number): boolean =>
  scheduledWait(object) === undefined ||
  catchUpOf(object.spec) === "All" ||
  isStopped(object, ledger, now);

/** The times that have come, and that the schedule has not decided. */
function dueRows(
  { object, ledger }: Records,
  written: Schedule,
  span: Span,
  now: number,
): PeriodRow[] {
  const { from, schedule } = backlogOf(ledger, written);
  const told = hasHiddenTimes(object) ? toldTime(object) : 0;
  const after = schedule.lastFire(from, Math.max(from, span.from - 1)) ?? from;
  const mayFollowOthers = hasTime(schedule, told) && !namesFirstDueTime(object, ledger, now);
  const first = told > after && !mayFollowOthers ? told : schedule.next(after);
  // The first one after the span may answer for times of it.
  const to = Math.min(Math.max(span.to, first ?? 0), dueUpTo(object, now));
  return listTimes(schedule, first, { to, most: MOST_ROWS }).map((tick) => ({
    tick,
    // The written schedule may have times before it that the job has never had.
    previous: tick === told && tick === first ? endOfLastPeriod(ledger) : undefined,
    state: "Waiting",
    successes: 0,
  }));
}
