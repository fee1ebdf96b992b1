/** All that is known of the runs of one LockedCronJob, the oldest first: those that are over, active or waiting, and the next one. */
import { FROM_CRON_JOB } from "../../api/cron-job.ts";
import { decisionsOf } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { backlogOf } from "../../domain/ledger/backlog.ts";
import { activeOf } from "../../domain/job/active.ts";
import type { ExternalJob, Run as LedgerRun } from "../../domain/formats/run.ts";
import { outcomesOf } from "../../domain/history/outcome.ts";
import { conditionOf, healthOf } from "../../domain/objects/conditions.ts";
import { withConfirmation } from "../../domain/history/doubt.ts";
import { addRuns } from "../../domain/history/history.ts";
import type { History } from "../../domain/formats/history.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { isExternal, kindOfRun, triggeredJob } from "../../domain/ledger/run-kind.ts";
import { isResolution } from "../../domain/ledger/lines.ts";
import { runsOfLines, type PastRun } from "../../domain/formats/past-run.ts";
import { triesOf } from "../../domain/history/tries.ts";
import { isPaused, stoppedUntil } from "../../domain/suspend/pause.ts";
import { present } from "../../base/present.ts";
import { requestedOf } from "../../domain/requests/requested.ts";
import { waitingTriggers, waitOf, whyWaiting } from "../../client/view/waiting.ts";
import { hasCalendar } from "../../client/facts/schedule.ts";
import { waitingTries } from "../../client/facts/runs.ts";
import { rfc3339 } from "../../base/text.ts";
import { lastIn, passedTo, standsBack } from "../../client/advice/fleet.ts";
import { runsOfStatus } from "./from-status.ts";
import type { Run } from "./run.ts";
import { dueAtOf, exactTimes } from "../../client/facts/due.ts";
import { nextScheduledTime } from "../../client/facts/moved.ts";
import { forecastsOf, isOnSchedule, type SeenNamed } from "../../client/forecast/forecast.ts";
import { backfillsWithOwnRun } from "../../client/facts/requested-runs.ts";

export type { Run, State } from "./run.ts";

/** Names a run in an address: by its Job, or by its scheduled time if it has none. `lockedcron logs --run` takes the same. */
export const idOf = ({
  job,
  tick,
  isNameReused,
}: Pick<Run, "job" | "tick" | "isNameReused">): string =>
  job === undefined || isNameReused ? rfc3339(tick) : job;

/** A request that never started has only the name of a Job. */
export const jobWithLog = ({
  job,
  state,
  isNameReused,
}: Pick<Run, "job" | "state" | "isNameReused">): string | undefined =>
  state === "Missed" || state === "Skipped" || isNameReused ? undefined : job;

/** A run gets its Job later. Its old address still leads to it. */
export const runIn = (runs: readonly Run[], id: string): Run | undefined =>
  runs.findLast((run) => idOf(run) === id) ??
  runs.findLast(({ tick, manual }) => manual === undefined && rfc3339(tick) === id);

export interface Known {
  object: LockedCronJob;
  /** undefined for users who may not read it. */
  ledger: Ledger | undefined;
  history: History;
  named?: SeenNamed | undefined;
}

export function runsOf({ object, ledger, history, named }: Known, now: number): Run[] {
  const lines = addRuns(history, ledger?.past?.lines ?? []).runs;
  const past = pastRuns(object, ledger, runsOfLines(lines));
  const known = ledger === undefined ? [...past, ...runsOfStatus(object, past)] : past;
  // The locks of a run that is over may be kept. The history has such a run already.
  const active = activeOf({ owner: object, ledger }).flatMap((one) => {
    if (one.by === "operator") return one.run.ended === true ? [] : activeRun(object, one.run);
    return one.by === "person" && one.entry !== undefined ? externalRun(one.entry) : [];
  });
  const requested = [
    ...requestedRuns(object, ledger, now),
    ...repeatedRuns(object, ledger, now),
    ...nextTries(object, ledger),
  ];
  const coming = withForecast({ object, ledger, named }, comingRuns(object, ledger, now), now);
  const here = withReusedNames([
    ...known.filter((run) => !isCancelledRepeat(run, known)),
    ...active,
  ]);
  const runs = [...here, ...newestElsewhere(object, here), ...requested, ...coming];
  return withTries(object, runs).toSorted((a, b) => a.tick - b.tick);
}

function withReusedNames(runs: readonly Run[]): Run[] {
  const newest = new Map(runs.filter(isExternal).map((run) => [run.job, run]));
  return runs.map((run) =>
    isExternal(run) && newest.get(run.job) !== run ? { ...run, isNameReused: true } : run,
  );
}

