/** Why `retry` does not repeat one time. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { messageOf } from "../../base/text.ts";
import { manualRepairs } from "../../domain/history/manual-repairs.ts";
import { workOfManualRun } from "../../domain/periods/manual-work.ts";
import { isExternal } from "../../domain/ledger/run-kind.ts";
import { jobsToStop } from "../../domain/requests/annotations.ts";
import { isConfirmed, mayHaveFinished } from "../../domain/history/doubt.ts";
import { isResolution, isLostInRestore } from "../../domain/ledger/lines.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { openAt, isRepeatable } from "../../domain/ledger/open-times.ts";
import type { OpenRange } from "../../domain/formats/open-times.ts";
import {
  isDone,
  isOpenState,
  stateOfLine,
  type TimeOutcome,
} from "../../domain/history/outcome.ts";
import { jobTime, shownJobTime } from "../time/local.ts";
import type { Records } from "../facts/records.ts";
import { restoredAt } from "../../domain/ledger/ledger.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { choicesAt } from "../advice/open-times.ts";
import { belongsToNextRun, findPeriodRow, toListPeriods } from "../periods/rows.ts";
import type { PeriodRow } from "../periods/row.ts";
import { repeatOfManualRun } from "./manual-runs.ts";
import { missingText } from "../periods/proof.ts";
import { refuseSharedHours } from "../periods/shared-hours.ts";
import { spanOf } from "../../domain/formats/span.ts";
import { writtenTimes } from "../facts/schedule.ts";
import { openBackfills } from "../facts/requests.ts";
import { cancelCommand } from "./queue.ts";
import { keepsTime, isPassedOn } from "./backfill.ts";
import { here } from "../advice/fleet.ts";
import { commandFor } from "../text/reader.ts";
import { actionsText, CHECK_FIRST, choicesFor, manualWorkText } from "../advice/actions.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";

/** A run that is over, or active. */
export interface Run extends Omit<PastRun, "outcome" | "reason" | "replica"> {
  outcome: PastRun["outcome"] | "Active" | "Ending";
  reason?: string;
  replica?: string;
  /** It is a trigger, or a try of one. */
  isTriggered?: boolean;
}

export const isBroken = ({ outcome }: Run): boolean =>
  ["Failed", "Stopped", "Ending"].includes(outcome);

export function refuseTriggered(records: Records, run: Run, now: number): void {
  if (!run.isTriggered) return;
  const { object, ledger } = records;
  // After the trigger that this doubt recommends, `confirm` refuses the older Job.
  const isRepeated = repeatOfManualRun(records, run.job ?? "") !== undefined;
  if (!isConfirmed(object, run) && !isRepeated) refuseDoubt(object, [run], undefined);
  // A repair of the night was stopped, and may have finished. One more trigger would bill that day again.
  const facts = { owner: object, ledger, schedule: writtenTimes(object) };
  const { is, time } = workOfManualRun(facts, { ...run, isExternal: isExternal(run) });
  const row = time === undefined ? undefined : findPeriodRow(records, time, now);
  if (row?.state === "InDoubt") refuseRepaired(records, row.tick, row);
  if (is === "date" && (row?.state === "InDoubt" || row?.state === "MayHaveRun"))
    refuseInDoubt(records, openAt(ledger.openTimes, row.tick) ?? { first: row.tick }, row);
  // A further trigger would get today's date.
  if (is === "date" && row !== undefined && isOpenState(row.state) && run.outcome !== "Active")
    throw new Refusal(
      `Job ${run.job} was a manual run for ${shownJobTime(object, row.tick)}. To retry that run: ${commandFor(object.metadata, "retry", "--run", jobTime(object, row.tick))}`,
    );
  const stop = commandFor(object.metadata, "stop", "--run", run.job ?? "");
  const first = run.outcome === "Active" ? ` ${stop}, then` : "";
  throw new Refusal(
    `Job ${run.job} was started ${isExternal(run) ? "from the CronJob" : "by trigger"}, so it is no scheduled run that could be retried. ` +
      `To start another one:${first} ${commandFor(object.metadata, "trigger")}`,
  );
}

