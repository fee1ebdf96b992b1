/** The problems of runs that are over, and have not done their work exactly once. Pure. */
import { FROM_CRON_JOB } from "../../../api/cron-job.ts";
import { decisionsOf, type Decided } from "../../../api/decisions.ts";
import { ProblemReason } from "../../../api/problem-reasons.ts";
import { Reason } from "../../../api/reasons.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { parseTime, rfc3339 } from "../../../base/text.ts";
import { isOpenState, outcomesOf, type TimeOutcome } from "../../history/outcome.ts";
import { runsInStatus } from "../../history/status-runs.ts";
import { endOf } from "../../ledger/lines.ts";
import { kindOfMiss } from "../../ledger/misses.ts";
import { openAt } from "../../ledger/open-times.ts";
import { listOfStatus } from "../../requests/open-times-status.ts";
import { isManual } from "../../schedule/index.ts";
import { isPaused } from "../../suspend/pause.ts";
import { alertsAtOnce, isUnrepaired, lastFailedRun, missedAt, runInDoubt } from "../last-runs.ts";
import { MILD_MS, troubledSince } from "./patience.ts";
import { MINUTE_MS, type Candidate } from "./problem.ts";

/** So many failures in a row are critical. */
const FAILING_RUNS = 3;
/** A later run that starts within this time ends a miss that the spec allows, ms. */
const NEXT_START_MS = 10 * MINUTE_MS;

export function failed(object: LockedCronJob, now: number): Candidate | undefined {
  const { spec, status } = object;
  const { consecutiveFailures: count = 0, lastFailureTime } = status ?? {};
  if (count === 0) return undefined;
  const run = lastFailedRun(object);
  const since = Math.min(troubledSince(object), parseTime(run?.time ?? lastFailureTime) || now);
  const isMild = !alertsAtOnce(object) && now < since + MILD_MS;
  const isFailing = (count >= FAILING_RUNS || isPaused(spec, status)) && !isMild;
  const alert = isFailing ? "Failing" : "Failed";
  return { reason: ProblemReason.Failed, since, run, alert, mayPass: true };
}

export function inDoubt(object: LockedCronJob, now: number): Candidate | undefined {
  const run = runInDoubt(object, now);
  if (run === undefined) return undefined;
  const { reason, message, time } = run;
  return { reason, message, since: parseTime(time), run, alert: "MayHaveFinished", mayPass: true };
}

export function missed(object: LockedCronJob, now: number): Candidate | undefined {
  const at = missedAt(object, now);
  const run = decisionsOf(object.status).findLast(
    ({ decision, time }) => decision === "Missed" && Date.parse(time) === at,
  );
  if (at === undefined || run === undefined) return undefined;
  const since = Math.min(at, troubledSince(object));
  const isMadeUp = !alertsAtOnce(object) && at < parseTime(object.status?.lastSuccessfulTime);
  const isOpen = openAt(listOfStatus(object.status), parseTime(run.scheduledTime)) !== undefined;
  const alertsAt = isOpen || kindOfMiss(run, object.spec) === "lost" ? at : since + NEXT_START_MS;
  const alert = isMadeUp ? undefined : "Missed";
  return { reason: ProblemReason.Missed, since, run, alert, alertsAt, mayPass: true };
}

/** A run whose Job has vanished without `lockedcron stop`. People delete the Jobs that they have created themselves. */
export function lost(object: LockedCronJob, now: number): Candidate | undefined {
  const run = decisionsOf(object.status).findLast(
    (entry, _, all) =>
      entry.reason === Reason.JobGone &&
      entry.outcome === "Stopped" &&
      entry.replica !== FROM_CRON_JOB &&
      isUnrepaired(object, entry, all, now),
  );
  const since = parseTime(run?.time);
  return run && { reason: ProblemReason.Lost, since, run, alert: "Missed", mayPass: true };
}

export function openRuns({ status }: LockedCronJob): Candidate | undefined {
  const { count = 0, oldest, ranges = [] } = status?.openTimes ?? {};
  if (count === 0) return undefined;
  const inDoubt = ranges.filter(
    ({ state, manualJob }) => state === "InDoubt" && manualJob === undefined,
  );
  // The alert of Saturday's doubt goes on under its name when the status has lost that decision.
  const isAllInDoubt = inDoubt.reduce((sum, range) => sum + range.count, 0) === count;
  const alert = isAllInDoubt ? "MayHaveFinished" : "OpenTimes";
  return { reason: ProblemReason.OpenTimes, since: parseTime(oldest), alert };
}

/** The proof fails on these spans, although none of their times is open. */
export function unproven({ status }: LockedCronJob): Candidate[] {
  const { repeated, unknownSpan } = status?.openTimes ?? {};
  const spans = [
    [ProblemReason.Repeated, repeated],
    [ProblemReason.UnknownSpan, unknownSpan],
  ] as const;
  return spans.flatMap(([reason, told]) => {
    if (told === undefined) return [];
    const span = { from: parseTime(told.from), to: parseTime(told.to) };
    return { reason, since: span.to, span, alert: reason };
  });
}

/**
 * The success of a manual run without its period, or of an older time, ends the problems Failed and Missed, but does not do the newest time.
 * A list of open times has that time itself. The alert of that run goes on.
 */
export function lastTimeNotDone(object: LockedCronJob): Candidate | undefined {
  const { lastResult, lastScheduleTime, openTimes, active, waiting } = object.status ?? {};
  const isBusy = Boolean(active?.length || waiting?.length);
  if (lastResult !== "Succeeded" || openTimes?.since !== undefined || isBusy) return undefined;
  const isUsual = ({ decision, outcome }: Decided): boolean =>
    decision === "Launched" || outcome === "Succeeded";
  if (isManual(object.spec) || decisionsOf(object.status).every(isUsual)) return undefined;
  const past = runsInStatus(object);
  if (past.every(({ outcome }) => outcome === "Succeeded")) return undefined;
  const times = outcomesOf({ owner: object, past });
  const newest = times.get(Math.max(parseTime(lastScheduleTime), ...times.keys()));
  if (newest === undefined || !isOpenState(newest.state) || isLeftByChoice(object, newest))
    return undefined;
  const { state, line, manualJob } = newest;
  // The condition Restored has this state until a person has reviewed it.
  if (state === "MayHaveRun" || manualJob !== undefined) return undefined;
  const { job, tick, reason } = line;
  const isInDoubt = state === "InDoubt";
  return {
    reason: ProblemReason.LastTimeNotDone,
    since: endOf(line),
    run: {
      ...(job !== undefined && { job }),
      scheduledTime: rfc3339(tick),
      reason: isInDoubt ? Reason.MayHaveFinished : reason,
    },
    alert: isInDoubt ? "MayHaveFinished" : state === "Missed" ? "Missed" : "Failed",
    mayPass: true,
  };
}

/** A stop, and a miss that the spec allows, are what a person has asked for. */
export const isLeftByChoice = ({ spec }: LockedCronJob, { state, line }: TimeOutcome): boolean =>
  state === "Stopped" || (state === "Missed" && kindOfMiss(line, spec) !== "lost");
