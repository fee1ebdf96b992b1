/** What has gone wrong lately in this process: which steps have a pause, and the last error of each LockedCronJob. */
import type { Key } from "../../api/names.ts";
import type { CorrectedClock } from "../ports/clocks.ts";
import { backoffMs } from "../../base/backoff.ts";
import { hasTrait, stepId, type Decision } from "../../domain/decide/steps.ts";
import type { Wait } from "../../domain/gates/types.ts";
import type { Setback } from "../../domain/status/overdue.ts";
import { messageOf } from "../../base/text.ts";
import { isKubeError } from "../../kube/errors.ts";
import type { StepResult } from "../context/step.ts";
import { createJobState, type JobMap } from "../caches/job-state.ts";

export interface Setbacks {
  note(key: Key, step: Decision, result: StepResult): void;
  /** There is nothing to do for the key now. So no step keeps failing, except one that has a pause. */
  rested(key: Key): void;
  /** See Snapshot. */
  pausedUntil(key: Key): ((step: string) => number) | undefined;
  of(key: Key): Setback | undefined;
  /** Why Redis has refused the last election, if that was a moment ago. */
  electionWait(key: Key): Wait | undefined;
}

interface Failure extends Setback {
  /** Monotonic, ms. */
  at: number;
  /** The step that failed, if it has a pause. */
  paused?: string | undefined;
  election?: { wait: Wait; at: number } | undefined;
}

interface Pause {
  /** Monotonic, ms. */
  until: number;
  failures: number;
}

const BACKOFF = { baseMs: 500, maxMs: 60_000 };
/** An older error explains nothing, and a pause that has been over for so long is not needed, ms. */
const FORGET_MS = 300_000;
/** A replica that still waits for Redis has asked again within this time, ms. */
const ELECTION_MS = 5_000;

export function createSetbacks(clock: CorrectedClock, jobState = createJobState()): Setbacks {
  const pauses = createPauses(clock, jobState.whileWorkRemains());
  const last = jobState.whileWorkRemains<Failure>();

  function current(key: Key): Failure | undefined {
    if (clock.monotonic() - (last.get(key)?.at ?? Infinity) > FORGET_MS) last.delete(key);
    return last.get(key);
  }

  return {
    note(key, step, result) {
      pauses.note(key, step, result);
      if (hasTrait(step, "cleansUp") || (step.do === "lookAtPods" && result.next === "pause"))
        return;
      const error = "error" in result ? result.error : undefined;
      const before = current(key);
      const at = clock.monotonic();
      if (error !== undefined) {
        // The ledger cannot take the cause of pods that have waited since then.
        const since = step.do === "lookAtPods" ? step.job.startedAt : clock.now();
        const paused = result.next === "pause" ? stepId(step) : undefined;
        last.set(key, { at, message: textOf(error), since: before?.since ?? since, paused });
      } else if (result.next === "followUp") {
        last.delete(key);
      } else if (result.next === "again" && hasTrait(step, "starts")) {
        // Replicas that fail alike take turns in the election. To lose it must not hide the error.
        const known = result.lostElection === true ? before : undefined;
        const election = result.wait && { wait: result.wait, at };
        last.set(key, { at, message: result.outcome, ...known, election });
      }
    },
    rested(key) {
      pauses.sweep(key);
      const known = current(key);
      const isPaused = (pauses.until(key)?.(known?.paused ?? "") ?? 0) > clock.now();
      if (known !== undefined && !isPaused) known.since = undefined;
    },
    pausedUntil: pauses.until,
    of: current,
    electionWait(key) {
      const { wait, at = -Infinity } = current(key)?.election ?? {};
      return clock.monotonic() - at < ELECTION_MS ? wait : undefined;
    },
  };
}

/** For the status. What a connection or a login program says may be secret, and changes with each try. */
function textOf(error: unknown): string {
  const isUnanswered = isKubeError(error) && error.status === 0;
  return isUnanswered ? `no answer from the API server (${error.reason})` : messageOf(error);
}

function createPauses(clock: CorrectedClock, all: JobMap<Map<string, Pause>>) {
  function sweep(
    key: Key,
    isOver = (_id: string, { until }: Pause): boolean => until < clock.monotonic() - FORGET_MS,
  ): void {
    const pauses = all.get(key);
    for (const [id, pause] of pauses ?? []) if (isOver(id, pause)) pauses?.delete(id);
    if (pauses?.size === 0) all.delete(key);
  }

  return {
    sweep: (key: Key): void => sweep(key),
    until(key: Key): ((step: string) => number) | undefined {
      const pauses = all.get(key);
      if (pauses === undefined) return undefined;
      return (step) => {
        const until = pauses.get(step)?.until;
        return until === undefined ? 0 : Math.ceil(clock.now() + until - clock.monotonic());
      };
    },
    note(key: Key, step: Decision, result: StepResult): void {
      if (result.next !== "pause") {
        // What worked for one Job will work for the others.
        const hasWorked = result.next === "decide" && step.do === "dropFinalizer";
        if (hasWorked) sweep(key, (id) => id.startsWith(step.do));
        return;
      }
      const pauses = all.get(key) ?? new Map<string, Pause>();
      all.set(key, pauses);
      const id = stepId(step);
      const failures = (pauses.get(id)?.failures ?? 0) + 1;
      // A webhook may refuse for days, and each run leaves one more Job. Together they cost one request a minute.
      const maxMs = BACKOFF.maxMs * (step.do === "dropFinalizer" ? pauses.size || 1 : 1);
      const ms = result.ms ?? backoffMs(failures, BACKOFF.baseMs, maxMs);
      pauses.set(id, { until: clock.monotonic() + ms, failures });
    },
  };
}
