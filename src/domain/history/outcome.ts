/**
 * This file says what has become of each scheduled time, from the lines and the list of open times. Followers, requests, the
 * status and the views all ask here. Whether the hours of a period are done is a question for periods/coverage.ts. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { OPEN_STATES, type OpenState } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { mayHaveFinished, withConfirmation } from "./doubt.ts";
import { MAX_NEEDED_RUNS } from "./history.ts";
import { looksUndone, manualRepairs } from "./manual-repairs.ts";
import { hasStarted, isResolution, isSkippedByPerson, isWordOnSpan } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import { jobsOfTriggers } from "../ledger/retries.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import { isManual } from "../schedule/spec.ts";
import { between, isCompleteAt, lastOf, openAt, periodsOf } from "../ledger/open-times.ts";
import type { OpenRange, OpenTimes } from "../formats/open-times.ts";

/**
 * - `Skipped`: by a person, or because a job in spec.after has left it out.
 * - `PassedOn`: an edit has given its period to the next run.
 * - `LeftOut`: by a policy of the job.
 * - `Unknown`: the time is not listed as open, and its result is lost or in another cluster.
 */
export type OutcomeState =
  | OpenState
  | "Done"
  | "Confirmed"
  | "Skipped"
  | "PassedOn"
  | "LeftOut"
  | "Unknown";

export interface TimeOutcome {
  state: OutcomeState;
  /** The line that counts. An open time whose line is gone gets a made-up line. */
  line: PastRun;
  /** How many Jobs of this time have succeeded. */
  successes: number;
  /** The entry of this time in the list of open times, if it has one. */
  listed?: OpenRange;
  /** With `InDoubt`: the Job of a manual run that may have done its work. */
  manualJob?: string | undefined;
}

export const isOpenState = (state: string): state is OpenState =>
  OPEN_STATES.some((one) => one === state);

export const isDone = (outcome: Pick<TimeOutcome, "state"> | undefined): boolean =>
  outcome?.state === "Done" || outcome?.state === "Confirmed";

const POLICY_REASONS: readonly string[] = [
  Reason.JobAlreadyActive,
  Reason.Superseded,
  Reason.ScheduleChanged,
  Reason.Suspended,
];

/**
 * Whether the job has left this time out on purpose, so that no repair is to be expected. The line of a missed request has a
 * `job`. A person wanted that run, so the reason of a policy does not count for it.
 */
export const isLeftOut = ({ reason, job }: PastRun): boolean =>
  reason === Reason.Replaced ||
  reason === Reason.UpstreamSkipped ||
  isSkippedByPerson(reason) ||
  (POLICY_REASONS.includes(reason) && job === undefined);

/** Whether a newer run has taken the place of this one. That leaves its time open in a job that needs each time. */
export const isPassedOver = ({ reason, job }: PastRun): boolean =>
  reason === Reason.Replaced || (reason === Reason.Superseded && job === undefined);

/** What one line says of its time. */
export function stateOfLine(line: PastRun): OutcomeState {
  const { outcome, reason, exitCode } = line;
  if (outcome === "Succeeded")
    return isResolution(line) || mayHaveFinished(line) ? "Confirmed" : "Done";
  if (reason === Reason.UpstreamSkipped || isSkippedByPerson(reason)) return "Skipped";
  if (isLeftOut(line)) return reason === Reason.ScheduleChanged ? "PassedOn" : "LeftOut";
  if (reason === Reason.AlreadyPast) return "LeftOut";
  if (reason === Reason.Restored) return hasStarted(line) ? "MayHaveRun" : "Unknown";
  if (reason === Reason.MayHaveRun) return "MayHaveRun";
  if (reason === Reason.StartedByCronJob || reason === Reason.OtherCluster) return "Unknown";
  // The run has not succeeded, but its program may have done the work, as when a pod exits with 0 while it is being deleted.
  if (mayHaveFinished(line) || exitCode === 0) return "InDoubt";
  return outcome === "Skipped" ? "Missed" : outcome;
}

export const mayHaveSucceeded = (run: PastRun): boolean =>
  run.outcome === "Succeeded" || stateOfLine(run) === "InDoubt";

export interface OutcomeFacts {
  owner: LockedCronJob;
  ledger?: Ledger | undefined;
  /** Oldest first. */
  past: readonly PastRun[];
}

/**
 * Limits the outcomes of times without a line of their own to the newest `most` of each range between `from` and `to`. One range
 * of open times can stand for a month of minutes.
 */
interface Window {
  from?: number;
  to?: number;
  most?: number;
}

/**
 * The outcomes by scheduled time. The list of open times decides whether a time is open. The lines tell how any other time has
 * ended, and stand in where the list is not complete.
 */
