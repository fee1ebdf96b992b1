/**
 * This file chooses which entries stay in status.decisions. The views and the alert find a lost run there, so later runs must not push
 * it out. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { kindOfMiss, LOST_RUN_MS } from "./misses.ts";

interface Decision {
  at: number;
  tick: number;
  decision: string;
  reason: string;
  job?: string | undefined;
}

/** The job's spec is not known here. So the entry is judged by an empty spec, which tolerates the least. */
const mayBeLost = (entry: Decision): boolean =>
  entry.reason === Reason.MayHaveFinished ||
  entry.reason === Reason.JobGone ||
  (entry.decision === "Missed" && kindOfMiss(entry, {}) === "lost");

/**
 * The entries without the oldest one that need not stay. If all have to stay, the oldest goes. Two kinds stay:
 *
 * - The newest lost run of each reason, until LOST_RUN_MS are over or its time has started. A job that runs each minute adds ten
 *   entries in five minutes. So its lost run of 12:00 would be gone at 12:05, and its alert with it.
 * - The launch of the oldest active run. With Allow, nothing else shows that a run hangs while later ones succeed.
 */
export function withoutOldest<T extends Decision>(
  entries: readonly T[],
  now: number,
  activeJobs: readonly string[],
): T[] {
  // A person may give a new Job the name of an earlier one, so only the last launch of a name can be the active one.
  const oldestActiveLaunch = entries.find(
    ({ decision, job = "" }, index) =>
      decision === "Launched" &&
      activeJobs.includes(job) &&
      index === entries.findLastIndex((one) => one.decision === "Launched" && one.job === job),
  );
  const supersedes = (later: Decision, lost: Decision): boolean =>
    later.decision === "Launched"
      ? later.tick === lost.tick
      : mayBeLost(later) && later.reason === lost.reason;
  const showsNoLostRun = (entry: Decision, index: number): boolean =>
    !mayBeLost(entry) ||
    now >= entry.at + LOST_RUN_MS ||
    entries.slice(index + 1).some((later) => supersedes(later, entry));
  const oldest = entries.findIndex(
    (entry, index) => entry !== oldestActiveLaunch && showsNoLostRun(entry, index),
  );
  return entries.toSpliced(Math.max(0, oldest), 1);
}
