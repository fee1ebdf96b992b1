/**
 * The condition SuccessOverdue: scheduled times keep passing and no run succeeds, or a scheduled time has not succeeded within
 * spec.successDeadlineSeconds. The rule looks only at successes, so it needs no list of causes. Pure.
 *
 * The ledger keeps only ten runs. The stored status is the memory of this rule: since when the times count, what is overdue, and
 * where a pause has moved the deadline.
 */
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { Condition, LockedCronJobStatus } from "../../api/types.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { withConfirmation } from "../history/doubt.ts";
import { endOf, isSkippedByPerson, ROUNDING_MS } from "../ledger/lines.ts";
import { inRhythm, listTimes } from "../ledger/backlog.ts";
import { activeOf } from "../job/active.ts";
import type { Ledger } from "../formats/ledger.ts";
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import { namesPeriod } from "../ledger/each-time.ts";
import { isDone, stateOfLine } from "../history/outcome.ts";
import { specText, type Schedule } from "../schedule/index.ts";
import { suspensionOf } from "../suspend/suspension.ts";
import { conditionOf, statusSince } from "../objects/conditions.ts";
import {
  countedRunsOf,
  isCounted,
  isNewerThan,
  lastSuccessOf,
  resumedAt,
  slowAfterMs,
  usualRunSecondsOf,
} from "./last-runs.ts";
import { isCountedActive, startOfActive } from "./active-start.ts";
import { OVERDUE_MS, type RunFacts } from "./overdue.ts";
import { endedPause, pausedStart, upstreamPausedUntil } from "./paused-start.ts";
import { jobsBefore } from "../after/upstream.ts";
import { lastStartOf } from "../gates/lateness.ts";
import { isOfTrigger, jobsOfTriggers } from "../ledger/retries.ts";
import { cursorOfPeriods } from "../periods/cursor-record.ts";

/** A success is overdue when so many scheduled times have passed without one. */
const TIMES_WITHOUT_SUCCESS = 3;
/** A rare schedule does not wait for further times: a success is overdue so long after the first one, ms. */
const LONGEST_WAIT_MS = 86_400_000;
/** After so many runs have ended without success, an active run gives no more time. With Replace, a run is always active. */
const UNSUCCESSFUL_RUNS = 2;

export interface SuccessCheck extends Pick<Condition, "status" | "message"> {
  reason: Reason;
  /** When time alone may change the answer, ms. */
  changesAt: number;
  /** For status.successDeadline. */
  deadline?: LockedCronJobStatus["successDeadline"];
}

interface KnownFacts extends Omit<RunFacts, "schedule"> {
  ledger: Ledger;
  schedule: Schedule;
}

export function checkSuccess(facts: RunFacts): SuccessCheck {
  const { owner, ledger, schedule, now } = facts;
  const exemption = exemptionOf(facts);
  if (exemption !== undefined && !keepsDeadline(exemption, facts)) return exemption;
  // A pause without an end puts the deadline aside. A deploy's pause is one, so the deadline has to outlast it.
  if (exemption?.changesAt === Infinity) return { ...exemption, deadline: storedDeadline(facts) };
  // After an edit, only the next version of the ledger says from when the new schedule counts.
  const isKnown = schedule.ok && ledger?.schedule === specText(owner.spec);
  const known = isKnown ? { ...facts, ledger, schedule: schedule.schedule } : undefined;
  const deadline = known === undefined ? storedDeadline(facts) : nextDeadline(known);
  const deadlineAt = deadline === undefined ? Infinity : Date.parse(deadline.time);
  if (deadline !== undefined && deadlineAt <= now) {
    const { scheduledTime, time } = deadline;
    const message = `run ${scheduledTime} has not succeeded by ${time}, as successDeadlineSeconds requires`;
    const reason = Reason.SuccessDeadlineMissed;
    return { status: "True", reason, message, changesAt: Infinity, deadline };
  }
  if (exemption !== undefined)
    return { ...exemption, changesAt: Math.min(exemption.changesAt, deadlineAt), deadline };
  const overdueAt = known === undefined ? Infinity : successOverdueAt(known);
  if (overdueAt > now && !staysOverdue(facts)) {
    const message = "no success is overdue";
    const changesAt = Math.min(overdueAt, deadlineAt);
    return { status: "False", reason: Reason.NotOverdue, message, changesAt, deadline };
  }
  const lastSuccess = lastSuccessOf(facts);
  const since = lastSuccess === 0 ? "yet" : `since ${rfc3339(lastSuccess)}`;
  const message = `runs come due, and none has succeeded ${since}`;
  const reason = Reason.NoRecentSuccess;
  return { status: "True", reason, message, changesAt: deadlineAt, deadline };
}

