/** The runs that the way back loses. Those that cost work need --yes. */
import { Reason } from "../../../api/reasons.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { commandFor } from "../../../client/text/reader.ts";
import { spanAndWhy } from "../../../client/view/pauses.ts";
import { conditionOf } from "../../../domain/objects/conditions.ts";
import { pausesOf } from "../../../domain/suspend/suspension.ts";
import { isUnderWay } from "../../../domain/objects/move-mark.ts";
import type { Loss } from "../convert/fields.ts";

export function lostOpenTimes(locked: LockedCronJob): Loss[] {
  const { metadata, spec, status } = locked;
  const { count = 0, oldest } = status?.openTimes ?? {};
  if (count === 0) return [];
  const times = count === 1 ? "1 run is" : `${count} runs are`;
  const since = oldest === undefined ? "" : `, from ${oldest} on`;
  // A reference that is on its way back starts no run any more.
  const canRetry = spec.cronJobRef === undefined || !isUnderWay(locked);
  const repair = canRetry
    ? `To run it: ${commandFor(metadata, "retry", "--all")}`
    : "Do it by hand";
  const message = `${times} open${since}, and a CronJob never runs that work. ${repair}`;
  return [{ field: "status.openTimes", message, needsYes: true }];
}

/** After an edit from 02:00 to 22:00, the operator skips tonight's run. A CronJob would start it, and so bill today twice. */
function lostSkips({ status }: LockedCronJob): Loss[] {
  const times = (status?.skips ?? []).map(({ scheduledTime }) => scheduledTime);
  if (times.length === 0) return [];
  const message = `a CronJob would start the skipped run of ${times.join(", ")}. Go back after that time`;
  return [{ field: "status.skips", message, needsYes: true }];
}

/** A pause that holds suspends the CronJob. A planned one would be forgotten. */
function lostPauses(locked: LockedCronJob, now: number): Loss[] {
  return pausesOf(locked, now)
    .filter(({ from }) => from > now)
    .map((pause) => ({
      field: "status.pauses",
      message: `a CronJob would start runs during the pause${spanAndWhy(locked, pause, now)}`,
      needsYes: true,
    }));
}

/** It needs no --yes, because the next run does the work, unless the job has open runs. */
function lostRetry(locked: LockedCronJob): Loss[] {
  if (conditionOf(locked, "Ready")?.reason !== Reason.RetryDelay) return [];
  const message =
    "a failed run waits for its automatic retry, which a CronJob does not start. To keep it, go back when that run has ended";
  return [{ field: "an automatic retry that waits", message }];
}

/** What only the LockedCronJob knows of its times. */
export const lostTimes = (locked: LockedCronJob, now: number): Loss[] => [
  ...lostOpenTimes(locked),
  ...lostRetry(locked),
  ...lostSkips(locked),
  ...lostPauses(locked, now),
];

/**
 * @param outcome what has not happened
 * @throws if one of the losses needs --yes
 */
export function refuseLosses(lost: readonly Loss[], outcome: string): void {
  const messages = lost.filter(({ needsYes }) => needsYes).map(({ message }) => message);
  if (messages.length > 0)
    throw new Error([outcome, ...messages, "To go back anyway, add --yes"].join(".\n"));
}
