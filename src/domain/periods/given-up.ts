/**
 * When a person gives a time up in one job, each follower with the same times gives it up too. The proof of a follower reads no
 * other job, so this file copies the person's line into the follower's ledger. Pure.
 */
import { present } from "../../base/present.ts";
import type { Entry, Ledger } from "../formats/ledger.ts";
import type { PastRun } from "../formats/past-run.ts";
import { asRanges, withTimesClosed, withTimesOpen } from "../ledger/open-times.ts";
import { withCursorAt } from "./cursor-record.ts";
import { withNewResult } from "../ledger/results.ts";
import { within, type TimeSpan } from "../formats/span.ts";
import { restoredAt } from "../ledger/ledger.ts";

/**
 * The follower's ledger with the copied line, which closes only the hours that the person has given up. After a skip of Friday in
 * the follower, its Saturday has both days. The person has given up only Saturday, so Friday is open.
 * @param begin where the follower's own period begins
 * @param giveUp the line of the other job
 */
export function withGiveUpOfOther(
  ledger: Ledger,
  { tick, at, replica }: Entry,
  begin: number | undefined,
  giveUp: PastRun,
): Ledger {
  const previous =
    begin === undefined ? giveUp.previous : Math.max(begin, giveUp.previous ?? begin);
  const token = ledger.token + 1;
  const line = { ...giveUp, startedAt: at, token, replica, ...present({ previous }) };
  const next = withNewResult({ ...withCursorAt(ledger, tick), token }, line);
  const { openTimes = {} } = ledger;
  const hasRest = begin !== undefined && previous !== undefined && begin < previous;
  if (!hasRest) return next;
  const rest = asRanges([{ tick: previous, previous: begin }], "Missed");
  return { ...next, openTimes: withTimesOpen(withTimesClosed(openTimes, tick), rest) };
}

/**
 * The given-up hours from before the last restore. A retry has done Saturday after the backup, and a person then gives that time up. A
 * backfill of it may be its second run.
 */
export const givenUpBeforeRestore = (ledger: Ledger): TimeSpan[] =>
  within(ledger.openTimes?.done?.givenUp ?? [], { from: -Infinity, to: restoredAt(ledger) });
