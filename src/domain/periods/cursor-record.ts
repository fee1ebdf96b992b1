/**
 * The cursor says where the next period begins (docs/design/scheduling.md#periods). This file reads the cursor, and moves it in
 * the same write that decides a time.  Pure.
 */
import { present } from "../../base/present.ts";
import { isDroppedByEdit } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import { backlogOf } from "../ledger/backlog.ts";
import { carriedTimes, hasUnsettled } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import type { Run } from "../formats/run.ts";
import { isOfTrigger } from "../ledger/retries.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { specText } from "../schedule/spec.ts";
import { afterLine, storedCursor } from "../history/cursor-lines.ts";
import {
  knownUpTo,
  mergedCursor,
  movedTo,
  newestTime,
  onePerTime,
  skippedPeriod,
} from "../ledger/cursor.ts";
import type { PeriodCursor } from "../formats/cursor.ts";
import type { BookFacts } from "./facts.ts";

/**
 * The cursor that the rules use: the stored one, moved past the times that were decided without it.
 * @param schedule without a schedule, the cursor stays before the times that were decided elsewhere
 */
export const cursorOfPeriods = (ledger: Ledger, schedule?: Schedule): PeriodCursor =>
  movedPastUnrecorded(storedCursor(ledger), ledger, schedule);

/**
 * The CronJob controller, a lost cluster or a lost version of the ledger has decided the times up to Wednesday. Only the schedule can name
 * them, and the next run must not get their periods. A time from before an edit counts only if it is the last decided one.
 */
function movedPastUnrecorded(
  cursor: PeriodCursor,
  ledger: Ledger,
  own: Schedule | undefined,
): PeriodCursor {
  const { lastTick, anchor } = ledger;
  if (cursor.lastTick >= lastTick || own === undefined) return cursor;
  const { from, schedule } = backlogOf(ledger, own);
  const next = schedule.next(from);
  if (next === null) return cursor;
  const last = own.previous(next) ?? 0;
  const isDecided = last === lastTick || (anchor < last && last < lastTick);
  const isNew = last > Math.max(cursor.lastTick, newestTime(cursor));
  return { ...(isDecided && isNew ? movedTo(cursor, last) : cursor), lastTick };
}

/** The scheduled runs that have no line yet. */
export const claimsOf = ({ runs }: Ledger): Run[] =>
  runs.filter(({ manual, ended }) => manual === undefined && ended !== true);

/** The scheduled time of the newest claim before this instant; 0 if there is none. */
export const lastClaimBefore = (ledger: Ledger, before: number): number =>
  Math.max(0, ...claimsOf(ledger).flatMap(({ tick }) => (tick < before ? tick : [])));

/**
 * Where the newest period ends that a time has got; undefined before the first period. A claim counts, although the cursor moves
 * only when its Job exists: Monday waits for a mutex, and Tuesday's claim begins at Monday.
 * @param before claims from this instant on do not count
 */
export function endOfLastPeriod(
  ledger: Ledger,
  cursor = cursorOfPeriods(ledger),
  before = Infinity,
): number | undefined {
  return Math.max(cursor.at ?? 0, lastClaimBefore(ledger, before)) || undefined;
}

/**
 * The runs of requests that take hours of the skipped period away from the next scheduled run. Friday to Sunday are skipped, and a
 * backfill of Saturday has its Job. The next run must begin after Saturday, or it does that day again.
 *
 * The skip has to be in `before`, from which the list of open times gets Friday. A run that had ended by then only waits for its
 * attempts to settle, and counts no more than one that has left the ledger.
 */
export function backfillsOfSkipped({ runs }: Ledger, before: Ledger): Run[] {
  const skipped = skippedPeriod(cursorOfPeriods(before));
  if (skipped === undefined) return [];
  return [...before.runs, ...runs].filter(
    ({ runId, manual, jobUID, tick }) =>
      manual !== undefined &&
      !isOfTrigger(manual) &&
      jobUID !== undefined &&
      skipped.previous < tick &&
      tick <= skipped.tick &&
      !before.runs.some((old) => old.runId === runId && old.ended === true),
  );
}

/**
 * Keeps the periods of the times that the cursor has passed, and that still wait for their Job. With Forbid, Monday waits for a
 * mutex while Tuesday is left out, so the cursor moves to Tuesday. If a suspension then reopens Monday, Monday still needs its
 * period.
 */
function withWaitingPeriods(cursor: PeriodCursor, ledger: Ledger, before: Ledger): PeriodCursor {
  const { at = 0, waiting = [] } = cursor;
  const waits = (tick: number): boolean =>
    tick > ledger.lastTick ||
    claimsOf(ledger).some((run) => run.tick === tick && run.jobUID === undefined);
  const periods = [...waiting, ...claimsOf(before), ...claimsOf(ledger)].filter(
    ({ tick }) => tick <= at && waits(tick),
  );
  if (periods.length + waiting.length === 0) return cursor;
  return present({ ...cursor, waiting: onePerTime(periods) });
}

