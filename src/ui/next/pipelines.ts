/** A step of a pipeline starts when the jobs in its spec.after have ended. All times are in ms. */
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import { objectKey } from "../../kube/resources.ts";
import type { Bar, Due } from "./bars.ts";

/** The bars of each job in spec.after. undefined: the job is in no pipeline. */
export type Upstreams = readonly (readonly Bar[])[] | undefined;

const keysBefore = ({ metadata, spec }: LockedCronJob): string[] =>
  upstreamNames(spec).map((name) => keyOf(metadata.namespace, name));

/** @returns what plans a job once, after the jobs that it waits for */
export function inOrder<Plan extends { readonly bars: readonly Bar[] }>(
  objects: readonly LockedCronJob[],
  plan: (object: LockedCronJob, upstreams: Upstreams) => Plan,
): (object: LockedCronJob) => Plan {
  const byKey = new Map(objects.map((object) => [objectKey(object), object]));
  const awaited = new Set(objects.flatMap(keysBefore));
  const plans = new Map<string, Plan>();
  // A step that closes a cycle does not count.
  const begun = new Set<string>();
  return function planned(object: LockedCronJob): Plan {
    const key = objectKey(object);
    const known = plans.get(key);
    if (known !== undefined) return known;
    begun.add(key);
    const upstreams = keysBefore(object)
      .filter((other) => plans.has(other) || !begun.has(other))
      .flatMap((other) => byKey.get(other) ?? [])
      .map((other) => planned(other).bars);
    const made = plan(object, upstreams.length > 0 || awaited.has(key) ? upstreams : undefined);
    plans.set(key, made);
    return made;
  };
}

/** The load counts a run of unknown length for one second. */
const SHORTEST = 1_000;

/** Moves each run behind the latest run of each upstream. Runs that are only counted stay where they are. */
export function behind(dues: readonly Due[], upstreams: Upstreams = []): readonly Due[] {
  return upstreams.reduce((moved: readonly Due[], bars) => {
    let latest = -1;
    return moved.map((due) => {
      while ((bars[latest + 1]?.time ?? Infinity) <= due.time) latest++;
      const bar = bars[latest];
      if (bar === undefined || bar.runs > bar.atOnce || due.runs > 1) return due;
      const start = Math.max(due.from, bar.to, bar.from + SHORTEST);
      return { ...due, from: start, to: start };
    });
  }, dues);
}
