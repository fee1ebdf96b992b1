/**
 * This file gives the result of a missed time what the schedule cannot tell after an edit: its period, and the interval of `@every`.
 * Pure.
 */
import type { Ledger } from "../formats/ledger.ts";
import type { PastRun } from "../formats/past-run.ts";
import { Reason } from "../../api/reasons.ts";
import type { TimesFacts } from "./facts.ts";
import { backlogOf } from "../ledger/backlog.ts";
import { beginBeforeWrite } from "./open-times/missed.ts";
import { cursorBeforeLines } from "./cursor-record.ts";
import { isLeftOutBefore, isResolution, isScheduled } from "../ledger/lines.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { nextPeriod } from "./period.ts";
import { present } from "../../base/present.ts";
import { withFirstTimeApart } from "./first.ts";

export function withMissedPeriods(
  results: readonly PastRun[],
  ledger: Ledger,
  facts: TimesFacts,
): readonly PastRun[] {
  const held = results.map((result) =>
    withLeftOutSpan(withHeldPeriod(result, ledger, facts), facts),
  );
  const apart = withFirstTimeApart(held, ledger, facts);
  return apart.map((result, index) =>
    index === apart.length - 1 ? withInterval(result, ledger, facts) : result,
  );
}

/**
 * A job's first time was a holiday, so its second has two periods, and a restore holds it back. The proof reads no calendar, and would
 * let a person confirm only the last one.
 */
function withHeldPeriod(result: PastRun, ledger: Ledger, facts: TimesFacts): PastRun {
  const { reason, tick, previous } = result;
  if (reason !== Reason.MayHaveRun || !isScheduled(result) || previous !== undefined) return result;
  // The backup may have a skip that a backfill has taken back since. Only the checkpoint shows that.
  const before = { ...facts.before, cursor: cursorBeforeLines(ledger, facts.before) };
  return {
    ...result,
    ...present({ previous: beginBeforeWrite(ledger, { ...facts, before }, tick) }),
  };
}

/**
 * A daily job leaves out Monday, the first time of its follower, and then becomes weekly. By the schedule, a confirmation of Monday in the
 * follower would close a week. The span reaches back to the last decided time, because times that are left out together have one line.
 */
function withLeftOutSpan(result: PastRun, { before, schedule }: TimesFacts): PastRun {
  if (!isLeftOutBefore(result) || !isScheduled(result)) return result;
  const { previous = Infinity } = nextPeriod(before, schedule) ?? {};
  const spanFrom = Math.min(
    previous,
    before.lastTick || beginOfFirstHidden(before, schedule, result),
  );
  return spanFrom < result.tick ? { ...result, spanFrom } : result;
}

/** A new follower gets only Wednesday of three days that its origin has left out together. Infinity if it has had no time before this one. */
function beginOfFirstHidden(before: Ledger, own: Schedule | undefined, { tick }: PastRun): number {
  const first = own?.origin?.next(ticksFrom(before)) ?? Infinity;
  const isHidden = first < tick && tick !== own?.firstTick;
  return (isHidden ? own?.origin?.previous(first) : null) ?? Infinity;
}

/** After an edit, only their interval tells several missed times of `@every` from those of a backfill, which followers must not inherit. */
function withInterval(result: PastRun, ledger: Ledger, { before, schedule }: TimesFacts): PastRun {
  const intervalSeconds = schedule?.intervalSeconds;
  if (!schedule || !intervalSeconds || ledger.schedule !== before.schedule) return result;
  if (result.count === undefined || result.job !== undefined || isResolution(result)) return result;
  // Times that an edit has carried over may have another rhythm.
  const hasCarried = backlogOf(before, schedule).from < before.anchor;
  return hasCarried ? result : { ...result, intervalSeconds };
}
