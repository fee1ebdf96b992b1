/** How far a run is that a command waits for. */
import { decisionsOf } from "../../api/decisions.ts";
import { jobName } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import { isConfirmed, mayHaveFinished } from "../../domain/history/doubt.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { provesSuccess, type JobView } from "../../domain/job/job.ts";
import { dueIn, listTimes } from "../../domain/ledger/backlog.ts";
import { jobOfTry, KUBERNETES_RETRY } from "../../domain/ledger/retries.ts";
import { manualJobName, triggeredJob } from "../../domain/ledger/run-kind.ts";
import { timesLeft } from "../../domain/requests/open.ts";
import { asManual } from "../../domain/ledger/request-queue.ts";
import { openBackfills, type OpenBackfill } from "../facts/requests.ts";
import { hasHiddenTimes, writtenTimes } from "../facts/schedule.ts";
import { openRuns, waitingTries, type OpenRun } from "../facts/runs.ts";
import type { Seen } from "../facts/records.ts";
import { waitingTriggers, waitOf } from "./waiting.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";

export interface Observed extends Seen {
  /** Empty for people who may not read the history. */
  past: readonly PastRun[];
  jobs: readonly JobView[];
}

export type End = Pick<PastRun, "tick" | "outcome" | "reason" | "exitReason" | "job">;

/** The newest try of a run. Without `isOpen` and `end`, nothing is known of it. */
export interface LastTry {
  job: string;
  number: number;
  isOpen: boolean;
  end?: End | undefined;
  /** Without the ledger, a further try may be missing from the status for some seconds. */
  mayGoOn?: boolean;
}

/** @param from the first Job of the run, or an earlier result of this function */
export function lastTryOf(
  seen: Observed,
  first: string,
  from: Pick<LastTry, "job" | "number">,
  now: number,
): LastTry {
  const { object, ledger } = seen;
  const claimed = new Set([...openRuns(seen), ...waitingTries(seen)].map(({ job }) => job));
  const stateOf = (job: string, number: number): LastTry => {
    const end = recordedEnd(seen, job) ?? (claimed.has(job) ? undefined : endOfJob(seen, job));
    const isOpen = end === undefined && (claimed.has(job) || isUnclaimed(seen, job, now));
    return { job, number, isOpen, end };
  };
  let last = stateOf(from.job, from.number);
  while (last.end?.outcome === "Failed") {
    const { end, number } = last;
    if (isConfirmed(object, end)) return { ...last, end: { ...end, outcome: "Succeeded" } };
    if (mayHaveFinished(end)) return last;
    const next = stateOf(jobOfTry(first, number + 1, end.tick), number + 1);
    if (next.isOpen || next.end !== undefined) last = next;
    else if (ledger !== undefined || !mayGetTry(seen, end, number)) return last;
    // The status lists only the first of the tries that wait.
    else return { ...last, isOpen: waitingTries(seen).length > 0, mayGoOn: true };
  }
  return { ...last, mayGoOn: ledger === undefined && last.end === undefined };
}

/** Without the ledger, nothing tells how many of the earlier Jobs never started. */
function mayGetTry({ object }: Observed, end: End, number: number): boolean {
  const { limit = 0 } = object.spec.retry ?? {};
  const restarts = end.reason === Reason.NeverStarted ? KUBERNETES_RETRY.limit : 0;
  return number <= limit + restarts || waitingTries({ object }).length > 0;
}

const isUnclaimed = (seen: Observed, job: string, now: number): boolean =>
  seen.jobs.some(({ name, outcome }) => name === job && outcome === undefined) ||
  requestedRuns(seen, now).some((run) => run.job === job);

function recordedEnd({ object, past }: Observed, job: string): End | undefined {
  const line = past.findLast((run) => run.job === job);
  const told = decisionsOf(object.status).findLast((entry) => entry.job === job);
  const outcome = told?.decision === "Missed" ? "Missed" : told?.outcome;
  if (line !== undefined || told === undefined || outcome === undefined) return line;
  const { reason, scheduledTime } = told;
  const doubt = reason === Reason.MayHaveFinished && { exitReason: reason };
  return { job, tick: Date.parse(scheduledTime), outcome, reason, ...doubt };
}

/** For a run without a record. */
function endOfJob({ jobs }: Observed, job: string): End | undefined {
  const view = jobs.find(({ name }) => name === job);
  const { tick = 0, outcome, failure: reason = "" } = view ?? {};
  if (outcome === "Failed") return { job, tick, outcome, reason };
  return view && provesSuccess(view) ? { job, tick, outcome: "Succeeded", reason } : undefined;
}

/** Of a job with inherited times, only the operator can tell that a request waits. */
const isSureToWait = ({ object: { spec, status } }: Seen, { id, request }: OpenBackfill): boolean =>
  request !== undefined ||
  !hasInheritedTimes(spec) ||
  status?.waiting?.some((wait) => wait.request === id) === true;

/** The triggers that wait, and the next run of each backfill. */
function requestedRuns(seen: Seen, now: number): OpenRun[] {
  return [
    ...waitingTriggers(seen).map(({ id }) => ({
      job: triggeredJob(seen.object.metadata.name, id),
    })),
    ...openBackfills(seen, now)
      .filter((one) => isSureToWait(seen, one))
      .map(({ job, next }) => ({ job, tick: next })),
  ];
}

/** Of the backlog. */
const MOST_TIMES = 1_000;

/** The runs that are active, or that wait for their Job. */
export function pendingRuns(seen: Seen, now: number): OpenRun[] {
  return [
    ...openRuns(seen),
    ...waitingTries(seen),
    ...requestedRuns(seen, now),
    ...laterInBackfills(seen, now),
    ...dueRuns(seen, now),
  ];
}

const laterInBackfills = (seen: Seen, now: number): OpenRun[] =>
  openBackfills(seen, now).flatMap((backfill) =>
    timesLeft(backfill)
      .slice(1)
      .map((tick) => ({
        job: manualJobName(seen.object.metadata.name, asManual(backfill), tick),
        tick,
      })),
  );

function dueRuns({ object, ledger }: Seen, now: number): OpenRun[] {
  const times = hasHiddenTimes(object) && !waitOf(object) ? undefined : writtenTimes(object);
  const due = ledger && times && dueIn(ledger, times, now);
  if (due === undefined) return [];
  const { from, schedule, latest: to } = due;
  return listTimes(schedule, schedule.next(from), { to, most: MOST_TIMES }).map((tick) => ({
    job: jobName(object.metadata.name, tick, schedule.subMinute),
    tick,
  }));
}
