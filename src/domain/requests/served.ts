/**
 * A request may wait for hours. Meanwhile another run or a person may do the work of one of its times, which is then _served_. This file
 * tells whether a time of a request still needs a run, and for which other work the request waits to learn that. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { isConfirmed } from "../history/doubt.ts";
import { manualRepairs } from "../history/manual-repairs.ts";
import {
  endOf,
  hasStarted,
  linesOfCopies,
  isResolution,
  passesPeriodOn,
  isScheduled,
  endsPeriod,
} from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import { hasTime } from "../ledger/backlog.ts";
import { activeRuns } from "../ledger/ledger.ts";
import type { Ledger, Retry } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { periodAt, type RunPeriod } from "../formats/period-ranges.ts";
import type { PeriodFacts } from "../periods/facts.ts";
import { isSameWork, runsAtWork } from "../ledger/retries.ts";
import { requestName } from "../ledger/request-queue.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import { isRepeatable, openAt } from "../ledger/open-times.ts";
import { mayHaveSucceeded, linesOfTimes, stateOfLine } from "../history/outcome.ts";
import { mayBeSkipped } from "../periods/open-times/skips.ts";
import { coverage, mayBeDone } from "../periods/coverage.ts";
import { contains, overlapsOtherTime, spanOf, type TimeSpan } from "../formats/span.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { backfillAhead, remainingOf } from "./open.ts";
import type { RunRequest } from "../formats/request.ts";

interface Records {
  owner: LockedCronJob;
  ledger: Ledger;
  /** The lines of the ledger, or those of the History too. */
  past: readonly PastRun[];
}

/** One time of a request, with the records of its job. */
interface RequestedTime extends Records {
  request: RunRequest;
  tick: number;
  /** The lines of this time that had a Job or are a person's word. */
  lines: readonly PastRun[];
  /** Whether a line came after the request, and so may take its place. */
  isNew(line: Partial<PastRun>): boolean;
}

/** Whether the run has got the period of an earlier, skipped time. */
const coversSkippedTime = (run: RunPeriod, skipped: number): boolean =>
  run.tick > skipped && contains(spanOf(run), spanOf({ tick: skipped }));

/** A run with a higher token has begun after the request. */
const tokenOf = (request: RunRequest | undefined): number =>
  request?.token ?? request?.acceptedToken ?? Infinity;

const hasBegunAfter = (request: RunRequest, { job = "", token = 0 }: Partial<PastRun>): boolean =>
  token > tokenOf(request) && request.claimed?.includes(job) !== true;

const spanAt = ({ periods }: RunRequest, tick: number): TimeSpan =>
  spanOf(periodAt(periods, tick) ?? { tick });

/** A person has asked this job for the retry. A follower's part of `retry --downstream` is judged like a backfill. */
const isOwnRetry = ({ kind, source }: RunRequest): boolean =>
  kind === "Retry" && source !== "Upstream";

const runText = (tick: number): string => `run ${rfc3339(tick)}`;

const mayBeServedText = (tick: number): string =>
  `another run may have done the work of ${runText(tick)} meanwhile`;

/** The confirmation of a Job is as old as that Job, although its own line has a newer token. */
function confirmsJob(owner: LockedCronJob, line: PastRun, lines: readonly PastRun[]): boolean {
  if (line.reason !== Reason.Confirmed) return false;
  const before = lines
    .slice(0, lines.indexOf(line))
    .findLast((run) => run.tick === line.tick && (hasStarted(run) || isResolution(run)));
  return isConfirmed(owner, before ?? {});
}

