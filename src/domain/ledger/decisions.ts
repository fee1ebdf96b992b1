/** Which entries stay in status.decisions. The views and the alert find a lost run there, so later runs must not push it out. Pure. */
import { Reason } from "../../api/reasons.ts";
import { kindOfMiss, LOST_RUN_MS } from "./misses.ts";

interface Decision {
  at: number;
  tick: number;
  decision: string;
  reason: string;
  job?: string | undefined;
}

/** A spec without limits tolerates the least. */
const mayBeLost = (entry: Decision): boolean =>
  entry.reason === Reason.MayHaveFinished ||
  (entry.decision === "Missed" && kindOfMiss(entry, {}) === "lost");

/**
 * The oldest entry goes, except the newest lost run of each reason, until LOST_RUN_MS are over or its time has started.
 * The first launch of an active run stays too: with Allow, nothing else shows that a run hangs while later ones succeed.
 */
export function withoutOldest<T extends Decision>(
  entries: readonly T[],
  now: number,
  activeJobs: readonly string[],
): T[] {
  // A person may give a new Job the name of an earlier one.
  const launch = entries.find(
    ({ decision, job = "" }, index) =>
      decision === "Launched" &&
      activeJobs.includes(job) &&
      index === entries.findLastIndex((one) => one.decision === "Launched" && one.job === job),
  );
  const supersedes = (later: Decision, lost: Decision): boolean =>
    later.decision === "Launched"
      ? later.tick === lost.tick
      : mayBeLost(later) && later.reason === lost.reason;
  const oldest = entries.findIndex(
    (entry, index) =>
      entry !== launch &&
      (!mayBeLost(entry) ||
        now >= entry.at + LOST_RUN_MS ||
        entries.slice(index + 1).some((later) => supersedes(later, entry))),
  );
  return entries.toSpliced(Math.max(0, oldest), 1);
}
