/** The jobs before and after one job, in columns, and their runs for one scheduled time. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { graphTrouble, upstreamNames, originOf, type SpecOf } from "../../domain/after/graph.ts";
import { countsForFollowers } from "../../domain/after/results.ts";
import { isResultOfTime } from "../runs/run.ts";
import type { Run } from "../runs/runs.ts";

export interface Node {
  readonly name: string;
  /** undefined: spec.after names it, and it does not exist. */
  readonly object: LockedCronJob | undefined;
  readonly column: number;
  readonly row: number;
  /** Which of its runs belongs to a time of the job in the middle. */
  readonly match: "same" | "before" | "after";
  /** By `require: All`, a time of the job in the middle needs each of its runs in that period. */
  readonly isAllNeeded: boolean;
}

export interface Pipeline {
  readonly nodes: readonly Node[];
  readonly edges: readonly (readonly [from: Node, to: Node])[];
  /** So many jobs are left out. */
  readonly more: number;
}

/** Each one reads its History. */
const MOST_NODES = 40;

/** @param all of its namespace, by name */
export function pipelineOf(own: string, all: ReadonlyMap<string, LockedCronJob>): Pipeline {
  const specOf: SpecOf = (name) => all.get(name)?.spec;
  const before = (name: string): string[] => upstreamNames(specOf(name));
  const followers = Map.groupBy(
    [...all.keys()].toSorted().flatMap((name) => before(name).map((first) => ({ first, name }))),
    ({ first }) => first,
  );
  const earlier = reached(own, before);
  const later = reached(own, (name) => followers.get(name)?.map((one) => one.name) ?? []);
  const related = [...new Set([...earlier, ...later])];
  const names = related.slice(0, MOST_NODES);
  const columns = columnsOf(names, before);
  const originIn = (name: string): string =>
    graphTrouble(name, specOf) ? name : originOf(name, specOf);
  const origin = originIn(own);
  const allNeeded = new Set(
    [...earlier]
      .flatMap((name) => specOf(name)?.after ?? [])
      .flatMap(({ name, require }) => (require === "All" ? originIn(name) : [])),
  );
  const nodes = names.map((name): Node => {
    const column = columns.get(name) ?? 0;
    const beside = names.filter((other) => columns.get(other) === column);
    const match = originIn(name) === origin ? "same" : earlier.has(name) ? "before" : "after";
    const isAllNeeded = match === "before" && allNeeded.has(originIn(name));
    return { name, object: all.get(name), column, row: beside.indexOf(name), match, isAllNeeded };
  });
  const edges = nodes.flatMap((node) =>
    nodes
      .filter((one) => before(node.name).includes(one.name) && one.column < node.column)
      .map((one) => [one, node] as const),
  );
  return { nodes, edges, more: related.length - names.length };
}

/** The nearest ones first. */
export function reached<T>(start: T, next: (one: T) => T[]): Set<T> {
  const found = new Set([start]);
  for (const name of found) for (const other of next(name)) found.add(other);
  return found;
}

/** Each job stands to the right of all that it waits for. A step that closes a cycle does not count. */
function columnsOf(
  names: readonly string[],
  before: (name: string) => string[],
): Map<string, number> {
  const columns = new Map<string, number>();
  function columnOf(name: string): number {
    const known = columns.get(name);
    if (known !== undefined) return known;
    columns.set(name, -1);
    const earlier = before(name).filter((other) => names.includes(other));
    const column = 1 + Math.max(-1, ...earlier.map(columnOf));
    columns.set(name, column);
    return column;
  }
  names.forEach(columnOf);
  return columns;
}

/** The runs that count for spec.after. */
export const countedRuns = ({ object }: Node, runs: readonly Run[]): Run[] =>
  runs
    .filter(isResultOfTime)
    .filter(
      ({ manual }) => object !== undefined && countsForFollowers(object, manual === "trigger"),
    );

/** The newest run of a job for this time of the job in the middle. @param runs see countedRuns; oldest first */
export function runFor({ match }: Node, runs: readonly Run[], time: number): Run | undefined {
  if (match === "before") return runs.findLast(({ tick }) => tick <= time);
  const wanted = match === "same" ? time : runs.find(({ tick }) => tick >= time)?.tick;
  return runs.findLast(({ tick }) => tick === wanted);
}
