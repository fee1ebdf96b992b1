/** Which LockedCronJobs the grid shows, and in which order. */
import { keyOf } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { forecastOf } from "../../client/forecast/forecast.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import type { blocksOf } from "../../domain/job/pods.ts";
import type { Presence } from "../../client/view/presence.ts";
import { problemsOf, blockIn } from "../../client/view/problem.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { activeIn } from "../../client/advice/fleet.ts";
import { objectKey } from "../../kube/resources.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { reached } from "../pipeline/graph.ts";

export interface Row {
  readonly key: string;
  readonly object: LockedCronJob;
  /** In one word; undefined when none is known. */
  readonly problem: string | undefined;
  readonly presence: Presence | undefined;
  /** It stands below a job that it waits for. */
  readonly isFollower?: boolean;
}

/** What a person wants to see. Empty texts: everything. */
export interface Filter {
  /** Words of the name, or labels such as `team=billing`. All of them must match. */
  readonly search: string;
  readonly namespace: string;
  readonly only: Only | "";
}

export const ONLY = ["problems", "active", "suspended"] as const;
type Only = (typeof ONLY)[number];

/** @param query of the address */
export const filterOf = (query: URLSearchParams): Filter => ({
  search: query.get("search") ?? "",
  namespace: query.get("namespace") ?? "",
  only: (query.get("only") ?? "") as Only | "",
});

/** @param blocks why pods cannot start, by the key of their Job */
export function rowOf(
  object: LockedCronJob,
  now: number,
  blocks?: Blocks,
  presence?: Presence,
): Row {
  const block = blockIn(object, blocks);
  // The pause of the cluster holds each job, and must not hide the one that has failed.
  const problem = problemsOf(object, { now, block, presence }).find(
    ({ reason }) => reason !== Reason.ClusterPaused,
  )?.reason;
  return { key: objectKey(object), object, problem, presence };
}

type Blocks = ReturnType<typeof blocksOf>;

/**
 * Those with a problem come first, then those that run next. In each of the two parts, a pipeline stays together, in the place of its
 * first row. When step 7 fails, six healthy steps before it would push the problems of other jobs off the screen.
 */
export function rowsOf(
  objects: Iterable<LockedCronJob>,
  now: number,
  blocks?: Blocks,
  sight?: Pick<Cluster, "presenceOf" | "unknownSince">,
): Row[] {
  const rows = Array.from(objects, (object) => {
    // A job does not become overdue because the page gets no news of its namespace.
    const at = sight?.unknownSince(object.metadata.namespace) ?? now;
    return {
      ...rowOf(object, at, blocks, sight?.presenceOf(object, at)),
      next: startOf(object, at),
    };
  });
  const { wrong = [], others = [] } = Object.groupBy(
    rows.toSorted((a, b) => a.next - b.next || (a.key < b.key ? -1 : 1)),
    ({ problem }) => (problem === undefined ? "others" : "wrong"),
  );
  return [...withPipelines(wrong), ...withPipelines(others)];
}

/** The order is computed every few seconds, and the forecast of a suspended job takes long. */
const starts = new WeakMap<LockedCronJob, number>();

function startOf(object: LockedCronJob, now: number): number {
  const at = starts.get(object) ?? forecastOf({ object }, now)?.at ?? Number.MAX_SAFE_INTEGER;
  starts.set(object, at);
  return at;
}

/** Each job stands behind those that it waits for. */
function withPipelines(rows: readonly Row[]): Row[] {
  const byKey = new Map(rows.map((row) => [row.key, row]));
  const earlier = ({ object: { metadata, spec } }: Row): Row[] =>
    upstreamNames(spec).flatMap((name) => byKey.get(keyOf(metadata.namespace, name)) ?? []);
  const edges = Map.groupBy(
    rows.flatMap((row) => earlier(row).map((first) => ({ first, row }))),
    ({ first }) => first,
  );
  const neighbours = (row: Row): Row[] => [
    ...earlier(row),
    ...(edges.get(row) ?? []).map((edge) => edge.row),
  ];
  const [visited, sorted] = [new Set<Row>(), [] as Row[]];
  function place(row: Row): void {
    if (visited.has(row)) return;
    visited.add(row);
    const before = earlier(row);
    before.forEach(place);
    sorted.push(before.length === 0 ? row : { ...row, isFollower: true });
  }
  for (const row of rows) if (!visited.has(row)) reached(row, neighbours).forEach(place);
  return sorted;
}

export function isShown(row: Row, { search, namespace, only }: Filter, now: number): boolean {
  const { metadata } = row.object;
  if (namespace !== "" && metadata.namespace !== namespace) return false;
  if (only !== "" && !hasState(row, only, now)) return false;
  const words = search.toLowerCase().split(/\s+/);
  return words.every((word) => {
    if (!word.includes("=")) return row.key.includes(word);
    const labels = Object.entries(metadata.labels ?? {});
    return labels.some((pair) => pair.join("=").toLowerCase() === word);
  });
}

function hasState({ object, problem }: Row, only: Only, now: number): boolean {
  switch (only) {
    case "problems":
      return problem !== undefined;
    case "active":
      return (object.status?.activeCount ?? 0) > 0 || activeIn(object) !== undefined;
    case "suspended":
      return suspensionOf(object, now) !== undefined || isPaused(object.spec, object.status);
  }
}
