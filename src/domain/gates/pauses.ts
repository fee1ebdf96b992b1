/** Gates that hold runs back without losing them. */
import { PAUSE_LEASE } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import { isPruned, PRUNED_TEXT } from "../ledger/coordinated.ts";
import { isPaused, pausedText, stoppedUntil } from "../suspend/pause.ts";
import { clusterPausedMessage, suspensionOf, untilAndWhy } from "../suspend/suspension.ts";
import { staleAt } from "./lateness.ts";
import { OPEN, type Answer, type Candidate, type GateInput, type Wait } from "./types.ts";

export const endOf = (until: number): Pick<Wait, "until" | "endsWhen"> => ({
  until,
  endsWhen: until === Infinity ? "UserActs" : "TimePasses",
});

export function clusterPause(_: Candidate, { clusterPause: pause }: GateInput): Answer {
  if (pause === undefined) return OPEN;
  const on = { kind: "Lease", name: PAUSE_LEASE } as const;
  const message = clusterPausedMessage(pause);
  return { is: "wait", reason: Reason.ClusterPaused, message, on, ...endOf(pause.until) };
}

/** Without the fields that a rollback has removed, a run could start against them. */
export function prunedFields(_: Candidate, { owner, ledger }: GateInput): Answer {
  if (!isPruned(owner, ledger)) return OPEN;
  const on = { kind: "LockedCronJob", name: owner.metadata.name } as const;
  return {
    is: "wait",
    reason: Reason.FieldsPruned,
    message: PRUNED_TEXT,
    on,
    endsWhen: "UserActs",
  };
}

/** Triggers and backfills pass. So does a run that was claimed a moment before the suspension, as it would without a crash. */
export function suspension({ source, claim, retry }: Candidate, input: GateInput): Answer {
  if (source !== "Schedule" && retry === undefined) return OPEN;
  const isStarting =
    claim !== undefined &&
    (claim.waiting ?? claim.refusal) === undefined &&
    input.now <= staleAt(input, claim);
  return isStarting ? OPEN : whileStopped(input);
}

/** The wait for the end of a suspension, or of a pause after failures. */
export function whileStopped({
  owner,
  ledger,
  now,
}: Pick<GateInput, "owner" | "ledger" | "now">): Answer {
  const until = stoppedUntil(owner, ledger, now);
  if (until === undefined) return OPEN;
  const on = { kind: "LockedCronJob", name: owner.metadata.name } as const;
  const [reason, message] = isPaused(owner.spec, ledger)
    ? [Reason.PausedAfterFailures, pausedText(owner)]
    : [Reason.Suspended, `it is suspended${untilAndWhy(suspensionOf(owner, now) ?? { until })}`];
  return { is: "wait", reason, message, on, ...endOf(until) };
}
