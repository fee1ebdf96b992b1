/** This file tells a job that only serves runs by hand from one whose scheduled runs have stopped. Pure. */
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { KubeObject, LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import { conditionOf, statusSince } from "../objects/conditions.ts";
import type { Schedule } from "../schedule/index.ts";
import { hasInheritedTimes, isManual } from "../schedule/spec.ts";

/** What this rule needs of the provider in job/provider.ts. */
interface Source {
  object: (KubeObject & { spec: { suspend?: boolean } }) | undefined;
  hasStartedRuns: boolean;
}

interface ScheduleFacts {
  owner: LockedCronJob & { provider?: Source };
  ledger: Ledger | undefined;
  /** undefined: it is not valid, or not known. */
  schedule: Schedule | undefined;
}

/** The condition Suspended follows the first status within this time, because the ledger is marked in between, ms. */
const MARKED_WITHIN_MS = 5_000;

/**
 * False for `@manual`, for a schedule that never comes, such as 30 February, and for a CronJob that has been suspended since its
 * creation. A job that has ever started a scheduled run is none of the last two: someone has suspended it, or mistyped its schedule.
 */
export function hasScheduledRuns({ owner, ledger, schedule }: ScheduleFacts): boolean {
  const { spec, status, provider } = owner;
  if (isManual(spec)) return false;
  const hasStarted = (ledger?.lastLaunched ?? status?.lastScheduleTime) !== undefined;
  if (hasStarted || hasInheritedTimes(spec)) return true;
  if (schedule !== undefined && neverComes(owner, schedule)) return false;
  // A command does not read the CronJob, and a notification has no schedule. They take the word of the status.
  if (provider === undefined || schedule === undefined) return !isTemplate(owner);
  // In a fleet, a suspended CronJob leaves its times to other clusters.
  return spec.fleet !== undefined || !wasAlwaysSuspended(owner, provider);
}

/** By the status: its CronJob has no scheduled runs, and only serves as a template for manual ones. */
export const isTemplate = (owner: LockedCronJob): boolean =>
  owner.spec.cronJobRef !== undefined &&
  conditionOf(owner, ConditionType.ScheduleValid)?.reason === Reason.OnRequest;

/** Its cron fields match no day. A schedule that has ended, or whose times are all excluded, was meant to run. */
function neverComes({ metadata, spec }: LockedCronJob, schedule: Schedule): boolean {
  const limit = schedule.listed ?? spec.notBefore ?? spec.notAfter ?? spec.excludes?.[0];
  return limit === undefined && schedule.next(parseTime(metadata.creationTimestamp)) === null;
}

/**
 * Each new image raises the generation of a CronJob, so the condition ScheduleValid is the memory of this rule. A monthly job that
 * is deployed on the 5th and suspended on the 20th has no run either, but the operator has seen it without the suspension.
 */
function wasAlwaysSuspended(owner: LockedCronJob, { object, hasStartedRuns }: Source): boolean {
  if (object?.spec.suspend !== true) return false;
  if (object.metadata.generation === 1 || isTemplate(owner)) return true;
  const firstSeen = statusSince(owner, ConditionType.ScheduleValid, "True") ?? Infinity;
  const suspended = statusSince(owner, ConditionType.Suspended, "True") ?? Infinity;
  return !hasStartedRuns && suspended <= firstSeen + MARKED_WITHIN_MS;
}
