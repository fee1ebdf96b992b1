/** Runs the scheduled time of a run again that did not succeed. It is a backfill of this one time. */
import { jobName } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { timesFrom } from "../../domain/after/graph.ts";
import { jobsToStop, manualJobName } from "../../domain/manual/manual.ts";
import { isConfirmed, mayHaveFinished } from "../../domain/history/doubt.ts";
import { hasStarted, type PastRun } from "../../domain/history/past-run.ts";
import { jobsOfTriggers } from "../../domain/ledger/retries.ts";
import { whyCancelled } from "../../domain/requests/cancel.ts";
import { asManual } from "../../domain/requests/request.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import { parseInstant } from "../../domain/schedule/index.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { startedSince, type Records } from "../view/may-have-run.ts";
import { isLostInRestore, restoredAt, reviewedAt } from "../../domain/restore/review.ts";
import { lacksQueue, openBackfills, type OpenBackfill } from "../view/requests.ts";
import { hasCalendar, openRuns, waitingTries, hasHiddenTimes } from "../view/runs.ts";
import { Refusal } from "../../domain/manual/change.ts";
import { keepsTime, isPassedOn } from "./backfill.ts";
import { AFTER_OTHERS, fromFor, refuseStuck, timesIn } from "./manual-runs.ts";
import { here, isInFleet, otherRuns, waitsForTurn } from "../view/fleet.ts";
import { commandFor, shownTime } from "../reader.ts";
import { actionsText, choicesFor } from "../view/actions.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";
import { queueRequested, type RunsChange, type WantedRuns } from "./queue.ts";

export interface Retry {
  id: string;
  /** The name of a Job, or a scheduled time. Default: the newest run that did not succeed. */
  run?: string | undefined;
  /** That run may have finished, and a person has found that it has not. */
  isUnfinished?: boolean;
  /** `--downstream`: the jobs after it count only the newest run of a time, so a repetition without success may run again. */
  hasDownstream?: boolean;
}

export interface Retried extends RunsChange {
  id: string;
  /** The new run. */
  job: string;
  tick: number;
  /** What to know before it starts. They end the text. */
  notes?: string[];
}

/** A run that is over, or active. */
interface Run extends Omit<PastRun, "outcome" | "reason" | "replica"> {
  outcome: PastRun["outcome"] | "Active" | "Ending";
  reason?: string;
  /** It is a trigger, or a try of one. */
  isTriggered?: boolean;
}

