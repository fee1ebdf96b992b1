/** What it means for a follower that a job with the same times has left one out. Pure. */
import { Reason } from "../../api/reasons.ts";
import { present } from "../../base/present.ts";
import { addPast, isSkippedByPerson, passesPeriodOn } from "../history/past-run.ts";
import type { Entry, Ledger } from "../ledger/ledger.ts";
import { asRanges, closed, needsEachTime, opened } from "../open-times/list.ts";
import { isManual } from "../schedule/spec.ts";
import type { Progress } from "./progress.ts";
import { earlierJobs, type Upstreams } from "./upstream.ts";
import { withCursorAt } from "../periods/cursor-record.ts";

/**
 * A policy has dropped the time in a job before the follower, which needs it. After an outage from Friday to Monday, a first job with
 * default settings runs only Monday. No run gets the weekend, and no person has given it up, so it is open in the follower.
 */
export function isDroppedButNeeded({ is, time, upstream }: Progress): boolean {
  if (is !== "skipped" || !needsEachTime(upstream.follower().owner.spec)) return false;
  return ![...earlierJobs([upstream]).values()].some(({ owner, lines }) => {
    const line = lines.get(time);
    if (line === undefined) return false;
    const goesToNextRun =
      passesPeriodOn(line) || line.reason === Reason.ScheduleChanged || isManual(owner.spec);
    return goesToNextRun || isSkippedByPerson(line.reason);
  });
}

/**
 * The follower has just skipped a time. If a person has given it up in the job before it, the follower records that word too, because
 * its proof reads no other job.
 * @param begin of the follower's own period. After a skip of Friday in the follower, its Saturday has both days. The person has given
 * up only Saturday, so Friday is open
 */
export function withInheritedGiveUp(
  ledger: Ledger,
  { tick, reason, at, replica }: Entry,
  begin: number | undefined,
  upstream: Upstreams | undefined,
): Ledger {
  if (reason !== Reason.UpstreamSkipped || upstream?.ok !== true) return ledger;
  const word = upstream.jobs
    .filter(({ hasSameTimes }) => hasSameTimes)
    .map(({ lines }) => lines.get(tick))
    .find((line) => line?.reason === Reason.GivenUp);
  if (word === undefined) return ledger;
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
