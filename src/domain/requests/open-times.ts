/** Which open times a retry repeats. The command and the operator share the rule. Pure. */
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

export const selectedIn = (ledger: Ledger, { from, to, times }: Selection): OpenRange[] =>
  times === undefined
    ? between(ledger.openTimes?.ranges, from, to)
    : times.flatMap((tick) => openAt(ledger.openTimes, tick) ?? []);

/** Without the times that have a run, a try or a request already. So the same request, made twice, starts nothing more. */
export function periodsToRetry(
  owner: LockedCronJob,
  ledger: Ledger,
  selection: Selection,
): RunPeriod[] {
  const work = workUnderWay(ledger);
  const requests = pendingBackfills(owner, ledger, undefined).filter(
    ({ request, downstream }) =>
      (downstream ?? !selection.downstream) && request && !whyCancelled(owner, request),
  );
  const periods: RunPeriod[] = [];
  for (const range of selectedIn(ledger, selection).filter(
    (one) => selection.unfinished ?? isRepeatable(one),
  )) {
    for (const period of periodsOf([
      { ...range, count: Math.min(range.count, MAX_LISTED_TIMES - periods.length) },
    ]))
      if (
        !work.some((one) => isSameWork(one, period)) &&
        !requests.some(({ has }) => has(period.tick))
      )
        periods.push(period);
  }
  return periods;
}
