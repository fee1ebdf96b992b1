/** Keeps a confirmation or a giving up from replacing a result that its author has not seen, and tells whether the operator has recorded it. */
import { Reason } from "../../api/reasons.ts";
import type { PastRun, TimeRange } from "../../domain/formats/past-run.ts";
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { isResolution } from "../../domain/ledger/lines.ts";
import { newerResults } from "../../domain/requests/newer-results.ts";
import { closableIn, closableUnknown } from "../../domain/requests/resolve.ts";
import { queuedResolutions } from "../../domain/requests/queued-request.ts";
import { isResolved } from "../../domain/requests/taken.ts";
import type { Records, Seen, Span } from "../facts/records.ts";
import { knownLedger, openBackfills } from "../facts/requests.ts";
import { resultsSince, type GuardedChange } from "./news.ts";

export type Closing = "Confirm" | "GiveUp";

export interface WordGuard extends Pick<GuardedChange, "newsSince"> {
  /** Whether the records after the operator's answer have the word. Absent if the write alone settles it. */
  isRecorded?: (after: Records) => boolean;
}

interface Said {
  action: Closing;
  note?: string | undefined;
}

export function guardOfTime(records: Records, said: Said, tick: number): Required<WordGuard> {
  const time = { from: tick, to: tick };
  return {
    newsSince: (seen) => newsForWord(seen, records, [time]),
    isRecorded(after) {
      const words = wordsSince(records, after, time);
      return words.length > 0 && words.every((line) => isLineOf(line, said));
    },
  };
}

/** @param beside the part of the same word that closes unknown and repeated spans */
export function guardOfSpans(
  records: Records,
  said: Said,
  open: readonly TimeRange[],
  beside: (WordGuard & { closed?: readonly RunPeriod[] }) | undefined,
): Required<WordGuard> {
  const times = open.map(({ first, last }) => ({ from: first, to: last }));
  const spans = (beside?.closed ?? []).map(({ tick, previous = tick }) => ({
    from: previous + 1,
    to: tick,
  }));
  const isClosed = (after: Records, span: Span): boolean =>
    wordsSince(records, after, span).every((line) => isLineOf(line, said)) &&
    closableIn(after.ledger, span.from, span.to).length === 0 &&
    !closableUnknown(after.ledger, span.from, span.to);
  return {
    newsSince: (seen) => newsForWord(seen, records, [...times, ...spans]),
    isRecorded: (after) =>
      times.every((span) => isClosed(after, span)) && beside?.isRecorded?.(after) !== false,
  };
}

/** A word would also take a time from a retry that waits, and lose to another word that waits. */
function newsForWord(seen: Seen, records: Records, spans: readonly Span[]): string[] {
  const known = new Set(waitingIn(seen).map(({ id }) => id));
  const requests = waitingIn(records).filter(
    ({ id, from, to }) =>
      !known.has(id) && spans.some((span) => from <= span.to && span.from <= to),
  );
  return [
    ...resultsSince(seen, records, spans),
    ...requests.map(({ what, id }) => `A request ${what} waits (id ${id}).`),
  ];
}

const waitingIn = (seen: Seen): (Span & { id: string; what: string })[] => [
  ...openBackfills(seen, Infinity).map(({ id, next, to }) => ({
    id,
    from: next,
    to,
    what: "to run it again",
  })),
  ...queuedResolutions(seen.object)
    .filter((one) => !isResolved(seen.object, knownLedger(seen), one))
    .map((one) => ({ ...one, what: one.action === "Confirm" ? "to confirm it" : "to skip it" })),
];

const wordsSince = ({ ledger: { token } }: Records, after: Records, span: Span): PastRun[] =>
  newerResults(after.ledger, after.past, { ...span, token }).filter(isResolution);

/** Of two persons who close Monday at once, only the first gets a line. The second must not be told that the history has the note. */
const isLineOf = ({ reason, requested }: PastRun, { action, note }: Said): boolean =>
  reason === (action === "Confirm" ? Reason.Confirmed : Reason.GivenUp) && requested?.note === note;
