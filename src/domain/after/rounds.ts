/**
 * Jobs that people trigger one by one share no times. Each run of the first job in spec.after that has not failed is a round, and needs a run of each
 * other such job that no earlier round has used. The pairs follow from the two histories, so nothing is stored. Pure.
 */
import { endOf } from "../ledger/lines.ts";
import { isLeftOut } from "../history/outcome.ts";
import type { Results } from "./results.ts";

/** `time` is that of the other job's run in the round. Or that job has none yet, and must have one by `until`, ms. */
export type Partner = { time: number } | { time?: undefined; until: number };

export interface TriggeredRun {
  tick: number;
  /** Infinity while it has no result. */
  endedAt: number;
  hasFailed: boolean;
}

/** A run that is claimed so soon after the end of the one before it has waited in a queue, ms. */
const QUEUED_MS = 10_000;

/** The job's runs from `since` on, oldest first, without those that it has left out on purpose. */
export function runsSince({ times, lines, ledger }: Results, since: number): TriggeredRun[] {
  const { runs: claimed = [], retries = [] } = ledger ?? {};
  const open = new Set(
    [...claimed.filter(({ ended }) => ended !== true), ...retries].map(({ tick }) => tick),
  );
  const runs: TriggeredRun[] = [];
  for (let tick = times.next(since - 1); tick !== null; tick = times.next(tick)) {
    const line = open.has(tick) ? undefined : lines.get(tick);
    if (line === undefined) runs.push({ tick, endedAt: Infinity, hasFailed: false });
    else if (!isLeftOut(line))
      runs.push({ tick, endedAt: endOf(line), hasFailed: line.outcome !== "Succeeded" });
  }
  return runs;
}

/**
 * The partner of each round, by the time of the first job.
 * @param waitMs how long the runs of a round may be apart
 */
export function pairRounds(
  firstRuns: readonly TriggeredRun[],
  otherRuns: readonly TriggeredRun[],
  waitMs: number,
): Map<number, Partner> {
  const partners = new Map<number, Partner>();
  let unused = otherRuns;
  // A trigger of the other job may wait behind the run of the round before. If the first job runs three times from 09:00 to 09:03,
  // and each run of the other job takes 50 minutes, the third round still gets its partner at 10:40, also if `waitMs` is an hour.
  let busyUntil = 0;
  for (const [index, round] of firstRuns.entries()) {
    if (round.hasFailed) continue;
    const nextAt = firstRuns[index + 1]?.tick ?? Infinity;
    const freeAt = Math.max(round.endedAt, busyUntil);
    // A round that has not waited in a queue is a new beginning, and ends the wait of all earlier ones. The first job runs alone at
    // 09:00, and both run at 09:20. If the round of 09:00 took that partner, the pairs would stay one round off.
    // A run of the other job at 09:19:59 does count for 09:00, because it cannot be told from a late partner.
    const restart = firstRuns.find(
      ({ tick }, later) =>
        later > index && tick > Math.max(freeAt, firstRuns[later - 1]?.endedAt ?? 0) + QUEUED_MS,
    );
    const restartAt = restart?.tick ?? Infinity;
    const isNextQueued = nextAt < restartAt;
    const until = Math.min(freeAt + waitMs, restartAt);
    // An unused success expires after `waitMs`, and a failure counts for no round that begins after its end.
    unused = unused.filter((run) => run.endedAt + (run.hasFailed ? 0 : waitMs) >= round.tick);
    const repairsFailure = (newer: TriggeredRun, failed: TriggeredRun): boolean =>
      newer.endedAt <= nextAt && newer.tick <= failed.endedAt + waitMs;
    // A newer run that was claimed by the end of the round replaces a success, unless a queued round needs both. It replaces no
    // active run: a round that is claimed a moment later would change the pairs, and one success would count twice.
    const supersedes = (newer: TriggeredRun, run: TriggeredRun): boolean =>
      run.endedAt < Infinity && !isNextQueued && newer.tick <= round.endedAt;
    const replaces = (newer: TriggeredRun, run: TriggeredRun): boolean =>
      run.hasFailed ? repairsFailure(newer, run) : supersedes(newer, run);
    const place = unused.findIndex((run, at) => {
      const newer = unused[at + 1];
      return newer === undefined || !replaces(newer, run);
    });
    // The oldest run decides whether the partner is in time: a repair may begin after `until`, if the failed run began before.
    const oldest = unused[0];
    const partner = unused[place];
    if (oldest === undefined || partner === undefined || oldest.tick >= until) {
      partners.set(round.tick, { until });
      continue;
    }
    partners.set(round.tick, { time: partner.tick });
    busyUntil = partner.endedAt;
    unused = unused.slice(place + 1);
  }
  return partners;
}