export function outcomesOf(
  { owner, ledger, past }: OutcomeFacts,
  window: Window = {},
): Map<number, TimeOutcome> {
  const outcomes = new Map<number, TimeOutcome>();
  const list = ledger?.openTimes;
  for (const line of linesOfTimes(owner, past)) {
    if (isWordOnSpan(line)) continue;
    const before = outcomes.get(line.tick);
    // Without the line of its first Job and without a period, a try may be that of a trigger.
    const mayBeTriggered =
      before === undefined &&
      line.previous === undefined &&
      kindOfRun(line, owner.metadata.name) === "retry";
    if (mayBeTriggered) continue;
    if (before !== undefined && !replaces(line, before)) continue;
    const told = stateOfLine(line);
    // Saturday's line says `Failed`. If Saturday is still open, the next loop takes its state from the list. Otherwise it was
    // closed, and that line is lost or in another cluster. The runs of a job with `@manual` are never listed.
    const wasListed =
      isOpenState(told) && (hasStarted(line) || line.job === undefined) && !isManual(owner.spec);
    const state = wasListed && wouldBeListed(list, line) ? "Unknown" : told;
    for (const one of isResolution(line) ? linesOfResolution(line, outcomes, window) : [line]) {
      const successes = (outcomes.get(one.tick)?.successes ?? 0) + Number(state === "Done");
      outcomes.set(one.tick, { state, line: one, successes });
    }
  }
  for (const range of list?.ranges ?? []) {
    for (const tick of timesIn(range, outcomes, window)) {
      const { line, successes = 0 } = outcomes.get(tick) ?? {};
      const listed = { ...range, first: tick, count: 1 };
      outcomes.set(tick, {
        state: range.state,
        line: lineOfOpen(listed, line),
        successes,
        listed,
        ...present({ manualJob: range.manualJob }),
      });
    }
  }
  for (const [tick, { job: manualJob }] of manualRepairs(past)) {
    const outcome = outcomes.get(tick);
    if (outcome !== undefined && looksUndone(outcome.state))
      outcomes.set(tick, { ...outcome, state: "InDoubt", manualJob });
  }
  return outcomes;
}

/** The list also gets a time from before its own begin, if a backfill of that time has failed since. */
const wouldBeListed = (list: OpenTimes | undefined, { tick, startedAt = 0 }: PastRun): boolean =>
  isCompleteAt(list, tick) || (list?.unknown === undefined && isCompleteAt(list, startedAt));

export const outcomeAt = (facts: OutcomeFacts, tick: number): TimeOutcome | undefined =>
  outcomesOf(facts, { from: tick, to: tick }).get(tick);

/**
 * The lines of scheduled times, with the confirmations of the annotation applied. Triggers and their tries are left out, except
 * in a job with `@manual`, whose only times they are.
 */
export function linesOfTimes(owner: LockedCronJob, past: readonly PastRun[]): PastRun[] {
  const triggered = jobsOfTriggers(owner.metadata.name, isManual(owner.spec) ? [] : past);
  return past
    .filter(({ job = "" }) => !triggered.has(job))
    .map((run) => withConfirmation(owner, run));
}

/**
 * Whether a later line of a time takes the place of its outcome so far. The newest Job counts, because it may have overwritten
 * what an earlier Job had made. If Monday has succeeded and its backfill fails, the failure counts. A backfill that gets no Job
 * leaves Monday done, and leaves a time that may have run in doubt.
 */
function replaces(line: PastRun, { line: old, state }: TimeOutcome): boolean {
  if (hasStarted(line) || isResolution(line)) return true;
  const isRequestOfDecidedTime =
    (state === "Skipped" || state === "MayHaveRun") && line.job !== undefined;
  return !hasStarted(old) && state !== "PassedOn" && !isRequestOfDecidedTime;
}

/** The times of a range that get an outcome: the newest ones of the window, and those that have an outcome already. */
function timesIn(
  range: OpenRange,
  known: ReadonlyMap<number, unknown>,
  { from, to, most = MAX_NEEDED_RUNS }: Window,
): number[] {
  const [part] = between([range], from, to);
  if (part === undefined) return [];
  const newest = periodsOf(between([part], lastOf(part) - part.ms * (most - 1))).map(
    ({ tick }) => tick,
  );
  return part.count <= most
    ? newest
    : [...newest, ...[...known.keys()].filter((tick) => openAt({ ranges: [part] }, tick))];
}

/** A person closes a range of equal periods with one line. This makes a line for each of its times. */
function linesOfResolution(
  { count = 1, ...line }: PastRun,
  known: ReadonlyMap<number, unknown>,
  window: Window,
): PastRun[] {
  if (count === 1 || line.previous === undefined) return [line];
  const ms = line.tick - line.previous;
  const range: OpenRange = { first: line.tick - ms * (count - 1), ms, count, state: "Missed" };
  return timesIn(range, known, window).map((tick) => ({ ...line, tick, previous: tick - ms }));
}

/**
 * The line of an open time: its own if that shows an open state, and otherwise one that is made from the list. That keeps the end of
 * the listed Job, from which the followers count their wait. They can see a confirmation of that Job before the list is closed.
 */
function lineOfOpen(
  { first: tick, ms, state, job }: OpenRange,
  line: PastRun | undefined,
): PastRun {
  if (line !== undefined && (isOpenState(stateOfLine(line)) || isPassedOver(line))) return line;
  const { startedAt, seconds } = job !== undefined && line?.job === job ? line : {};
  return {
    tick,
    outcome: outcomeOfOpen(state),
    reason: state,
    replica: "",
    ...present({ job, startedAt, seconds, previous: ms > 0 ? tick - ms : undefined }),
  };
}

function outcomeOfOpen(state: OpenState): PastRun["outcome"] {
  if (state === "Failed" || state === "Stopped") return state;
  return state === "InDoubt" ? "Failed" : "Missed";
}
