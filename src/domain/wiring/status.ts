/** The wiring of the status: status.ts, with what fleets and takeovers add to it. */
import { ConditionType } from "../../api/reasons.ts";
import type { LockedCronJobStatus } from "../../api/types.ts";
import { noFleetVerdict } from "../fleet/status.ts";
import type { Standing } from "../fleet/standing.ts";
import { lastClusterOf } from "../fleet/turns.ts";
import { referenceStatus, type Reference } from "../takeover/reference.ts";
import { takenVerdict, twinVerdict } from "../takeover/status.ts";
import type { Verdict } from "../status/verdict.ts";
import type { AddedVerdicts, StatusAdditions } from "../status/additions.ts";
import type { StatusFacts } from "../status/conditions.ts";
import { statusWith } from "../status/status.ts";
import { GATES } from "./gates.ts";

export interface AddedFacts {
  sharing?: Standing | undefined;
  /** The CronJob with the same name. */
  twin?: Reference | undefined;
}

export type ExtendedFacts = StatusFacts & AddedFacts;

function addedVerdicts(facts: ExtendedFacts, template: Verdict | undefined): AddedVerdicts {
  const { owner, sharing, twin } = facts;
  const taken = takenVerdict(facts, template);
  return {
    blocks: [taken, noFleetVerdict(owner, sharing)],
    risks: [twinVerdict(facts, twin)],
    conditions: [
      [ConditionType.FleetInSync, sharing?.sync],
      [ConditionType.CronJobTaken, taken],
    ],
  };
}

const addedFields = ({ owner, ledger, sharing }: ExtendedFacts): StatusAdditions["fields"] => ({
  fleet: sharing?.status,
  lastCluster: ledger ? lastClusterOf(ledger, sharing?.status.cluster) : owner.status?.lastCluster,
  cronJob: referenceStatus(owner),
});

export function buildStatus(facts: ExtendedFacts): LockedCronJobStatus {
  const additions: StatusAdditions = {
    gates: GATES.all,
    verdicts: (template) => addedVerdicts(facts, template),
    fields: addedFields(facts),
  };
  return statusWith(additions, facts);
}
