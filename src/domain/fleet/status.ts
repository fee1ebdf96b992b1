/** The answers of a fleet to the questions of the status. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { FleetStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { lastResult } from "../ledger/ledger.ts";
import type { Sharing } from "../status/sharing.ts";
import { no, type Verdict } from "../status/verdict.ts";
import { lastClusterOf } from "./turns.ts";

export const NO_FLEET_TEXT =
  "no run starts: spec.fleet is set, but this cluster is in no fleet. Set fleet.cluster in the chart, or remove spec.fleet";

export const noFleetVerdict = ({ spec }: LockedCronJob, sharing?: Sharing): Verdict | undefined =>
  spec.fleet !== undefined && sharing === undefined ? no(Reason.NoFleet, NO_FLEET_TEXT) : undefined;

/** The members of Sharing that follow from status.fleet. */
export function sharingBy(
  { cluster, turn, drained, standsBack, passedOn }: FleetStatus,
  elsewhere: Verdict | undefined,
): Omit<Sharing, "lastTick" | "patience" | "left" | "overdue"> {
  return {
    elsewhere,
    isDrained: drained === true,
    standsBack: standsBack !== undefined,
    keptOut: `cluster ${turn ?? "CLUSTER"} keeps the job, because its runs overlap without a gap. Suspend it there until this run has started`,
    waitOf({ source, request }, here) {
      // Another cluster may have started the scheduled time already.
      if (source === "Schedule" && (elsewhere?.ok ?? drained) === true) return undefined;
      if (source === "Trigger" && passedOn?.trigger === request?.id) return undefined;
      const on = { kind: "Cluster", name: drained ? cluster : (turn ?? cluster) } as const;
      if (drained === true) {
        const message = "this cluster is drained";
        return { reason: Reason.OtherCluster, message, on, endsWhen: "UserActs" };
      }
      if (elsewhere === undefined) return here;
      const { reason, message } = elsewhere;
      if (reason === Reason.ScheduleDiffers && source !== "Schedule") return here;
      const endsWhen = reason === Reason.OtherCluster ? "JobEnds" : "UserActs";
      return { reason, message, on, endsWhen };
    },
    mayRunElsewhere(ledger) {
      const hasNoResult = (ledger.lastLaunched ?? 0) > lastResult(ledger);
      return elsewhere?.ok === true || (hasNoResult && lastClusterOf(ledger, cluster) !== cluster);
    },
  };
}
