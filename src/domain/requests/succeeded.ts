/** What the history says of the times of a request. Pure. */
import { commandFor } from "../../api/commands.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { bisect } from "../../base/bisect.ts";
import { rfc3339 } from "../../base/text.ts";
import { isConfirmed } from "../history/doubt.ts";
import {
  hasStarted,
  isResolution,
  passesPeriodOn,
  runsOfLines,
  type PastRun,
} from "../history/past-run.ts";
import { hasTime } from "../ledger/backlog.ts";
import { activeRuns, type Ledger, type Retry, type Run } from "../ledger/ledger.ts";
import type { RunPeriod } from "../ledger/period-ranges.ts";
import { isScheduled, type PeriodFacts } from "../ledger/period.ts";
import { isSameWork, runsAtWork } from "../ledger/retries.ts";
import { manualKindOf } from "../manual/manual.ts";
import { coveredBy, isRepeatable, openAt } from "../open-times/list.ts";
import { isDone, linesOfTimes, outcomesOf, stateOfLine } from "../open-times/outcome.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { remainingOf } from "./open.ts";
import type { RunRequest } from "./request.ts";
import { endsPeriod } from "../history/past-run.ts";

/** The period of a later run includes this time, as it does after a skip. */
export const spans = (
  { tick, previous = tick }: Pick<Run, "tick" | "previous">,
  time: number,
): boolean => previous < time && time < tick;

/** A run with a higher token has begun after the request. */
const tokenOf = (request: RunRequest | undefined): number =>
  request?.token ?? request?.acceptedToken ?? Infinity;

const mayBeDone = (run: PastRun): boolean =>
  run.outcome === "Succeeded" || stateOfLine(run) === "InDoubt";

/** Whether a period has had a success. After an edit, that is the run which had the middle of the period. */
export function successCheck(
  owner: LockedCronJob,
  past: readonly PastRun[],
): (period: RunPeriod) => boolean {
  const missed = new Set(past.filter(({ job }) => job === undefined).map(({ tick }) => tick));
  const times = new Map(
    [...outcomesOf({ owner, past })].filter(
      ([tick, { line }]) => hasStarted(line) || missed.has(tick),
    ),
  );
  const sorted = [...times.keys()].toSorted((a, b) => a - b);
  return ({ tick, previous = tick }) => {
    const { line } = times.get(tick) ?? {};
    if (line && passesPeriodOn(line))
      return past.some((run) => run.outcome === "Succeeded" && spans(run, tick));
    const half = (tick - previous) / 2;
    const nearest = times.has(tick) ? tick : sorted[bisect(sorted, (time) => time > tick - half)];
    const outcome =
      nearest !== undefined && nearest <= tick + half ? times.get(nearest) : undefined;
    return isDone(outcome) || (outcome?.successes ?? 0) > 0;
  };
}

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
    past.some((one) => one.tick >= from && passesPeriodOn(one) && spans(run, one.tick));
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
          ...past.filter((one) => hasStarted(one) && (isScheduled(owner, one) || mayBeDone(one))),
          ...runsAtWork(ledger).filter(({ manual }) => !manual),
        ].find((one) => (one.token ?? 0) > since && spans(one, tick))
      : undefined;
  if (next !== undefined)
    return `${run} was skipped, and run ${rfc3339(next.tick)} has got its period meanwhile`;
  if (onlyOpen && listed === undefined) return `${run} is not listed as open any more`;
  const hasCovered = (one: PastRun): boolean =>
    isNew(one) && one.outcome === "Succeeded" && coveredBy(listed && [listed], one).length > 0;
  if (onlyOpen && listed && !isRepeatable(listed) && (!unfinished || past.some(hasCovered)))
    return `another run may have done the work of ${run} meanwhile`;
  // The scheduled run of a retry is the one that it repeats.
  if (isRetry) return undefined;
  const active = ledger.runs
    .filter((one) => one.tick === tick && one.jobUID !== undefined && !one.ended)
    .map(({ jobName: job, token }) => ({ job, token }));
  const scheduled = [...runs, ...active].find(
    (one) => isNew(one) && manualKindOf(owner.metadata.name, one.job ?? "") === undefined,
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
  const line = past.find((run) => run.tick >= tick && isScheduled(owner, run));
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
 * the one that has got its period by a skip. A backfill with `Allow` may start beside an older run of the same time.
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
  const later = [...runsAtWork(ledger), ...(ledger.retries ?? [])].find((one) => spans(one, tick));
  return later && mayBeSkipped(ledger, tick) ? later : undefined;
}

/** Without the History, only the newest skip and the last lines are known. */
export const mayBeSkipped = ({ openTimes, past }: Ledger, tick: number): boolean =>
  tick <= (openTimes?.passedOn?.tick ?? 0) ||
  runsOfLines(past?.lines).some((line) => line.tick === tick && passesPeriodOn(line));
