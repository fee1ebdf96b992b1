/** What must never happen, whatever fails. */
import type { Model } from "../judge/model.ts";
import { clock, type Run, type Violation } from "../judge/seen.ts";
import {
  countedRuns,
  isRestored,
  isTrigger,
  isTry,
  isScheduled,
  sureTimes,
  type Case,
} from "./case.ts";
import {
  hasEvenRounds,
  inheritedAs,
  isDeliberate,
  isInRounds,
  isLostWithOrigin,
  linesOf,
  originOf,
  parentsOf,
  partnerTime,
} from "./needs.ts";

/** Whether a success of the parent at `time` lets this run start. */
function isNeeded(history: Case, job: Model, parent: Model, run: Run, time: number): boolean {
  if (isInRounds(history, job, parent))
    return time === partnerTime(parentsOf(history, job)[0]!, parent, run.time);
  if (job.rules.times === "after") return time === run.time;
  const times = sureTimes(originOf(history, parent));
  if (time <= run.time) return !times.some((later) => time < later && later <= run.time);
  // A later success replaces times that were left out. The latest time may be one that an edit leaves in doubt.
  const leftOut = parent.entries.filter((line) => isDeliberate(line) && !isTrigger(line));
  const known = [...times, ...leftOut.map((line) => line.time)];
  const latest = Math.max(...known.filter((one) => one <= run.time));
  const between = times.filter(
    (one) => latest < one && one < time && !isLostWithOrigin(history, parent, one, run.sentAt),
  );
  return [latest, ...between].every((one) =>
    linesOf(parent, inheritedAs(history, parent, one)).some(
      (line) => isDeliberate(line) && line.at <= run.sentAt,
    ),
  );
}

export function* onlyAfterSuccess(c: Case, job: Model): Iterable<Violation> {
  for (const run of job.runs.filter((one) => !isTry(one) && !isTrigger(one))) {
    for (const parent of parentsOf(c, job)) {
      const hasSucceeded = (one: Run): boolean =>
        one.outcome === "Succeeded" && one.endedAt <= run.sentAt;
      const needed = countedRuns(parent).filter(({ time }) => isNeeded(c, job, parent, run, time));
      if (needed.some(hasSucceeded)) continue;
      const hasSecondEnd = needed.some(
        (one) => isRestored(c, one) && (one.programSucceededAt ?? Infinity) <= run.sentAt,
      );
      // However the runs are paired, each success counts for one round.
      const rounds = job.runs.filter((one) => isScheduled(one) && one.sentAt <= run.sentAt);
      const hasOtherPartner =
        isInRounds(c, job, parent) &&
        !hasEvenRounds(c, job) &&
        rounds.length <= parent.runs.filter(hasSucceeded).length;
      yield {
        kind: "starts without a success",
        at: run.createdAt,
        text: `${run.job} for ${clock(run.time)} does not wait for ${parent.name}`,
        exemption: hasSecondEnd ? "restoredSuccess" : hasOtherPartner ? "unevenRounds" : undefined,
      };
    }
  }
}

export function* onlyOwnTimes(job: Model): Iterable<Violation> {
  const scheduled = job.runs.filter(({ request }) => request === undefined);
  // A follower would have one run for both.
  const triggered = job.rules.times === "manual" ? job.runs.filter(isTrigger) : [];
  for (const run of triggered) {
    if (triggered.find(({ time }) => time === run.time)!.job !== run.job)
      yield { kind: "two triggers share a time", at: run.createdAt, text: run.job };
  }
  const most = { manual: 0, at: 1, after: Infinity }[job.rules.times ?? "after"];
  if (scheduled.length > most)
    yield {
      kind: "starts at no time of its schedule",
      at: scheduled[most]!.createdAt,
      text: job.name,
    };
}