/** @throws Refusal when the time could run twice by accident, or would not start */
export function retryRequested(
  records: Records,
  { id, run: wanted, isUnfinished, hasDownstream }: Retry,
  now: number,
): Retried {
  const { object } = records;
  refuseStuck(object);
  const runs = runsIn(records);
  refuseListed(records, parseInstant(wanted ?? "") ?? NaN);
  const run =
    wanted === undefined ? newest(records, runs, now) : named(object, runs, wanted, hasDownstream);
  const { tick } = run;
  refuseTriggered(object, run);
  const same = runs.filter((one) => one.tick === tick && !one.isTriggered);
  const lastJob = same.findLast(hasStarted);
  const repeatedAt =
    hasDownstream === true || (isUnfinished === true && mayHaveFinished(run) && run === lastJob)
      ? same.findLastIndex((one) => isBroken(one) || one.outcome === "Missed")
      : 0;
  for (const [index, one] of same.entries()) {
    const isSuccess = one.outcome === "Succeeded" || (one !== lastJob && isConfirmed(object, one));
    if (!isSuccess || index >= repeatedAt) refuseTwice(object, one);
  }
  const waiting = openBackfills(records, now).filter(({ next }) => next === tick);
  const earlier = waiting.find(
    (one) => (hasDownstream !== true || one.downstream) && isSureToRun(object, one),
  );
  if (earlier !== undefined) {
    const text = `the run of ${shownTime(tick)} is requested already. Its Job is ${earlier.job} (id ${earlier.id})`;
    return { id: earlier.id, job: earlier.job, tick, text };
  }
  refuseDoubt(object, same, isUnfinished === true ? run : undefined, waiting.length > 0);
  refuseListed(records, tick);
  refuseLost(records, same.at(-1) ?? run);
  if (catchUpOf(object.spec) === "All" && isPassedOn(same)) {
    throw new Refusal(
      `an edit removed ${shownTime(tick)} before it started, so the next scheduled run got its period. To see that run: ${commandFor(object.metadata, "history")}`,
    );
  }
  const isRemoved =
    timesFrom(object.spec) === undefined && timesIn(object, tick, tick) === undefined;
  // With `All`, each time has its own work, which no later run does.
  if (isRemoved && !(catchUpOf(object.spec) === "All" && keepsTime(object, same))) {
    throw new Refusal(
      `${shownTime(tick)} is not a time of the present schedule, so it cannot run again. To start a run now: ${commandFor(object.metadata, "trigger")}`,
    );
  }
  // With Allow, there may never be a moment without an active run. But one time never runs beside itself.
  const isBeside =
    object.spec.concurrencyPolicy === "Allow" && !same.some(({ outcome }) => outcome === "Ending");
  const from = fromFor(object, tick);
  const policy = isBeside ? "Allow" : "Forbid";
  const job = manualJobName(object.metadata.name, asManual({ id }), tick);
  const done = `retry requested for the run of ${shownTime(tick)}, which ${ENDS[run.outcome]}. Its Job is ${job} (id ${id})`;
  const notes = [
    ...(isBeside || openRuns(records).length === 0 ? [] : [AFTER_OTHERS]),
    ...(waitingTries(records).some((one) => one.tick === tick)
      ? ["It takes the place of the next try of spec.retry."]
      : []),
    ...notesOn(object, run, now),
  ];
  const text = [done, ...notes].join("\n");
  const options: Partial<WantedRuns> = {
    ...(isRemoved && { recorded: true }),
    ...(hasDownstream && { downstream: true }),
  };
  // A run that is being stopped may still succeed.
  const ending = records.ledger.runs.filter((one) => one.tick === tick && one.ended !== true);
  const token = Math.min(records.ledger.token, ...ending.map((one) => one.token - 1));
  const change = queueRequested(
    records,
    { id, from, to: tick, policy, retry: true, ...options },
    now,
    token,
  );
  return { ...change, id, job, tick, text, notes };
}

/** The operator may refuse a backfill whose times a client cannot know. */
const isSureToRun = (object: LockedCronJob, { id, request }: OpenBackfill): boolean =>
  (request !== undefined || !hasHiddenTimes(object) || lacksQueue(object)) &&
  whyCancelled(object, request ?? { id, source: "Command", state: "Open" }, undefined) ===
    undefined;

/** Oldest first. */
function runsIn(records: Records): Run[] {
  const open = openRuns(records).map(({ job, tick = NaN, isEnding }): Run => {
    const startedAt = records.ledger.decisions.findLast(
      (entry) => entry.decision === "Launched" && entry.tick === tick,
    )?.at;
    return {
      job,
      tick,
      outcome: isEnding === true ? "Ending" : "Active",
      ...present({ startedAt }),
    };
  });
  const runs = [...records.past, ...open];
  const triggered = jobsOfTriggers(records.object.metadata.name, runs);
  return runs.map((run) => ({ ...run, isTriggered: triggered.has(run.job ?? "") }));
}

const ENDS: Readonly<Record<Run["outcome"], string>> = {
  Succeeded: "succeeded",
  Failed: "failed",
  Stopped: "was stopped",
  Missed: "was missed",
  Skipped: "was skipped",
  Active: "is active",
  Ending: "is being stopped",
};

const isBroken = ({ outcome }: Run): boolean => ["Failed", "Stopped", "Ending"].includes(outcome);

/** No one wants these times any more. */
const UNWANTED: readonly unknown[] = [Reason.ScheduleChanged, Reason.BackfillCancelled];

