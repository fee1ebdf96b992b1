/** Lists what fleets and takeovers add to the status. */
import { ConditionType } from "../../api/reasons.ts";
import type { LockedCronJobStatus } from "../../api/types.ts";
import { noFleetVerdict } from "../fleet/status.ts";
import type { Standing } from "../fleet/standing.ts";
import { lastClusterOf } from "../fleet/turns.ts";
import { referenceStatus, type Reference } from "../takeover/reference.ts";
import { takenVerdict, twinVerdict } from "../takeover/status.ts";
import type { Verdict } from "./verdict.ts";
import type { WaitFacts } from "./waiting.ts";

export interface AddedFacts {
  sharing?: Standing | undefined;
  /** The CronJob with the same name. */
  twin?: Reference | undefined;
}

export type ExtendedFacts = WaitFacts & AddedFacts;

/** `blocks` keep all runs from starting. `risks` count only while nothing else is wrong. */
export function addedVerdicts(facts: ExtendedFacts, template: Verdict | undefined) {
  const { owner, sharing, twin } = facts;
  const taken = takenVerdict(facts, template);
  return {
    blocks: [taken, noFleetVerdict(owner, sharing)],
    risks: [twinVerdict(owner, twin)],
    conditions: [
      [ConditionType.FleetInSync, sharing?.sync],
      [ConditionType.CronJobTaken, taken],
    ] as const,
  };
}

export const addedFields = ({ owner, ledger, sharing }: ExtendedFacts) =>
  ({
    fleet: sharing?.status,
    lastCluster: ledger
      ? lastClusterOf(ledger, sharing?.status.cluster)
      : owner.status?.lastCluster,
    cronJob: referenceStatus(owner),
  }) satisfies { [Field in keyof LockedCronJobStatus]: unknown };