export function refuseActive(object: LockedCronJob, same: readonly Run[]): void {
  const { tick, job = "" } = same.find(({ outcome }) => outcome === "Active") ?? {};
  if (tick === undefined) return;
  throw new Refusal(
    jobsToStop(object).includes(job)
      ? `the operator has not begun to stop Job ${job}, so it may still succeed. Try again when it has`
      : `the run of ${shownJobTime(object, tick)} is still active, as Job ${job}. To end it first: ${commandFor(object.metadata, "stop", "--run", job)}`,
  );
}

/** For the page, without the command that would run finished work again. */
export const briefOf = (error: unknown): string =>
  error instanceof Refusal && "brief" in error ? String(error.brief) : messageOf(error);

/** @param mayRepeat a success is no obstacle if a repetition after it has not succeeded */
export function refuseDone(
  object: LockedCronJob,
  outcome: TimeOutcome,
  same: readonly Run[],
  mayRepeat: boolean,
): void {
  const { state, line, listed } = outcome;
  const time = shownJobTime(object, line.tick);
  const refuse = (why: string): never => {
    if (listed && !isRepeatable(listed))
      throw new Refusal(
        `${why}, but the run is in doubt now. ${CHECK_FIRST}${actionsText(object, choicesAt(listed))}`,
      );
    const message = `${why}. To run it anyway: ${listed ? commandFor(object.metadata, "retry", "--run", jobTime(object, line.tick), "--all") : backfillOfTime(object, line.tick)}`;
    throw Object.assign(new Refusal(message), { brief: `${why}. Only a backfill runs it again.` });
  };
  const done =
    isDone(outcome) && isResolution(line)
      ? line
      : same.findLast((run) => run.outcome === "Succeeded" || isConfirmed(object, run));
  const later = done !== undefined && same.includes(done) ? same.slice(same.indexOf(done) + 1) : [];
  if (
    done &&
    !(mayRepeat && (listed ?? later.some((run) => isBroken(run) || run.outcome === "Missed")))
  )
    refuse(
      done.outcome === "Succeeded" && !isResolution(done)
        ? `the run of ${time} has succeeded, as Job ${done.job}`
        : `a person has confirmed that the work of ${time} is done`,
    );
  if (listed !== undefined) return;
  const deleted = same.find((run) => run.outcome === "Stopped" && run.exitCode === 0);
  if (deleted) refuse(`Job ${deleted.job} was deleted, but a pod of it has succeeded`);
  if (same.some(({ reason }) => reason === Reason.OtherCluster))
    refuse(`another cluster of the fleet may have started the run of ${time}. Look there`);
  if (state === "Unknown" && isOpenState(stateOfLine(line)))
    refuse(
      `the run of ${time} is not open any more, although the history${here(object)} lacks its repair`,
    );
}

export function refuseInDoubt(
  records: Records,
  open: Pick<OpenRange, "first" | "job">,
  row: PeriodRow | undefined,
): never {
  const { object } = records;
  if (row) refuseSharedHours(records, [spanOf(row)]);
  const next = (row && missingText(object, row)) ?? CHECK_FIRST;
  const manualJob = row?.manualJob ?? manualRepairs(records.past).get(open.first)?.job;
  const doubt =
    manualWorkText(object, { tick: open.first, manualJob }) ??
    `the run of ${shownJobTime(object, open.first)} is in doubt${row?.state === "MayHaveRun" ? ", because its record was lost in a restore" : ": its work may be done"}.`;
  // `confirm` refuses a Job that a request is about to repeat.
  const request = openBackfills(records, Infinity).find(({ next }) => next === open.first);
  if (request !== undefined)
    throw new Refusal(
      `${doubt} Job ${request.job} is requested, and repeats that run. To cancel it: ${cancelCommand(object, request.id)}`,
    );
  const choices = choicesAt({ ...open, ...present({ manualJob }) }, row?.missing !== undefined);
  throw new Refusal(`${doubt} ${next}${actionsText(object, choices)}`);
}

/** The state of a time that is given up, or whose run is still being stopped, does not show the doubt from a manual run. */
export function refuseRepaired(records: Records, tick: number, row: PeriodRow | undefined): void {
  if (manualRepairs(records.past).has(tick)) refuseInDoubt(records, { first: tick }, row);
}

/** A retry does no instant twice, also if the run that has done it had another scheduled time. */
export function refuseCovered(records: Records, row: PeriodRow, isChecked: boolean): void {
  const { object } = records;
  const { tick, state } = row;
  const time = shownJobTime(object, tick);
  if (state === "InDoubt" && !isChecked) refuseInDoubt(records, { first: tick }, row);
  if (belongsToNextRun(row))
    throw new Refusal(
      `the run of ${time} was skipped, so its period belongs to the next run. ${toListPeriods(object)}`,
    );
  refuseDonePeriod(records, row);
}

