/** This file finds the manual runs whose work a retry, a backfill or a confirmation could repeat. Pure. */
import { activeExternalJobs } from "../ledger/external-jobs.ts";
import { workOfManualRun, type ManualRun } from "./manual-work.ts";
import { isOfTrigger, manualOfTry } from "../ledger/retries.ts";
import { manualJobName } from "../ledger/run-kind.ts";
import type { PeriodRecords } from "../history/records.ts";
import { overlaps, spanOf, type TimeSpan } from "../formats/span.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import type { Requested } from "../formats/past-run.ts";
import { mayHaveSucceeded } from "../history/outcome.ts";
import { endOf, isOfUnknownWork } from "../ledger/lines.ts";
import { isManual } from "../schedule/spec.ts";

export interface OpenManualRun {
  job: string;
  /** The scheduled time whose work it may do, ms. */
  time: number;
  /** The run is the next automatic try of a trigger, and has not started. */
  isWaiting: boolean;
}

/** The external Jobs, triggers and waiting tries of triggers that have no result yet. */
function withoutResult({
  owner,
  ledger,
}: PeriodRecords): (ManualRun & Omit<OpenManualRun, "time">)[] {
  const external = activeExternalJobs(ledger).map((one) => ({ ...one, job: one.name }));
  const triggers = (ledger?.runs ?? [])
    .filter(({ ended, manual }) => !ended && isOfTrigger(manual))
    .map(({ jobName: job, tick, manual }) => ({ ...manual, job, tick }));
  const tries = (ledger?.retries ?? [])
    .filter((retry) => isOfTrigger(manualOfTry(retry)))
    .map((retry) => ({
      job: manualJobName(owner.metadata.name, manualOfTry(retry), retry.tick),
      tick: retry.tick,
    }));
  return [
    ...external.map((run) => ({ ...run, isExternal: true, isWaiting: false })),
    ...triggers.map((run) => ({ ...run, isExternal: false, isWaiting: false })),
    ...tries.map((run) => ({ ...run, isExternal: false, isWaiting: true })),
  ];
}

/**
 * Those without a result whose work shares hours with one of these spans. Saturday 02:00 has failed, and a trigger of 09:00 is still
 * running. A retry of Saturday beside it could bill that day twice.
 */
export function openManualRuns(
  records: PeriodRecords,
  spans: readonly TimeSpan[],
): OpenManualRun[] {
  const { owner, ledger, past, schedule } = records;
  if (ledger === undefined) return [];
  return withoutResult(records).flatMap(({ job, isWaiting, ...run }) => {
    const { time, told } = workOfManualRun({ owner, ledger, schedule }, run);
    if (time === undefined) return [];
    const work = told ?? spanOf(past.findLast(({ tick }) => tick === time) ?? { tick: time });
    return spans.some((span) => overlaps(span, work)) ? { job, time, isWaiting } : [];
  });
}

export interface UnknownRun {
  job: string;
  requested: Requested | undefined;
  isActive: boolean;
}

/**
 * The manual runs of unknown work that may have done one of these periods: they have succeeded, or may have, since it was due, or
 * are still active. The instant of the failure does not decide, because a night that hangs may be repaired before it is stopped.
 */
export function unknownRunsSince(
  records: PeriodRecords,
  periods: readonly RunPeriod[],
): UnknownRun[] {
  const { owner, past, schedule } = records;
  if (periods.length === 0 || isManual(owner.spec)) return [];
  const oldest = periods.reduce((least, { tick }) => Math.min(least, tick), Infinity);
  const since = schedule?.movedAt(oldest) ?? oldest;
  const finished = past
    .filter((line) => isOfUnknownWork(line) && endOf(line) >= since)
    .filter(mayHaveSucceeded);
  return [
    ...finished.map(({ job = "", requested }) => ({ job, requested, isActive: false })),
    ...withoutResult(records)
      .filter(isOfUnknownWork)
      .map(({ job, requested }) => ({ job, requested, isActive: true })),
  ];
}
