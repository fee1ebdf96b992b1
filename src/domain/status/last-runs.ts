/** How the last runs ended and how long they took, for the status, the metrics, the reports and the command line. */
import { decisionsOf, type Decided } from "../../api/decisions.ts";
import { SEVERITY_LABEL } from "../../api/names.ts";
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { DecisionRecord } from "../../api/status.ts";
import type { LockedCronJob, LockedCronJobStatus } from "../../api/types.ts";
import { confirmedJobs, withConfirmation } from "../history/doubt.ts";
import { kindOfMiss, LOST_RUN_MS } from "../ledger/misses.ts";
import { countsForHealth } from "../ledger/health.ts";
import { endOf, hasStarted, isResolution } from "../ledger/lines.ts";
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import { needsEachTime, openAt } from "../ledger/open-times.ts";
import { listOfStatus } from "../requests/open-times-status.ts";
import { isCreatedByOthers, providerOf } from "../job/provider.ts";
import { provesSuccess } from "../job/job.ts";
import { lastResult } from "../ledger/ledger.ts";
import type { Run } from "../formats/run.ts";
import { triggeredJob } from "../ledger/run-kind.ts";
import { stateOfLine } from "../history/outcome.ts";
import { conditionOf, statusSince } from "../objects/conditions.ts";
import type { Schedule } from "../schedule/index.ts";
import type { RunFacts } from "./overdue.ts";
import { parseTime } from "../../base/text.ts";

interface Facts extends Pick<RunFacts, "owner" | "ledger" | "jobs"> {
  schedule: RunFacts["schedule"] | Schedule;
}

/** See `countsForHealth`. */
export function isCounted(
  { owner, ledger, schedule: given }: Facts,
  run: Parameters<typeof countsForHealth>[1],
): boolean {
  const schedule = "next" in given ? given : given.ok ? given.schedule : undefined;
  return countsForHealth({ owner, ledger, schedule }, run);
}

/** The newest runs that are over and tell how the job is doing, oldest first. */
export const countedRunsOf = (facts: Facts): PastRun[] =>
  resultsIn(facts.ledger?.past).filter((run) => isCounted(facts, run));

/** As a CronJob, it counts Jobs that a person created. When they are gone, only the old status knows of them. 0: never. */
export function lastSuccessOf(facts: Facts): number {
  const { owner, ledger, jobs } = facts;
  // Only the ledger knows whether a trigger had other arguments.
  const its = jobs.filter(
    (job) =>
      job.ownerUid === owner.metadata.uid && job.manual?.kind !== "trigger" && provesSuccess(job),
  );
  const told = parseTime(owner.status?.lastSuccessfulTime);
  const past = resultsIn(ledger?.past);
  const confirmed = past
    .filter(
      (run) => stateOfLine(withConfirmation(owner, run)) === "Confirmed" && isCounted(facts, run),
    )
    .map((run) => endOfConfirmed(run, past));
  return Math.max(
    ledger?.lastSuccess ?? 0,
    told,
    ...confirmed,
    ...its.map((job) => job.finishedAt ?? 0),
  );
}

/** The line of a confirmation has the moment of the person's word. The work is as old as the run, or as its time if no Job is known. */
function endOfConfirmed(line: PastRun, past: readonly PastRun[]): number {
  if (!isResolution(line)) return endOf(line);
  const run = past.findLast(
    (one) => one.tick === line.tick && hasStarted(one) && !isResolution(one),
  );
  return Math.min(endOf(line), run === undefined ? line.tick : endOf(run));
}

/** Whether an instant is after a time of the status, which has whole seconds. */
export const isNewerThan = (instant: number, stored: string | undefined): boolean =>
  instant >= parseTime(stored) + 1000;

/** Whether the decision records the end of a run that tells how the job is doing. */
export const isCountedEnd = ({
  outcome,
  reason,
}: Pick<DecisionRecord, "outcome" | "reason">): boolean =>
  outcome !== undefined && reason !== Reason.UnknownWork;

