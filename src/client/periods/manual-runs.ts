/** What a person is told who confirms, retries or backfills a time while a manual run may still do its work. */
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { openManualRuns, type OpenManualRun } from "../../domain/periods/manual-runs.ts";
import { overlaps, spanOf } from "../../domain/formats/span.ts";
import { triggeredJob } from "../../domain/ledger/run-kind.ts";
import { workOfManualRun } from "../../domain/periods/manual-work.ts";
import { writtenTimes } from "../facts/schedule.ts";
import { openTriggers } from "../../domain/requests/taken.ts";
import { requestedOfTrigger } from "../../domain/requests/requested.ts";
import { commandFor } from "../text/reader.ts";
import { shownJobTime } from "../time/local.ts";
import type { Records } from "../facts/records.ts";
import { periodRecordsOf } from "./row.ts";

export const manualRunsOf = (records: Records, periods: readonly RunPeriod[]): OpenManualRun[] =>
  openManualRuns(periodRecordsOf(records), periods.map(spanOf));

/** The Jobs of the triggers that have still to start, and would do work of these periods if they started now. */
export function waitingTriggersOf(
  records: Records,
  periods: readonly RunPeriod[],
  now: number,
): string[] {
  const { object: owner, ledger, past } = records;
  const facts = { owner, ledger, past, schedule: writtenTimes(owner) };
  return openTriggers(owner, ledger).flatMap(({ id, changes }) => {
    const run = { tick: now, requested: requestedOfTrigger(changes), isExternal: false };
    const { time } = workOfManualRun(facts, run);
    const isShared =
      time !== undefined && periods.some((one) => overlaps(spanOf(one), spanOf({ tick: time })));
    return isShared ? triggeredJob(owner.metadata.name, id) : [];
  });
}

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

/** A retry waits for the result of an active run, but not for a try that may be hours away. An unrecorded Job gets a question instead. */
export const notesOnRetry = (records: Records, periods: readonly RunPeriod[]): string[] =>
  manualRunsOf(records, periods)
    .filter(({ job }) => records.unrecorded?.includes(job) !== true)
    .map((run) =>
      run.isWaiting
        ? withStop(records, run)
        : `Job ${run.job}, a manual run, is active. If it succeeds, ${shownJobTime(records.object, run.time)} is in doubt, and its retry does not start.`,
    );
