/**
 * Fields of a valid spec that defeat each other. `lockedcron lint` and the condition FieldsConflict both report these rules. A rule
 * reads only specs, so its answer stays the same until an edit. Pure.
 */
import {
  noTimeForUpstream,
  noWaitForTrigger,
  repairWaitCutShort,
  periodTooLong,
  requiredTimeDropped,
} from "./after.ts";
import {
  catchUpLimitUnused,
  catchUpSkipped,
  deadlineEmptiesBacklog,
  deadlineWithoutCatchUp,
  jitterPastDeadline,
} from "./late-runs.ts";
import {
  keptLockExcludesNothing,
  keptLockOutlastsInterval,
  lockBelowActiveRuns,
  lockWaitUnused,
  mutexNamedAsSemaphore,
  mutexPreventsOverlap,
  pendingTimeoutUnreached,
  templateEndsRunSooner,
} from "./locks.ts";
import { withoutScheduledTimes } from "./manual.ts";
import { cronJobReplacesLateRuns, fallbackRuledOut, forbidIgnored } from "../takeover/conflicts.ts";
import { inheritedTimeDropped, periodDropped, wrongPeriodPair } from "./period.ts";
import {
  containersRestart,
  delayAboveMaximum,
  eachExitIsFinal,
  nextTimeCancelsTries,
  podsAreReplaced,
} from "./retry.ts";
import type { Conflict, ConflictFacts, Rule } from "./rule.ts";
import { orderChangesWithClocks } from "./zones.ts";
import { movedTimeDelayed, movedTimeDropped, weekendRunsMoved } from "./business-days.ts";
import { dueBeforeUpstream } from "./moved-order.ts";

export type { Conflict, ConflictFacts, Spec } from "./rule.ts";

/** ORDER: the gravest first, because the status has room for only a few. */
export const CONFLICT_RULES = {
  withoutScheduledTimes,
  forbidIgnored,
  periodTooLong,
  wrongPeriodPair,
  periodDropped,
  dueBeforeUpstream,
  requiredTimeDropped,
  inheritedTimeDropped,
  movedTimeDropped,
  weekendRunsMoved,
  movedTimeDelayed,
  delayAboveMaximum,
  nextTimeCancelsTries,
  podsAreReplaced,
  containersRestart,
  eachExitIsFinal,
  noTimeForUpstream,
  noWaitForTrigger,
  repairWaitCutShort,
  orderChangesWithClocks,
  deadlineWithoutCatchUp,
  deadlineEmptiesBacklog,
  catchUpLimitUnused,
  catchUpSkipped,
  jitterPastDeadline,
  lockBelowActiveRuns,
  mutexPreventsOverlap,
  mutexNamedAsSemaphore,
  lockWaitUnused,
  keptLockExcludesNothing,
  keptLockOutlastsInterval,
  templateEndsRunSooner,
  pendingTimeoutUnreached,
  fallbackRuledOut,
  cronJobReplacesLateRuns,
} satisfies Record<string, Rule>;

export const conflictsIn = (facts: ConflictFacts): Conflict[] =>
  Object.values(CONFLICT_RULES).flatMap((rule) => rule(facts));

export function conflictText({ path, message }: Conflict): string {
  const steps = path.map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`));
  return `spec${steps.join("")}: ${message}`;
}

/** So many fit into the message of a condition. */
const MOST_SHOWN = 3;

/** The message of the condition; undefined without a conflict. */
export function conflictSummary(conflicts: readonly Conflict[]): string | undefined {
  if (conflicts.length === 0) return undefined;
  const shown = conflicts.slice(0, MOST_SHOWN).map(conflictText).join(". ");
  return conflicts.length > MOST_SHOWN
    ? `${MOST_SHOWN} of ${conflicts.length} conflicts: ${shown}`
    : shown;
}
