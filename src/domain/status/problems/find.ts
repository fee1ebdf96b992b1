/**
 * What is wrong with a job, since when, and whether a person must act. The commands, the page and the alerts all ask this function.
 * It reads only the LockedCronJob, which is all that a list has. Pure.
 */
import { ProblemReason } from "../../../api/problem-reasons.ts";
import { ConditionType, Reason } from "../../../api/reasons.ts";
import type { Condition, LockedCronJob } from "../../../api/types.ts";
import { parseTime } from "../../../base/text.ts";
import { isTemplate } from "../../ledger/scheduled-runs.ts";
import {
  checkpointRefusalOf,
  conditionOf,
  healthOf,
  statusSince,
} from "../../objects/conditions.ts";
import { isRetired } from "../../objects/retired.ts";
import { isStopped } from "../../suspend/pause.ts";
import { suspensionOf } from "../../suspend/suspension.ts";
import { holding, notReady, toldBy, unattended, unfinishedMove } from "./held.ts";
import { withOneAlert } from "./one-alert.ts";
import { quietUntil } from "./patience.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, NOT_READY_MS } from "./problem.ts";
import type { Candidate, Finding, JobAlert, Knowledge } from "./problem.ts";
import { slowRun, stoppedLate } from "./slow.ts";
import { failed, inDoubt, lastTimeNotDone, lost, missed, openRuns, unproven } from "./undone.ts";

const LONG_SUSPENSION_MS = 7 * DAY_MS;

/** The most important one first. */
export function findProblems(object: LockedCronJob, knowledge: Knowledge): Finding[] {
  const due = candidatesOf(object, knowledge).map((found) => {
    const { alertsAt = -Infinity, mayPass } = found;
    const at = Math.max(alertsAt, mayPass === true ? quietUntil(object, found) : -Infinity);
    return at <= knowledge.now ? found : { ...found, alert: undefined };
  });
  return withOneAlert(object, due, knowledge);
}

function candidatesOf(object: LockedCronJob, knowledge: Knowledge): Candidate[] {
  const { now, dueSince } = knowledge;
  const health = healthOf(object);
  const first = [unfinishedMove(object), unattended(object, now, dueSince)];
  if (health === undefined) return first.filter((found) => found !== undefined);
  const ofRuns = [
    ...holding(object, health, knowledge),
    ...others(object, health, now),
    slowRun(object, now),
  ].filter((found) => found !== undefined);
  const all = [
    ...first,
    ...ofRuns,
    ofRuns.some(({ mayPass }) => mayPass) ? undefined : lastTimeNotDone(object),
    stoppedLate(object, now),
    ...unproven(object),
    ...reminders(object, now),
  ].filter((found) => found !== undefined);
  // Ready repeats the reason of another condition.
  return all.filter((one, i) => all.findIndex(({ reason }) => reason === one.reason) === i);
}

function alerting(
  condition: Condition | undefined | false,
  alert: JobAlert,
  afterMs = 0,
): Candidate | undefined {
  if (condition === undefined || condition === false) return undefined;
  const found = toldBy(condition);
  return { ...found, alert, ...(afterMs > 0 && { alertsAt: found.since + afterMs }) };
}

function others(object: LockedCronJob, health: Condition, now: number): (Candidate | undefined)[] {
  const of = (type: string): Condition | undefined => conditionOf(object, type);
  const success = of(ConditionType.SuccessOverdue);
  const [slots, fleet] = [of(ConditionType.SemaphoresInSync), of(ConditionType.FleetInSync)];
  const isDeadlineMissed = success?.reason === Reason.SuccessDeadlineMissed;
  const behind = alerting(of(ConditionType.FallingBehind), "FallingBehind", NOT_READY_MS);
  // After spec.notAfter, people want no runs.
  const neverFires = health.reason === Reason.NeverFires && !isRetired(object);
  const isInFleet = object.spec.fleet !== undefined && health.reason !== Reason.NoFleet;
  return [
    alerting(of(ConditionType.Restored), "NeedsReview"),
    inDoubt(object, now),
    alerting(neverFires && health, "NotReady", NOT_READY_MS),
    isDeadlineMissed ? missedDeadline(object, success) : undefined,
    failed(object, now),
    lost(object, now),
    success?.status === "True" && !isDeadlineMissed ? withoutSuccess(object, success) : undefined,
    behind,
    missed(object, now),
    openRuns(object),
    alerting(of(ConditionType.ScheduleEditSafe), "ScheduleEdited", NOT_READY_MS),
    alerting(slots?.status === "False" && slots, "NotReady", HOUR_MS),
    alerting(isInFleet && fleet?.status === "False" && fleet, "FleetOutOfSync", HOUR_MS),
  ];
}

const missedDeadline = ({ status }: LockedCronJob, condition: Condition): Candidate => ({
  ...toldBy(condition),
  since: parseTime(status?.successDeadline?.time ?? condition.lastTransitionTime),
  alert: "DeadlineMissed",
});

function withoutSuccess({ metadata, status }: LockedCronJob, condition: Condition): Candidate {
  const found = toldBy(condition);
  // An hourly job has its alert after three hours, and gets no second one after a day.
  const isNever =
    status?.lastSuccessfulTime === undefined &&
    found.since > parseTime(metadata.creationTimestamp) + DAY_MS;
  const alert = isNever ? "NeverSucceeded" : "SuccessOverdue";
  return { ...found, alert, alertsAt: found.since + 5 * MINUTE_MS, mayPass: true };
}

/** No run has gone wrong. */
function reminders(object: LockedCronJob, now: number): (Candidate | undefined)[] {
  const refusal = checkpointRefusalOf(object);
  const isOff = isStopped(object, object.status, now);
  const since = statusSince(object, ConditionType.Suspended, "True") ?? now;
  const isLong =
    now > since + LONG_SUSPENSION_MS &&
    !isTemplate(object) &&
    suspensionOf(object, now) !== undefined;
  const calendars = conditionOf(object, ConditionType.CalendarsHealthy);
  return [
    refusal && (isOff ? toldBy(refusal) : notReady(toldBy(refusal))),
    isLong ? { reason: ProblemReason.LongSuspension, since, alert: "Suspended" } : undefined,
    alerting(
      calendars?.reason === Reason.CalendarRunsOut && !isOff && calendars,
      "CalendarRunsOut",
    ),
  ];
}
