/** What the rules of docs/run-policies.md need to know of a history. */
import { covers, excusesOf, joined, type Span } from "../judge/faults.ts";
import { has, isManual, modelOf, type Due, type Model } from "../judge/model.ts";
import { activeSpan, type Entry, type Run, type Seen } from "../judge/seen.ts";
import { withSuccessors } from "../judge/successors.ts";
import { BEGIN } from "../world/time.ts";

export interface Case {
  seen: Seen;
  jobs: Model[];
  /** Faults with the time to recover, and the gaps of all jobs: one job waits for another. */
  excuses: Span[];
  /** The end of the last restore; 0 without one. Progress is judged only after it. */
  restoredAt: number;
}

export function caseOf(all: Seen): Case {
  const seen = { ...all, subjects: withSuccessors(all) };
  const jobs = seen.subjects.map((subject) => modelOf(seen, subject));
  const excuses = joined([...excusesOf(seen.faults), ...jobs.flatMap(({ gaps = [] }) => gaps)]);
  const restoredAt = Math.max(
    0,
    ...seen.faults.filter(({ kind }) => kind === "restore").map(({ to }) => to),
  );
  return { seen, jobs, excuses, restoredAt };
}

export const jobNamed = ({ jobs }: Case, name: string): Model =>
  jobs.findLast((job) => job.name === name)!;

/** "The Jobs of further tries are called report-r…." */
export const isTry = ({ job }: Run | Entry): boolean => /-r[0-9a-z]{9}$/.test(job);
export const isTrigger = ({ job }: Run | Entry): boolean => /-m[0-9a-z]{9}$/.test(job);
export const isScheduled = ({ request }: Run): boolean => request === undefined;

/** The name of the first Job of a run, and the number of this try. */
export function tryOf({ name }: Model, run: Run): { first: string; n: number } {
  const [, first, n] = /^(.*)-(\d+)$/.exec(isTry(run) ? run.request! : "") ?? [];
  return first === undefined
    ? { first: run.job, n: 1 }
    : { first: `${name}-${first}`, n: Number(n) };
}

/** A trigger, or a try of one. It does not do the work of a scheduled time, also if it has the same second. */
export const isOfTrigger = (job: Model, one: Run | Entry): boolean =>
  isTrigger(one) ||
  (isTry(one) && job.runs.some((run) => run.job === one.job && run.request!.startsWith("m")));

export const limitOf = ({ rules }: Model): number =>
  rules.maxActive ?? (rules.policy === "Allow" ? Infinity : 1);

/** The runs that count for the jobs after it. */
export const countedRuns = (job: Model): Run[] =>
  job.runs.filter((run) => job.rules.times === "manual" || !isOfTrigger(job, run));

/** The schedule had this time when it came. */
const wasInSchedule = ({ versions }: Model, time: number): boolean =>
  has(versions.findLast(({ from }) => from < time) ?? versions[0]!, time);

/**
 * The times of the job's own schedule, also those that an edit or a deletion leaves in doubt. One that an edit has removed before it
 * came counts only if the operator has decided it all the same.
 */
export function ownTimes(job: Model): Due[] {
  const { times } = job.rules;
  if (times === "after" || times === "manual") return [];
  const once = BEGIN + job.specs[0]!.every * 1000;
  const isDecided = (time: number): boolean =>
    [...job.runs, ...job.entries].some((one) => one.time === time && !isManual(one));
  return job.times.filter(
    ({ isSure, doubt, time }) =>
      (isSure || (doubt !== undefined && (wasInSchedule(job, time) || isDecided(time)))) &&
      (times !== "at" || time === once),
  );
}

/** The scheduled times that the job has for sure. Those of a job without a schedule depend on results. */
export const sureTimes = (job: Model): number[] =>
  ownTimes(job)
    .filter(({ isSure }) => isSure)
    .filter(({ time }) => job.versions.every((spec) => spec.to <= time || has(spec, time)))
    .map(({ time }) => time);

/** A person has deleted it or its Ledger, which loses tries and some results. */
export const hasLostRecords = ({ gaps = [], ledgerDeletions = [] }: Model): boolean =>
  gaps.length + ledgerDeletions.length > 0;

/** The operator warned of a restore after `from`, and before `to`. Until then it took the restored objects for current. */
export const noticesRestore = (c: Case, job: Model, from: number, to: number): boolean =>
  c.restoredAt > 0 &&
  job.warnings.some(({ reason, at }) => reason === "Restored" && from < at && at < to);

/** "A Job in the snapshot: Kubernetes may start its pods again." Then its first end is not its only one. */
export const isRestored = ({ restoredAt }: Case, { createdAt }: Run): boolean =>
  createdAt < restoredAt;

/** When the job could claim nothing: a fault, a pause, or its own runs and claims. */
export function busySpans(c: Case, job: Model): Span[] {
  const own = [...job.runs.map(activeSpan), ...job.claims];
  const moments = own.flatMap(({ from, to }) => [from, to]).sort((a, b) => a - b);
  const full = moments.flatMap((from, i) =>
    own.filter((span) => covers([span], from)).length >= limitOf(job)
      ? [{ from, to: moments[i + 1] ?? Infinity }]
      : [],
  );
  return [...c.excuses, ...job.pauses, ...job.holds, ...full].filter(({ from, to }) => from < to);
}
