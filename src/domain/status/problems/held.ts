/** The problems that keep runs from starting now. Pure. */
import { ProblemReason } from "../../../api/problem-reasons.ts";
import { ConditionType, Reason } from "../../../api/reasons.ts";
import type { Condition, LockedCronJob } from "../../../api/types.ts";
import { parseTime } from "../../../base/text.ts";
import type { Provided } from "../../job/provider.ts";
import { conditionOf, healthOf } from "../../objects/conditions.ts";
import { isUnderWay } from "../../objects/move-mark.ts";
import { isStopped } from "../../suspend/pause.ts";
import { suspensionOf } from "../../suspend/suspension.ts";
import { oldestWaiting } from "../oldest-waiting.ts";
import { OVERDUE_MS } from "../overdue.ts";
import { MINUTE_MS, NOT_READY_MS, type Candidate, type Knowledge } from "./problem.ts";
import { slowAt } from "./slow.ts";

/** Even a replica that takes over from a dead one is faster, ms. */
const UNATTENDED_MS = MINUTE_MS;

export const toldBy = ({ reason, message, lastTransitionTime }: Condition): Candidate => ({
  reason,
  message,
  since: parseTime(lastTransitionTime),
});

export const notReady = (found: Candidate): Candidate => ({
  ...found,
  alert: "NotReady",
  alertsAt: found.since + NOT_READY_MS,
});

const late = (found: Candidate, since: number, afterMs: number): Candidate => ({
  ...found,
  since,
  alert: "Late",
  alertsAt: since + afterMs,
  mayPass: true,
});

/** The scheduled time that no replica has dealt with. */
export function overdueSince(object: LockedCronJob, now: number): string | undefined {
  // A finalizer of any program can keep it, and it starts no runs.
  if (object.metadata.deletionTimestamp !== undefined) return undefined;
  const next = object.status?.nextScheduleTime;
  const isOverdue = next !== undefined && Date.parse(next) + UNATTENDED_MS < now;
  return isOverdue && suspensionOf(object, now) === undefined ? next : undefined;
}

/** `migrate` has stopped both objects. It may wait for the CronJob's last run, so only a run that is due needs a person. */
export function unfinishedMove(object: LockedCronJob): Candidate | undefined {
  if (!isUnderWay(object)) return undefined;
  const since = parseTime(conditionOf(object, ConditionType.Suspended)?.lastTransitionTime);
  const found = { reason: ProblemReason.MoveNotFinished, since, isHolding: true };
  const due = object.status?.waiting?.find(({ source }) => source === "Schedule");
  if (due === undefined || healthOf(object)?.reason === Reason.CronJobGivenBack) return found;
  return late(found, Math.max(since, parseTime(due.scheduledTime)), NOT_READY_MS);
}

/**
 * The status is missing or old. In a burst it follows the runs late, so only the operator knows whether a run is late too.
 * @param dueSince see `Knowledge`
 */
export function unattended(
  object: LockedCronJob,
  now: number,
  dueSince: number | undefined,
): Candidate | undefined {
  const [health, next] = [healthOf(object), overdueSince(object, now)];
  const isLate = dueSince !== undefined && health?.status !== "False";
  if (next === undefined && health !== undefined && !isLate) return undefined;
  const isUnseen = health === undefined && next === undefined;
  const reason = isUnseen ? ProblemReason.NotSeen : ProblemReason.Overdue;
  const since = parseTime(next ?? object.metadata.creationTimestamp);
  const found = { reason, since, isHolding: true };
  return isLate ? late(found, dueSince, OVERDUE_MS) : notReady(found);
}

/** The run that is due waits for a person, who has the alert of the failures or of the pause. */
const PAUSES: readonly string[] = [Reason.PausedAfterFailures, Reason.ClusterPaused];

export function holding(
  object: LockedCronJob,
  health: Condition,
  { now, dueSince }: Knowledge,
): Candidate[] {
  const { waiting = [] } = object.status ?? {};
  const mutexes = conditionOf(object, ConditionType.MutexesAvailable);
  // To wait for a slot is what a semaphore is for.
  const isForSlot =
    mutexes?.reason === Reason.MutexBusy && waiting.some(({ on }) => on.kind === "Semaphore");
  return [
    health.status !== "True" && degraded(object, toldBy(health), now, dueSince),
    mutexes?.status === "False" && !isForSlot && behindMutex(object, toldBy(mutexes)),
    PAUSES.includes(health.reason) && toldBy(health),
    health.reason === Reason.UpstreamFailed && behindUpstream(object, toldBy(health)),
  ].flatMap((found) => (found ? { ...found, isHolding: true } : []));
}

function degraded(
  object: LockedCronJob,
  found: Candidate,
  now: number,
  dueSince: number | undefined,
): Candidate {
  if (dueSince !== undefined) return late(found, dueSince, OVERDUE_MS);
  // People suspend a job to mend it. A job that the CronJob of its name suspends waits for them.
  const { written = object.spec }: Provided = object;
  const own = found.reason === Reason.CronJobActive ? { ...object, spec: written } : object;
  return isStopped(own, object.status, now) ? found : { ...notReady(found), mayPass: true };
}

/** The upstream job's next success has ended its alert, and the run of this job still waits for the failed one. */
function behindUpstream(object: LockedCronJob, found: Candidate): Candidate {
  const since = oldestWaiting(object)?.since ?? found.since;
  return { ...notReady({ ...found, since }), mayPass: true };
}

function behindMutex(object: LockedCronJob, found: Candidate): Candidate {
  const wait = object.status?.waiting?.find(({ on }) => on.kind === "Mutex");
  const alertsAt = slowAt(object, found.since, wait?.scheduledTime);
  return { ...found, alert: "Slow", alertsAt, mayPass: true };
}
