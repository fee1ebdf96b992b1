/** This file tells what it means for a follower that a job with the same times has left a time out. Pure. */
import { Reason } from "../../api/reasons.ts";
import { isSkippedByPerson, passesPeriodOn } from "../ledger/lines.ts";
import type { Entry, Ledger } from "../formats/ledger.ts";
import { needsEachTime } from "../ledger/open-times.ts";
import { isManual } from "../schedule/spec.ts";
import type { Progress } from "./progress.ts";
import { earlierJobs, type Upstreams } from "./upstream.ts";
import { withGiveUpOfOther } from "../periods/given-up.ts";

/**
 * Whether a policy has dropped the time in a job before the follower, which needs it. After an outage from Friday to Monday, a first job
 * with default settings runs only Monday. No run gets the weekend, and no person has given it up, so it is open in the follower.
 */
export function isDroppedButNeeded({ is, time, upstream }: Progress): boolean {
  if (is !== "skipped" || !needsEachTime(upstream.follower().owner)) return false;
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
 * @param begin where the follower's own period begins
 */
export function withInheritedGiveUp(
  ledger: Ledger,
  entry: Entry,
  begin: number | undefined,
  upstream: Upstreams | undefined,
): Ledger {
  const { tick, reason } = entry;
  if (reason !== Reason.UpstreamSkipped || upstream?.ok !== true) return ledger;
  const word = upstream.jobs
    .filter(({ hasSameTimes }) => hasSameTimes)
    .map(({ lines }) => lines.get(tick))
    .find((line) => line?.reason === Reason.GivenUp);
  return word === undefined ? ledger : withGiveUpOfOther(ledger, entry, begin, word);
}
