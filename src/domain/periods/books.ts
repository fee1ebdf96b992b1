/**
 * Books the results of a write (docs/design/launch.md#the-books). The books are the cursor, the open times and the done spans, and the
 * history lines are their output. Each write of a ledger calls `book`, so no step can forget one of them. Pure.
 */
import type { Ledger } from "../formats/ledger.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { TimesFacts, WriteFacts } from "./facts.ts";
import { addPast } from "../ledger/results.ts";
import { hasStarted } from "../ledger/lines.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import { openAt } from "../ledger/open-times.ts";
import { present } from "../../base/present.ts";
import { spansNeedHistory } from "./done-record.ts";
import { withCursor } from "./cursor-record.ts";
import { withMissedPeriods } from "./missed-periods.ts";
import { withOpenTimes } from "./open-times/record.ts";

export interface Booked {
  ledger: Ledger;
  /** Those of the write, as the History gets them. The ledger has only the lines of the newest ones. */
  results: readonly PastRun[];
}

/** @param decided the new version, with the results that its step has handed in */
export function book(decided: Ledger, write: WriteFacts): Booked {
  const { unbooked = [], ...ledger } = decided;
  const results = withMissedPeriods(unbooked.map(inWholeSeconds), decided, write);
  const facts = { ...write, results };
  const past = results.reduce(addPast, ledger.past);
  const moved = withCursor({ ...ledger, ...present({ past }) }, facts);
  return { ledger: withOpenTimes(moved, facts), results };
}

/** The History has whole seconds, and must give the same spans when a rebuilt ledger counts it again. */
function inWholeSeconds(result: PastRun): PastRun {
  const { startedAt } = result;
  return startedAt === undefined
    ? result
    : { ...result, startedAt: startedAt - (startedAt % 1000) };
}

/**
 * Whether this write has to read the History first. The done spans may need it, and so may a request or a try that has not
 * succeeded. A backfill of last month's Monday fails. Only the History tells whether a policy had left Monday out, or a manual
 * run may have done it.
 */
export function writeNeedsHistory(ledger: Ledger, facts: TimesFacts): boolean {
  if (spansNeedHistory(ledger, facts)) return true;
  const { unbooked = [], openTimes } = ledger;

  return unbooked.some((result) => {
    const { tick, previous, outcome } = result;
    if (previous === undefined || outcome === "Succeeded" || !hasStarted(result)) return false;
    const { state, ms } = openAt(openTimes, tick) ?? {};
    const isPlainRetry = (state === "Failed" || state === "Missed") && ms === tick - previous;
    return kindOfRun(result) !== undefined && !isPlainRetry;
  });
}
