/** What must never happen, whatever fails. */
import { NOTICE_MS } from "../judge/faults.ts";
import type { Model } from "../judge/model.ts";
import { clock, overAt, type Run, type Violation } from "../judge/seen.ts";
import { countedRuns, isTrigger, isTry, jobNamed, sureTimes, tryOf, type Case } from "./case.ts";

/** The numbers that the jobs give the semaphore at the start. */
const numbersOf = (users: Model[], name: string): number[] =>
  users.flatMap(({ rules }) => rules.semaphores!.find((one) => one.name === name)!.slots);

export const usersOf = ({ jobs }: Case, name: string): Model[] =>
  jobs.filter(({ rules }) => rules.semaphores?.some((one) => one.name === name));

/** The least and the most slots that a replica may count at this moment. */
export function slotsAt(c: Case, name: string, at: number): { least: number; most: number } {
  const users = usersOf(c, name);
  const numbers = numbersOf(users, name);
  const edits = users.flatMap(({ slotEdits = [] }) => slotEdits).filter((edit) => edit.at <= at);
  // The job with the smallest number may be away, or not be known yet.
  const isSmallestAway =
    users.some(({ gaps = [] }) => gaps.length > 0) || c.excuses.some(({ from }) => from <= at);
  const first = isSmallestAway ? numbers : [Math.min(...numbers)];
  const all = [...first, ...edits.map(({ slots }) => slots)];
  const [edit] = edits;
  const isSettled = edit !== undefined && edit.at + NOTICE_MS < at && !isSmallestAway;
  return isSettled
    ? { least: edit.slots, most: edit.slots }
    : { least: Math.min(...all), most: Math.max(...all) };
}

export const semaphoresIn = ({ jobs }: Case): string[] => [
  ...new Set(jobs.flatMap(({ rules }) => rules.semaphores?.map(({ name }) => name) ?? [])),
];

export function* neverMoreThanSlots(c: Case): Iterable<Violation> {
  for (const name of semaphoresIn(c)) {
    const users = usersOf(c, name);
    const runs = users.flatMap((job) => job.runs);
    for (const run of runs.filter(({ podAt }) => podAt < Infinity)) {
      const live = runs.filter(
        ({ podAt, podOverAt }) => podAt <= run.podAt && run.podAt < podOverAt,
      );
      // A run that got its slot before an edit keeps it. After a crash, its Job comes some seconds later.
      const claimedAt =
        users.flatMap(({ claims }) => claims).findLast(({ job }) => job === run.job)?.from ?? 0;
      const hasCrash = c.seen.faults.some(({ from }) => from <= run.sentAt);
      const most = Math.max(
        ...[run.sentAt, run.podAt, ...(hasCrash ? [claimedAt] : [])].map(
          (at) => slotsAt(c, name, at).most,
        ),
      );
      const text = `${live.map(({ job }) => job).join(", ")} hold ${name}, which has ${most} slots`;
      if (live.length > most) yield { kind: "more runs than slots", at: run.podAt, text };
    }
  }
}

export function* onlyAllowedTries(c: Case, job: Model): Iterable<Violation> {
  for (const run of job.runs.filter(isTry)) {
    const why = whyNoTry(c, job, run);
    if (why !== undefined) yield { kind: `a try starts ${why}`, at: run.createdAt, text: run.job };
  }
}

/** "A Job in the snapshot: Kubernetes may start its pods again." Then its first end is not its only one. */
const isRestored = ({ restoredAt }: Case, { createdAt }: Run): boolean => createdAt < restoredAt;

function whyNoTry(c: Case, job: Model, run: Run): string | undefined {
  const { first, n } = tryOf(job, run);
  const { limit = 0, delaySeconds = 0 } = job.rules.retry ?? {};
  if (n > limit + 1) return "beyond the limit";
  const before = job.runs.find(
    (one) => tryOf(job, one).first === first && tryOf(job, one).n === n - 1,
  );
  if (before === undefined) return "without a failure";
  if (!isRestored(c, before) || before.programFailed !== true) {
    if (before.outcome !== "Failed") return "without a failure";
    if (before.deletedAt < before.endedAt) return "after a stop";
  }
  if (run.sentAt < overAt(before)) return "beside the try before it";
  // The end of a Job has whole seconds.
  if (run.sentAt < before.endedAt + 1000 * delaySeconds * 2 ** (n - 2) - 1000) return "early";
  if (run.time !== before.time) return "with another scheduled time";
  if (run.token! <= before.token!) return "with a token that does not rise";
  const isRepaired = job.runs.some(
    (one) =>
      one.time === run.time &&
      !isTrigger(one) &&
      one.outcome === "Succeeded" &&
      one.createdAt > before.endedAt &&
      one.endedAt < run.sentAt - NOTICE_MS &&
      isClaimedAfter(job, run, one),
  );
  return isRepaired ? "after a success" : undefined;
}

const isClaimedAfter = ({ claims }: Model, run: Run, other: Run): boolean =>
  (claims.findLast(({ job }) => job === run.job)?.from ?? 0) > other.createdAt;

function succeededAt(c: Case, run: Run): number {
  if (run.outcome === "Succeeded") return run.endedAt;
  return (isRestored(c, run) ? run.programSucceededAt : undefined) ?? Infinity;
}

export function* onlyAfterSuccess(c: Case, job: Model): Iterable<Violation> {
  for (const run of job.runs.filter((one) => !isTry(one) && !isTrigger(one))) {
    for (const { name } of job.rules.after ?? []) {
      const other = jobNamed(c, name);
      const isNeeded = (time: number): boolean =>
        job.rules.times === "after"
          ? time === run.time
          : time <= run.time &&
            !sureTimes(other).some((later) => time < later && later <= run.time);
      const hasSucceeded = c.jobs
        .filter((one) => one.name === name)
        .flatMap(countedRuns)
        .some((one) => succeededAt(c, one) <= run.sentAt && isNeeded(one.time));
      const text = `${run.job} for ${clock(run.time)} does not wait for ${name}`;
      if (!hasSucceeded) yield { kind: "starts without a success", at: run.createdAt, text };
    }
  }
}

export function* onlyOwnTimes(job: Model): Iterable<Violation> {
  const scheduled = job.runs.filter(({ request }) => request === undefined);
  const most = { manual: 0, at: 1, after: Infinity }[job.rules.times ?? "after"];
  if (scheduled.length > most)
    yield {
      kind: "starts at no time of its schedule",
      at: scheduled[most]!.createdAt,
      text: job.name,
    };
}
