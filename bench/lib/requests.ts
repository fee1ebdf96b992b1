import type { ControlPlaneCluster } from "../../tools/cluster/types.ts";
import { sum } from "./stats.ts";

/** By verb, resource and code, such as "POST jobs 409" or "PATCH cronjobs/status 200". Dry runs have "dry" in front. */
export type Requests = Record<string, number>;

const metricsOf = async (cluster: ControlPlaneCluster): Promise<string[]> =>
  (await cluster.kubectl(["get", "--raw", "/metrics"])).split("\n");

function served(lines: readonly string[]): Requests {
  const counts: Requests = {};
  for (const line of lines) {
    if (!line.startsWith("apiserver_request_total{")) continue;
    const label = (name: string): string =>
      new RegExp(`[{,]${name}="([^"]*)"`).exec(line)?.[1] ?? "";
    const path = [label("resource"), label("subresource")].filter(Boolean).join("/");
    const kind = [label("dry_run") && "dry", label("verb"), path, label("code")]
      .filter(Boolean)
      .join(" ");
    counts[kind] = (counts[kind] ?? 0) + Number(line.slice(line.lastIndexOf(" ")));
  }
  return counts;
}

/** The requests that the API server answers, of every client, from now until the function returned is called. */
export async function countRequests(
  cluster: ControlPlaneCluster,
): Promise<() => Promise<Requests>> {
  const before = served(await metricsOf(cluster));
  return async () =>
    Object.fromEntries(
      Object.entries(served(await metricsOf(cluster)))
        .map(([kind, count]) => [kind, count - (before[kind] ?? 0)] as const)
        .filter(([, count]) => count > 0),
    );
}

/** The sum of the series whose lines begin so. */
function sumOf(lines: readonly string[], start: RegExp): number {
  const values = lines.filter((line) => start.test(line)).map((line) => line.split(" ").at(-1));
  if (values.length === 0) throw new Error(`the API server has no metric ${start.source}`);
  return sum(values.map(Number));
}

/** Since its start. Unlike its CPU time, the bytes do not depend on the load of the machine. */
export async function workOfApiServer(
  cluster: ControlPlaneCluster,
): Promise<{ allocatedBytes: number; requests: Requests }> {
  const lines = await metricsOf(cluster);
  return {
    allocatedBytes: sumOf(lines, /^go_memstats_alloc_bytes_total /),
    requests: served(lines),
  };
}

/** The mean time that a request of a service account has spent in the queues of API Priority and Fairness, ms. */
export async function meanQueueMs(cluster: ControlPlaneCluster): Promise<number> {
  const lines = await metricsOf(cluster);
  const of = (part: string): number =>
    sumOf(
      lines,
      new RegExp(
        `^apiserver_flowcontrol_request_wait_duration_seconds_${part}.*"service-accounts"`,
      ),
    );
  return (1000 * of("sum")) / of("count");
}
