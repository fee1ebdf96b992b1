/** The open times of a job, in the words of the commands and the page. */
import { decisionsOf } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import type { TimeRange } from "../../domain/formats/past-run.ts";
import { merged } from "../../domain/formats/span.ts";
import {
  between,
  countOf,
  isRepeatable,
  lastOf,
  openAt,
  spanOfRange,
} from "../../domain/ledger/open-times.ts";
import type { OpenRange, SharedTimes } from "../../domain/formats/open-times.ts";
import { listOfStatus } from "../../domain/requests/open-times-status.ts";
import { timesText } from "../../domain/ledger/missed-text.ts";
import { commandFor } from "../text/reader.ts";
import { jobTime } from "../time/local.ts";
import { choicesAfterManual, choicesFor, type Action } from "./actions.ts";

export const openText = (count: number): string =>
  `${count} scheduled ${count === 1 ? "run is" : "runs are"} not done`;

/** Such as `3 of the times from … to …`. */
export const rangesText = (object: LockedCronJob, ranges: readonly OpenRange[]): string =>
  timesText(
    countOf(ranges),
    jobTime(object, ranges[0]?.first ?? 0),
    jobTime(object, Math.max(0, ...ranges.map(lastOf))),
  );

/**
 * For an open time whose work may be done. Without a Job that may have finished, other runs may have done a part of it.
 * @param isPartlyDone that is certain, so a retry would do that part twice
 */
export function choicesAt(
  { first: tick, job, manualJob }: Pick<OpenRange, "first" | "job" | "manualJob">,
  isPartlyDone = false,
): Action[] {
  if (manualJob !== undefined && !isPartlyDone) return choicesAfterManual(tick, manualJob);
  return choicesFor(job ?? "", false).flatMap((action) => {
    if (action.verb !== "retry") return { ...action, job, tick };
    if (isPartlyDone) return [];
    const purpose = job === undefined ? "retry it, if none of its work is done" : action.purpose;
    return { ...action, purpose, job, tick };
  });
}

/** The list of the status has no Jobs. With the Job of the decision, these are the commands that the run in doubt has itself. */
export function choicesOfListed({ status }: LockedCronJob, range: OpenRange): Action[] {
  const { reason, job } =
    decisionsOf(status).findLast(({ scheduledTime }) => parseTime(scheduledTime) === range.first) ??
    {};
  return choicesAt(
    reason === Reason.MayHaveFinished && job !== undefined ? { ...range, job } : range,
  );
}

/**
 * For the open times that a retry has missed again because of a job before this one. That job has given the time up, or may be unable
 * to run it: it did not exist then, or its schedule has lost the time.
 * @param decisions of the ledger or the status
 */
export function giveUpActions(
  object: LockedCronJob,
  list: SharedTimes | undefined,
  decisions: readonly { tick: number; reason: string; job?: string | undefined }[],
): Action[] {
  const newest = new Map(decisions.map((entry) => [entry.tick, entry]));
  const open = [...newest.values()].filter(({ tick }) => openAt(list, tick));
  const skipped = open.filter(({ reason }) => reason === Reason.UpstreamSkipped);
  const blocked = open.filter(
    ({ reason, job }) => reason === Reason.UpstreamFailed && job !== undefined,
  );
  return [
    ...skipped.map(({ tick }) => ({
      purpose: "skip it, as an upstream job has",
      verb: "skip",
      tick,
    })),
    ...giveUpBlocked(
      object,
      list,
      blocked.map(({ tick }) => tick).toSorted((a, b) => a - b),
    ),
  ];
}

/** The status leaves out a time whose next try waits, and `skip` would give that up too. It could lie in any gap between these periods. */
const isOneSpan = (ranges: readonly OpenRange[]): boolean =>
  merged(ranges.map(spanOfRange)).length === 1;

/** The oldest of these times, with those that follow it in the list. A span must not have an open time that a retry could still do. */
function giveUpBlocked(
  object: LockedCronJob,
  list: SharedTimes | undefined,
  blocked: readonly number[],
): Action[] {
  const [first] = blocked;
  if (first === undefined) return [];
  const ticks = blocked.filter((tick, index) => {
    const ranges = between(list?.ranges, first, tick);
    return countOf(ranges) === index + 1 && ranges.every(isRepeatable) && isOneSpan(ranges);
  });
  const condition = "if the upstream jobs cannot be repaired";
  const last = ticks.at(-1) ?? first;
  if (last === first) return [{ purpose: `skip it, ${condition}`, verb: "skip", tick: first }];
  const words = ["--from", jobTime(object, first), "--to", jobTime(object, last)];
  return [{ purpose: `skip ${ticks.length} runs, ${condition}`, verb: "skip", words, ticks }];
}

export function openTimesActions(object: LockedCronJob): Action[] {
  const { status } = object;
  const { ranges = [] } = listOfStatus(status);
  const doubt = ranges.find((range) => !isRepeatable(range));
  return [
    { purpose: "list each period", verb: "history", words: ["--periods"] },
    ...giveUpActions(
      object,
      { ranges },
      decisionsOf(status).map(({ scheduledTime, reason, job }) => ({
        tick: parseTime(scheduledTime),
        reason,
        job,
      })),
    ),
    ...(ranges.some(isRepeatable)
      ? [{ purpose: "retry all open runs", verb: "retry", words: ["--all"] }]
      : []),
    ...(doubt ? choicesOfListed(object, doubt) : []),
  ];
}

/** The one command for all open times. `retry --all` leaves out those in doubt, for which `status` has the choices. */
export function openTimesCommand({ metadata, status }: LockedCronJob): string {
  const { ranges = [], unknown } = listOfStatus(status);
  return unknown === undefined && ranges.every(isRepeatable)
    ? commandFor(metadata, "retry", "--all")
    : commandFor(metadata, "status");
}

export const unknownTimesText = (
  object: LockedCronJob,
  { first, last, count }: TimeRange,
): string =>
  `Up to ${count} further runs from ${jobTime(object, first)} to ${jobTime(object, last)} are open, and the list does not say which. Backfill those that your own data lacks. Then confirm the range: ${commandFor(object.metadata, "confirm", "--from", jobTime(object, first), "--to", jobTime(object, last))}`;
