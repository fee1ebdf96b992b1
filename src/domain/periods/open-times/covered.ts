/**
 * After an edit or a skip, several scheduled times can share hours. This file says what the runs of other times, and manual runs,
 * mean for a time that is not done: they put it in doubt, or close it. Pure.
 */
import { present } from "../../../base/present.ts";
import { looksUndone, manualRepairs } from "../../history/manual-repairs.ts";
import { isResolution } from "../../ledger/lines.ts";
import type { PastRun } from "../../formats/past-run.ts";
import type { Ledger } from "../../formats/ledger.ts";
import {
  between,
  withTimesClosed,
  withTimesInDoubt,
  lastOf,
  openAt,
  withTimesOpen,
  overlapping,
  spanOfRange,
} from "../../ledger/open-times.ts";
import type { OpenRange, SharedTimes } from "../../formats/open-times.ts";
import {
  isOpenState,
  stateOfLine,
  type OutcomeState,
  type TimeOutcome,
} from "../../history/outcome.ts";
import { coverage, doneOf, isClosed, mayBeDone, type Piece } from "../coverage.ts";
import type { PeriodRecords } from "../../history/records.ts";
import {
  ALL_TIME,
  merged,
  overlaps,
  spanOf,
  spanOfEqual,
  within,
  type TimeSpan,
} from "../../formats/span.ts";

type Lines = Pick<PeriodRecords, "owner" | "past" | "done">;

/** The coverage from the first of these open times to the last. It leaves the ledger out, whose list is being judged. */
function piecesOf({ owner, past, done }: Lines, ranges: readonly OpenRange[]): Piece[] {
  if (ranges.length === 0) return [];
  const from = Math.min(...ranges.map((range) => spanOfRange(range).from));
  return coverage({ owner, past, done }, { from, to: Math.max(...ranges.map(lastOf)) });
}

/**
 * An open time of which any part may be done is in doubt. Saturday 02:00 has failed, and after an edit a backfill of Saturday 04:00
 * has done 22 of its hours: a retry would bill them twice. An outdated time is meant to be done again.
 */
export function withDoubts<T extends SharedTimes>(list: T, lines: Lines, span = ALL_TIME): T {
  const ranges = overlapping(list.ranges, span).filter(({ state }) => state !== "Outdated");
  const done = merged(piecesOf(lines, ranges).filter(mayBeDone));
  return withTimesInDoubt(
    list,
    done.flatMap((part) => overlapping(ranges, part)),
  );
}

/**
 * An open time whose work a manual run may have done is in doubt, and names that Job. Saturday 02:00 has failed, and a trigger
 * has succeeded at 09:00. Without the doubt, `retry --all` could bill Saturday twice.
 * @param fresh the lines of this write. Only they put an outdated time in doubt, because an earlier run has read the old results
 */
export function withManualRepairs<T extends SharedTimes>(
  list: T,
  past: readonly PastRun[],
  fresh: readonly PastRun[] = [],
): T {
  const doubts = [...manualRepairs(past)].flatMap(([tick, { job = "" }]): OpenRange[] => {
    const open = openAt(list, tick);
    if (open === undefined) return [];
    const mayBeRepaired =
      open.state === "Outdated"
        ? fresh.some(({ mayHaveDone }) => mayHaveDone === tick)
        : looksUndone(open.state) || open.state === "InDoubt";
    return mayBeRepaired ? [{ ...open, state: "InDoubt", manualJob: job }] : [];
  });
  return withTimesOpen(list, doubts);
}

/**
 * Puts each open time in doubt whose work may be done, before a retry is accepted. A write that cannot read the History
 * lists some such times as failed.
 */
export function withCheckedList(ledger: Ledger, { owner, past }: Lines): Ledger {
  const { openTimes: list } = ledger;
  if (list?.ranges === undefined) return ledger;
  const done = doneOf({ owner, past, ledger });
  return { ...ledger, openTimes: withManualRepairs(withDoubts(list, { owner, past, done }), past) };
}

/** The times whose whole periods lie in these spans. */
const coveredIn = (ranges: readonly OpenRange[], spans: readonly TimeSpan[]): OpenRange[] =>
  merged(spans).flatMap(({ from, to }) =>
    ranges.flatMap((range) => between([range], from + Math.max(1, range.ms), to)),
  );

