/** Decides about a ledger that is missing, or cannot be used. */
import { formerNameOf } from "../objects/formerly.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { isFromVelero } from "../objects/velero.ts";
import type { DecisionInput, LedgerState } from "./types.ts";
import { isTime } from "./timing.ts";
import { nothing, type Decision } from "./steps.ts";
import { dueAfter } from "../ledger/backlog.ts";

/** What is wrong with a ledger that only a person can fix, and what to do. */
export function ledgerTroubleOf(
  state: LedgerState,
): { reason: Reason; message: string } | undefined {
  if (state.state === "present" && state.leaving !== undefined) {
    const message =
      "no run can start: its Ledger was deleted, and finalizers of other programs keep it. " +
      `Remove them from the Ledger: ${state.leaving.join(", ")}`;
    return { reason: Reason.LedgerBlocked, message };
  }
  if (state.state === "newer") return { reason: Reason.LedgerUnreadable, message: state.message };
  if (state.state !== "orphan" || state.why === "namesake" || !state.held) return undefined;
  const message =
    "no run can start: the ledger is corrupt, and a Job creation may still be in flight. Restore spec.contents of " +
    "its Ledger. Or restart all replicas, and then remove the finalizer lockedcron.io/launch from it";
  return { reason: Reason.LedgerUnreadable, message: withProblem(message, state) };
}

/** Adds what is wrong with a corrupt ledger. */
export const withProblem = (message: string, state: LedgerState): string =>
  "problem" in state ? `${message}. The cause: ${state.problem}` : message;

/** What each rank leaves to the one before it, ms. */
const LEDGER_HEAD_START_MS = 10_000;
/** Velero does not replace what exists. So it gets this time to restore the Ledger, the History and the Jobs, ms. */
const AWAIT_VELERO_MS = 20_000;

/** What it waits for has another key, so no watch wakes it. A look reads only caches, ms. */
const RENAME_LOOK_MS = 2_000;
/** Creation times have whole seconds. After this time, each job exists that rename.ts takes for the earlier one, ms. */
const SAME_DEPLOY_MS = 2_000;

/** The step `initLedger`, or `nothing` while Velero or a replica of an earlier rank may still create the ledger. */
export function initLedger(input: DecisionInput, owner: LockedCronJob): Decision {
  // Any replica may do it. Each rank waits longer, because the next one would only meet AlreadyExists. Thousands may be new.
  const createdAt = Date.parse(owner.metadata.creationTimestamp);
  if (isFromVelero(owner) && !isTime(input, createdAt + AWAIT_VELERO_MS)) {
    return nothing(Reason.Restored, "Velero may still restore its records");
  }
  const { renameWait } = input;
  if (renameWait !== undefined && renameWait.leftOver === undefined) {
    input.wait(input.now + RENAME_LOOK_MS);
    return nothing(renameWait.reason, renameWait.message);
  }
  if (formerNameOf(owner) !== undefined && !isTime(input, createdAt + SAME_DEPLOY_MS))
    return nothing(Reason.StandBy, "the job that it continues may be created in the same second");
  // A predecessor may have left a time that is due already.
  const isSuccessor =
    input.mark !== undefined ||
    (input.ledger.state === "orphan" && input.ledger.why === "namesake");
  const schedule = input.schedule?.ok === true ? input.schedule.schedule : undefined;
  const next = schedule && dueAfter(schedule, schedule.unmovedAt(createdAt));
  const firstDueAt = isSuccessor ? createdAt : next;
  // The first run must not wait for a replica that is dead. For a job that is created at 01:59:58 and due at 02:00, the second rank
  // acts right after 02:00, and not at 02:00:08.
  const headStartMs = Math.min(
    LEDGER_HEAD_START_MS * input.rank,
    (firstDueAt ?? Infinity) - createdAt + input.standByMs,
  );
  if (input.rank > 0 && !isTime(input, createdAt + headStartMs)) {
    return nothing(Reason.StandBy, "another replica creates the ledger");
  }
  const why = input.ledger.state === "orphan" ? input.ledger.why : "empty";
  if (why === "namesake") {
    const message = "the ledger belongs to a deleted LockedCronJob";
    return { do: "initLedger", reason: Reason.LedgerOfNamesake, message };
  }
  const message = why === "corrupt" ? "the ledger is corrupt" : "there is no ledger";
  return { do: "initLedger", reason: Reason.LedgerMissing, message };
}
