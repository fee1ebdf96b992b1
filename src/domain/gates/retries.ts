/** Whether a run gets another try, by spec.retry or because it never started, and when that may start. */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import { doubtText, type Evidence } from "../job/evidence.ts";
import { isInDoubt } from "../job/pod-end.ts";
import type { Retry } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import {
  attemptOf,
  isKubernetesRetry,
  isOfSchedule,
  isSameWork,
  jobBeforeTry,
  MAX_RETRIES,
  nextRestart,
  nextTry,
  tryOf,
} from "../ledger/retries.ts";
import { jobsToStop } from "../requests/annotations.ts";
import type { Result } from "../runs/result.ts";
import { manualJobName } from "../ledger/run-kind.ts";
import { coverage, mayBeDone } from "../periods/coverage.ts";
import { spanOf } from "../formats/span.ts";
import { catchUpOf, nextDue, ON_TIME_MS } from "./lateness.ts";
import { itself, OPEN, waitOn, type Answer, type Candidate, type GateInput } from "./types.ts";
import { resultsIn } from "../formats/past-run.ts";

type Facts = Pick<GateInput, "owner" | "ledger" | "schedule">;

/** A newer scheduled time takes the place of a try, unless every time is to run. @returns ms */
function replacedAt(facts: Facts, retry: Retry): number {
  if (!isOfSchedule(retry) || catchUpOf(facts.owner.spec) === "All") return Infinity;
  // An edit of the schedule may have removed the newer time, after it has run.
  return (facts.ledger.lastLaunched ?? 0) > retry.tick ? 0 : nextDue(facts, retry.tick);
}

interface Failure extends Evidence, Partial<Pick<Result, "restart" | "why">> {
  at: number;
  /** By a person, who may have meant to stop it. Or by its TTL, and its pods with it. */
  isDeleted?: boolean | undefined;
}

/** What follows a failure. `note` tells people of it, and is empty for a plain failure without spec.retry. */
export function afterFailure(
  facts: Facts,
  run: Run,
  failure: Failure,
): { retry?: Retry; note: string } {
  const { at, work, isDeleted } = failure;
  const { owner } = facts;
  const none = (why: string): { note: string } => ({
    note: `. No automatic retry follows, because ${why}`,
  });
  if (isInDoubt(work)) {
    const why = `${doubtText(work, failure)}, so the run is in doubt`;
    return owner.spec.retry === undefined ? { note: `: ${why}` } : none(why);
  }
  const mayRestart = work === "Unstarted" && failure.restart !== undefined && isDeleted !== true;
  const restart = mayRestart ? restartOf(facts, run, at, failure.restart === "atOnce") : undefined;
  if (restart !== undefined)
    return { retry: restart, note: `. The run starts again at ${rfc3339(restart.at)}` };
  if (owner.spec.retry === undefined) return { note: "" };
  if (work === "Fatal") return none("podFailurePolicy calls this failure final");
  // A CronJob that may run until 03:00 would otherwise go on until 09:00 after its move.
  if (failure.why === "DeadlineExceeded" && isKubernetesRetry(owner.spec.retry))
    return none("activeDeadlineSeconds are over, which ends Kubernetes' retries too");
  const retry = nextTry(owner, run, at);
  if (retry === undefined) return none(`retry.limit is ${owner.spec.retry.limit}`);
  if (isDeleted === true) return none("its Job was deleted");
  if (work === undefined || run.mayRetry !== true || run.formerOwner !== undefined) {
    return none("the run had changes of a trigger, or began before retry was set or a restore");
  }
  const obstacle = obstacleTo(facts, run, retry);
  if (obstacle !== undefined) return none(obstacle);
  return { retry, note: `. Attempt ${tryOf(run.manual) + 1} follows at ${rfc3339(retry.at)}` };
}

