/** The runs of a pipeline, by job and scheduled time. Pure. */
import { upstreamNames } from "../../domain/after/graph.ts";
import { countedRuns, runFor, type Node } from "./graph.ts";
import { isBroken, type Run } from "../runs/run.ts";
import { writtenTimes } from "../../client/facts/schedule.ts";
import { beginAmong } from "../../client/periods/begins.ts";

export interface Cell {
  readonly node: Node;
  /** Of its column. A job with another schedule has a run of another time there. */
  readonly time: number;
  readonly run: Run | undefined;
  /** How often the time of that run has succeeded. */
  readonly successes: number;
}

export interface Column {
  readonly time: number;
  /** Each job stands behind those that it waits for. */
  readonly cells: readonly Cell[];
}

const MOST_TIMES = 60;

/**
 * The oldest time comes first.
 * @param runs of each node, oldest first
 */
export function columnsOf(nodes: readonly Node[], runs: readonly (readonly Run[])[]): Column[] {
  const rows = nodes
    .map((node, i) => ({ node, runs: countedRuns(node, runs[i] ?? []) }))
    .toSorted((a, b) => a.node.column - b.node.column);
  const same = rows.filter(({ node }) => node.match === "same");
  const times = [...new Set(same.flatMap((row) => row.runs.map(({ tick }) => tick)))].toSorted(
    (a, b) => a - b,
  );
  const origin = same[0]?.node.object;
  return times.slice(-MOST_TIMES).map((time) => {
    const previous = beginAmong(times, origin && writtenTimes(origin), time) ?? time;
    const cells = rows.map(({ node, runs: own }): Cell => {
      const broken = node.isAllNeeded ? firstBroken(own, previous, time) : undefined;
      const run = broken ?? runFor(node, own, time);
      const { length } = own.filter(
        ({ tick, state }) => tick === run?.tick && state === "Succeeded",
      );
      return { node, time, run, successes: length };
    });
    return { time, cells };
  });
}

/** Of the times in a period, the first one that has not been repaired. */
function firstBroken(runs: readonly Run[], after: number, to: number): Run | undefined {
  const within = runs.filter(({ tick }) => after < tick && tick <= to);
  return [...new Map(within.map((run) => [run.tick, run])).values()].find(isBroken);
}

/**
 * Where a repair has to begin: the first broken run that keeps this one from starting. job/failures.ts follows the reasons that runs
 * have recorded. A cell may have no run or another reason, and still cannot be repeated before its cause.
 */
export function causeOf({ node, run }: Cell, column: Column): Cell | undefined {
  if (run !== undefined && run.state !== "Missed" && run.state !== "Waiting") return undefined;
  const names = new Set(upstreamNames(node.object?.spec));
  let cause: Cell | undefined;
  for (const cell of column.cells.toReversed()) {
    if (cell.node === node || !names.has(cell.node.name) || cell.run?.state === "Succeeded")
      continue;
    if (isBroken(cell.run)) cause = cell;
    for (const name of upstreamNames(cell.node.object?.spec)) names.add(name);
  }
  return cause;
}

/** The cell that is chosen at first: the cause of the job's newest failure, unless it has succeeded since. */
export function firstChoice(columns: readonly Column[], name: string): Cell | undefined {
  let newest: Cell | undefined;
  for (const column of columns.toReversed()) {
    const own = column.cells.find(({ node }) => node.name === name);
    if (own === undefined || own.run?.state === "Planned") continue;
    newest ??= own;
    const cause = causeOf(own, column) ?? (isBroken(own.run) ? own : undefined);
    if (cause !== undefined) return cause;
    if (own.run?.state === "Succeeded") break;
  }
  return newest ?? columns[0]?.cells.find(({ node }) => node.name === name);
}
