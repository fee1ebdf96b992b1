/** What the history says of the times of a request. Pure. */
import { commandFor } from "../../api/commands.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { isConfirmed } from "../history/doubt.ts";
import { manualRepairs } from "../history/manual-repairs.ts";
import {
  endOf,
  hasStarted,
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
import { kindOfRun } from "../ledger/run-kind.ts";
import { isRepeatable, openAt } from "../ledger/open-times.ts";
import { linesOfTimes, stateOfLine } from "../history/outcome.ts";
import { mayBeSkipped } from "../periods/open-times/skips.ts";
import { coverage, mayBeDone } from "../periods/coverage.ts";
import { contains, overlaps, spanOf, type TimeSpan } from "../formats/span.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { remainingOf } from "./open.ts";
import type { RunRequest } from "../formats/request.ts";

/** A later run has got the period of this skipped time. */
const hasGot = (run: RunPeriod, skipped: number): boolean =>
  run.tick > skipped && contains(spanOf(run), spanOf({ tick: skipped }));

/** A run with a higher token has begun after the request. */
const tokenOf = (request: RunRequest | undefined): number =>
  request?.token ?? request?.acceptedToken ?? Infinity;

const spanAt = ({ periods }: RunRequest, tick: number): TimeSpan =>
  spanOf(periodAt(periods, tick) ?? { tick });

/** A trigger has no period, and so overlaps none. */
const overlapsOtherTime = (run: RunPeriod, span: TimeSpan): boolean =>
  run.previous !== undefined && run.tick !== span.to && overlaps(spanOf(run), span);

export const mayHaveSucceeded = (run: PastRun): boolean =>
  run.outcome === "Succeeded" || stateOfLine(run) === "InDoubt";

/**
 * Why another run has taken the place of the request for this time; undefined when none has.
 * @param past the lines of the ledger, or those of the history too
 */
export function whyServed(
  { owner, ledger, past }: { owner: LockedCronJob; ledger: Ledger; past: readonly PastRun[] },
  request: RunRequest,
  tick: number,
): string | undefined {
  const { claimed = [], from, kind, source, onlyOpen, unfinished } = request;
  const since = tokenOf(request);
  // A backfill by kubectl repeats newer runs too, except the one that it has waited for.
  const counts = (run: Pick<PastRun, "tick" | "previous">): boolean =>
    request.token !== undefined ||
    past.some((one) => one.tick >= from && passesPeriodOn(one) && hasGot(run, one.tick));
  const isNew = ({ job = "", token = 0, ...run }: Partial<PastRun>): boolean =>
    token > since && !claimed.includes(job) && counts({ ...run, tick });
  const runs = linesOfTimes(
    owner,
    past.filter((run) => run.tick === tick),
  )
    .filter((run) => hasStarted(run) || isResolution(run))
    // The confirmation of a Job is as old as that Job.
    .filter(
      (run, index, all) =>
        run.reason !== Reason.Confirmed || !isConfirmed(owner, all[index - 1] ?? {}),
    );
  const [last, run] = [runs.at(-1), `run ${rfc3339(tick)}`];
  const isRetry = kind === "Retry" && source !== "Upstream";
  if (last && isResolution(last) && isNew(last))
    return `a person has confirmed or given up ${run} meanwhile`;
  const listed = openAt(ledger.openTimes, tick);
  // A person may confirm the old run while its retry waits.
  const isConfirmedSince =
    isRetry && listed?.state !== "Outdated" && last !== undefined && isConfirmed(owner, last);
  const success = isConfirmedSince
    ? last
    : runs.find((one) => isNew(one) && one.outcome === "Succeeded");
  if (success !== undefined) return `${run} has succeeded meanwhile, as Job ${success.job}`;
  if (last && isNew(last) && stateOfLine(last) === "InDoubt")
    return `${run} may have finished meanwhile, as Job ${last.job}`;
  const next =
    source !== "Upstream" && past.some((one) => one.tick === tick && passesPeriodOn(one))
      ? [
          ...past.filter((one) => hasStarted(one) && (isScheduled(one) || mayHaveSucceeded(one))),
          ...runsAtWork(ledger).filter(({ manual }) => !manual),
        ].find((one) => (one.token ?? 0) > since && hasGot(one, tick))
      : undefined;
  if (next !== undefined)
    return `${run} was skipped, and run ${rfc3339(next.tick)} has got its period meanwhile`;
  if (onlyOpen && listed === undefined) return `${run} is not listed as open any more`;
  const repair = isRetry ? manualRepairs(past).get(tick) : undefined;
  // While no replica runs, a Job from the CronJob has no record. So the command has refused nothing, and asked for no `--unfinished`.
  const isUnchecked = repair !== undefined && (!unfinished || endOf(repair) > request.at);
  if (isUnchecked && listed?.state !== "Outdated")
    return `Job ${repair.job}, a manual run, may have done the work of ${run} meanwhile`;
  const mayBeServed = `another run may have done the work of ${run} meanwhile`;
  if (onlyOpen && listed && !isRepeatable(listed) && !unfinished) return mayBeServed;
  // The scheduled run of a retry is the one that it repeats.
  if (isRetry) {
    const span = spanAt(request, tick);
    const newer = past.filter((one) => one.tick !== tick && isNew(one));
    if (coverage({ owner, past: newer }, span).some(mayBeDone)) return mayBeServed;
    const other = ledger.retries?.find((one) => overlapsOtherTime(one, span));
    return other && `the next try of run ${rfc3339(other.tick)} has a part of the period of ${run}`;
  }
  const active = ledger.runs
    .filter((one) => one.tick === tick && one.jobUID !== undefined && !one.ended)
    .map(({ jobName: job, token }) => ({ job, token }));
  const scheduled = [...runs, ...active].find(
    (one) => isNew(one) && kindOfRun(one, owner.metadata.name) === undefined,
  );
  return scheduled && startedText(tick, scheduled.job);
}

export const startedText = (tick: number, job = ""): string =>
  `the schedule has started run ${rfc3339(tick)} meanwhile, as Job ${job}`;

/** The time was still to come or waited at the acceptance, and an edit has removed it. */
export const isEditedAway = (
  { decided = Infinity }: RunRequest,
  schedule: Schedule,
  tick: number,
): boolean => tick > decided && !hasTime(schedule.withRequested ?? schedule, tick);

/** The lines of the ledger may not suffice for `whyNotStarted`. Each claim raises the token, so it shows runs of others. */
export function needsHistory(
  { ledger, schedule }: PeriodFacts,
  request: RunRequest,
  tick: number,
): boolean {
  const { total, skipped = 0 } = request;
  if (request.onlyOpen && !request.unfinished) return false;
  const own = total - skipped - remainingOf(ledger, request);
  return (
    ledger.token > tokenOf(request) + own ||
    request.kind === "Retry" ||
    isEditedAway(request, schedule, tick)
  );
}

/** The last check before the claim. */
export function whyNotStarted(
  facts: PeriodFacts & { past: readonly PastRun[] },
  request: RunRequest,
  tick: number,
): { reason: Reason; message: string } | undefined {
  const { owner, ledger, schedule, past } = facts;
  const { kind, source, token = Infinity } = request;
  const served = whyServed(facts, request, tick);
  if (served !== undefined) return { reason: Reason.RequestDone, message: served };
  const time = rfc3339(tick);
  if (
    kind === "Retry" &&
    source === "Command" &&
    !request.onlyOpen &&
    ledger.token > token &&
    past.every((run) => run.tick !== tick)
  ) {
    const anyway = commandFor(owner.metadata, "backfill", "--from", time, "--to", time);
    const message = `the history is too short to tell whether run ${time} has succeeded meanwhile. To run it anyway: ${anyway}`;
    return { reason: Reason.RequestDone, message };
  }
  if (!isEditedAway(request, schedule, tick)) return undefined;
  const line = past.find((run) => run.tick >= tick && isScheduled(run));
  if (line !== undefined && endsPeriod(line) && (line.tick === tick || line.count !== undefined))
    return undefined;
  return editedAway(tick);
}

export const editedAway = (tick: number): { reason: Reason; message: string } => ({
  reason: Reason.ScheduleChanged,
  message: `an edit removed ${rfc3339(tick)} before the schedule had started it, so the next run has its period`,
});

/**
 * The active run or the waiting try whose result tells whether the request still has to run this time: a run of the same time, or
 * the one that has got its period by a skip. A retry waits for each run that has a part of its period. A backfill with `Allow` may start beside an older run of the same time.
 */
export function awaitedWork(
  ledger: Ledger,
  request: RunRequest | undefined,
  tick: number,
): Run | Retry | undefined {
  const since = request?.kind === "Retry" || request?.downstream ? 0 : (request?.token ?? Infinity);
  const same = activeRuns(ledger).find((run) => isSameWork(run, { tick }) && run.token > since);
  // `whyServed` would not skip the time of these requests, so they have no reason to wait.
  if (
    same !== undefined ||
    Math.min(since, tokenOf(request)) === Infinity ||
    request?.source === "Upstream"
  )
    return same;
  if (request?.kind === "Retry")
    return runsAtWork(ledger).find((run) => overlapsOtherTime(run, spanAt(request, tick)));
  const later = [...runsAtWork(ledger), ...(ledger.retries ?? [])].find((one) => hasGot(one, tick));
  return later && mayBeSkipped(ledger, tick) ? later : undefined;
}