/**
 * Closes the open times whose last missing part a new success or a person's word has. January has succeeded, and its repetition has
 * failed: it lacks no part, so a success that shares one day with it leaves it in doubt.
 * @param line the new one, which `lines` has and `earlier` lacks
 * @param isWord a person stands for the line: it is a confirmation, a give-up, or the success of a retry with `--unfinished`
 */
export function closeTimesDoneByOthers<T extends SharedTimes>(
  list: T,
  lines: Lines,
  earlier: Lines,
  { line, isWord }: { line: PastRun; isWord: boolean },
): T {
  const span = spanOfEqual(line);
  // The lines do not show why a time is `Outdated` or `MayHaveRun`, so the runs of other times do not close it. A time that may
  // have run is judged only by its own line, or by a person's word on all its hours, as on Sunday after a skipped Saturday.
  const ranges = overlapping(list.ranges, span).flatMap((range) => {
    if (range.state === "Outdated") return [];
    if (range.state !== "MayHaveRun" || openAt({ ranges: [range] }, span.to)) return [range];
    const words = isWord ? within(piecesOf(lines, [range]), span) : [];
    return coveredIn(
      [range],
      words.filter(({ is }) => is === "confirmed" || is === "givenUp" || !isResolution(line)),
    );
  });
  const gaps = [
    ...piecesOf(earlier, ranges).filter((piece) => !isClosed(piece)),
    // The annotation that confirms a Job has closed its pieces before this line.
    ...(earlier.done?.inDoubt ?? []).filter((doubt) => overlaps(doubt, span)),
  ];
  const lacking = merged(gaps).flatMap((gap) => overlapping(ranges, gap));
  const done = piecesOf(lines, ranges).filter(isClosed);
  const confirmed = done.filter(({ is }) => is === "confirmed");
  const candidates = [...lacking, ...coveredIn(ranges, [span, ...confirmed])];
  return coveredIn(candidates, done).reduce(
    (next, range) => withTimesClosed(next, range.first, lastOf(range)),
    list,
  );
}

/**
 * A failed, missed or left-out time whose whole period other times have closed gets the newest of their results. Saturday has failed, the
 * job becomes hourly, and a backfill does all 24 hours. Without this, the followers would wait for a retry of Saturday, which is
 * refused.
 */
export function withCoveredOutcomes(
  outcomes: Map<number, TimeOutcome>,
  records: PeriodRecords,
): Map<number, TimeOutcome> {
  const failed = [...outcomes.values()].filter(
    ({ line, listed, successes }) =>
      !listed && successes === 0 && line.previous !== undefined && isUndone(stateOfLine(line)),
  );
  if (failed.length === 0) return outcomes;
  const pieces = coverage(records, ALL_TIME);
  const covered = failed.flatMap(({ line: own, state }): [number, TimeOutcome][] => {
    const parts = within(pieces, spanOf(own));
    const lines = parts.flatMap(({ line }) => line ?? []);
    const newest = lines.reduce((a, b) => ((b.token ?? 0) > (a.token ?? 0) ? b : a), own);
    // The failed run may have spoilt an earlier result, so that result does not stand in for it. That does not apply to a time
    // which the list of open times has closed.
    const isRepetition =
      isOpenState(state) && lines.some(({ token = 0 }) => token < (own.token ?? 0));
    if (!parts.every(isClosed) || newest === own || isRepetition) return [];
    // A follower copies a person's word for the whole period, so it must not get a give-up that is only for a part.
    const givenUp = parts.filter(({ is }) => is === "givenUp");
    if (givenUp.length > 0 && givenUp.length < parts.length) return [];
    const line = inPlaceOf(own, newest);
    return [[own.tick, { state: stateOfLine(line), line, successes: 0 }]];
  });
  return new Map([...outcomes, ...covered]);
}

const isUndone = (state: OutcomeState): boolean => isOpenState(state) || state === "LeftOut";

/** The line of another time, with the time and the period of the first argument. */
const inPlaceOf = ({ tick, previous }: PastRun, line: PastRun): PastRun =>
  present({ ...line, tick, previous, count: undefined });