export function refuseDonePeriod({ object }: Records, { tick, state }: PeriodRow): void {
  if (state === "Done" || state === "Repeated" || state === "Confirmed")
    throw new Refusal(
      `the whole period of ${shownJobTime(object, tick)} is done. ${toListPeriods(object)}`,
    );
}

/** Without the list of open times, the history and the schedule have to show that the time needs a run. */
export function refuseUnlisted(
  records: Records,
  newestRun: Run,
  same: readonly Run[],
  { isRemoved, isChecked }: { isRemoved: boolean; isChecked: boolean },
): void {
  const [{ object }, { tick }] = [records, newestRun];
  // With `--unfinished`, a person has looked at the data, which also shows what a lost retry has done.
  // No retry or backfill can have run a time that an edit has dropped.
  if (!isChecked && !(isRemoved && isPassedOn(same))) refuseLost(records, newestRun);
  if (catchUpOf(object.spec) === "All" && isPassedOn(same)) {
    throw new Refusal(
      `an edit skipped the run of ${shownJobTime(object, tick)} before it started, so the next scheduled run got its period. To see that run: ${commandFor(object.metadata, "history")}`,
    );
  }
  if (isRemoved && !keepsTime(object, same)) {
    throw new Refusal(
      `${shownJobTime(object, tick)} is not in the present schedule, so its run cannot be repeated. To start a run now: ${commandFor(object.metadata, "trigger")}`,
    );
  }
}

/**
 * A run that began after the one in doubt was a person's decision.
 * @param same the runs of one time
 * @param isRequested another request repeats it, so it cannot be confirmed
 * @param manualJob a manual run that may have done the work too, so that a look at the failed Job alone would mislead
 */
export function refuseDoubt(
  object: LockedCronJob,
  same: readonly Run[],
  checked: Run | undefined,
  {
    isRequested = false,
    manualJob,
  }: { isRequested?: boolean; manualJob?: string | undefined } = {},
): void {
  const doubt = same.findLast(mayHaveFinished);
  if (doubt === undefined || doubt === checked) return;
  const { job = "", startedAt = Infinity, seconds = 0, isTriggered = false } = doubt;
  if (same.some((run) => run !== doubt && (run.startedAt ?? 0) >= startedAt + seconds * 1000))
    return;
  const choices = choicesFor(job, isTriggered).filter(
    ({ verb }) => !isRequested || verb !== "confirm",
  );
  const check =
    manualJob === undefined
      ? CHECK_FIRST
      : `So may Job ${manualJob}, a manual run. Check the results of both.`;
  throw new Refusal(
    `Job ${job} is in doubt: it may have done its work. ${check}${actionsText(object, choices)}`,
  );
}

/** @param run the newest one of its time. If a person has started the time since the restore, that run can be retried. */
function refuseLost({ object, ledger }: Records, run: Run): void {
  const { tick, reason, job } = run;
  const { token = tick } = ledger.runs.find(({ jobName }) => jobName === job) ?? run;
  const command = backfillOfTime(object, tick);
  // A backfill of a held time is being stopped, and the doubt stays.
  const isHeld = openAt(ledger.openTimes, tick)?.state === "MayHaveRun";
  if (isLostInRestore(reason) || isHeld) throw new Refusal(lostText(object, tick, command));
  // After a restore, tokens go on from the clock. To give a time up does not show that no lost retry has done it.
  if ((reason === Reason.GivenUp ? tick : token) < restoredAt(ledger)) {
    throw new Refusal(
      `the run of ${shownJobTime(object, tick)} is older than a restore, and a retry since the backup would not show. To run it anyway: ${command}`,
    );
  }
}

const lostText = (object: LockedCronJob, tick: number, command: string): string =>
  `the run of ${shownJobTime(object, tick)} is in doubt, because its record was lost in a restore. To run it anyway: ${command}`;

export const backfillOfTime = (object: LockedCronJob, tick: number): string =>
  commandFor(
    object.metadata,
    "backfill",
    "--from",
    jobTime(object, tick),
    "--to",
    jobTime(object, tick),
  );
