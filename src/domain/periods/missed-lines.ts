/**
 * This file stores in the line of a missed time what the schedule cannot tell after an edit: its period, and the interval of
 * `@every`. Pure.
 */
import type { Ledger } from "../formats/ledger.ts";
import { present } from "../../base/present.ts";
import { lineOf, runOfLine, runsOfLines, type PastRun } from "../formats/past-run.ts";
import { Reason } from "../../api/reasons.ts";
import { withLastLine, newIn, isResolution, isScheduled } from "../ledger/lines.ts";
import type { Schedule } from "../schedule/index.ts";
import { backlogOf } from "../ledger/backlog.ts";
import { cursorBeforeLines } from "./cursor-record.ts";
import type { TimesFacts } from "./facts.ts";
import { withFirstTimeApart } from "./first.ts";
import { beginBeforeWrite } from "./open-times/missed.ts";

/**
 * Stores the period in the newest line, if its time was missed, or left out beside an active run. Saturday 02:00 is missed, and
 * the daily job then becomes hourly. A retry of Saturday needs all 24 hours, and the schedule would give it one.
 */
export function withMissedPeriod(ledger: Ledger, previous: number | undefined): Ledger {
  const [line] = runsOfLines(ledger.past?.lines.slice(-1));
  const keepsPeriod = line?.outcome === "Missed" || line?.reason === Reason.JobAlreadyActive;
  return previous !== undefined && keepsPeriod ? withLastLine(ledger, { previous }) : ledger;
}

/** Completes the lines of missed times that this write adds. */
export function withMissedLines(ledger: Ledger, facts: TimesFacts & { before: Ledger }): Ledger {
  const { owner, before, schedule } = facts;
  const apart = withFirstTimeApart(owner, withHeldPeriods(ledger, facts), before, schedule);
  return withMissedInterval(apart, before, schedule);
}

const lacksHeldPeriod = (line: PastRun): boolean =>
  line.reason === Reason.MayHaveRun && isScheduled(line) && line.previous === undefined;

/**
 * Stores the period in each new line of times that a restore holds back. A job's first time was a holiday, so its second has two
 * periods. The proof reads no calendar, and would let a person confirm only the last one.
 */
function withHeldPeriods(ledger: Ledger, facts: TimesFacts & { before: Ledger }): Ledger {
  const { past } = ledger;
  const fresh = newIn(facts.before.past, past);
  if (past === undefined || !runsOfLines(fresh).some(lacksHeldPeriod)) return ledger;
  // The backup may have a skip that a backfill has taken back since. Only the checkpoint shows that.
  const before = { ...facts.before, cursor: cursorBeforeLines(ledger, facts.before) };
  const completed = fresh.map((text) => {
    const line = runOfLine(text);
    if (line === undefined || !lacksHeldPeriod(line)) return text;
    const previous = beginBeforeWrite(ledger, { ...facts, before }, line.tick);
    return lineOf({ ...line, ...present({ previous }) });
  });
  return {
    ...ledger,
    past: { ...past, lines: [...past.lines.slice(0, -fresh.length), ...completed] },
  };
}

/**
 * Stores the interval of `@every` in a new line of several missed times. After an edit, nothing else tells these times from those
 * of a backfill, which followers must not inherit.
 */
function withMissedInterval(ledger: Ledger, before: Ledger, schedule?: Schedule): Ledger {
  const intervalSeconds = schedule?.intervalSeconds;
  if (!schedule || !intervalSeconds || ledger.schedule !== before.schedule) return ledger;
  const line = runsOfLines(newIn(before.past, ledger.past)).at(-1);
  if (line?.count === undefined || line.job !== undefined || isResolution(line)) return ledger;
  // Times that an edit has carried over may have another rhythm.
  const hasCarried = backlogOf(before, schedule).from < before.anchor;
  return hasCarried ? ledger : withLastLine(ledger, { intervalSeconds });
}
