/**
 * Sets the ledger's flag `suspended` while a suspension or a pause after failures lasts, and removes it afterwards. A job that is
 * suspended on Monday and resumed on Friday has the same spec as before. Only the flag shows that onResume applies to the days between.
 */
import { Reason } from "../../api/reasons.ts";
import { whileStopped } from "../gates/pauses.ts";
import { isMarked, isStopped, resumeOf, stoppedUntil } from "../suspend/pause.ts";
import { nextPauseChange } from "../suspend/suspension.ts";
import { MAX_CLOCK_SKEW_MS } from "../replicas/clock.ts";
import type { PolicyInput } from "./types.ts";
import { isOurTurn } from "./timing.ts";
import { nothing, type Decision } from "./steps.ts";

/** The step `resetFailures`, `resume` or `noteSuspend`; undefined when the ledger is up to date, or another rank goes first. */
export function decidePause(known: PolicyInput): Decision | undefined {
  const { input, owner, ledger } = known;
  const request = resumeOf(owner);
  const isNew = request !== undefined && ledger.resumes?.includes(request) !== true;
  if (isNew && isOurTurn(input, `resume ${request}`)) {
    const message = "a person resumes it: failures count from now on";
    return { do: "resetFailures", request, reason: Reason.Resumed, message };
  }
  const mark = decideMark(known);
  if (ledger.suspended !== true || isStopped(owner, ledger, input.now)) return mark;
  // A pause is planned for 01:00, and a replica whose clock is ahead has set the flag already.
  const changeAt = nextPauseChange(owner, input.now, ledger);
  const coming = changeAt - input.now <= MAX_CLOCK_SKEW_MS && stoppedUntil(owner, ledger, changeAt);
  if (coming && isMarked(ledger, coming)) return nothing(Reason.Suspended, "a pause begins");
  const then =
    owner.spec.onResume === "FromNow"
      ? "runs count from now on"
      : "the latest missed run starts late";
  return { do: "resume", reason: Reason.Resumed, message: `it is resumed: ${then}` };
}

/** The step `noteSuspend`, which needs no schedule. */
export function decideMark(known: Omit<PolicyInput, "schedule">): Decision | undefined {
  const { input, owner, ledger } = known;
  const stopped = whileStopped({ owner, ledger, now: input.now });
  input.wait(nextPauseChange(owner, input.now, ledger));
  if (stopped.is !== "wait") return undefined;
  const { until = Infinity, reason, message } = stopped;
  input.wait(until);
  // The suspension ends at 06:00, and a replica whose clock is ahead has removed the flag already. If this one set it again at its
  // own 05:59:55, the two replicas would undo each other's writes.
  const hasEnded =
    ledger.suspended !== true &&
    ledger.suspendedUntil === until &&
    until - input.now <= MAX_CLOCK_SKEW_MS;
  if (hasEnded || isMarked(ledger, until)) return undefined;
  // The first rank has its head start again for each edit that suspends, and for each new pause.
  const edit = `${owner.metadata.generation} ${ledger.token} ${until}`;
  const version = reason === Reason.Suspended ? edit : ledger.lastFailure;
  return isOurTurn(input, `${reason} ${version}`)
    ? { do: "noteSuspend", until, reason, message }
    : undefined;
}
