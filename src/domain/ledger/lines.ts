/** This file tells what a result says of its run. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { PastRun, Requested } from "../formats/past-run.ts";
import { kindOfRun } from "./run-kind.ts";

/**
 * Whether a time with this reason has the outcome Skipped, and not Missed: the policy wants no run beside an active one, a backfill
 * starts the time, or a job in spec.after or a person has left it out.
 */
export const isSkipped = (reason: string): boolean =>
  reason === Reason.JobAlreadyActive ||
  reason === Reason.Backfill ||
  reason === Reason.UpstreamSkipped ||
  isSkippedByPerson(reason);

export const isSkippedByPerson = (reason: string | undefined): boolean =>
  reason === Reason.SkipRequested || reason === Reason.GivenUp;

/**
 * Whether a person has skipped the time before its start, in this job or in one before it. The next period then begins at `previous`:
 * if Saturday 02:00 is skipped, Sunday's run begins at Friday 02:00.
 */
export const passesPeriodOn = ({ reason, job, previous }: PastRun): boolean =>
  reason === Reason.SkipRequested ||
  (reason === Reason.UpstreamSkipped && job === undefined && previous !== undefined);

/** A job in spec.after has left the time out, and no person's skip is the cause. */
export const isLeftOutBefore = (line: PastRun | undefined): boolean =>
  line?.reason === Reason.UpstreamSkipped && !passesPeriodOn(line);

/**
 * False for two kinds of line at whose time the next period does not begin. If an edit drops Saturday 02:00, no backfill can start
 * that time, so the next period has to include its hours. If a job in spec.after has left a time out, the job that the time comes
 * from knows the period. For a person's skip, ask `passesPeriodOn`.
 */
export const endsPeriod = ({ reason }: Pick<PastRun, "reason">): boolean =>
  reason !== Reason.ScheduleChanged && reason !== Reason.UpstreamSkipped;

/** The time got no run because of a skip or an edit, here or in a job before this one. A later run may have its period. */
export const leavesPeriod = (line: PastRun | undefined): boolean =>
  line !== undefined && (passesPeriodOn(line) || !endsPeriod(line));

export const isDroppedByEdit = (line: PastRun | undefined): boolean =>
  line?.reason === Reason.ScheduleChanged;

/** Whether the line is no run, but records that a person has confirmed or given up past times. `startedAt` is when it was recorded. */
export const isResolution = ({ reason }: { reason?: string | undefined }): boolean =>
  reason === Reason.Confirmed || reason === Reason.GivenUp;

/** The word of a person on a span is no result of the time at which that span ends. */
export const isWordOnSpan = (line: PastRun | undefined): boolean =>
  line?.spanFrom !== undefined && isResolution(line);

/** Whether the run had a Job, or a person has done its work. */
export const hasStarted = ({ outcome }: { outcome: string }): boolean =>
  outcome !== "Missed" && outcome !== "Skipped";

/** Whether the line comes from the schedule, and not from a request, a further try, a confirmation or giving up. */
export const isScheduled = (line: PastRun): boolean =>
  !isResolution(line) && kindOfRun(line) === undefined;

/** The lines of Jobs that were copied from the Job of an earlier line, and so have its token. */
export function linesOfCopies(lines: readonly PastRun[]): Set<PastRun> {
  const runs = lines.filter(
    (line) => line.token && line.job && line.startedAt && !isResolution(line),
  );
  return new Set(
    [...Map.groupBy(runs, ({ tick, token }) => `${tick} ${token}`).values()].flatMap((same) =>
      same.filter(({ startedAt }) => startedAt !== same[0]?.startedAt),
    ),
  );
}

/** Whether a manual run had another command, other arguments or other variables, or lacked its date. It may have done anything. */
export const isOfUnknownWork = ({
  requested,
}: { requested?: Requested | undefined } = {}): boolean =>
  (requested?.env ?? requested?.args ?? requested?.lacksDate) !== undefined;

/** With these reasons, the outcome of a run does not tell whether its work was done. */
export const isLostInRestore = (reason: string | undefined): boolean =>
  reason === Reason.Restored || reason === Reason.MayHaveRun;

/** How far `endOf` may be off, ms, because a line has its start and its duration in whole seconds. */
export const ROUNDING_MS = 2_000;

/** When a run ended, ms. Without a known start, this is its scheduled time. */
export const endOf = ({
  tick,
  startedAt = tick,
  seconds = 0,
}: Pick<PastRun, "tick" | "startedAt" | "seconds">): number => startedAt + seconds * 1000;
