/**
 * Whether a run may get its Job now (docs/design/launch.md#gates). Scheduled times, triggers, backfills and retries pass the same gates:
 * before the claim, and again before each attempt. `decide` acts on the answer, and the status publishes it. Pure.
 */
import { isSkipped } from "../ledger/lines.ts";
import { activeRuns } from "./active-runs.ts";
import { knownZone, newResults, upstreamSucceeded } from "./after.ts";
import {
  apartFromBackfill,
  backfillAfterSchedule,
  sameTimeActive,
  scheduleAfterBackfill,
} from "./backfill.ts";
import { mutexesAllowed, mutexesFree, refusedJob } from "./claims.ts";
import { backlogLimit, deadline, newerRun } from "./limits.ts";
import { clusterPause, suspension } from "./pauses.ts";
import { retryDelay, retryWanted } from "./retries.ts";
import { beforeSkip, plannedSkip } from "./skips.ts";
import { ownSecond } from "./trigger-time.ts";
import type { Answer, Candidate, Gate, GateInput } from "./types.ts";

/** The gates of an extension with which another controller may start a job's scheduled times. For any other job they are open. */
export interface GateExtensions {
  /** Skips a time that the other controller has started. */
  startedByOther: Gate;
  /** Holds a time back while the other controller may still start it. */
  mayStartByOther: Gate;
}

export interface GateChain {
  all: readonly Gate[];
  /** Without pauses and suspensions. */
  policy: readonly Gate[];
}

export function gateChain({ startedByOther, mayStartByOther }: GateExtensions): GateChain {
  // ORDER: limits come before waits for other runs, so that a run can expire while it waits. Waits that are retried come last.
  const policy = [
    startedByOther,
    mayStartByOther,
    plannedSkip,
    deadline,
    backlogLimit,
    newerRun,
    scheduleAfterBackfill,
    backfillAfterSchedule,
    retryDelay,
    newResults,
    upstreamSucceeded,
    knownZone,
    activeRuns,
    sameTimeActive,
    ownSecond,
    mutexesAllowed,
    mutexesFree,
    refusedJob,
  ];
  // ORDER: pauses come first, because no run is recorded as missed during them.
  const all = [
    clusterPause,
    retryWanted,
    // A claim that is in vain does not wait for the end of a suspension.
    startedByOther,
    suspension,
    ...policy,
  ];
  return { all, policy };
}

/** The first answer that is not `open` counts. Its `until` is the earliest one of the gates up to there. */
export function checkGates(run: Candidate, input: GateInput, gates: readonly Gate[]): Answer {
  let until = Infinity;
  for (const gate of gates) {
    const answer = gate(run, input);
    if (answer.is === "skip") {
      if (run.due === undefined) return answer;
      const { tick: last = input.upstream === undefined ? run.due.latest : run.tick } = answer;
      const tick = beforeSkip(input.ledger, run.due, last);
      if (isSkipped(answer.reason)) return { ...answer, tick };
      return { ...answer, ...apartFromBackfill({ ...answer, tick }, run.due, input) };
    }
    until = Math.min(until, answer.until ?? Infinity);
    if (answer.is === "wait") return { ...answer, until };
  }
  return { is: "open", until };
}
