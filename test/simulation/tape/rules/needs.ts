/** What a run of a dependent job needs of one upstream job, and how far that job is with it. It reads only that job's tape. Pure. */
import type { TriggeredRun } from "../../../../src/domain/after/rounds.ts";
import { overlaps, without, type TimeSpan } from "../../../../src/domain/formats/span.ts";
import { passes } from "./cell.ts";
import { hasOwnRun, lastPeriod, periodAt, periodsIn, type Period } from "./periods.ts";
import type { Tape } from "./tape.ts";

export interface Upstream {
  /** With the times that are due. */
  tape: Tape;
  /** What its runs, its waiting tries and its open requests have still to do. */
  busy: readonly TimeSpan[];
  /** What the dependent job's request was to repeat here, and has not. */
  unrepeated: readonly TimeSpan[];
  needs: "SameTime" | "Latest" | "All";
}

export interface Progress {
  is: "succeeded" | "pending" | "failed" | "skipped" | "absent";
  /** The upstream job's time. */
  time: number;
  /** The wait for a repair counts from here. */
  endedAt: number;
}

function standingOf({ busy, unrepeated, needs }: Upstream, period: Period): Progress["is"] {
  const { cell, isPassedOn } = period;
  if (busy.some((span) => overlaps(span, period) && (!isPassedOn || span.to === period.to)))
    return "pending";
  if (isPassedOn && cell.word !== "Confirmed") return "skipped";
  if (cell.lacks === "Due") return "pending";
  if (cell.lacks === "Early") return "absent";
  if (cell.word === "Skipped" || cell.lacks === "LeftOut") return "skipped";
  if (cell.lacks === "Late" && needs !== "SameTime") return "skipped";
  const isOld = unrepeated.some((span) => overlaps(span, period));
  return cell.lacks === undefined && !isOld ? "succeeded" : "failed";
}

const progressAt = (upstream: Upstream, period: Period): Progress => ({
  is: standingOf(upstream, period),
  time: period.to,
  endedAt: period.stamp?.endedAt ?? period.to,
});

/** @param run the span of the dependent job's run. With other times, it ends at the newest instant that the run may need */
export function progressOf(upstream: Upstream, run: TimeSpan): Progress {
  const { tape, needs } = upstream;
  const lacking = (is: Progress["is"]): Progress => ({ is, time: run.to, endedAt: run.to });
  if (needs === "SameTime") {
    const period = periodAt(tape, run.to);
    return period === undefined ? lacking("pending") : progressAt(upstream, period);
  }
  // With `All`, January's run also needs the days before the upstream job's first one.
  const [early] = tape.stretches;
  if (needs === "All" && early !== undefined && early.to > run.from && !passes(early.cell))
    return lacking("absent");
  const obstacles = periodsIn(tape, run)
    .filter((period) => hasOwnRun(period) && period.to <= run.to && isRequired(upstream, period))
    .map((period) => progressAt(upstream, period))
    .filter(({ is }) => is !== "succeeded")
    .toArray();
  const lost = obstacles.find(({ is }) => is !== "pending");
  if (lost !== undefined) return { ...lost, is: "failed" };
  if (obstacles[0] !== undefined) return obstacles[0];
  const latest = lastPeriod(tape, run.to, (one) => needs !== "All" || isRequired(upstream, one));
  if (latest === undefined) return lacking("absent");
  // If `Forbid` has dropped the load of 12:00, a daily job at 12:30 starts after the load of 13:00.
  const counts = periodsIn(tape, { from: latest.from, to: Infinity })
    .map((period) => progressAt(upstream, period))
    .find(({ is }) => is !== "skipped");
  return counts ?? lacking("pending");
}

/** `All` needs each time that no person has skipped, and any job needs those that its own request repeats. */
const isRequired = ({ needs, unrepeated }: Upstream, period: Period): boolean =>
  needs === "All"
    ? hasOwnRun(period) && period.cell.word !== "Skipped"
    : unrepeated.some((span) => overlaps(span, period));

/** The runs of a job without a schedule, which after/rounds.ts pairs with those of another one. */
export const triggeredRuns = (upstream: Upstream, since: number): TriggeredRun[] =>
  periodsIn(upstream.tape, { from: since - 1, to: Infinity })
    .filter(hasOwnRun)
    .map((period) => progressAt(upstream, period))
    .filter(({ is }) => is !== "skipped")
    .map(({ is, time, endedAt }) => ({
      tick: time,
      endedAt: is === "pending" ? Infinity : endedAt,
      hasFailed: is === "failed",
    }))
    .toArray();

/** Whether the run has used one of these periods. If a request replaces such a result and leaves the run out, that run is outdated. */
export function restsOn(
  { tape, needs }: Upstream,
  run: TimeSpan,
  spans: readonly TimeSpan[],
): boolean {
  const latest = needs === "SameTime" ? undefined : lastPeriod(tape, run.to);
  return spans.some(({ to }) => to === latest?.to || (run.from < to && to <= run.to));
}

/** Of the periods that a request has asked the upstream job for, those whose old result no longer counts. */
export const replacedIn = (upstream: Upstream, asked: readonly TimeSpan[]): TimeSpan[] =>
  asked.filter(
    (span) =>
      without(span, upstream.unrepeated).length > 0 ||
      upstream.busy.some((one) => overlaps(one, span)) ||
      periodAt(upstream.tape, span.to)?.cell.lacks !== undefined,
  );