export const launchOf = ({ status }: LockedCronJob, job: string | undefined): Decided | undefined =>
  decisionsOf(status).findLast((one) => one.decision === "Launched" && one.job === job);

export const lastFailedRun = ({ status }: LockedCronJob): Decided | undefined =>
  decisionsOf(status).findLast((one) => one.outcome === "Failed" && isCountedEnd(one));

/** How the newest run that had a Job has ended. A failure that a person has confirmed is a success. */
export function lastResultOf({ owner, ledger }: Facts): LockedCronJobStatus["lastResult"] {
  const stored = owner.status ?? {};
  if (ledger === undefined) return stored.lastResult;
  const { lastSuccess = 0, lastFailure = 0, consecutiveFailures = 0 } = ledger;
  const endedAt = lastResult(ledger);
  const newest = ledger.decisions.findLast(isCountedEnd);
  if (newest?.outcome === "Stopped" && newest.at >= endedAt) return "Stopped";
  // The ledger has no time of the last stop, and later decisions push its entry out.
  const hasNewResult =
    newest !== undefined ||
    isNewerThan(lastSuccess, stored.lastSuccessfulTime) ||
    isNewerThan(lastFailure, stored.lastFailureTime);
  if (stored.lastResult === "Stopped" && !hasNewResult) return "Stopped";
  if (endedAt === 0) return undefined;
  // A confirmation leaves the ledger's last success alone, and its entry is pushed out like that of a stop.
  const isConfirmed = hasNewResult
    ? newest?.reason === Reason.Confirmed
    : stored.lastResult === "Succeeded";
  const hasFailed = consecutiveFailures > 0 || (lastFailure > lastSuccess && !isConfirmed);
  return hasFailed ? "Failed" : "Succeeded";
}

/** The longest of the last successful runs. Ten skipped times push all of them out of the ledger, so the status keeps it. */
export function usualRunSecondsOf(facts: Facts): number | undefined {
  const durations = countedRunsOf(facts).flatMap(({ outcome, seconds }) =>
    outcome === "Succeeded" ? (seconds ?? []) : [],
  );
  if (durations.length > 0) return Math.max(...durations);
  return facts.owner.status?.usualRunSeconds ?? usualBeforeTakeover(facts.owner);
}

/** By the scheduled Jobs that a CronJob has left. */
function usualBeforeTakeover(owner: LockedCronJob): number | undefined {
  const durations = (providerOf(owner)?.jobs ?? [])
    .filter((job) => job.outcome === "Complete" && !isCreatedByOthers(job))
    .map(({ startedAt, finishedAt = startedAt }) => Math.round((finishedAt - startedAt) / 1000));
  return durations.length === 0 ? undefined : Math.max(0, ...durations);
}

/** The usual time of a job without a successful run. */
export const DEFAULT_RUN_SECONDS = 1800;

/** A run that takes longer is not within its usual time, ms. */
export const slowAfterMs = (usualSeconds = DEFAULT_RUN_SECONDS): number =>
  (300 + 2 * usualSeconds) * 1000;

/** When a run started, also if its Job was deleted and its pods are left, ms; undefined while it has had no Job. */
export function startOf(
  { ledger, jobs }: Pick<Facts, "ledger" | "jobs">,
  run: Run,
): number | undefined {
  if (run.jobUID === undefined) return undefined;
  const job = jobs.find(({ uid }) => uid === run.jobUID);
  if (job !== undefined) return job.startedAt;
  const decisions = ledger?.decisions ?? [];
  const launch = decisions.findLast(
    ({ decision, tick }) => decision === "Launched" && tick === run.tick,
  );
  // The scheduled time of a backfill can be long ago. Its launch was before all decisions that are left, except a lost run.
  const oldest = decisions.find(({ decision }) => decision !== "Missed") ?? decisions[0];
  return launch?.at ?? ((run.manual?.kind ?? "trigger") === "trigger" ? run.tick : oldest?.at);
}

/**
 * When the newest run was missed that is still a problem; undefined when none is. A later start or success ends the problem,
 * but that of a lost run only after LOST_RUN_MS. A start of the same time ends it at once.
 */
