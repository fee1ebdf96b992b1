/** What has become of each scheduled time. Followers, requests, the status and the views all ask here. Pure. */
import { Reason } from "../../api/reasons.ts";
import { OPEN_STATES, type OpenState } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { mayHaveFinished, withConfirmation } from "./doubt.ts";
import { MAX_NEEDED_RUNS } from "./history.ts";
import { looksUndone, manualRepairs } from "./manual-repairs.ts";
import { hasStarted, isResolution, isSkippedByPerson } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import { jobsOfTriggers } from "../ledger/retries.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import { isManual } from "../schedule/spec.ts";
import {
  between,
  currentList,
  isCompleteAt,
  lastOf,
  openAt,
  periodsOf,
} from "../ledger/open-times.ts";
import type { OpenRange } from "../formats/open-times.ts";

/**
 * - `Skipped`: by a person, or because a job in spec.after has left it out.
 * - `PassedOn`: an edit has given its period to the next run.
 * - `LeftOut`: by a policy of the job.
 * - `Unknown`: it is not listed as open, and its result is lost or in another cluster.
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
  /** The line that counts. One is made up for an open time that has none. */
  line: PastRun;
  /** The Jobs that have succeeded. */
  successes: number;
  /** Absent unless the list of open times has it. */
  listed?: OpenRange;
  /** With `InDoubt`: the Job of a manual run that may have done its work. */
  manualJob?: string | undefined;
}

export const isOpenState = (state: string): state is OpenState =>
  OPEN_STATES.some((one) => one === state);

export const isDone = (outcome: Pick<TimeOutcome, "state"> | undefined): boolean =>
  outcome?.state === "Done" || outcome?.state === "Confirmed";

const BY_POLICY: readonly string[] = [
  Reason.JobAlreadyActive,
  Reason.Superseded,
  Reason.ScheduleChanged,
  Reason.Suspended,
];

/** The job has left this time out on purpose, so no repair is to be expected. A missed request has a `job`, and was wanted. */
export const isLeftOut = ({ reason, job }: PastRun): boolean =>
  reason === Reason.Replaced ||
  reason === Reason.UpstreamSkipped ||
  isSkippedByPerson(reason) ||
  (BY_POLICY.includes(reason) && job === undefined);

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
  if (mayHaveFinished(line) || exitCode === 0) return "InDoubt";
  return outcome === "Skipped" ? "Missed" : outcome;
}

export interface OutcomeFacts {
  owner: LockedCronJob;
  ledger?: Ledger | undefined;
  /** Oldest first. */
  past: readonly PastRun[];
}

/** Which times of a range get an outcome although they have no line of their own: the newest `most` of this span. */
interface Window {
  from?: number;
  to?: number;
  most?: number;
}

/** The list decides whether a time is open. The lines tell how another time has ended, and stand in where there is no list. */
export function outcomesOf(
  { owner, ledger, past }: OutcomeFacts,
  window: Window = {},
): Map<number, TimeOutcome> {
  const outcomes = new Map<number, TimeOutcome>();
  const list = currentList(ledger);
  for (const line of linesOfTimes(owner, past)) {
    if (line.spanFrom !== undefined) continue;
    const before = outcomes.get(line.tick);
    // Without the line of its first Job and without a period, a try may be that of a trigger.
    if ((before ?? line.previous) === undefined && kindOfRun(line, owner.metadata.name) === "retry")
      continue;
    if (before !== undefined && !replaces(line, before)) continue;
    const told = stateOfLine(line);
    const wasListed = isOpenState(told) && (hasStarted(line) || line.job === undefined);
    const state = wasListed && isCompleteAt(list, line.tick) ? "Unknown" : told;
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

export const outcomeAt = (facts: OutcomeFacts, tick: number): TimeOutcome | undefined =>
  outcomesOf(facts, { from: tick, to: tick }).get(tick);

/** Without triggers and their tries. The time of their claim is a time of the job only if it has no others. */
export function linesOfTimes(owner: LockedCronJob, past: readonly PastRun[]): PastRun[] {
  const triggered = jobsOfTriggers(owner.metadata.name, isManual(owner.spec) ? [] : past);
  return past
    .filter(({ job = "" }) => !triggered.has(job))
    .map((run) => withConfirmation(owner, run));
}

/** The newest Job counts, because it may have overwritten what an earlier one had made. A request without a Job changes no result. */
function replaces(line: PastRun, { line: old, state }: TimeOutcome): boolean {
  if (hasStarted(line) || isResolution(line)) return true;
  return (
    !hasStarted(old) && state !== "PassedOn" && (state !== "Skipped" || line.job === undefined)
  );
}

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

/** A person closes a range of equal periods with one line. */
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

function lineOfOpen(
  { first: tick, ms, state, job }: OpenRange,
  line: PastRun | undefined,
): PastRun {
  if (line !== undefined && isOpenState(stateOfLine(line))) return line;
  const outcome =
    state === "Failed" || state === "Stopped" ? state : state === "InDoubt" ? "Failed" : "Missed";
  return {
    tick,
    outcome,
    reason: state,
    replica: "",
    ...present({ job, previous: ms > 0 ? tick - ms : undefined }),
  };
}
