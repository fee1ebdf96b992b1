/** What must never happen, whatever fails. */
import type { Model } from "../judge/model.ts";
import { clock, type Run, type Violation } from "../judge/seen.ts";
import {
  countedRuns,
  isRestored,
  isTrigger,
  isTry,
  jobNamed,
  sureTimes,
  type Case,
} from "./case.ts";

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