/** A time that a person has closed with others, or whose success is outdated, gets a further run that says so. */
function pastRuns(
  object: LockedCronJob,
  ledger: Ledger | undefined,
  past: readonly PastRun[],
): Run[] {
  const runs = past.map((run) => pastRun(object, withConfirmation(object, run)));
  const hasRepair = past.some(({ mayHaveDone }) => mayHaveDone !== undefined);
  if (ledger?.openTimes === undefined && !hasRepair) return runs;
  const outcomes = outcomesOf({ owner: object, ledger, past }, { most: 1 });
  const newest = new Map(past.map((run) => [run.tick, run]));
  for (const [tick, { line, listed }] of outcomes) {
    const own = newest.get(tick);
    if (own && (listed ? own.outcome === "Succeeded" : isResolution(line) && !isResolution(own)))
      runs.push(pastRun(object, line));
  }
  return runs.map((run) => {
    const { state: timeState, manualJob } = outcomes.get(run.tick) ?? {};
    return present({ ...run, timeState, manualJob });
  });
}

const isCancelled = ({ state, reason, manual }: Run): boolean =>
  state === "Missed" &&
  (reason === Reason.BackfillCancelled || (reason === Reason.Superseded && manual === "backfill"));

/** A cancelled backfill is recorded as a miss. A time that has succeeded, failed or was missed before keeps that result and its cause. */
const isCancelledRepeat = (run: Run, all: readonly Run[]): boolean =>
  isCancelled(run) &&
  all.some((one) => one.tick === run.tick && one.manual !== "trigger" && !isCancelled(one));

/** Each try has the request of the first one. */
function withTries({ metadata: { name } }: LockedCronJob, runs: readonly Run[]): Run[] {
  const tries = triesOf(name, runs);
  return runs.map((run) => {
    const its = tries.get(run.job ?? "");
    if (its === undefined) return run;
    const manual = kindOfRun({ job: its.first }, name);
    const requested = manual && runs.find(({ job }) => job === its.first)?.requested;
    return { ...run, try: its, ...present({ manual, requested }) };
  });
}

/** The newest run of the fleet, if another cluster has it. Nothing here knows the older ones. */
function newestElsewhere(object: LockedCronJob, here: readonly Run[]): Run[] {
  const { lastScheduleTime } = object.status ?? {};
  const cluster = lastIn(object);
  const tick = Date.parse(lastScheduleTime ?? "");
  const isHere = here.some((run) => run.tick === tick && run.manual === undefined);
  if (cluster === undefined || Number.isNaN(tick) || isHere) return [];
  return [elsewhere(tick, `it started in cluster ${cluster}`)];
}

const elsewhere = (tick: number, message: string): Run => ({
  tick,
  state: "Skipped",
  reason: Reason.OtherCluster,
  message,
  replica: "",
});

function pastRun(object: LockedCronJob, { outcome, ...run }: PastRun): Run {
  const manual = kindOfRun(run, object.metadata.name);
  return { ...run, state: outcome, ...present({ manual, message: saidOf(object, run) }) };
}

/** What the operator said last of this run. The status keeps only the newest decisions. */
const saidOf = ({ status }: LockedCronJob, { tick, job }: Pick<PastRun, "tick" | "job">) =>
  decisionsOf(status).findLast(
    (told) =>
      Date.parse(told.scheduledTime) === tick &&
      // Runs of a backfill have the scheduled time of an earlier run.
      told.job === job &&
      (job !== undefined || told.decision === "Missed"),
  )?.message;

function activeRun(object: LockedCronJob, run: LedgerRun): Run {
  const { tick, token, jobName: job, jobUID, refusal, waiting, attempts, stop, manual } = run;
  const launched = decisionsOf(object.status).findLast(
    (told) => told.decision === "Launched" && told.job === job,
  );
  const shared = {
    tick,
    token,
    job,
    attempt: attempts.at(-1)?.n ?? 1,
    ...present({ manual: manual?.kind, requested: manual?.requested }),
  };
  if (jobUID !== undefined) {
    return {
      ...shared,
      state: "Running",
      reason: stop?.reason ?? run.why,
      replica: launched?.replica ?? "",
      ...present({
        message: stop?.message,
        startedAt: launched === undefined ? undefined : Date.parse(launched.time),
      }),
    };
  }
  // The ledger is seconds ahead of the status.
  const { reason = run.why, message } = whyWaiting(object, job) ?? refusal ?? waiting?.on ?? {};
  return {
    ...shared,
    state: "Waiting",
    reason,
    replica: "",
    ...present({ message, on: waitOf(object, job)?.on, waitsUntil: waiting?.until }),
  };
}

const externalRun = ({ name, tick, requested, isStopped }: ExternalJob): Run => ({
  tick,
  job: name,
  state: "Running",
  manual: "trigger",
  reason: isStopped ? Reason.StopRequested : Reason.Triggered,
  replica: FROM_CRON_JOB,
  startedAt: tick,
  ...present({ requested }),
});

