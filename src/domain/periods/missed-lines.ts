/**
 * This file stores in the line of a missed time what the schedule cannot tell after an edit: its period, and the interval of
 * `@every`. Pure.
 */
import type { Ledger } from "../formats/ledger.ts";
import { runsOfLines } from "../formats/past-run.ts";
import { Reason } from "../../api/reasons.ts";
import { withLastLine, newIn, isResolution } from "../ledger/lines.ts";
import type { Schedule } from "../schedule/index.ts";
import { backlogOf } from "../ledger/backlog.ts";

/**
 * Stores the period in the newest line, if its time was missed, or left out beside an active run. Saturday 02:00 is missed, and
 * the daily job then becomes hourly. A retry of Saturday needs all 24 hours, and the schedule would give it one.
 */
export function withMissedPeriod(ledger: Ledger, previous: number | undefined): Ledger {
  const [line] = runsOfLines(ledger.past?.lines.slice(-1));
  const keepsPeriod = line?.outcome === "Missed" || line?.reason === Reason.JobAlreadyActive;
  return previous !== undefined && keepsPeriod ? withLastLine(ledger, { previous }) : ledger;
}

/**
 * Stores the interval of `@every` in a new line of several missed times. After an edit, nothing else tells these times from those
 * of a backfill, which followers must not inherit.
 */
export function withMissedInterval(ledger: Ledger, before: Ledger, schedule?: Schedule): Ledger {
  const intervalSeconds = schedule?.intervalSeconds;
  if (!schedule || !intervalSeconds || ledger.schedule !== before.schedule) return ledger;
  const line = runsOfLines(newIn(before.past, ledger.past)).at(-1);
  if (line?.count === undefined || line.job !== undefined || isResolution(line)) return ledger;
  // Times that an edit has carried over may have another rhythm.
  const hasCarried = backlogOf(before, schedule).from < before.anchor;
  return hasCarried ? ledger : withLastLine(ledger, { intervalSeconds });
}