function requestedTime(
  { owner, ledger, past }: Records,
  request: RunRequest,
  tick: number,
): RequestedTime {
  const { from } = request;
  // A backfill by kubectl has no token, and repeats newer manual runs too. The exception is the run that it has waited for: Saturday was
  // skipped, and a try of Sunday has both days. If that try succeeds, a backfill of the weekend repeats neither day.
  const mayTakeItsPlace = (run: Pick<PastRun, "tick" | "previous">): boolean =>
    request.token !== undefined ||
    past.some(
      (line) => line.tick >= from && passesPeriodOn(line) && coversSkippedTime(run, line.tick),
    );
  // A retry of Saturday waits, and a tool copies Saturday's failed Job. Its token is older than the request, and its success is not.
  const copies: Partial<PastRun>[] = [
    ...linesOfCopies(past.filter((line) => line.tick === tick)),
  ].filter((line) => endOf(line) > request.at);
  const isNew = (run: Partial<PastRun>): boolean =>
    (hasBegunAfter(request, run) || copies.includes(run)) && mayTakeItsPlace({ ...run, tick });
  const lines = linesOfTimes(
    owner,
    past.filter((run) => run.tick === tick),
  )
    .filter((run) => hasStarted(run) || isResolution(run))
    .filter((run, _, all) => !confirmsJob(owner, run, all));
  return { owner, ledger, past, request, tick, lines, isNew };
}

/**
 * Why other work has taken the place of the request for this time; undefined when none has. At 09:00 a person asks for a backfill of
 * January, and at 09:05 a colleague retries the 20th. If the backfill did not pass that day at noon, the day would be billed twice.
 */
export function whyServed(records: Records, request: RunRequest, tick: number): string | undefined {
  const time = requestedTime(records, request, tick);
  return (
    whyServedByOwnLine(time) ??
    whyServedAfterSkip(time) ??
    whyNotRepeatable(time) ??
    (isOwnRetry(request) ? whyServedByOtherTime(time) : whyServedBySchedule(time))
  );
}

/** The time itself has a new success, a new doubt, or a person's word. */
function whyServedByOwnLine(time: RequestedTime): string | undefined {
  const { owner, ledger, request, tick, lines, isNew } = time;
  const last = lines.at(-1);
  const run = runText(tick);
  if (last && isResolution(last) && isNew(last))
    return `a person has confirmed or skipped ${run} meanwhile`;
  // A person may confirm the old run while its retry waits. An outdated time needs a new run all the same.
  const isOutdated = openAt(ledger.openTimes, tick)?.state === "Outdated";
  const isConfirmedSince =
    isOwnRetry(request) && !isOutdated && last !== undefined && isConfirmed(owner, last);
  const success = isConfirmedSince
    ? last
    : lines.find((line) => isNew(line) && line.outcome === "Succeeded");
  if (success !== undefined) return `${run} has succeeded meanwhile, as Job ${success.job}`;
  if (last && isNew(last) && stateOfLine(last) === "InDoubt")
    return `${run} has had Job ${last.job} meanwhile, whose result is in doubt`;
  return undefined;
}

/**
 * A person has skipped Saturday, and asks for a backfill of that day on Sunday at 01:00. If the backfill still waits at 02:00, Sunday's
 * run gets both days, and the backfill would bill Saturday a second time.
 */
function whyServedAfterSkip(time: RequestedTime): string | undefined {
  const { owner, ledger, past, request, tick } = time;
  if (request.source === "Upstream") return undefined;
  const wasSkipped = past.some((line) => line.tick === tick && passesPeriodOn(line));
  if (!wasSkipped) return undefined;
  const since = tokenOf(request);
  const next = [
    ...past
      .filter((line) => hasStarted(line) && (isScheduled(line) || mayHaveSucceeded(line)))
      .filter((line) => !confirmsJob(owner, line, past)),
    ...runsAtWork(ledger).filter(({ manual }) => !manual),
  ].find((run) => (run.token ?? 0) > since && coversSkippedTime(run, tick));
  if (next === undefined) return undefined;
  return `${runText(tick)} was skipped, and run ${rfc3339(next.tick)} has got its period meanwhile`;
}

