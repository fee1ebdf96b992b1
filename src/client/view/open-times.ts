/** The open times of a job, in the words of the commands and the page. */
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import type { TimeRange } from "../../domain/history/past-run.ts";
import { Refusal } from "../../domain/manual/change.ts";
import {
  countOf,
  currentList,
  isRepeatable,
  lastOf,
  needsEachTime,
  type OpenRange,
  type OpenTimes,
} from "../../domain/open-times/list.ts";
import { listOfStatus } from "../../domain/open-times/status.ts";
import { timesText } from "../../domain/restore/review.ts";
import { commandFor } from "../reader.ts";
import { choicesFor, type Action } from "./actions.ts";
import type { Seen } from "./runs.ts";

export const openText = (count: number): string =>
  `${count} scheduled ${count === 1 ? "time is" : "times are"} not done`;

/** Such as `3 of the times from … to …`. */
export const rangesText = (ranges: readonly OpenRange[]): string =>
  timesText(
    countOf(ranges),
    rfc3339(ranges[0]?.first ?? 0),
    rfc3339(Math.max(0, ...ranges.map(lastOf))),
  );

/** For an open time whose work may be done. */
export const choicesAt = ({ first: tick, job }: OpenRange): Action[] =>
  choicesFor(job ?? "", false).map((action) => ({ ...action, job, tick }));

export function openTimesActions({ status }: LockedCronJob): Action[] {
  const { ranges = [] } = listOfStatus(status);
  const doubt = ranges.find((range) => !isRepeatable(range));
  return [
    { purpose: "list each period", verb: "history", words: ["--periods"] },
    ...(ranges.some(isRepeatable)
      ? [{ purpose: "repeat all open times", verb: "retry", words: ["--all"] }]
      : []),
    ...(doubt ? choicesAt(doubt) : []),
  ];
}

export const unknownTimesText = (
  { metadata }: LockedCronJob,
  { first, last, count }: TimeRange,
): string =>
  `Up to ${count} further times from ${rfc3339(first)} to ${rfc3339(last)} are open, and the list does not say which. Repair them by your own books. Then close the span: ${commandFor(metadata, "confirm", "--from", rfc3339(first), "--to", rfc3339(last))}`;

/** @throws Refusal if the job keeps no list */
export function requireList({ object: { metadata, spec }, ledger }: Seen): OpenTimes {
  const list = currentList(ledger);
  if (list !== undefined && (list.since ?? list.ranges ?? list.unknown) !== undefined) return list;
  const why = needsEachTime(spec)
    ? "its operator is of an older release, or has not recorded a run since the upgrade or the edit"
    : "it has neither concurrencyPolicy Queue nor catchUp.policy All";
  throw new Refusal(
    `${metadata.name} has no list of open times, because ${why}. Name one time, with only --run`,
  );
}