/** The restart that follows if this run's Job ends at `at` before its program has started; undefined if none does. */
export function restartOf(
  facts: Facts,
  run: Run,
  at: number,
  isAtOnce: boolean,
): Retry | undefined {
  const restart = nextRestart(facts.owner, run, at, isAtOnce);
  if (restart === undefined || run.formerOwner !== undefined) return undefined;
  return obstacleTo(facts, run, restart) === undefined ? restart : undefined;
}

function obstacleTo(facts: Facts, run: Run, retry: Retry): string | undefined {
  const { runs, retries = [] } = facts.ledger;
  if (runs.some((other) => other !== run && isSameWork(other, run) && !other.ended))
    return "another Job has the same scheduled time";
  if (retries.length >= MAX_RETRIES) return `${MAX_RETRIES} automatic retries wait`;
  return replacedAt(facts, retry) <= retry.at ? "a newer run is due first" : undefined;
}

/** Saturday 02:00 waits for its try. After an edit, a backfill of Saturday 04:00 does most of those hours. */
function isOvertaken({ owner, ledger }: Facts, retry: Retry): boolean {
  if (retry.previous === undefined) return false;
  const lines = resultsIn(ledger.past);
  const past = lines.slice(lines.findLastIndex(({ tick }) => tick === retry.tick) + 1);
  return past.length > 0 && coverage({ owner, past }, spanOf(retry)).some(mayBeDone);
}

/**
 * The other clusters of a fleet know nothing of Saturday's restart. They see an open run, which a person may retry there, and that run
 * takes a token. And this cluster may never get the turn again, as when it is drained, so the restart has only a minute.
 */
function restartInFleet({ owner, ledger, now }: GateInput, retry: Retry): Answer {
  const job = jobBeforeTry(owner.metadata.name, retry);
  const { token } = resultsIn(ledger.past).findLast((line) => line.job === job) ?? {};
  const until = retry.at + ON_TIME_MS;
  if (token === ledger.token && now < until) return { is: "open", until };
  const message = "in a fleet, a run starts again only within a minute, and before any other run";
  return { is: "skip", reason: Reason.RetryCancelled, message };
}

/** A try that a person does not want any more goes at once, also during a suspension. */
export function retryWanted({ retry, request, tick, claim }: Candidate, input: GateInput): Answer {
  if (retry === undefined || request === undefined) return OPEN;
  const { owner } = input;
  const { name } = owner.metadata;
  // A person stops a Job in the second in which it fails, or while no replica has recorded that. The stop is meant for the whole run.
  const jobs = [manualJobName(name, request, tick), jobBeforeTry(name, retry)];
  const stopped = jobs.find((job) => jobsToStop(owner).includes(job));
  if (stopped !== undefined) {
    return { is: "skip", reason: Reason.StopRequested, message: `a person stopped Job ${stopped}` };
  }
  if (isOvertaken(input, retry)) {
    const message = "a part of its period may have been done meanwhile";
    return { is: "skip", reason: Reason.RetryCancelled, message };
  }
  if (attemptOf({ ...retry, manual: request }) - 1 <= (owner.spec.retry?.limit ?? 0))
    return claim === undefined && input.ledger.turn !== undefined
      ? restartInFleet(input, retry)
      : OPEN;
  const message = owner.spec.retry ? "retry.limit was lowered" : "retry was removed from the spec";
  return { is: "skip", reason: Reason.RetryCancelled, message };
}

export function retryDelay({ retry }: Candidate, input: GateInput): Answer {
  if (retry === undefined) return OPEN;
  const { owner, now } = input;
  const last = replacedAt(input, retry);
  if (now >= last) {
    const message = "a newer run is due. To keep such automatic retries, set catchUp.policy to All";
    return { is: "skip", reason: Reason.RetryCancelled, message };
  }
  if (now >= retry.at) return { is: "open", until: last };
  const end = retry.isRestart === true ? "never started" : "has failed";
  const message = `the Job before it ${end}, and this one starts at ${rfc3339(retry.at)}`;
  return waitOn(itself(owner), Reason.RetryDelay, message, Math.min(retry.at, last));
}