/** The time of a retry is closed by now, or has come into a doubt that the person has not checked. */
function whyNotRepeatable({ ledger, past, request, tick }: RequestedTime): string | undefined {
  const { onlyOpen, unfinished } = request;
  const listed = openAt(ledger.openTimes, tick);
  if (onlyOpen && listed === undefined) return `${runText(tick)} is not listed as open any more`;
  const repair = isOwnRetry(request) ? manualRepairs(past).get(tick) : undefined;
  // While no replica runs, a Job that a person creates from the CronJob has no record. So the command has refused nothing, and asked
  // for no `--unfinished`. Nor does that flag vouch for a manual run that has ended after the acceptance.
  const isUnchecked = repair !== undefined && (!unfinished || endOf(repair) > request.at);
  if (isUnchecked && listed?.state !== "Outdated")
    return `Job ${repair.job}, a manual run, may have done the work of ${runText(tick)} meanwhile`;
  const isInDoubt = listed !== undefined && !isRepeatable(listed);
  return onlyOpen && isInDoubt && !unfinished ? mayBeServedText(tick) : undefined;
}

/**
 * Saturday 02:00 has failed, and an edit has moved the job to 04:00. While a retry waits, a backfill of Saturday 04:00 does 22 of the
 * 24 open hours. The retry would do those hours again.
 */
function whyServedByOtherTime(time: RequestedTime): string | undefined {
  const { owner, ledger, past, request, tick, isNew } = time;
  const span = spanAt(request, tick);
  const newer = past.filter((line) => line.tick !== tick && isNew(line));
  if (coverage({ owner, past: newer }, span).some(mayBeDone)) return mayBeServedText(tick);
  const nextTry = ledger.retries?.find((retry) => overlapsOtherTime(retry, span));
  if (nextTry === undefined) return undefined;
  return `the automatic retry of run ${rfc3339(nextTry.tick)} has a part of the period of ${runText(tick)}`;
}

/**
 * A backfill of this month has tomorrow in its range, and the schedule starts tomorrow first. That run takes the place of the
 * backfill, whatever its result is. That also holds for a backfill by kubectl, because the Job names only one of the backfills that
 * have waited for it. This is no rule for a retry, whose scheduled run is the one that it repeats.
 */
function whyServedBySchedule(time: RequestedTime): string | undefined {
  const { owner, ledger, request, tick, lines } = time;
  const active = ledger.runs
    .filter((run) => run.tick === tick && run.jobUID !== undefined && !run.ended)
    .map(({ jobName: job, token }) => ({ job, token }));
  const scheduled = [...lines, ...active].find(
    (run) => hasBegunAfter(request, run) && kindOfRun(run, owner.metadata.name) === undefined,
  );
  return scheduled && startedText(tick, scheduled.job);
}

export const startedText = (tick: number, job = ""): string =>
  `the schedule has started run ${rfc3339(tick)} meanwhile, as Job ${job}`;

/**
 * Whether the time was still to come or waited at the acceptance, and an edit has removed it since. A backfill has tomorrow 02:00, and the
 * job is then moved to 04:00. The run at 04:00 gets the hours up to 02:00 too, so the backfill would do them a second time.
 */
export const isEditedAway = (
  { decided = Infinity }: RunRequest,
  schedule: Schedule,
  tick: number,
): boolean => tick > decided && !hasTime(schedule.withRequested ?? schedule, tick);

/**
 * Whether the History has to be read for `whyNotStarted`, because the lines of the ledger may not suffice. Each claim raises the token. So
 * a token that has risen by more than the request's own runs shows that others have run.
 */
export function needsHistory(
  { ledger, schedule }: PeriodFacts,
  request: RunRequest,
  tick: number,
): boolean {
  const { total, skipped = 0 } = request;
  if (request.onlyOpen && !request.unfinished) return false;
  const ownRuns = total - skipped - remainingOf(request);
  const haveOthersRun = ledger.token > tokenOf(request) + ownRuns;
  return haveOthersRun || request.kind === "Retry" || isEditedAway(request, schedule, tick);
}