/** Never an older one in its place: the same command, typed twice, must not run another time. */
function newest(records: Records, runs: readonly Run[], now: number): Run {
  const { object } = records;
  const last = runs.findLast(
    (run) => isBroken(run) || (run.outcome === "Missed" && !UNWANTED.includes(run.reason)),
  );
  const active = runs.find(({ outcome }) => outcome === "Active");
  if (last === undefined) {
    if (active !== undefined) return active;
    const wayOut =
      otherRuns(object) ?? `To start a run now: ${commandFor(object.metadata, "trigger")}`;
    throw new Refusal(
      `${object.metadata.name} has no run${here(object)} that failed, was stopped or was missed. ${wayOut}`,
    );
  }
  const broken = runs.findLast(isBroken);
  const run = broken !== undefined && hasBlocked(broken, last) ? broken : last;
  refuseOlder(records, run, now);
  const later = runs.slice(runs.indexOf(run));
  const isOld = later.some(({ outcome }) => outcome === "Succeeded");
  if (active === undefined || !isOld || active.tick === run.tick) return run;
  if (runs.some(({ tick, outcome }) => tick === run.tick && outcome === "Succeeded")) return active;
  // The person may mean the run that hangs now, and not one of last month.
  throw new Refusal(
    `Job ${active.job} is still active. To end it first: ${commandFor(object.metadata, "stop", "--run", active.job ?? rfc3339(active.tick))}\n` +
      olderText(records, run, now),
  );
}

/** The command for a run that has to be named, or why that would be refused. */
function olderText(records: Records, { tick, outcome }: Run, now: number): string {
  const [run, lead] = [
    rfc3339(tick),
    `For the older run of ${shownTime(tick)}, which ${ENDS[outcome]}`,
  ];
  try {
    retryRequested(records, { id: "advice", run }, now);
    return `${lead}: ${commandFor(records.object.metadata, "retry", "--run", run)}`;
  } catch (error) {
    if (error instanceof Refusal) return `${lead}: ${error.message}`;
    throw error;
  }
}

/** The history and the status round the end of a run in different ways, ms. */
const SAME_END_MS = 5_000;

/** The status has the failures of the whole fleet. People mean the newest one. */
function refuseOlder(records: Records, run: Run, now: number): void {
  const { object } = records;
  const { tick, startedAt = tick, seconds = 0, outcome } = run;
  const failedAt = parseTime(object.status?.lastFailureTime);
  const isOlder = outcome !== "Ending" && failedAt > startedAt + seconds * 1000 + SAME_END_MS;
  if (!isOlder || !isInFleet(object)) return;
  throw new Refusal(
    `a later run of the fleet failed at ${shownTime(failedAt)}. ${otherRuns(object)}\n` +
      olderText(records, run, now),
  );
}

/** The times that passed while a run was active are recorded after it. People mean the run itself. */
function hasBlocked({ tick, startedAt = tick, seconds = 0 }: Run, missed: Run): boolean {
  const isWithin = missed.tick > startedAt && missed.tick <= startedAt + (seconds + 1) * 1000;
  return isWithin && missed.reason !== Reason.StopRequested;
}

function named(
  object: LockedCronJob,
  runs: readonly Run[],
  wanted: string,
  hasDownstream = false,
): Run {
  const { name } = object.metadata;
  const tick = parseInstant(wanted);
  // A run that was stopped before it had its Job is recorded without the name.
  const isNamed = (run: Run): boolean =>
    run.job === undefined
      ? [true, false].some((isFine) => jobName(name, run.tick, isFine) === wanted)
      : run.job === wanted;
  const found = runs.filter((run) => run.tick === tick || isNamed(run));
  const run = found.findLast((one) => !one.isTriggered) ?? found.at(-1);
  if (run !== undefined) return run;
  const other =
    tick === null
      ? "Write the name of a Job, or a scheduled time such as 2026-01-31T00:00:00Z"
      : `To run another time of the schedule: ${backfillOfTime(object, tick)}${hasDownstream ? " --downstream" : ""}`;
  const none = `"${wanted}" is no run of ${name}${here(object)}. ${commandFor(object.metadata, "history")} lists its runs`;
  throw new Refusal([none, otherRuns(object), other].filter(Boolean).join(". "));
}

function refuseTriggered(object: LockedCronJob, run: Run): void {
  if (!run.isTriggered) return;
  if (!isConfirmed(object, run)) refuseDoubt(object, [run], undefined);
  const stop = commandFor(object.metadata, "stop", "--run", run.job ?? "");
  const first = run.outcome === "Active" ? ` ${stop}, then` : "";
  throw new Refusal(
    `Job ${run.job} was started by trigger, so it has no scheduled time to run again. ` +
      `To start another one:${first} ${commandFor(object.metadata, "trigger")}`,
  );
}

