/**
 * Which replica does the next step of a run. The process that made the last attempt goes first. The others stand by: they
 * follow when it had enough time, or at once when it is known to be dead. It gets that time once for each attempt: a replica
 * that has stepped in does not wait again before the next step.
 */
import type { Attempt, Run } from "../../domain/formats/run.ts";
import type { CorrectedClock } from "../ports/clocks.ts";
import type { Members } from "../ports/interfaces.ts";
import type { JobState } from "../caches/job-state.ts";
import { backlogMs } from "../../domain/replicas/election.ts";

export interface StandBy {
  /**
   * From when this replica may do the next step, wall clock, ms; in the past when it may already. Every replica waits for
   * `pauseMs` after the last step.
   */
  oursAt(key: string, run: Run, standByMs: number, pauseMs?: number): number;
  /** How long ago this manual request was first seen, ms. Of each kind (its first word) only the newest is remembered. */
  askedForMs(key: string, request: string): number;
  /** Forgets the other runs of the key. */
  keep(key: string, runs: readonly Run[]): void;
}

/** `at` on the monotonic clock: a wall clock that is set back must not delay a take-over by as much. */
interface Seen {
  state: string;
  at: number;
}

interface SeenRun extends Seen {
  /** The attempt whose process has let its time pass. */
  overdue?: string;
}

/** A run that waits for its mutexes has none yet. */
export const lastAttempt = (run: Run): Pick<Attempt, "by" | "n"> =>
  run.attempts.at(-1) ?? { by: run.waiting?.by ?? "", n: 0 };

function attemptOf(run: Run): string {
  const { by, n } = lastAttempt(run);
  return `${by} ${n}`;
}

export function createStandBy(o: {
  jobState: JobState;
  process: string;
  correctedClock: CorrectedClock;
  members: Pick<Members, "stateOf">;
  takeOverAfterMs: number;
  /** More patience for this run, ms: a replica that has to start a thousand runs records them late. */
  burstMs?: (key: string, run: Run) => number;
  /** See Writers. */
  wroteAt?: (process: string) => number | undefined;
}): StandBy {
  const runs = o.jobState.whileWorkRemains<Map<string, SeenRun>>();
  const requests = o.jobState.whileWorkRemains<Map<string, Seen>>();

  /** The entry of this id, with the moment at which this state was first seen. */
  function firstSeen(of: typeof runs, key: string, id: string, state: string): SeenRun {
    const known = of.get(key) ?? new Map<string, SeenRun>();
    of.set(key, known);
    const old = known.get(id);
    const seen = old?.state === state ? old : { ...old, state, at: o.correctedClock.monotonic() };
    known.set(id, seen);
    return seen;
  }

  return {
    oursAt(key, run, standByMs, pauseMs = 0) {
      const { by } = lastAttempt(run);
      const isOwn = by === o.process;
      if (isOwn && pauseMs === 0) return 0;
      const seen = firstSeen(runs, key, run.runId, `${attemptOf(run)} ${run.jobUID ?? ""}`);
      // Its Job may have been recorded by this replica, so that is no sign of life.
      if (seen.overdue === attemptOf(run) && pauseMs === 0) return 0;
      const dead = ["dead", "past"].includes(o.members.stateOf(by));
      const burstMs = o.burstMs?.(key, run) ?? 0;
      // In a burst, its time counts from its last write to any ledger: a replica that steps in would meet its writes.
      const busyMs = Math.min(
        Math.max(0, (o.wroteAt?.(by) ?? seen.at) - seen.at),
        backlogMs(burstMs),
      );
      const patienceMs = standByMs + (dead ? 0 : o.takeOverAfterMs + burstMs + busyMs);
      const now = o.correctedClock.now();
      const leftMs = seen.at + pauseMs + (isOwn ? 0 : patienceMs) - o.correctedClock.monotonic();
      if (leftMs <= 0) seen.overdue = attemptOf(run);
      return now + leftMs;
    },
    askedForMs(key, request) {
      const kind = request.slice(0, request.indexOf(" "));
      // ORDER: before the clock is read. Else a new request would lie in the future.
      const since = firstSeen(requests, key, kind, request).at;
      return o.correctedClock.monotonic() - since;
    },
    keep(key, open) {
      const known = runs.get(key);
      for (const runId of known?.keys() ?? []) {
        if (!open.some((run) => run.runId === runId)) known?.delete(runId);
      }
      if (known?.size === 0) runs.delete(key);
    },
  };
}
