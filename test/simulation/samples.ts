/** Parts of histories, for the tests of the checkers. Their arguments are seconds. */
import type { Entry, Run } from "./judge/seen.ts";

export const S = 1_000;

export function aRun(second: number, startsAt = second, lasts = 5): Run {
  const [at, over] = [startsAt * S, (startsAt + lasts) * S];
  const start = { sentAt: at, createdAt: at, podAt: at, runningAt: at };
  const end = { podOverAt: over, endedAt: over, stoppingAt: Infinity, deletedAt: Infinity };
  return { job: `report-${second}`, time: second * S, outcome: "Succeeded", ...start, ...end };
}

export const resultOf = ({ job, time, endedAt }: Run): Entry => {
  return { at: endedAt, time, job, outcome: "Succeeded", reason: "", count: 1 };
};

export const RULES = { policy: "Forbid", catchUp: "Latest", onResume: "CatchUp" } as const;
export const SPEC = { from: S, every: 100, suspended: false };
