/** What a person is told who confirms or retries a time while a manual run may still do its work. */
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { openManualRuns, type OpenManualRun } from "../../domain/periods/manual-runs.ts";
import { spanOf } from "../../domain/formats/span.ts";
import { commandFor } from "../text/reader.ts";
import { shownJobTime } from "../time/local.ts";
import type { Records } from "../facts/records.ts";
import { periodRecordsOf } from "./row.ts";

export const manualRunsOf = (records: Records, periods: readonly RunPeriod[]): OpenManualRun[] =>
  openManualRuns(periodRecordsOf(records), periods.map(spanOf));

export const mayRepeatText = (
  { object }: Records,
  { job, time, isWaiting }: OpenManualRun,
): string =>
  `Job ${job}, a manual run, ${isWaiting ? "is still to start" : "is active"}, and may do the work of ${shownJobTime(object, time)} again.`;

const withStop = (records: Records, run: OpenManualRun): string =>
  `${mayRepeatText(records, run)} To stop it: ${commandFor(records.object.metadata, "stop", "--run", run.job)}`;

/** No refusal, because a script may trigger its repair and confirm the time at once. */
export const notesOnConfirm = (records: Records, periods: readonly RunPeriod[]): string[] =>
  manualRunsOf(records, periods).map((run) => withStop(records, run));

/** A retry waits for the result of an active run, but not for a try that may be hours away. */
export const notesOnRetry = (records: Records, periods: readonly RunPeriod[]): string[] =>
  manualRunsOf(records, periods).map((run) => {
    if (run.isWaiting) return withStop(records, run);
    const state = records.unrecorded?.includes(run.job)
      ? "is not recorded yet. If it is a success"
      : "is active. If it succeeds";
    return `Job ${run.job}, a manual run, ${state}, ${shownJobTime(records.object, run.time)} is in doubt, and its retry does not start.`;
  });
