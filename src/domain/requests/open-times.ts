/** This file tells which open times a retry repeats. The command and the operator share the rule. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { isSameWork, workUnderWay } from "../ledger/retries.ts";
import type { QueuedBackfill } from "./queued-request.ts";
import { between, isRepeatable, openAt, periodsOf } from "../ledger/open-times.ts";
import { MAX_LISTED_TIMES, type OpenRange } from "../formats/open-times.ts";
import { whyCancelled } from "./cancel.ts";
import { pendingBackfills } from "./open.ts";

export type Selection = Pick<QueuedBackfill, "from" | "to" | "times" | "unfinished" | "downstream">;

/** The open times that a person has named, one by one or as a range. */
export const selectedIn = (ledger: Ledger, { from, to, times }: Selection): OpenRange[] =>
  times === undefined
    ? between(ledger.openTimes?.ranges, from, to)
    : times.flatMap((tick) => openAt(ledger.openTimes, tick) ?? []);

/**
 * The periods that a retry of this selection runs. Times that have a run, a try or a request already are left out, so the same request,
 * made twice, starts nothing more. Times in doubt need `--unfinished`.
 */
export function periodsToRetry(
  owner: LockedCronJob,
  ledger: Ledger,
  selection: Selection,
): RunPeriod[] {
  const work = workUnderWay(ledger);
  const requests = pendingBackfills(owner, ledger, undefined).filter(({ request, downstream }) => {
    // A plain retry of Saturday that waits repeats nothing in the followers, so it is no substitute for one with `--downstream`.
    const reachesAsFar = downstream !== undefined || !selection.downstream;
    return reachesAsFar && request !== undefined && !whyCancelled(owner, request);
  });
  const isUnderWay = (period: RunPeriod): boolean =>
    work.some((one) => isSameWork(one, period)) || requests.some(({ has }) => has(period.tick));
  const ranges = selectedIn(ledger, selection).filter(
    (range) => selection.unfinished === true || isRepeatable(range),
  );
  const periods: RunPeriod[] = [];
  for (const range of ranges) {
    const count = Math.min(range.count, MAX_LISTED_TIMES - periods.length);
    for (const period of periodsOf([{ ...range, count }]))
      if (!isUnderWay(period)) periods.push(period);
  }
  return periods;
}
