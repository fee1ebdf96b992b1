/** Since when scheduled runs wait, for the views and the metrics. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { WaitingStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";

/** A scheduled time with one of these reasons may never start here. */
export const NO_WAIT: readonly string[] = [Reason.Suspended, Reason.OtherCluster];

export interface OldestWaiting {
  wait: WaitingStatus;
  /** Its scheduled time, or where spec.businessDays has moved that, ms. */
  since: number;
}

/** The oldest scheduled run that has no Job yet. The time of a backfill or a try does not tell since when it waits. */
export function oldestWaiting({ status }: LockedCronJob): OldestWaiting | undefined {
  return (status?.waiting ?? [])
    .filter(({ source, reason }) => source === "Schedule" && !NO_WAIT.includes(reason))
    .map((wait) => {
      const moved = status?.movedTimes?.find((one) => one.scheduledTime === wait.scheduledTime);
      return { wait, since: parseTime(moved?.time ?? wait.scheduledTime) };
    })
    .toSorted((a, b) => a.since - b.since)[0];
}
