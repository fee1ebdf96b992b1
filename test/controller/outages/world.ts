/** Time passes for clusters in memory. A replica is there, or not, so that a month of outages passes in milliseconds. */
import type { LockedCronJob } from "../../../src/api/types.ts";
import { createTestCluster, type TestCluster } from "./cluster.ts";

/** When the replica is there: from, to. */
export type Up = readonly (readonly [number, number])[];

export const isUp = (up: Up, now: number): boolean =>
  up.some(([from, to]) => from <= now && now < to);

export interface OutageWorld extends Pick<TestCluster, "edit" | "runs" | "ledger"> {
  /** Time passes up to `end`; the replica is there only between these instants. */
  live(up: Up, end: number): Promise<void>;
}

export function createOutageWorld(o: {
  owner: LockedCronJob;
  /** How long the n-th run lasts, ms. */
  lasts(n: number): number;
  begin: number;
}): OutageWorld {
  const time = { now: o.begin };
  const cluster = createTestCluster({ ...o, now: () => time.now });
  return { ...cluster, live: (up, end) => pass(time, [{ cluster, up }], end) };
}

/** Time passes for all these clusters, up to `end`. */
export async function pass(
  time: { now: number },
  clusters: readonly { cluster: TestCluster; up: Up }[],
  end: number,
  /** Each cluster looks again when the version changes, and at these moments. */
  fleet = { version: (): number => 0, moments: [] as number[] },
): Promise<void> {
  for (;;) {
    const version = fleet.version();
    for (const { cluster, up } of clusters) {
      cluster.endJobs();
      if (isUp(up, time.now)) await cluster.look();
    }
    const next = clusters.flatMap(({ cluster, up }) => [
      isUp(up, time.now) ? cluster.nextLook() : Infinity,
      cluster.nextEnd(),
      ...up.flat().filter((when) => when > time.now),
    ]);
    if (fleet.version() !== version) continue;
    const at = Math.min(...next, ...fleet.moments.filter((when) => when > time.now));
    if (at >= end) break;
    time.now = Math.max(time.now, at);
  }
  time.now = end;
}
