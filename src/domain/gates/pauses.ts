/** Gates that hold runs back without losing them. */
import { PAUSE_LEASE } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import { isOfSchedule } from "../ledger/retries.ts";
import { isPaused, pausedText, stoppedUntil } from "../suspend/pause.ts";
import { clusterPausedMessage, suspensionOf, untilAndWhy } from "../suspend/suspension.ts";
import { staleAt } from "./lateness.ts";
import { itself, OPEN, waitOn, type Answer, type Candidate, type GateInput } from "./types.ts";

export function clusterPause(_: Candidate, { clusterPause: pause }: GateInput): Answer {
  if (pause === undefined) return OPEN;
  const lease = { kind: "Lease", name: PAUSE_LEASE } as const;
  return waitOn(lease, Reason.ClusterPaused, clusterPausedMessage(pause), pause.until);
}

/** Triggers and backfills pass, with their restarts. So does a run that was claimed a moment before the suspension, as it would without a crash. */
export function suspension({ source, claim, retry }: Candidate, input: GateInput): Answer {
  if (source !== "Schedule" && retry === undefined) return OPEN;
  if (retry?.isRestart === true && !isOfSchedule(retry)) return OPEN;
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
  const [reason, message] = isPaused(owner.spec, ledger)
    ? [Reason.PausedAfterFailures, pausedText(owner)]
    : [
        Reason.Suspended,
        `it is suspended${untilAndWhy(suspensionOf(owner, now, ledger) ?? { until })}`,
      ];
  return waitOn(itself(owner), reason, message, until);
}
