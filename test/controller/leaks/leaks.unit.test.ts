import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { MAX_ENDED } from "../../../src/controller/marks/memory.ts";
import { MOST_PODS } from "../../../src/controller/jobs/seen-pods.ts";
import type { Left } from "./main.ts";

/** In a process of its own, because the simulation and the census replace parts of Node. */
async function leftAfter(jobs: number): Promise<Left> {
  const args = ["--expose-gc", join(import.meta.dirname, "main.ts"), String(jobs)];
  return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout) as Left;
}

/** Each large Map or Set that may be left when all jobs are gone, and its greatest size. */
function limitsOf({ lost, runs }: Left): Record<string, number> {
  return {
    "store.ts tokens": lost,
    "memory.ts marks": MAX_ENDED + lost,
    "memory.ts ended": MAX_ENDED,
    "recent.ts entries": 10_000,
    "seen-pods.ts byJob": MOST_PODS,
    "schedules.ts shared": 2_000,
    // Those of the last hour, which is longer than this history.
    "attempts.ts own": runs,
  };
}

it.each([150, 10_000])(
  "after %d jobs and five restores, no old instance and no unbounded entry is left",
  async (jobs) => {
    const left = await leftAfter(jobs);
    expect(left).toMatchObject({ errors: [], restarts: [5, 5] });
    expect(left.runs).toBeGreaterThan(jobs / 2);
    expect(left.oldSignals).toBe(0);
    const limits = limitsOf(left);
    const sizes = Object.entries(left.collections);
    expect(sizes.filter(([name, size]) => size > (limits[name] ?? 0))).toEqual([]);
    expect(left.collections["memory.ts ended"]).toBeGreaterThan(0);
  },
);