/** People have asked for these runs, and the operator has not begun with them. */
function requestedRuns(object: LockedCronJob, ledger: Ledger | undefined, now: number): Run[] {
  return waitingTriggers({ object, ledger }).map((trigger) => {
    const job = triggeredJob(object.metadata.name, trigger.id);
    const requested = requestedOf(object, { ...trigger, kind: "trigger" });
    const there = passedTo(object, trigger.id);
    const asked = { tick: now, job, manual: "trigger", ...present({ requested }) } as const;
    return there === undefined
      ? { ...asked, state: "Waiting", ...waitsFor(object, job) }
      : { ...elsewhere(now, `it started in cluster ${there}`), ...asked };
  });
}

/** The next run of each retry and backfill. With a calendar, only the operator can tell its time. */
const repeatedRuns = (object: LockedCronJob, ledger: Ledger | undefined, now: number): Run[] =>
  backfillsWithOwnRun({ object, ledger }, now)
    .filter(({ request }) => request !== undefined || !hasCalendar(object))
    .map(({ next: tick, job, id, request }) => ({
      tick,
      job,
      state: "Waiting",
      manual: "backfill",
      ...present({
        requested: request?.requested ?? requestedOf(object, { id, kind: "backfill" }),
      }),
      ...waitsFor(object, job),
    }));

const nextTries = (object: LockedCronJob, ledger: Ledger | undefined): Run[] =>
  waitingTries({ object, ledger }).map((run) => ({
    ...run,
    state: "Waiting",
    manual: "retry",
    ...waitsFor(object, run.job),
  }));

/** The run that is due and has not begun, and the next one. */
function comingRuns(object: LockedCronJob, ledger: Ledger | undefined, now: number): Run[] {
  const parsed = exactTimes(object);
  const told = Date.parse(nextScheduledTime(object) ?? "");
  if (ledger === undefined || parsed === undefined) {
    const { scheduledTime = "", job } =
      ((object.spec.after ?? object.spec.businessDays) && waitOf(object)) ?? {};
    const waiting = job === undefined ? Date.parse(scheduledTime) : NaN;
    const ticks = [...new Set([waiting, told])].filter((tick) => !Number.isNaN(tick));
    return ticks.map((tick) =>
      dueAtOf(object, tick) > now ? planned(tick) : dueRun(object, tick),
    );
  }
  const { from, schedule } = backlogOf(ledger, parsed);
  const stopped = stoppedUntil(object, ledger, now);
  if (stopped === Infinity) {
    // The first one that does not start.
    const next = schedule.next(from);
    const why = isPaused(object.spec, ledger) ? Reason.PausedAfterFailures : Reason.Suspended;
    return next === null ? [] : [planned(next, why)];
  }
  const due = schedule.lastDue(from, stopped ?? now);
  const next = schedule.next(due ?? from);
  const runs = next === null ? [] : [planned(next)];
  if (due === null || stopped !== undefined) return runs;
  const count = schedule.countFires(from, due, MAX_WAITING);
  return [{ ...dueRun(object, due), ...(count > 1 && { count }) }, ...runs];
}

/** The planned run is the one that will start, which a suspension or a skip makes another one than the next of the schedule. */
function withForecast({ named, ...seen }: Omit<Known, "history">, runs: Run[], now: number): Run[] {
  const stopped = stoppedUntil(seen.object, seen.ledger ?? seen.object.status, now);
  if (stopped === Infinity || isOnSchedule(seen, now) || standsBack(seen.object)) return runs;
  const due = stopped === undefined ? runs.filter(({ state }) => state !== "Planned") : [];
  const forecast = forecastsOf(seen, now, due.length === 0 ? 1 : MOST_DUE, named).find(
    ({ source, tick }) =>
      source === "Schedule" && (stopped !== undefined || dueAtOf(seen.object, tick) > now),
  );
  return forecast === undefined ? runs : [...due, { ...planned(forecast.tick), forecast }];
}

/** Behind a longer queue, the planned run is the next one of the schedule. */
const MOST_DUE = 10;

/** Runs that wait together are counted up to here. */
const MAX_WAITING = 1_000;

const planned = (tick: number, reason = ""): Run => ({
  tick,
  state: "Planned",
  reason,
  replica: "",
});

/** It waits, or another cluster of the fleet has it. */
function dueRun(object: LockedCronJob, tick: number): Run {
  const why = waitsFor(object);
  const back = healthOf(object)?.status === "True" ? standsBack(object) : undefined;
  if (back !== undefined) return elsewhere(tick, back);
  return { tick, state: why.reason === Reason.OtherCluster ? "Skipped" : "Waiting", ...why };
}

/** Why a run has not begun. What stops all runs, such as a pause of the cluster, is only in the conditions. */
function waitsFor(
  object: LockedCronJob,
  job?: string,
): Pick<Run, "reason" | "message" | "replica" | "on"> {
  const wait = waitOf(object, job);
  const { reason = Reason.Scheduled, message = "" } =
    wait ?? (job === undefined ? conditionOf(object, "Ready") : whyWaiting(object, job)) ?? {};
  return reason === Reason.Scheduled || reason === Reason.JobSuspended
    ? { reason: "", replica: "" }
    : { reason, message, replica: "", ...present({ on: wait?.on }) };
}
