/**
 * This file finds the span that each line of the history speaks of (docs/design/scheduling.md#lines-without-spans). A line lacks its
 * period if its run was rebuilt from a Job, if it stands for several times, and until migrations/history.ts has completed an old line.
 * Such a period is inferred from the other lines and the schedule. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { bisect } from "../../base/bisect.ts";
import { memoized } from "../../base/memo.ts";
import { parseTime } from "../../base/text.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import {
  endsPeriod,
  hasStarted,
  isResolution,
  isScheduled,
  isLostInRestore,
  isWordOnSpan,
} from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import { spanOfEqual } from "../formats/span.ts";
import { hasTime } from "../ledger/backlog.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import { linesOfTimes } from "../history/outcome.ts";
import type { PeriodRecords } from "../history/records.ts";
import type { Schedule } from "../schedule/schedule.ts";

export interface SpannedLine {
  line: PastRun;
  /** Where the period of the line's first time begins; undefined if the records cannot tell. */
  begin: number | undefined;
}

/**
 * The lines with the beginnings of their periods, in the order of the history. A beginning is inferred where the line has
 * none, and for a line of several missed times. Triggers, which have no period, and requests that got no Job are
 * left out.
 */
export const spannedLines = memoized(findSpans);

function findSpans(records: PeriodRecords): readonly SpannedLine[] {
  const { owner, past } = records;
  const lines = linesOfTimes(owner, past).filter(
    (line) => hasStarted(line) || line.job === undefined || isLostInRestore(line.reason),
  );
  const beginOfScheduled = beginsByNeighbors(records, lines);
  const earlier = new Map<number, SpannedLine>();

  function beginOf(line: PastRun): number | undefined {
    const { tick, previous, count = 1 } = line;
    // Dropped times have one period, which the next run gets.
    if (previous !== undefined && line.reason === Reason.ScheduleChanged) return previous;
    if (previous !== undefined && (count === 1 || isResolution(line)))
      return spanOfEqual(line).from;
    if (isScheduled(line)) return line.spanFrom ?? beginOfScheduled(line);
    // A request or a try without a stored period has that of the earlier line of its time. A line of several times has the period
    // of its last time in `previous`.
    const same = earlier.get(tick);
    const repeated = same?.line.count === undefined ? same?.begin : same.line.previous;
    return repeated ?? writtenBegin(records.schedule, line);
  }

  return lines.flatMap((line) => {
    if (isWordOnSpan(line)) return { line, begin: line.spanFrom };
    // Without the line of its first Job and without a period, a try may be that of a trigger.
    const mayBeTriggered =
      line.previous === undefined &&
      !earlier.has(line.tick) &&
      kindOfRun(line, owner.metadata.name) === "retry";
    if (mayBeTriggered) return [];
    const spanned = { line, begin: beginOf(line) };
    earlier.set(line.tick, spanned);
    return spanned;
  });
}

/**
 * Where the line's first period begins by the present schedule; undefined if that lacks the time. This is the last resort.
 */
function writtenBegin(
  schedule: Schedule | undefined,
  { tick, count = 1 }: PastRun,
): number | undefined {
  if (schedule === undefined || !hasTime(schedule, tick)) return undefined;
  let begin: number | null = tick;
  for (let left = count; left > 0 && begin !== null; left--) begin = schedule.previous(begin);
  return begin ?? undefined;
}

/**
 * Returns a function that infers the beginning for a line of the schedule. Lines of times that were left out need that, and so does
 * the success of a rebuilt run.
 *
 * Such a period began at the time before it, but that time's line may be lost. With only the lines of Monday and Friday left,
 * Friday must not count for four days. Each claim raises the token by one, so the tokens show whether a run lay between them.
 */
