/** What the alerts on slow runs and on overdue successes need to know of an active run. Pure. */
import type { Active } from "../job/active.ts";
import { isCounted, startOf } from "./last-runs.ts";

type Facts = Parameters<typeof isCounted>[0];

/** In ms; undefined while a run has had no Job. */
export function startOfActive(facts: Facts, one: Active): number | undefined {
  if (one.by === "operator") return startOf(facts, one.run);
  return one.by === "provider" ? one.job.startedAt : (one.entry?.tick ?? one.job?.createdAt);
}

/** See `countsForHealth`. */
export const isCountedActive = (facts: Facts, one: Active): boolean =>
  one.by === "provider" || isCounted(facts, one.by === "operator" ? one.run.manual : one.entry);