/**
 * Gives the period of a dropped time to the claim after it. Monday and Tuesday wait for a mutex, and an edit drops Monday.
 * Tuesday then begins at the cursor, or no run would do Monday. A claim whose POST may be on its way keeps the period of that
 * Job.
 */
function withClaimsJoined(ledger: Ledger, cursor: PeriodCursor): Ledger {
  const waiting = carriedTimes(ledger);
  const runs = ledger.runs.map((run) => {
    const isScheduledWithoutJob = run.manual === undefined && run.jobUID === undefined;
    const isFixed = !isScheduledWithoutJob || hasUnsettled(run);
    const end = endOfLastPeriod(ledger, cursor, run.tick);
    if (isFixed || end === undefined || end >= run.tick) return run;
    return { ...run, previous: Math.max(end, ...waiting.filter((tick) => tick < run.tick)) };
  });
  return { ...ledger, runs };
}

/**
 * The line of a claim that got no Job lacks its period, so this takes it from the claim. An edit drops Monday, the first claim of
 * a new job. The job has no cursor yet, and only that claim knows where the next period must begin.
 */
const withClaimedPeriod = (line: PastRun, before: Ledger): PastRun => ({
  ...present({ previous: claimsOf(before).find(({ tick }) => tick === line.tick)?.previous }),
  ...line,
});

/** The cursor from before this write, with what the write has learned from a checkpoint or the fleet. */
export function cursorBeforeLines(ledger: Ledger, before: Ledger): PeriodCursor {
  const learned = ledger.cursor === before.cursor ? undefined : ledger.cursor;
  return mergedCursor(storedCursor(before), learned);
}

/**
 * The ledger with its cursor after this write. The results, the Jobs of scheduled runs and the backfills of skipped times move
 * it.
 * @param ledger the new version. A step may have given it the cursor of a checkpoint or of the fleet
 */
export function withCursor(ledger: Ledger, facts: BookFacts): Ledger {
  const { owner, before, schedule, results } = facts;
  /**
   * Moves the cursor past the times that were decided elsewhere. That waits while the spec has an edit that the ledger lacks,
   * because the edited schedule says nothing of those times.
   */
  function caughtUp(cursor: PeriodCursor, version: Ledger): PeriodCursor {
    const isBehind = cursor.lastTick < version.lastTick;
    return isBehind && owner !== undefined && specText(owner.spec) === version.schedule
      ? movedPastUnrecorded(cursor, version, schedule)
      : cursor;
  }

  let cursor = caughtUp(cursorBeforeLines(ledger, before), before);
  for (const line of results)
    cursor = afterLine(cursor, isDroppedByEdit(line) ? withClaimedPeriod(line, before) : line);
  cursor = movedTo(cursor, ledger.lastLaunched);
  for (const { tick } of backfillsOfSkipped(ledger, before)) cursor = movedTo(cursor, tick);
  for (const { tick } of claimsOf(ledger)) cursor = knownUpTo(cursor, tick);
  cursor = withWaitingPeriods(caughtUp(cursor, ledger), ledger, before);
  // `putBack` lowers the `lastTick` of the ledger when it reopens a time, and that of the cursor follows.
  if (cursor.lastTick > ledger.lastTick) cursor = { ...cursor, lastTick: ledger.lastTick };
  if (newestTime(cursor) === 0) return ledger;
  return { ...(results.some(isDroppedByEdit) ? withClaimsJoined(ledger, cursor) : ledger), cursor };
}

/** Moves the cursor forward to `at`. This is for a step that knows the end of a period which no line of its write shows. */
export const withCursorAt = (ledger: Ledger, at: number | undefined): Ledger =>
  at === undefined ? ledger : { ...ledger, cursor: movedTo(storedCursor(ledger), at) };

/**
 * Moves the cursor to the last scheduled time up to `until`. A CronJob has run Monday to Wednesday while its copy was suspended,
 * and an edit may have dropped those times in the copy. The copy's run of Thursday must not get their periods.
 */
export function withPeriodsDoneUntil(ledger: Ledger, schedule: Schedule, until: number): Ledger {
  const next = until > 0 ? schedule.next(until) : null;
  return withCursorAt(ledger, (next === null ? null : schedule.previous(next)) ?? undefined);
}

/**
 * Whether a coming scheduled run gets all of this period, as after a skip. A request that leaves such a period out must not open it:
 * a person would repair it by hand, and that run would do it again.
 */
export const goesToComingRun = (ledger: Ledger, { previous = 0 }: RunPeriod): boolean =>
  previous >= (endOfLastPeriod(ledger) ?? Infinity);
