/** The election before a claim. It only saves conflicts: the claim decides who creates the Job. */
import { EventReason, Reason } from "../../api/reasons.ts";
import { pauseWhenLateMs } from "../../base/backoff.ts";
import { rfc3339 } from "../../base/text.ts";
import type { Wait } from "../../domain/gates/types.ts";
import type { Basics, Candidate, Election, Needs } from "../context/context.ts";
import { warn } from "../context/events.ts";
import type { DecisionTo, LaunchInput, StepResult } from "../context/step.ts";
import { releaseLeftOver } from "../locks/left-over.ts";

/** The shortest pause after a lost election: about one round of the winner's claim, ms. */
const HELD_RETRY_MS = 60;
/** The longest one. It comes on top of the lease of a winner that has died, ms. */
const HELD_PAUSE_MS = 600;
/** No election takes so long, ms. */
const HELD_LONG_MS = 60_000;
/** Between looks for a quorum when the policy is to wait for it, ms. */
const QUORUM_RETRY_MS = 1_000;

export async function elect(
  context: Needs<"elections">,
  candidate: Candidate,
  { tick }: DecisionTo<"launch">,
): Promise<Election> {
  const begun = context.localClock.monotonic();
  const election = await context.elections.elect(candidate);
  const ms = context.localClock.monotonic() - begun;
  const { key, runId } = candidate;
  context.observe.elected({ key, runId, tick, outcome: election.outcome, ms });
  return election;
}

function lostElection(
  { correctedClock }: Basics,
  pauseMs: number,
  outcome: string,
  wait?: Wait,
): StepResult {
  return { next: "again", at: correctedClock.now() + pauseMs, outcome, lostElection: true, wait };
}

/** The lock value of a run ends with the uid of its LockedCronJob, and a nonce. */
const isOfSameOwner = (holder: string, runId: string): boolean =>
  holder.includes(`${runId.slice(runId.lastIndexOf("."))}#`);

/** @returns how the step ends when this replica may not claim the run */
export async function checkElection(
  context: Needs<"ledgers" | "owners" | "locks">,
  input: LaunchInput,
  { key, lockKey, runId }: Candidate,
  election: Election,
  { tick, outdated }: DecisionTo<"launch">,
): Promise<StepResult | undefined> {
  const { outcome, stuck, holder } = election;
  const isForThisRun = holder?.startsWith(`${runId}#`) === true;
  if (!isForThisRun && (await releaseLeftOver(context, key, lockKey, election))) {
    return lostElection(context, HELD_RETRY_MS, "an earlier run had left its lock");
  }
  if (outcome === "won") return undefined;
  // The lock of an outdated claim is released only after the ledger has ended that claim.
  if (outdated !== undefined && holder === outdated.run.lockValue) return undefined;
  const redis = { on: { kind: "Redis", name: lockKey }, endsWhen: "BackendAnswers" } as const;
  if (outcome === "held" && stuck !== true) {
    // The winner's claim wakes this replica. Without news of it we ask less and less often.
    const lateMs = context.correctedClock.now() - input.schedule.dueAt(tick);
    const pauseMs =
      pauseWhenLateMs(lateMs, HELD_RETRY_MS, HELD_PAUSE_MS) * (0.5 + context.random());
    if (holder === undefined || isOfSameOwner(holder, runId)) {
      return lostElection(context, pauseMs, "another replica is elected");
    }
    const message = `the lock ${lockKey} is held in Redis by ${holder}. That is no run of this LockedCronJob. If several clusters use this Redis, give each its own clusterId`;
    if (lateMs > HELD_LONG_MS) {
      warn(context, input, EventReason.LockStuck, `run ${rfc3339(tick)} waits: ${message}`);
    }
    return lostElection(context, pauseMs, message, { ...redis, reason: Reason.LockHeld, message });
  }
  if (stuck === true) {
    const message = `Redis keys without an expiry time hold the lock ${lockKey}. The operator did not write them. Delete the key on each Redis node (DEL)`;
    warn(context, input, EventReason.LockStuck, message);
  }
  if (input.owner.spec.lock?.onQuorumLoss !== "Wait") return undefined;
  const message = "no quorum: waiting, as lock.onQuorumLoss says";
  const wait = { ...redis, reason: Reason.NoQuorum, message: NO_QUORUM };
  const at = context.correctedClock.now() + QUORUM_RETRY_MS;
  return { next: "again", at, outcome: message, wait };
}

const NO_QUORUM = "no majority of Redis nodes answers, and lock.onQuorumLoss is Wait";
