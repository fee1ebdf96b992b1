/** How long a job that does not need every run may go without a success before a person is told. Pure. */
import { decisionsOf, type Decided } from "../../../api/decisions.ts";
import { ConditionType } from "../../../api/reasons.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { parseTime } from "../../../base/text.ts";
import { kindOfMiss } from "../../ledger/misses.ts";
import { statusSince } from "../../objects/conditions.ts";
import { alertsAtOnce, isCountedEnd } from "../last-runs.ts";
import { oldestWaiting } from "../oldest-waiting.ts";
import { HOUR_MS, MINUTE_MS, type Finding } from "./problem.ts";

const PATIENCE_MS = 30 * MINUTE_MS;
/** The trouble of such a job is not critical for so long, and no run makes the patience last longer. */
export const MILD_MS = HOUR_MS;

const nextTimesOf = ({ status }: LockedCronJob): number[] =>
  (status?.nextScheduleTimes ?? []).map((time) => parseTime(time));

/** Since when runs have gone wrong without a success between them, ms; Infinity if none has. */
export function troubledSince(object: LockedCronJob): number {
  const { spec, status } = object;
  const lastSuccess = parseTime(status?.lastSuccessfulTime);
  const isBad = (one: Decided): boolean =>
    one.decision === "Missed"
      ? kindOfMiss(one, spec) !== "wanted"
      : isCountedEnd(one) && one.outcome === "Failed";
  const decisions = decisionsOf(status);
  const first = decisions
    .slice(decisions.findLastIndex((one) => one.outcome === "Succeeded" && isCountedEnd(one)) + 1)
    .find((one) => isBad(one) && parseTime(one.time) >= lastSuccess);
  // A job that fails each minute from 12:00 has no decision of 12:00 left at 12:06. SuccessOverdue has been true since the third run.
  const overdue = statusSince(object, ConditionType.SuccessOverdue, "True") ?? Infinity;
  const [next = 0, afterNext = next] = nextTimesOf(object);
  const intervals = Math.min(2 * (afterNext - next), PATIENCE_MS / 2);
  const told = first === undefined ? Infinity : parseTime(first.time);
  return Math.min(told, Math.max(lastSuccess, overdue - intervals));
}

/** A run that may still succeed. */
interface Chance {
  dueAt: number;
  /** Default: when it is due. */
  startedAt?: number;
}

/** Until when a later success may make up for a trouble, ms; -Infinity if none can, or if the job has to alert at once. */
function patientUntil(object: LockedCronJob, since: number, chances: readonly Chance[]): number {
  const end = since + PATIENCE_MS;
  const starts = chances
    .filter(({ dueAt }) => dueAt <= end)
    .map((one) => one.startedAt ?? one.dueAt);
  if (alertsAtOnce(object) || starts.length === 0) return -Infinity;
  // A half-hourly run has failed at 12:00:20. The run of 12:30 may take its usual time.
  const lastEnd = Math.max(...starts) + (object.status?.usualRunSeconds ?? 0) * 1000 + MINUTE_MS;
  return Math.min(Math.max(end, lastEnd), since + MILD_MS);
}

const chancesAt = (...times: (number | undefined)[]): Chance[] =>
  times.flatMap((dueAt) => (dueAt === undefined ? [] : { dueAt }));

/** As `patientUntil`, with the runs that the status knows. A run that is stuck, as on a lost node, gives no hope. A late one does. */
export function quietUntil(object: LockedCronJob, { since, alert, isHolding }: Finding): number {
  const { status } = object;
  const active = (isHolding === true ? [] : (status?.active ?? [])).map(({ name }): Chance => {
    const launch = decisionsOf(status).findLast(({ job }) => job === name);
    return { dueAt: parseTime(launch?.scheduledTime), startedAt: parseTime(launch?.time) };
  });
  const due = alert === "Late" ? since : oldestWaiting(object)?.since;
  const chances = [...chancesAt(nextTimesOf(object)[0], due), ...active];
  return patientUntil(object, Math.min(since, troubledSince(object)), chances);
}

/** Whether a run that has just gone wrong needs a person. The status does not show its end yet, and may not show its start. */
export function needsPersonAt(object: LockedCronJob, now: number): boolean {
  const next = nextTimesOf(object).find((time) => time > now);
  const chances = chancesAt(next, oldestWaiting(object)?.since);
  return patientUntil(object, Math.min(now, troubledSince(object)), chances) <= now;
}
