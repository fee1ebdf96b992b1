/** Which run of a job needs a person, and which runs of other jobs have kept it from starting. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Action, Cause } from "../../client/advice/actions.ts";
import { foldTries } from "../../client/facts/tries.ts";
import { countsForFollowers } from "../../domain/after/results.ts";
import { endOf, isLostInRestore } from "../../domain/ledger/lines.ts";
import { isBroken, isResultOfTime, type Run } from "./run.ts";
import { writtenTimes } from "../../client/facts/schedule.ts";
import { beginAmong } from "../../client/periods/begins.ts";

export interface JobRuns {
  readonly object: LockedCronJob;
  readonly runs: readonly Run[];
}

/** Finds a job of the same namespace. */
export type JobNamed = (name: string) => JobRuns | undefined;

export interface Failure extends JobRuns {
  readonly run: Run;
  /** A try or a repetition of it that waits or is active. */
  readonly next: Run | undefined;
}

export interface Failures {
  readonly own: Failure;
  /** Where the pipeline broke. The jobs between those and this one are left out. */
  readonly upstream: readonly Failure[];
}

/** @param problems of the job, in their order */
export function failuresOf(
  job: JobRuns,
  problems: readonly Cause[],
  jobNamed: JobNamed,
): Failures | undefined {
  const { runs } = job;
  const named = problems.flatMap(
    ({ job: name, tick }) =>
      runs.findLast((run) => (name === undefined ? run.tick === tick : run.job === name)) ?? [],
  );
  // A failure that spec.retry may still repair is no problem yet, and nor is a stop.
  const newest = runs
    .filter(isResult)
    .toSorted((a, b) => endOf(a) - endOf(b))
    .slice(-1);
  const waiting = runs.filter((run) => run.state === "Waiting" && lacksUpstream(run));
  for (const run of [...waiting, ...named, ...newest]) {
    const own = failureOf(job, run);
    if (own === undefined) continue;
    const upstream = upstreamFailures(own, jobNamed, new Map());
    if (own.run.state !== "Waiting" || upstream.length > 0) return { own, upstream };
  }
  return undefined;
}

const lacksUpstream = ({ reason }: Run): boolean =>
  reason === Reason.UpstreamFailed || reason === Reason.UpstreamPending;

/** Such a run supersedes an earlier failure. In a fleet, the cluster of the newest run shows its result. */
function isResult(run: Run): boolean {
  const { state, reason } = run;
  if (reason === Reason.OtherCluster) return true;
  if (state === "Missed") return lacksUpstream(run);
  return ["Succeeded", "Failed", "Stopped"].includes(state) && reason !== Reason.Replaced;
}

const isOpen = ({ state }: Run): boolean => state === "Running" || state === "Waiting";

/** All runs of one scheduled time do the same work. A trigger has its own. */
const workOf = (run: Run): string | number | undefined =>
  run.manual === "trigger" ? (run.try?.first ?? run.job) : run.tick;

/** The run that has done the work of a broken one since, or is about to. */
export function repairOf(runs: readonly Run[], run: Run): Run | undefined {
  if (!isBroken(run)) return undefined;
  const last = runs.findLast((one) => workOf(one) === workOf(run) && one.state !== "Skipped");
  // A retry may take the place of a try that waits.
  const isWaitingTry = last?.state === "Waiting" && last.try !== undefined;
  return last && (last.state === "Succeeded" || (isOpen(last) && !isWaitingTry)) ? last : undefined;
}

/** The newest result of this run's work, or its wait for another job; undefined if nothing is wrong with it. */
function failureOf(job: JobRuns, given: Run): Failure | undefined {
  const same = job.runs.filter((one) => workOf(one) === workOf(given));
  const next = same.findLast(isOpen);
  if (next !== undefined && lacksUpstream(next)) return { ...job, run: next, next: undefined };
  const ended = same.filter((one) => !isOpen(one) && one.state !== "Skipped");
  const run = foldTries(ended, ({ state }) => state).at(-1)?.run;
  if (run === undefined || isLostInRestore(run.reason)) return undefined;
  return isBroken(run) ? { ...job, run, next } : undefined;
}

/** @param seen what was found for each job. Several paths may lead to one, or a cycle. */
function upstreamFailures(
  { object, runs, run }: Failure,
  jobNamed: JobNamed,
  seen: Map<string, Failure[]>,
): Failure[] {
  if (!lacksUpstream(run)) return [];
  const times = runs.filter(({ manual }) => manual !== "trigger").map(({ tick }) => tick);
  const previous = beginAmong(times, writtenTimes(object), run.tick);
  const all = (object.spec.after ?? []).flatMap(({ name, require }) => {
    const known = seen.get(name);
    if (known !== undefined) return known;
    seen.set(name, []);
    const job = jobNamed(name);
    const after = require === "All" ? (previous ?? -Infinity) : undefined;
    const failure = job && neededFailure(job, run.tick, after);
    if (failure === undefined) return [];
    const earlier = upstreamFailures(failure, jobNamed, seen);
    const found = earlier.length > 0 || failure.run.state === "Waiting" ? earlier : [failure];
    seen.set(name, found);
    return found;
  });
  return [...new Set(all)];
}

/** Of the job's latest time up to `last`. With `after`, the first failure since then, as in the status and the grid. */
function neededFailure(job: JobRuns, last: number, after: number | undefined): Failure | undefined {
  const runs = job.runs.filter(
    ({ tick, manual }) => tick <= last && countsForFollowers(job.object, manual === "trigger"),
  );
  const needed = after === undefined ? runs.slice(-1) : runs.filter(({ tick }) => tick > after);
  return needed
    .filter(({ state }) => state !== "Succeeded")
    .map((run) => failureOf(job, run))
    .find((failure) => failure !== undefined);
}

/** The view of these failures has this link or button, or a better one. */
export function isCovered({ own, upstream }: Failures, action: Action): boolean {
  const { verb, name, job, tick, words } = action;
  if (words !== undefined && (verb !== "retry" || tick === undefined)) return false;
  if (name !== undefined)
    return lacksUpstream(own.run) && (upstream.length > 0 || verb === "retry");
  if (verb === "trigger") return own.run.manual === "trigger";
  const meant = own.runs.findLast((run) =>
    job === undefined ? run.tick === tick : run.job === job,
  );
  return (
    (verb === "logs" || verb === "retry") &&
    meant !== undefined &&
    workOf(meant) === workOf(own.run)
  );
}

/** One for each scheduled time and each trigger, so a failure that was retried with success is not red any more. */
export function newestResults(runs: readonly Run[]): Run[] {
  const folded = foldTries(runs.filter(isResultOfTime), ({ state }) => state);
  return [...new Map(folded.map(({ run }) => [workOf(run), run])).values()];
}