function beginsByNeighbors(
  { owner, ledger, past, schedule }: PeriodRecords,
  lines: readonly PastRun[],
): (line: PastRun) => number | undefined {
  const ends = lines
    .filter((line) => isScheduled(line) && line.reason !== Reason.ScheduleChanged)
    .toSorted((a, b) => a.tick - b.tick);
  const claimed = ends.filter(({ token }) => token !== undefined);
  const tokens = [...new Set(past.flatMap(({ token }) => token ?? []))].toSorted((a, b) => a - b);
  const placeOf = (token: number): number => bisect(tokens, (one) => one >= token);
  const editedAt = ledger?.anchor ?? Infinity;
  // Calendars and the job whose times this one has can change the times without an edit of this job.
  const mayLackTimes = owner.spec.excludes !== undefined || hasInheritedTimes(owner.spec);

  /** Whether each token since the scheduled run before this line has a line of its own. */
  function followsWithoutLostRun({ tick, token }: PastRun): boolean {
    const older = lastBefore(claimed, tick)?.token;
    if (token === undefined || older === undefined) return false;
    return placeOf(token) - placeOf(older) === token - older;
  }

  /**
   * For the oldest line, which has no neighbor. The first times of a job may have been left out together. They reach back at
   * least to its creation, whatever the schedule says now.
   */
  function beginOfOldest(line: PastRun): number | undefined {
    const { tick, previous = tick, count = 1 } = line;
    // The anchor of a follower does not show an edit of its origin, so its own period goes first.
    const isUnedited = tick > editedAt && !(hasInheritedTimes(owner.spec) && previous < tick);
    const written = isUnedited ? writtenBegin(schedule, line) : undefined;
    if (hasStarted(line)) return written;
    const created = parseTime(owner.metadata.creationTimestamp);
    // An edit of the origin has dropped a follower's first time. The run that has got those hours knows where they begin.
    const next = endsPeriod(line) ? undefined : claimed.find((one) => one.tick > tick);
    if (next?.previous !== undefined && next.previous < Math.min(created, tick))
      return next.previous;
    // A restore has lost the results of the first two times, and the job is then created again. The first must not drop out of the proof.
    if (written === undefined && line.reason === Reason.Restored && count > 1)
      return (
        writtenBegin(schedule, line) ?? Math.min(tick - 1, ledger?.openTimes?.since ?? created)
      );
    const begin = written ?? spanOfEqual({ tick, previous, count }).from;
    const hasAllLines = (ledger?.past?.count ?? Infinity) <= past.length;
    if (!hasAllLines || begin <= created) return begin < tick ? begin : undefined;
    return schedule?.previous(schedule.next(created) ?? created) ?? created;
  }

  return (line) => {
    const recorded = lastBefore(ends, line.tick)?.tick;
    if (recorded === undefined) return beginOfOldest(line);
    const isScheduleExact = schedule !== undefined && recorded > editedAt && !mayLackTimes;
    if (!isScheduleExact && (!hasStarted(line) || followsWithoutLostRun(line))) return recorded;
    const written = writtenBegin(schedule, line);
    if (written === undefined) return undefined;
    return written === recorded || line.tick > editedAt ? Math.max(written, recorded) : undefined;
  };
}

const lastBefore = (sorted: readonly PastRun[], time: number): PastRun | undefined =>
  sorted[bisect(sorted, ({ tick }) => tick >= time) - 1];

/** Where the period of a decided time begins whose line lacks it; undefined if the records cannot tell. */
export function inferredBegin(records: PeriodRecords, tick: number): number | undefined {
  const { line, begin } =
    spannedLines(records).findLast((one) => one.line.tick === tick && isScheduled(one.line)) ?? {};
  if (begin === undefined || line?.count !== undefined) return undefined;
  return certainBegin(records, tick, begin);
}

/** The inferred begin, cut to what a retry may get. The lines between this time and the one before it may be lost, or be in another cluster. */
export function certainBegin(
  { owner, ledger, schedule }: PeriodRecords,
  tick: number,
  begin: number,
): number {
  const written = schedule?.previous(tick) ?? begin;
  const mayLackLines = written > (ledger?.anchor ?? Infinity) || owner.spec.fleet !== undefined;
  return mayLackLines ? Math.max(begin, written) : begin;
}

/**
 * Whether no record has the period of a time that ran before the last edit. The line of the first run of a daily job
 * has no period. The job is hourly now, so the schedule would give a retry of that day one hour. Such a retry is refused.
 */
export function hasLostPeriod(records: PeriodRecords, tick: number): boolean {
  const { ledger, past } = records;
  const lines = past.filter((line) => line.tick === tick);
  return (
    tick <= (ledger?.anchor ?? 0) &&
    lines.some((line) => isScheduled(line) && line.token !== undefined) &&
    lines.every(({ previous }) => previous === undefined) &&
    inferredBegin(records, tick) === undefined
  );
}
