/** Which run of another job a time of a follower needs, by docs/reference/special-cases.md#dependent-jobs. */
import { allows } from "../judge/allows.ts";
import { STEP_MS } from "../judge/faults.ts";
import { isManual, isMiss, type Model } from "../judge/model.ts";
import type { Entry, Run } from "../judge/seen.ts";
import { isOfTrigger, isTrigger, jobNamed, type Case } from "./case.ts";

export const parentsOf = (history: Case, { rules }: Model): Model[] =>
  (rules.after ?? []).map(({ name }) => jobNamed(history, name));

/** The job that this one has its times from, through all steps. */
export const originOf = (history: Case, job: Model): Model =>
  job.rules.times === "after" ? originOf(history, parentsOf(history, job)[0]!) : job;

/** The lines of the history that are about this time. A line for several times names only the last one. */
export function linesOf(job: Model, time: number): Entry[] {
  const lines = job.entries.filter(
    (line) => job.rules.times === "manual" || !isOfTrigger(job, line),
  );
  const own = lines.filter((line) => line.time === time);
  const hasOwn = [...own, ...job.runs].some((one) => one.time === time && !isManual(one));
  const shared = lines.find((line) => line.time > time && line.count > 1);
  return hasOwn || shared === undefined ? own : [shared, ...own];
}

/** Of the times that its origin has missed together, a job inherits only the last one. */
export function inheritedAs(history: Case, job: Model, time: number): number {
  const origin = originOf(history, job);
  return origin === job ? time : (linesOf(origin, time)[0]?.time ?? time);
}

/** Its origin was deleted before `at`, and the unrecorded result of this time with it. So the job has no such time to inherit. */
export function isLostWithOrigin(history: Case, job: Model, time: number, at: number): boolean {
  const origin = originOf(history, job);
  const hasIt = (one: Run | Entry): boolean => one.time === time;
  if (origin === job || [...origin.entries, ...job.entries, ...job.runs].some(hasIt)) return false;
  const { sentAt = Infinity } = origin.runs.find(hasIt) ?? {};
  const { gaps = [] } = origin;
  return gaps.some(({ from }) => sentAt <= from && from <= at) && allows("deletedResults");
}

/** The job has left the time out on purpose: by its concurrencyPolicy or catchUp, an edit, a suspension, or because it inherits that. */
export const isDeliberate = (line: Entry): boolean =>
  ["Replaced", "UpstreamSkipped"].includes(line.reason) ||
  (isMiss(line) &&
    !isManual(line) &&
    ["JobAlreadyActive", "Superseded", "ScheduleChanged", "Suspended"].includes(line.reason));

/** From when the time is left out for good; Infinity if it is not, or a person has asked for it again. */
export function leftOutAt(job: Model, time: number): number {
  const lines = linesOf(job, time);
  const isAskedFor = job.requests.some(({ runs }) => runs.some((run) => run.time === time));
  return lines.length > 0 && lines.every(isDeliberate) && !isAskedFor ? lines[0]!.at : Infinity;
}

/** Both jobs have their times from triggers, and from different ones. */
export const isInRounds = (history: Case, job: Model, parent: Model): boolean =>
  job.rules.times === "after" && originOf(history, job) !== originOf(history, parent);

const triggeredRuns = ({ runs }: Model): Run[] =>
  runs.filter(isTrigger).sort((one, other) => one.time - other.time);

/** The time of the other parent's run that has the same number as the first parent's run of `time`. */
export function partnerTime(first: Model, other: Model, time: number): number {
  const round = triggeredRuns(first).findIndex((run) => run.time === time);
  return triggeredRuns(other)[round]?.time ?? NaN;
}

/** Each round has one trigger of each parent at about the same moment, and each of them succeeds without a delay. */
export function hasEvenRounds(history: Case, job: Model): boolean {
  const parents = parentsOf(history, job);
  const askedAt = ({ requests }: Model): number[] =>
    requests.filter(({ kind }) => kind === "trigger").map(({ at }) => at);
  const rounds = askedAt(parents[0]!);
  const isEven = (parent: Model): boolean =>
    askedAt(parent).length === rounds.length &&
    askedAt(parent).every((at, round) => Math.abs(at - rounds[round]!) <= STEP_MS) &&
    parent.entries.every(({ outcome }) => outcome === "Succeeded");
  return history.excuses.length + job.holds.length === 0 && parents.every(isEven);
}
