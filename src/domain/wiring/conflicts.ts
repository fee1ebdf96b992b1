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
} from "../conflicts/after.ts";
import {
  catchUpLimitUnused,
  catchUpSkipped,
  deadlineEmptiesBacklog,
  deadlineWithoutCatchUp,
  jitterPastDeadline,
} from "../conflicts/late-runs.ts";
import {
  keptLockExcludesNothing,
  keptLockOutlastsInterval,
  lockBelowActiveRuns,
  lockWaitUnused,
  mutexNamedAsSemaphore,
  mutexPreventsOverlap,
  pendingTimeoutUnreached,
  templateEndsRunSooner,
} from "../conflicts/locks.ts";
import { withoutScheduledTimes } from "../conflicts/manual.ts";
import { cronJobReplacesLateRuns, fallbackRuledOut } from "../takeover/conflicts.ts";
import { inheritedTimeDropped, periodDropped, wrongPeriodPair } from "../conflicts/period.ts";
import { delayAboveMaximum, eachExitIsFinal, nextTimeCancelsTries } from "../conflicts/retry.ts";
import type { Conflict, ConflictFacts, Rule } from "../conflicts/rule.ts";
import { orderChangesWithClocks } from "../conflicts/zones.ts";
import {
  movedTimeDelayed,
  movedTimeDropped,
  weekendRunsMoved,
} from "../conflicts/business-days.ts";
import { dueBeforeUpstream } from "../conflicts/moved-order.ts";

/** ORDER: the gravest first, because the status has room for only a few. */
export const CONFLICT_RULES = {
  withoutScheduledTimes,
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