/** @param run of the time that is to run again */
function refuseTwice(object: LockedCronJob, run: Run): void {
  const { tick, outcome, job = "", reason, exitCode } = run;
  const time = shownTime(tick);
  if (outcome === "Active") {
    throw new Refusal(
      jobsToStop(object).includes(job)
        ? `the operator has not begun to stop Job ${job}, so it may still succeed. Try again when it has`
        : `the run of ${time} is still active, as Job ${job}. To end it first: ${commandFor(object.metadata, "stop", "--run", job)}`,
    );
  }
  const anyway = `To run it anyway: ${backfillOfTime(object, tick)}`;
  if (outcome === "Succeeded") {
    throw new Refusal(`the run of ${time} has succeeded, as Job ${job}. ${anyway}`);
  }
  if (outcome === "Stopped" && exitCode === 0) {
    throw new Refusal(`Job ${job} was deleted, but a pod of it has succeeded. ${anyway}`);
  }
  if (isConfirmed(object, run)) {
    throw new Refusal(`a person has confirmed that Job ${job} has done its work. ${anyway}`);
  }
  if (reason === Reason.OtherCluster) {
    throw new Refusal(`another cluster of the fleet may have run ${time}. Look there. ${anyway}`);
  }
}

/**
 * A run that began after the one in doubt was a person's decision.
 * @param same the runs of one time
 * @param isRequested another request repeats it, so it cannot be confirmed
 */
function refuseDoubt(
  object: LockedCronJob,
  same: readonly Run[],
  checked: Run | undefined,
  isRequested = false,
): void {
  const doubt = same.findLast(mayHaveFinished);
  if (doubt === undefined || doubt === checked) return;
  const { job = "", startedAt = Infinity, seconds = 0, isTriggered = false } = doubt;
  if (same.some((run) => run !== doubt && (run.startedAt ?? 0) >= startedAt + seconds * 1000))
    return;
  const choices = choicesFor(job, isTriggered).filter(
    ({ verb }) => !isRequested || verb !== "confirm",
  );
  throw new Refusal(
    `Job ${job} failed, but may have done its work. Check its results.${actionsText(object, choices)}`,
  );
}

/** It may have run before a restore, and no person has started it since. */
function refuseListed(records: Records, tick: number): void {
  const { object, ledger } = records;
  const range = ledger.mayHaveRun?.findLast(({ first, last }) => first <= tick && tick <= last);
  if (range === undefined) return;
  if (startedSince(records, range.at).some(({ from, to }) => from <= tick && tick <= to)) return;
  const command =
    range.at > reviewedAt(object)
      ? commandFor(object.metadata, "restored", "--start", "--run", rfc3339(tick))
      : backfillOfTime(object, tick);
  throw new Refusal(lostText(tick, command));
}

/** @param run the newest one of its time. If a person has started the time since the restore, that run can be retried. */
function refuseLost({ object, ledger }: Records, { tick, reason, token = tick }: Run): void {
  const command = backfillOfTime(object, tick);
  if (isLostInRestore(reason)) throw new Refusal(lostText(tick, command));
  // After a restore, tokens go on from the clock.
  if (token < restoredAt(ledger)) {
    throw new Refusal(
      `the run of ${shownTime(tick)} is older than a restore, and a retry since the backup would not show. To run it anyway: ${command}`,
    );
  }
}

const lostText = (tick: number, command: string): string =>
  `the run of ${shownTime(tick)} may have succeeded, because its record was lost in a restore. To run it anyway: ${command}`;

const backfillOfTime = (object: LockedCronJob, tick: number): string =>
  commandFor(object.metadata, "backfill", "--from", rfc3339(tick), "--to", rfc3339(tick));

function notesOn(object: LockedCronJob, { count = 1 }: Run, now: number): string[] {
  return [
    count > 1 && `${count} runs up to this one were missed. For the others, use backfill.`,
    hasCalendar(object) &&
      lacksQueue(object) &&
      "It does not start if a calendar excludes this time now.",
    suspensionOf(object, now) && `The scheduled runs stay suspended${here(object)}.`,
    isPaused(object.spec, object.status) && "If it succeeds, the scheduled runs start again.",
    waitsForTurn(object),
    isInFleet(object) && "Only the runs of this cluster were checked.",
  ].filter((text) => typeof text === "string");
}