/**
 * A request that waits holds up no other one, so a retry may come to its claim while `backfillAhead` waits, as for a job in spec.after.
 * The retry then leaves that time out, and the time stays open. undefined if no backfill is ahead of it.
 */
export function whyLeftToBackfill(
  ledger: Ledger,
  request: RunRequest,
  tick: number,
): { reason: Reason; message: string } | undefined {
  const ahead = backfillAhead(ledger, request);
  if (ahead === undefined) return undefined;
  const message = `the older ${requestName(ahead)} has still to do a part of the period of ${runText(tick)}. To retry that run, cancel the ${ahead.kind.toLowerCase()} first`;
  return { reason: Reason.RequestDone, message };
}

/** The last check before the claim. Returns why this time of the request gets no Job; undefined if it still needs one. */
export function whyNotStarted(
  facts: PeriodFacts & { past: readonly PastRun[] },
  request: RunRequest,
  tick: number,
): { reason: Reason; message: string } | undefined {
  const { ledger, schedule, past } = facts;
  const { kind, source, token = Infinity } = request;
  const served = whyServed(facts, request, tick);
  if (served !== undefined) return { reason: Reason.RequestDone, message: served };
  const time = rfc3339(tick);
  // A list of open times would tell whether the time still needs a run. Without one, only the lines do, and the History drops old ones.
  const dependsOnLines = kind === "Retry" && source === "Command" && !request.onlyOpen;
  if (dependsOnLines && ledger.token > token && past.every((run) => run.tick !== tick)) {
    const message = `the history is too short to tell whether run ${time} has succeeded meanwhile. A backfill would run it anyway`;
    return { reason: Reason.RequestDone, message };
  }
  if (!isEditedAway(request, schedule, tick)) return undefined;
  const line = past.find((run) => run.tick >= tick && isScheduled(run));
  // If the schedule has started or missed the time before the edit, alone or with others, no later run has its period.
  const wasDecidedBeforeEdit =
    line !== undefined && endsPeriod(line) && (line.tick === tick || line.count !== undefined);
  return wasDecidedBeforeEdit ? undefined : editedAway(tick);
}

/** Why a time for which `isEditedAway` holds gets no Job. */
export const editedAway = (tick: number): { reason: Reason; message: string } => ({
  reason: Reason.ScheduleChanged,
  message: `an edit removed ${rfc3339(tick)} before the schedule had started it, so the next run has its period`,
});

/**
 * The active run or the waiting try whose result tells whether the request still has to run this time; undefined when there is none.
 *
 * That is a run of the same time, or the run that has got its period by a skip. Saturday was skipped, and Sunday's run, which has both
 * days, waits for its next try. A backfill of Saturday is needed only if the last try fails.
 *
 * A retry waits for each run that has a part of its period. A backfill with `Allow` may start beside an older run of the same time.
 */
export function awaitedWork(
  ledger: Ledger,
  request: RunRequest | undefined,
  tick: number,
): Run | Retry | undefined {
  const awaitsOlderRuns = request?.kind === "Retry" || request?.downstream !== undefined;
  const since = awaitsOlderRuns ? 0 : (request?.token ?? Infinity);
  // A run that has ended has its result, although lock.atLeastSeconds may keep it active.
  const same = activeRuns(ledger).find(
    (run) => !run.ended && isSameWork(run, { tick }) && run.token > since,
  );
  if (same !== undefined) return same;
  // `whyServed` would not skip the time of these requests, so they have no reason to wait.
  const hasNoToken = since === Infinity && tokenOf(request) === Infinity;
  if (hasNoToken || request?.source === "Upstream") return undefined;
  if (request?.kind === "Retry")
    return runsAtWork(ledger).find((run) => overlapsOtherTime(run, spanAt(request, tick)));
  const later = [...runsAtWork(ledger), ...(ledger.retries ?? [])].find((work) =>
    coversSkippedTime(work, tick),
  );
  return later && mayBeSkipped(ledger, tick) ? later : undefined;
}