/** No success is expected. The status is Unknown, so that its next transition records when the times count again. */
function exemptionOf({
  owner,
  ledger,
  clusterPause,
  renameWait,
  sharing,
  now,
}: RunFacts): SuccessCheck | undefined {
  const exempt = (reason: Reason, why: string, changesAt: number): SuccessCheck => ({
    status: "Unknown",
    reason,
    message: `no success is expected while ${why}`,
    changesAt,
  });
  const suspension = suspensionOf(owner, now, ledger);
  if (suspension !== undefined) {
    const until = clusterPause?.until === Infinity ? Infinity : suspension.until;
    return exempt(Reason.Suspended, "the job is suspended", until);
  }
  if (clusterPause !== undefined) {
    return exempt(Reason.ClusterPaused, "the cluster is paused", clusterPause.until);
  }
  if (renameWait?.ok === true)
    return exempt(renameWait.reason, "a job of another name has its runs", Infinity);
  if (sharing?.standsBack === true) {
    return exempt(Reason.OtherCluster, "only other clusters start its runs", Infinity);
  }
  return undefined;
}

/** In a fleet, other clusters go on during a pause, and watch the deadline. */
const keepsDeadline = ({ reason }: SuccessCheck, { sharing }: RunFacts): boolean =>
  sharing === undefined && (reason === Reason.Suspended || reason === Reason.ClusterPaused);

/** When a suspension or a pause of the cluster has ended last, ms. The first status and a recovery look the same. */
export function exemptUntil(facts: RunFacts): number | undefined {
  const { owner, now } = facts;
  const wasExempt = conditionOf(owner, ConditionType.SuccessOverdue)?.status === "Unknown";
  if (wasExempt && exemptionOf(facts) === undefined) return now;
  return statusSince(owner, ConditionType.SuccessOverdue, "False");
}

/** A deadline also passes while the schedule or the ledger cannot be used. */
function storedDeadline(facts: RunFacts): SuccessCheck["deadline"] {
  const { spec, status } = facts.owner;
  const hasSucceeded = isNewerThan(lastSuccessOf(facts), status?.lastSuccessfulTime);
  const isDropped = spec.successDeadlineSeconds === undefined || hasSucceeded;
  return isDropped ? undefined : status?.successDeadline;
}

/** Since when successes are expected: the first status, the end of a suspension or of a pause, or the last recovery, ms. */
function expectedSince({ owner, now }: KnownFacts): number {
  const isOverdue = statusSince(owner, ConditionType.SuccessOverdue, "True") !== undefined;
  if (isOverdue) return Math.min(resumedAt(owner), now);
  return statusSince(owner, ConditionType.SuccessOverdue, "False") ?? now;
}

/** Only a success ends the problem. A deleted Job, a new run and an edit do not. */
function staysOverdue(facts: RunFacts): boolean {
  const stored = conditionOf(facts.owner, ConditionType.SuccessOverdue);
  if (stored?.reason !== Reason.NoRecentSuccess) return false;
  return !isNewerThan(lastSuccessOf(facts), facts.owner.status?.lastSuccessfulTime);
}

