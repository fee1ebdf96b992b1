/** Collects what the gates need to know from a decision, and asks them about a run that is already claimed. */
import { claimedRun } from "../gates/candidates.ts";
import { checkGates } from "../gates/chain.ts";
import { OPEN, type Answer, type GateInput } from "../gates/types.ts";
import type { Run } from "../formats/run.ts";
import { ledgerOf, type DecisionInput, type PolicyInput } from "./types.ts";
import { isTime } from "./timing.ts";

export function gateInput({ input, owner, ledger }: Omit<PolicyInput, "schedule">): GateInput {
  const skips = owner.spec.concurrencyPolicy === "Skip";
  const lingering = skips
    ? new Set(ledger.runs.filter((run) => hasPodLeft(input, run)).map(({ runId }) => runId))
    : undefined;
  return { ...input, owner, ledger, lingering };
}

/** Each rank records the end of a Job in this time after the one before, unless its pods still run, ms. */
const RECORD_MS = 5_000;

/**
 * Whether a run whose Job has ended or is gone counts as having a live pod. The policy Skip must not drop the run of 03:00 because
 * of a Job that has ended at 02:59:59, and whose end is only not recorded yet.
 */
function hasPodLeft(input: DecisionInput, { runId, jobName, ended }: Run): boolean {
  const { outcome, finishedAt = 0 } = input.jobsByName.get(jobName) ?? {};
  if (outcome === undefined || ended === true) return input.passOver?.has(runId) === true;
  return isTime(input, finishedAt + RECORD_MS * (input.rank + 1) + input.standByMs);
}

/** What the gates say of a run that is claimed, and has no Job. */
export function checkClaim(input: DecisionInput, run: Run): Answer {
  const { owner } = input;
  const ledger = ledgerOf(input);
  if (owner === undefined || ledger === undefined) return OPEN;
  const answer = checkGates(
    claimedRun(run),
    gateInput({ input, owner, ledger }),
    input.extensions.gates.all,
  );
  if (answer.is !== "skip" && (answer.until ?? 0) > input.now) input.wait(answer.until ?? Infinity);
  return answer;
}
