/** Where a new pause moves the deadlines of successDeadlineSeconds, for the command and its dialog. See domain/status/paused-start.ts. */
import type { LockedCronJob } from "../../api/types.ts";
import { downstreamOf, upstreamNames } from "../../domain/after/graph.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";
import { suspensionOf, type JobPause } from "../../domain/suspend/suspension.ts";
import { knownTimes, type SeenNamed } from "../facts/coming-times.ts";
import { shownJobTime } from "../time/local.ts";
import type { KnownJob } from "./job.ts";
import { isTooLate } from "./resume.ts";

/**
 * @param job as if it had the pause already
 * @param neighbors the jobs of its namespace
 */
export function deadlineSentences(
  job: KnownJob,
  pause: JobPause,
  neighbors: readonly LockedCronJob[],
): string[] {
  const { object, ledger, schedule, now } = job;
  const begin = Math.max(pause.from, now);
  const { until: end = Infinity } = suspensionOf(object, begin, ledger) ?? {};
  if (end === Infinity) return [];
  const before = schedule.lastDue(job.from, begin - 1) ?? job.from;
  const [first, last] = [schedule.next(before), schedule.lastDue(before, end - 1)];
  if (first === null || last === null) return [];
  const { spec, metadata } = object;
  if (spec.onResume === "FromNow" || catchUpOf(spec) === "None" || isTooLate(job, last, end))
    return [];
  const held = [[object, first] as const, ...heldAfter(job, first, end, neighbors)];
  return held.flatMap(([one, tick]) => {
    const { successDeadlineSeconds: seconds } = one.spec;
    if (seconds === undefined) return [];
    const run = `the run of ${shownJobTime(one, tick)}`;
    const whose = one.metadata.name === metadata.name ? run : `${run} in ${one.metadata.name}`;
    return `The deadline of ${whose} moves to ${shownJobTime(one, end + 1000 * seconds)}.`;
  });
}

/** The jobs that wait for the run of `first`, through all steps, each with its first run that does so before `end`. */
function heldAfter(
  { object, now }: KnownJob,
  first: number,
  end: number,
  neighbors: readonly LockedCronJob[],
): (readonly [LockedCronJob, number])[] {
  const all = new Map(neighbors.map((one) => [one.metadata.name, one]));
  const named: SeenNamed = (name) => {
    const found = all.get(name);
    return found && { object: found };
  };
  const specs = new Map([...all].map(([name, { spec }]) => [name, spec]));
  const ticks = new Map([[object.metadata.name, first]]);
  return downstreamOf(object.metadata.name, specs).flatMap((name) => {
    const seen = named(name);
    const from = Math.min(...upstreamNames(specs.get(name)).map((one) => ticks.get(one) ?? end));
    if (seen === undefined || from >= end) return [];
    const { written } = knownTimes(seen, now, named);
    const tick = written.intervalSeconds === null ? written.next(from - 1) : from;
    if (tick === null || tick >= end) return [];
    ticks.set(name, tick);
    return [[seen.object, tick] as const];
  });
}