/** From when a success is overdue, ms. For a healthy job this is only when to look again, which needs one scheduled time. */
function successOverdueAt(facts: KnownFacts): number {
  const { schedule } = facts;
  const since = Math.max(lastSuccessOf(facts), expectedSince(facts), upstreamPausedUntil(facts));
  // An edit of a calendar may move a time to the future that has succeeded.
  const done = Math.max(
    schedule.isMoved ? newestSucceededTime(facts) : 0,
    cursorOfPeriods(facts.ledger).skipped ?? 0,
  );
  const first = timeAfter(Math.max(schedule.unmovedAt(since), facts.ledger.anchor, done), facts);
  const from = Math.max(since, facts.ledger.anchor);
  if (first === null) return Infinity;
  const firstDueAt = schedule.dueAt(first);
  if (facts.now < firstDueAt + OVERDUE_MS) return firstDueAt + OVERDUE_MS;
  const times = listTimes(schedule, first, { most: TIMES_WITHOUT_SUCCESS });
  const last = times[TIMES_WITHOUT_SUCCESS - 1];
  const lastDueAt = last === undefined ? Infinity : schedule.dueAt(last);
  // The run of the last time gets the time that it may need to start.
  const overdueAt = Math.min(lastDueAt, firstDueAt + LONGEST_WAIT_MS) + OVERDUE_MS;
  return facts.now < overdueAt
    ? overdueAt
    : Math.max(overdueAt, activeRunExcusesUntil(facts, from));
}

const timeAfter = (instant: number, { ledger, schedule }: KnownFacts): number | null =>
  schedule.next(inRhythm(ledger, schedule, instant));

/** Until when the oldest run that has a Job is within its usual time, ms. 0: no run gives more time. */
function activeRunExcusesUntil(facts: KnownFacts, from: number): number {
  const unsuccessful = countedRunsOf(facts).filter(
    (run) => (run.outcome === "Failed" || run.outcome === "Stopped") && endOf(run) > from,
  );
  if (unsuccessful.length >= UNSUCCESSFUL_RUNS) return 0;
  const starts = activeOf(facts)
    .filter((one) => isCountedActive(facts, one))
    .flatMap((one) => startOfActive(facts, one) ?? []);
  if (starts.length > 0) return Math.min(...starts) + slowAfterMs(usualRunSecondsOf(facts));
  // Whoever started the run judges until its result is known.
  return facts.sharing?.mayRunElsewhere(facts.ledger) === true ? Infinity : 0;
}

/** The oldest scheduled time that still has to succeed, and its deadline. */
function nextDeadline(facts: KnownFacts): SuccessCheck["deadline"] {
  const { successDeadlineSeconds } = facts.owner.spec;
  if (successDeadlineSeconds === undefined) return undefined;
  const allowedMs = successDeadlineSeconds * 1000;
  const tick = oldestWithoutSuccess(facts, allowedMs);
  if (tick === null) return undefined;
  const start = Math.max(pausedStart(facts, tick), storedStart(facts, tick, allowedMs));
  return { scheduledTime: rfc3339(tick), time: rfc3339(start + allowedMs) };
}

/**
 * Where a pause that is over has moved the start, ms. That also holds for the later runs which have waited in it. If a pause until
 * Friday is ended on Tuesday, the start is on Tuesday.
 */
function storedStart(facts: KnownFacts, tick: number, allowedMs: number): number {
  const { metadata, status } = facts.owner;
  const { scheduledTime, time } = status?.successDeadline ?? {};
  if (parseTime(scheduledTime) > tick) return 0;
  const start = Math.min(parseTime(time) - allowedMs, facts.now);
  if (status?.observedGeneration === metadata.generation) return start;
  // After an edit from five hours to one, the stored deadline looks like one that a pause has moved by four.
  const told = conditionOf(facts.owner, ConditionType.SuccessOverdue);
  const pausedUntil = told?.status === "Unknown" ? facts.now : parseTime(told?.lastTransitionTime);
  const upstream = jobsBefore(facts.upstream).map(({ owner }) => resumedAt(owner));
  return Math.min(start, Math.max(pausedUntil, ...upstream));
}

