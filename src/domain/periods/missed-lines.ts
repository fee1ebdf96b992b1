/** What the line of a missed time gets to know of its period. Pure. */
import type { Ledger } from "../formats/ledger.ts";
import { runsOfLines } from "../formats/past-run.ts";
import { Reason } from "../../api/reasons.ts";
import { withLastLine, newIn, isResolution } from "../ledger/lines.ts";
import type { Schedule } from "../schedule/index.ts";
import { backlogOf } from "../ledger/backlog.ts";

/** The newest line, which is of a missed time, gets its period. A retry needs that after an edit. */
export function withMissedPeriod(ledger: Ledger, previous: number | undefined): Ledger {
  const [line] = runsOfLines(ledger.past?.lines.slice(-1));
  const keepsPeriod = line?.outcome === "Missed" || line?.reason === Reason.JobAlreadyActive;
  return previous !== undefined && keepsPeriod ? withLastLine(ledger, { previous }) : ledger;
}

/** A new line of several times of `@every` gets their interval. After an edit, nothing else tells them from those of a backfill. */
export function withMissedInterval(ledger: Ledger, before: Ledger, schedule?: Schedule): Ledger {
  const intervalSeconds = schedule?.intervalSeconds;
  if (!schedule || !intervalSeconds || ledger.schedule !== before.schedule) return ledger;
  const line = runsOfLines(newIn(before.past, ledger.past)).at(-1);
  if (line?.count === undefined || line.job !== undefined || isResolution(line)) return ledger;
  // Times that an edit has carried over may have another rhythm.
  const hasCarried = backlogOf(before, schedule).from < before.anchor;
  return hasCarried ? ledger : withLastLine(ledger, { intervalSeconds });
}
