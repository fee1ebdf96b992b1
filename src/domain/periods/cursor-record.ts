/** The cursor of periods follows the times that a write decides, in that same write. Pure. */
import { Reason } from "../../api/reasons.ts";
import { present } from "../../base/present.ts";
import { newIn } from "../ledger/lines.ts";
import { runsOfLines, type PastRun } from "../formats/past-run.ts";
import { backlogOf } from "../ledger/backlog.ts";
import { hasUnsettled } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { isOfTrigger } from "../ledger/retries.ts";
import { storedCursor, withLearnedSkip, withStoredCursor } from "../legacy/cursor.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { specText } from "../schedule/spec.ts";
import { afterLine } from "../history/cursor-lines.ts";
import {
  knownUpTo,
  laterCursor,
  movedTo,
  newestTime,
  onePerTime,
  skippedPeriod,
} from "../ledger/cursor.ts";
import type { PeriodCursor } from "../formats/cursor.ts";
import type { TimesFacts } from "./facts.ts";

/** @param schedule without it, the cursor stays before the times that were decided elsewhere */
export const cursorOfPeriods = (ledger: Ledger, schedule?: Schedule): PeriodCursor =>
  pastUnrecorded(storedCursor(ledger), ledger, schedule);

/**
 * The CronJob controller, a lost cluster or a lost version of the ledger has decided the times up to Wednesday. Only the schedule can name
 * them, and the next run must not get their periods. A time from before an edit counts only if it is the last decided one.
 */
function pastUnrecorded(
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

/** The time of the newest one before this instant; 0 if there is none. */
export const lastClaimBefore = (ledger: Ledger, before: number): number =>
  Math.max(0, ...claimsOf(ledger).flatMap(({ tick }) => (tick < before ? tick : [])));

/** The end of the newest period before this instant that a time has got; undefined before the first one. */
export function endOfLastPeriod(
  ledger: Ledger,
  cursor = cursorOfPeriods(ledger),
  before = Infinity,
): number | undefined {
  return Math.max(cursor.at ?? 0, lastClaimBefore(ledger, before)) || undefined;
}

/** Friday to Sunday are skipped, and a backfill of Saturday has its Job. The next run must begin after Saturday, or it does that day again. */
export const takesBack = (run: Run, skipped: { tick: number; previous: number }): boolean =>
  run.manual !== undefined &&
  !isOfTrigger(run.manual) &&
  run.jobUID !== undefined &&
  skipped.previous < run.tick &&
  run.tick <= skipped.tick;

function afterBackfill(cursor: PeriodCursor, run: Run): PeriodCursor {
  const skipped = skippedPeriod(cursor);
  return skipped !== undefined && takesBack(run, skipped) ? movedTo(cursor, run.tick) : cursor;
}

/** With Forbid, Monday waits for a mutex while Tuesday is left out. If a suspension then reopens Monday, it still needs its period. */
function withWaiting(cursor: PeriodCursor, ledger: Ledger, before: Ledger): PeriodCursor {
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
 * Monday and Tuesday wait for a mutex, and an edit drops Monday. Tuesday then begins at the cursor. A claim whose POST may be on its way
 * keeps the period of that Job.
 */
function withClaimsJoined(ledger: Ledger, cursor: PeriodCursor): Ledger {
  const waiting = (ledger.carried ?? []).filter((tick) => tick > ledger.lastTick);
  const runs = ledger.runs.map((run) => {
    const isFixed = (run.manual ?? run.jobUID) !== undefined || hasUnsettled(run);
    const end = endOfLastPeriod(ledger, cursor, run.tick);
    if (isFixed || end === undefined || end >= run.tick) return run;
    return { ...run, previous: Math.max(end, ...waiting.filter((tick) => tick < run.tick)) };
  });
  return { ...ledger, runs };
}

/** The line of a claim that got no Job lacks its period. */
const withClaimedPeriod = (line: PastRun, before: Ledger): PastRun => ({
  ...present({ previous: claimsOf(before).find(({ tick }) => tick === line.tick)?.previous }),
  ...line,
});

/** @param ledger a step may have given it the cursor of a checkpoint or of the fleet */
export function withCursor(ledger: Ledger, facts: TimesFacts & { before: Ledger }): Ledger {
  const { owner, before, schedule } = facts;
  /** Until the ledger has an edit, the schedule of the spec says nothing of its times. */
  function caughtUp(cursor: PeriodCursor, version: Ledger): PeriodCursor {
    const isBehind = cursor.lastTick < version.lastTick;
    return isBehind && owner !== undefined && specText(owner.spec) === version.schedule
      ? pastUnrecorded(cursor, version, schedule)
      : cursor;
  }
  const learned = ledger.cursor === before.cursor ? undefined : ledger.cursor;
  const known = withLearnedSkip(laterCursor(storedCursor(before), learned), ledger, before);
  const lines = runsOfLines(newIn(before.past, ledger.past));
  const isDropped = ({ reason }: PastRun): boolean => reason === Reason.ScheduleChanged;

  let cursor = caughtUp(known, before);
  for (const line of lines)
    cursor = afterLine(cursor, isDropped(line) ? withClaimedPeriod(line, before) : line);
  cursor = ledger.runs.reduce(afterBackfill, movedTo(cursor, ledger.lastLaunched));
  for (const { tick } of claimsOf(ledger)) cursor = knownUpTo(cursor, tick);
  cursor = withWaiting(caughtUp(cursor, ledger), ledger, before);
  if (cursor.lastTick > ledger.lastTick) cursor = { ...cursor, lastTick: ledger.lastTick };
  if (newestTime(cursor) === 0) return ledger;
  return withStoredCursor(
    lines.some(isDropped) ? withClaimsJoined(ledger, cursor) : ledger,
    cursor,
  );
}

/** A step knows a period that no line of this write ends. */
export const withCursorAt = (ledger: Ledger, at: number | undefined): Ledger =>
  at === undefined ? ledger : { ...ledger, cursor: movedTo(storedCursor(ledger), at) };

/** A CronJob has run the times of its suspended copy. An edit may have dropped them in the copy, whose next run must not get them. */
export function withPeriodsDoneUntil(ledger: Ledger, schedule: Schedule, until: number): Ledger {
  const next = until > 0 ? schedule.next(until) : null;
  return withCursorAt(ledger, (next === null ? null : schedule.previous(next)) ?? undefined);
}