/**
 * A job is resumed after a month. The deadline that passed meanwhile is of no use, and the runs that came due in the pause take its
 * place, unless it is too late for them. undefined: no pause has just ended, or the stored deadline still counts.
 */
function firstAfterPause(facts: KnownFacts, succeeded: number): number | null | undefined {
  const { owner, ledger, schedule, now } = facts;
  const pause = endedPause(facts);
  if (pause === undefined || parseTime(owner.status?.successDeadline?.time) > now) return undefined;
  const from = Math.max(schedule.unmovedAt(pause.from), succeeded, ledger.anchor);
  const latest = schedule.lastDue(inRhythm(ledger, schedule, from), now);
  if (latest === null) return undefined;
  const lastStart = lastStartOf({ owner, schedule: { ok: true, schedule } }, { tick: latest });
  return timeAfter(lastStart < pause.until ? latest : from, facts);
}

function oldestWithoutSuccess(facts: KnownFacts, allowedMs: number): number | null {
  const { owner, ledger, schedule, now } = facts;
  const stored = parseTime(owner.status?.successDeadline?.scheduledTime);
  const succeeded = newestSucceededTime(facts);
  const resumed = firstAfterPause(facts, succeeded);
  if (resumed !== undefined) return resumed;
  // The stored time was not due yet, so no earlier one was open. An edit may have changed it.
  if (stored > succeeded && schedule.movedAt(stored) > now)
    return timeAfter(Math.max(schedule.unmovedAt(now), succeeded), facts);
  if (stored > succeeded) return stored;
  // A deadline that passed while no success was expected does not count.
  const from =
    stored > 0
      ? succeeded
      : Math.max(
          succeeded,
          schedule.unmovedAt(Math.max(lastSuccessOf(facts), expectedSince(facts) - allowedMs)),
        );
  const next = timeAfter(Math.max(from, ledger.anchor), facts);
  // A run that started before an edit or a resume keeps its deadline.
  const { lastLaunched = 0 } = ledger;
  return lastLaunched > from ? Math.min(lastLaunched, next ?? Infinity) : next;
}

/**
 * The newest scheduled time whose run has succeeded or that a person has closed, also by onResume FromNow, ms. A success without a line in this ledger, such as one in another cluster,
 * has no known scheduled time. That success counts for each time before its end.
 */
function newestSucceededTime(facts: KnownFacts): number {
  const { owner, ledger, jobs, schedule } = facts;
  const { lastSuccess = 0 } = ledger;
  const past = resultsIn(ledger?.past);
  const recorded = past
    .filter((run) => isCounted(facts, run))
    .filter(
      (run) =>
        isDone({ state: stateOfLine(withConfirmation(owner, run)) }) ||
        isSkippedByPerson(run.reason) ||
        run.reason === Reason.Suspended,
    );
  const complete = ledger.runs.filter(
    ({ jobUID, manual }) =>
      !isOfTrigger(manual) &&
      jobs.some(({ uid, outcome }) => uid === jobUID && outcome === "Complete"),
  );
  const hasLine = recorded.some((run) => endOf(run) + ROUNDING_MS >= lastSuccess);
  const triggered = jobsOfTriggers(owner.metadata.name, past);
  /** The time of a manual run is an instant. A repair of last week, or a run without its period, has not done last night. */
  function timeOf({ tick, job = "", told }: PastRun): number {
    if (!triggered.has(job)) return tick;
    const started = schedule.unmovedAt(tick);
    return Math.min(started, told?.to ?? (namesPeriod(owner.spec) ? 0 : started));
  }
  return Math.max(
    hasLine || lastSuccess === 0 ? 0 : schedule.unmovedAt(lastSuccess),
    ...recorded.map(timeOf),
    ...complete.map(({ tick }) => tick),
  );
}
