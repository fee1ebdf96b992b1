/** The part of its period that a follower closes when a person has given the time up in the job before it. Pure. */
import { present } from "../../base/present.ts";
import type { Entry, Ledger } from "../formats/ledger.ts";
import type { PastRun } from "../formats/past-run.ts";
import { addPast } from "../ledger/lines.ts";
import { asRanges, closed, opened } from "../ledger/open-times.ts";
import { withCursorAt } from "./cursor-record.ts";

/**
 * After a skip of Friday in the follower, its Saturday has both days. The person has given up only Saturday, so Friday is open.
 * @param begin of the follower's own period
 * @param word the line of the other job
 */
export function withGiveUpOfOther(
  ledger: Ledger,
  { tick, at, replica }: Entry,
  begin: number | undefined,
  word: PastRun,
): Ledger {
  const previous = begin === undefined ? word.previous : Math.max(begin, word.previous ?? begin);
  const token = ledger.token + 1;
  const line = { ...word, startedAt: at, token, replica, ...present({ previous }) };
  const next = { ...withCursorAt(ledger, tick), token, past: addPast(ledger.past, line) };
  const { openTimes } = ledger;
  const hasRest = begin !== undefined && previous !== undefined && begin < previous;
  if (!hasRest || openTimes?.since === undefined) return next;
  const rest = asRanges([{ tick: previous, previous: begin }], "Missed");
  return { ...next, openTimes: opened(closed(openTimes, tick), rest) };
}
