/** What defeats spec.retry. */
import { catchUpOf } from "../gates/lateness.ts";
import { DEFAULT_DELAY_SECONDS } from "../ledger/retries.ts";
import { conflictAt, type Conflict, type ConflictFacts } from "./rule.ts";
import { nextDueWithin } from "./times.ts";

export function delayAboveMaximum({ spec }: ConflictFacts): Conflict[] {
  const { delaySeconds = 0, maxDelaySeconds = Infinity } = spec.retry ?? {};
  if (delaySeconds <= maxDelaySeconds) return [];
  return conflictAt(
    "retry.delaySeconds",
    `${delaySeconds} has no effect, because maxDelaySeconds bounds each delay to ${maxDelaySeconds}. Raise or remove maxDelaySeconds`,
  );
}

/** Only the first try counts: a high limit is a usual way to say "until the next time". */
export function nextTimeCancelsTries(facts: ConflictFacts): Conflict[] {
  const { spec } = facts;
  if (spec.retry === undefined || catchUpOf(spec) === "All") return [];
  const { delaySeconds = DEFAULT_DELAY_SECONDS, maxDelaySeconds = Infinity } = spec.retry;
  const delay = Math.min(delaySeconds, maxDelaySeconds);
  const interval = nextDueWithin(facts, delay);
  if (interval === undefined) return [];
  const keep =
    spec.concurrencyPolicy === "Replace" ? "concurrencyPolicy to Queue" : "catchUp.policy to All";
  return conflictAt(
    "retry",
    `no scheduled run gets an automatic retry, because a retry waits ${delay} s, and the next scheduled time cancels it within ${interval} s. Lower retry.delaySeconds, or set ${keep}`,
  );
}

export function eachExitIsFinal({ spec, template }: ConflictFacts): Conflict[] {
  if (spec.retry === undefined || template()?.isEachExitFinal !== true) return [];
  return conflictAt(
    "retry",
    "no automatic retry follows a failed container, because podFailurePolicy has FailJob for each exit code but 0. List only the final codes there, or remove that rule",
  );
}
