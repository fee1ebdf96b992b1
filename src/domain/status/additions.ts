/** What fleets and takeovers add to the status of one job. wiring/status.ts fills it in. */
import type { ConditionType } from "../../api/reasons.ts";
import type { LockedCronJobStatus } from "../../api/types.ts";
import type { Gate } from "../gates/types.ts";
import type { Verdict } from "./verdict.ts";

export interface AddedVerdicts {
  /** These keep all runs from starting. */
  blocks: readonly (Verdict | undefined)[];
  /** These count only while nothing else is wrong. */
  risks: readonly (Verdict | undefined)[];
  conditions: readonly (readonly [ConditionType, Verdict | undefined])[];
}

type AddedField = "fleet" | "lastCluster" | "cronJob";

export interface StatusAdditions {
  /** All gates, in their order. */
  gates: readonly Gate[];
  /** @param template whether the API server accepts the Job */
  verdicts(template: Verdict | undefined): AddedVerdicts;
  fields: { [Field in AddedField]: LockedCronJobStatus[Field] | undefined };
}