export function missedAt(owner: LockedCronJob, now: number): number | undefined {
  const { lastScheduleTime, lastSuccessfulTime } = owner.status ?? {};
  const decisions = decisionsOf(owner.status);
  const missed = decisions.findLast((entry) => {
    const kind = entry.decision === "Missed" ? kindOfMiss(entry, owner.spec) : "wanted";
    if (kind === "wanted") return false;
    const [at, tick] = [Date.parse(entry.time), Date.parse(entry.scheduledTime)];
    if (hasStartedAgain(entry, decisions) || isClosed(owner, entry, decisions)) return false;
    if (kind === "lost" && now < at + LOST_RUN_MS) return true;
    // A later run is in another cluster.
    if (conditionOf(owner, ConditionType.Ready)?.reason === Reason.OtherCluster) return false;
    const outlastsResume = kind === "lost" || entry.reason === Reason.PausedTooLong;
    const isExpected =
      resumedAt(owner) < (outlastsResume ? Infinity : owner.status?.movedTimes ? at : tick);
    return isExpected && tick > parseTime(lastScheduleTime) && at > parseTime(lastSuccessfulTime);
  });
  return missed && Date.parse(missed.time);
}

/** The repair of an `@at` that had passed is a trigger, which has another time. */
const hasStartedAgain = (entry: DecisionRecord, all: readonly DecisionRecord[]): boolean =>
  all
    .slice(all.indexOf(entry))
    .some(
      (later) =>
        later.decision === "Launched" &&
        (later.scheduledTime === entry.scheduledTime || entry.reason === Reason.AlreadyPast),
    );

/** A person has confirmed or skipped the run. The entry of a range has only its last time. */
function isClosed(
  { status }: LockedCronJob,
  entry: DecisionRecord,
  all: readonly DecisionRecord[],
): boolean {
  const tick = parseTime(entry.scheduledTime);
  const isOffList = (): boolean =>
    status?.openTimes !== undefined && openAt(listOfStatus(status), tick) === undefined;
  return all
    .slice(all.indexOf(entry) + 1)
    .filter(isResolution)
    .map(({ scheduledTime }) => parseTime(scheduledTime))
    .some((last) => last === tick || (last > tick && isOffList()));
}

/** Whether each trouble of the job needs a person, even if the next run succeeds. */
export const alertsAtOnce = (owner: LockedCronJob): boolean =>
  owner.metadata.labels?.[SEVERITY_LABEL] !== undefined ||
  owner.spec.successDeadlineSeconds !== undefined ||
  needsEachTime(owner);

/** Whether nothing has made up for this end of a run: no later start of it, no word of a person, and no success. A job that alerts at once also keeps it for LOST_RUN_MS. */
export function isUnrepaired(
  owner: LockedCronJob,
  entry: DecisionRecord,
  all: readonly DecisionRecord[],
  now: number,
): boolean {
  const at = Date.parse(entry.time);
  const isRecent = alertsAtOnce(owner) && at > now - LOST_RUN_MS;
  return (
    (isRecent || at > parseTime(owner.status?.lastSuccessfulTime)) &&
    !all.some(({ job }) => job === triggeredJob(owner.metadata.name, entry.job ?? "")) &&
    !hasStartedAgain(entry, all) &&
    !isClosed(owner, entry, all)
  );
}

/** The newest failed run that may have done its work, while no person has decided, and nothing has made up for it. */
export function runInDoubt(owner: LockedCronJob, now: number): Decided | undefined {
  const { status } = owner;
  if (status?.decisions?.some(({ reason }) => reason === Reason.MayHaveFinished) !== true)
    return undefined;
  return decisionsOf(status).findLast(
    (entry, _, all) =>
      entry.reason === Reason.MayHaveFinished &&
      !confirmedJobs(owner).includes(entry.job ?? "") &&
      isUnrepaired(owner, entry, all, now),
  );
}

/** When it was created or last resumed. Earlier runs were not wanted. Infinity while it is suspended. */
export const resumedAt = (owner: LockedCronJob): number =>
  statusSince(owner, ConditionType.Suspended, "False") ?? Infinity;
