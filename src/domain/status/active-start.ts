/** Since when something is active. The alerts on slow runs and on overdue successes count from there. Pure. */
import type { Active } from "../job/active.ts";
import { startOf } from "./last-runs.ts";

/** In ms; undefined while a run has had no Job. */
export function startOfActive(
  facts: Parameters<typeof startOf>[0],
  one: Active,
): number | undefined {
  if (one.by === "operator") return startOf(facts, one.run);
  return one.by === "provider" ? one.job.startedAt : (one.entry?.tick ?? one.job?.createdAt);
}
