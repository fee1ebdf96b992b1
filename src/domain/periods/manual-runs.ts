/**
 * This file finds the manual runs that have no result yet, and may be doing the work of a scheduled time. Saturday 02:00 has
 * failed, and a trigger of 09:00 is still running. A retry of Saturday beside it could bill that day twice. Pure.
 */
import { activeExternalJobs } from "../ledger/external-jobs.ts";
import { timeOfManualWork } from "./manual-work.ts";
import { isOfTrigger, manualOfTry } from "../ledger/retries.ts";
import { manualJobName } from "../ledger/run-kind.ts";
import type { PeriodRecords } from "../history/records.ts";
import { overlaps, spanOf, type TimeSpan } from "../formats/span.ts";

export interface OpenManualRun {
  job: string;
  /** The scheduled time whose work it may do, ms. */
  time: number;
  /** The run is the next automatic try of a trigger, and has not started. */
  isWaiting: boolean;
}

/** The external Jobs, triggers and waiting tries of triggers whose work shares hours with one of these spans. */
export function openManualRuns(
  { owner, ledger, past, schedule }: PeriodRecords,
  spans: readonly TimeSpan[],
): OpenManualRun[] {
  if (ledger === undefined) return [];
  const external = activeExternalJobs(ledger).map((one) => ({ ...one, isWaiting: false }));
  const triggers = ledger.runs
    .filter(({ ended, manual }) => !ended && isOfTrigger(manual))
    .map(({ jobName: name, tick, manual }) => ({ ...manual, name, tick, isWaiting: false }));
  const tries = (ledger.retries ?? [])
    .filter((retry) => isOfTrigger(manualOfTry(retry)))
    .map((retry) => ({
      name: manualJobName(owner.metadata.name, manualOfTry(retry), retry.tick),
      tick: retry.tick,
      isWaiting: true,
    }));
  return [...external, ...triggers, ...tries].flatMap((run) => {
    const time = timeOfManualWork({ owner, ledger, schedule }, run);
    if (time === undefined) return [];
    const work = spanOf(past.findLast(({ tick }) => tick === time) ?? { tick: time });
    const sharesHours = spans.some((span) => overlaps(span, work));
    return sharesHours ? { job: run.name, time, isWaiting: run.isWaiting } : [];
  });
}
