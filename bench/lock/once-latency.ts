/** The median time of `once`, of `acquire`, and of `SET NX PX` on one server, in slices that alternate. */
import { randomUUID } from "node:crypto";
import type { Redis } from "ioredis";
import type { QuorumLock } from "../../src/lock/index.ts";
import { quantile } from "../lib/stats.ts";

const SLICES = 10;
const SLICE_MS = 300;

/** Calls `begin` when the work would begin, and resolves when it has cleaned up. */
type Way = (begin: () => void) => Promise<unknown>;

export interface Latency {
  readonly way: string;
  readonly untilWorkMs: number;
  readonly wholeMs: number;
}

/** @param at a scheduled time on which the nodes vote */
export async function measureLatency(
  lock: QuorumLock,
  plain: Redis,
  at: number,
): Promise<Latency[]> {
  const ways: Record<string, Way> = {
    "SET NX PX": (begin) => plain.set(randomUUID(), "1", "PX", 30_000, "NX").then(begin),
    async acquire(begin) {
      const held = await lock.acquire(randomUUID());
      begin();
      await held.release();
    },
    once: (begin) => lock.once(randomUUID(), at, begin),
  };
  const samples = Object.entries(ways).map(([way, run]) => ({
    way,
    run,
    untilWork: [] as number[],
    whole: [] as number[],
  }));
  // The first slice warms up.
  for (let slice = -1; slice < SLICES; slice += 1) {
    for (const { run, untilWork, whole } of samples) {
      for (const end = performance.now() + SLICE_MS; performance.now() < end;) {
        const start = performance.now();
        let begun = 0;
        await run(() => void (begun = performance.now()));
        if (slice < 0) continue;
        whole.push(performance.now() - start);
        untilWork.push(begun - start);
      }
    }
  }
  return samples.map(({ way, untilWork, whole }) => ({
    way,
    untilWorkMs: quantile(untilWork, 0.5),
    wholeMs: quantile(whole, 0.5),
  }));
}
