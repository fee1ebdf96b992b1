/**
 * This file says what has become of each instant of a span (docs/design/scheduling.md#coverage). The done spans and the open
 * times give the state. The lines add which run it was, and why an instant is not done.
 *
 * The state of a scheduled time is not enough. Saturday 02:00 has failed, the job is moved to 04:00, and a backfill of Saturday
 * 04:00 succeeds. The failed time then has 22 hours that are done, and two that are not. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { bisect } from "../../base/bisect.ts";
import { confirmedJobs } from "../history/doubt.ts";
import { looksUndone, manualRepairs } from "../history/manual-repairs.ts";
import { restoredAt } from "../ledger/ledger.ts";
import { hasStarted } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import { workUnderWay } from "../ledger/retries.ts";
import { hasAllLines, withUncountedLines } from "./uncounted.ts";
import { spannedLines, type SpannedLine } from "./line-periods.ts";
import { heldRanges, isCompleteAt, isRepeatable, spanOfRange } from "../ledger/open-times.ts";
import type { OpenRange } from "../formats/open-times.ts";
import { isOpenState, linesOfTimes, stateOfLine } from "../history/outcome.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { isManual } from "../schedule/spec.ts";
import { isDoubtful } from "../history/done-lines.ts";
import type { DoneSpans } from "../formats/done-spans.ts";
import { nextPeriod } from "./period.ts";
import type { PeriodRecords } from "../history/records.ts";
import { overlaps, spanOf, type TimeSpan } from "../formats/span.ts";

export type Coverage =
  | "doneOnce"
  | "doneAgain"
  | "confirmed"
  | "givenUp"
  | "inDoubt"
  | "notDone"
  | "unknown";

/** A span whose instants all have the same state. */
export interface Piece extends TimeSpan {
  is: Coverage;
  /** How often the piece was surely done, counted up to 2. A confirmation sets this to 1. */
  timesDone: number;
  /** The line that gives the piece its state, while the History has that line. */
  line?: PastRun | undefined;
  /** The piece lies in the period of an active run or of a waiting try. */
  isAtWork: boolean;
  /** A manual run may have done the piece. This stays when a person gives the piece up. */
  mayBeRepaired?: true;
}

/** Whether the piece needs no run. */
export const isClosed = ({ is }: Piece): boolean =>
  is === "doneOnce" || is === "doneAgain" || is === "confirmed" || is === "givenUp";

/** Whether a run of the piece could be its second one. */
export const mayBeDone = ({ is, timesDone, mayBeRepaired }: Piece): boolean =>
  timesDone > 0 || is === "inDoubt" || mayBeRepaired === true;

/** Whether the piece may be done, and no run of this time is the reason. */
export const mayBeDoneByOther = (piece: Piece, tick: number): boolean =>
  mayBeDone(piece) && piece.line?.tick !== tick;

/** A piece while the records are being read. */
interface Tally extends Piece {
  /** The done spans have given the piece its state, so no line changes it. */
  isFinal: boolean;
}

/** What one record says of a span. `apply` writes that into each piece of the span. */
interface Evidence extends TimeSpan {
  apply(tally: Tally): void;
}

/** The stored spans, with the lines that they lack.  */
export function doneOf(records: PeriodRecords, lines?: readonly SpannedLine[]): DoneSpans {
  const { owner, ledger, done } = records;
  const stored = ledger?.openTimes?.done;
  if (done !== undefined) return done;
  // After an edit to `@manual`, triggers are the times of the job. No write adds those.
  const isWhole = hasAllLines(stored, ledger?.past) && stored?.counted?.isShort !== true;
  if (stored && isWhole && !isManual(owner.spec)) return stored;
  return withUncountedLines(stored, lines ?? spannedLines(records), records.past);
}

/**
 * Cuts the span into pieces, and gives each its state. The pieces are oldest first, and have the whole span without a gap. An
 * instant of which no record tells is `unknown`.
 */
export function coverage(records: PeriodRecords, span: TimeSpan): Piece[] {
  const { owner, ledger, schedule } = records;
  const lines = spannedLines(records);
  // ORDER: lines and open times act on the state that the records before them have given.
  const evidence = [
    ...evidenceOfSpans(doneOf(records, lines), confirmedJobs(owner)),
    ...evidenceOfLines(records, lines),
    ...(ledger ? evidenceOfLedger(ledger, schedule) : []),
  ].filter((one) => overlaps(one, span));
  const ends = [...new Set([span.to, ...evidence.flatMap(({ from, to }) => [from, to])])]
    .filter((time) => span.from < time && time <= span.to)
    .toSorted((a, b) => a - b);
  const tallies = ends.map((to, index): Tally => {
    const from = ends[index - 1] ?? span.from;
    return { from, to, is: "unknown", timesDone: 0, isAtWork: false, isFinal: false };
  });
  for (const one of evidence) {
    const first = bisect(tallies, ({ to }) => to > one.from);
    const end = bisect(tallies, ({ from }) => from >= one.to);
    for (const tally of tallies.slice(first, end)) one.apply(tally);
  }
  return tallies;
}

/**
 * ORDER: each list overrides those before it.
 * @param jobs the Jobs that an annotation confirms. Such a confirmation counts before the operator has recorded it
 */
function evidenceOfSpans(done: DoneSpans, jobs: readonly string[]): Evidence[] {
  const { succeeded, confirmed = [], givenUp, again, unknown, inDoubt = [] } = done;
  const withState = (is: Coverage, spans: readonly TimeSpan[] = [], timesDone = 0): Evidence[] =>
    spans.map(({ from, to }) => ({
      from,
      to,
      apply(tally) {
        tally.is = is;
        tally.timesDone = Math.max(timesDone, tally.timesDone);
        tally.isFinal = true;
      },
    }));
  return [
    ...withState("givenUp", givenUp),
    ...withState("doneOnce", succeeded, 1),
    ...withState(
      "confirmed",
      [...confirmed, ...inDoubt.filter(({ job }) => jobs.includes(job))],
      1,
    ),
    ...withState("unknown", unknown),
    ...withState("doneAgain", again, 2),
    ...withState(
      "inDoubt",
      inDoubt.filter(({ job }) => !jobs.includes(job)),
    ),
  ];
}

function evidenceOfLines(records: PeriodRecords, lines: readonly SpannedLine[]): Evidence[] {
  const list = records.ledger?.openTimes;
  const results = lines.map(({ line, begin }): Evidence => ({
    ...spanOf({ tick: line.tick, previous: begin }),
    apply: (tally) => addLine(tally, line, isCompleteAt(list, line.tick)),
  }));
  // Saturday 02:00 has failed, and a trigger has succeeded at 09:00. It may have done Saturday, so a retry could be the second
  // run.
  const repairs = manualRepairs(records.past);
  // After an edit, only the line of a request that got no Job may have the period of that time.
  const doubts = linesOfTimes(
    records.owner,
    records.past.filter(({ tick }) => repairs.has(tick)),
  )
    .filter((line) => looksUndone(stateOfLine(line)) || isDoubtful(line))
    .map((line): Evidence => ({
      ...spanOf(line),
      apply(tally) {
        // The piece of a listed time is still unknown here. Its doubt must outlast an outdated time that has the same hours.
        if (tally.timesDone === 0) tally.mayBeRepaired = true;
        if (tally.is === "notDone") tally.is = "inDoubt";
      },
    }));
  return [...results, ...doubts];
}

/** Whether the line could have given an instant this state. */
function explains(line: PastRun, is: Coverage): boolean {
  if (is === "inDoubt") return isDoubtful(line);
  if (is === "givenUp") return line.reason === Reason.GivenUp;
  if (is === "confirmed") return stateOfLine(line) === "Confirmed";
  return is === "unknown" || line.outcome === "Succeeded";
}

/**
 * Lets a line explain the state that the done spans have given to a piece, or else give the piece a state. Only the spans close
 * an instant, so a success that they lack leaves the piece unknown.
 * @param hasList the list of open times would have the time of this line if it were still open
 */
function addLine(tally: Tally, line: PastRun, hasList: boolean): void {
  if (tally.isFinal) {
    if (explains(line, tally.is)) tally.line = line;
    return;
  }
  // Only a run of the same time answers a doubt. Saturday 02:00 may have run before a restore, and a failed backfill of Saturday
  // 04:00 says nothing of that. A line of several times does not name each, so any run in its span counts.
  const isOfOtherTime = tally.line?.count === undefined && tally.line?.tick !== line.tick;
  if (tally.is === "inDoubt" && (!hasStarted(line) || isOfOtherTime)) return;
  const state = stateOfLine(line);
  // Saturday has failed. If it is still open, `evidenceOfLedger` says so afterwards. Otherwise the record of its repair is lost.
  const isRepairLost = hasList && isOpenState(state);
  const isUnknown = state === "Unknown" || line.outcome === "Succeeded" || isRepairLost;
  tally.line = line;
  if (isDoubtful(line)) tally.is = "inDoubt";
  else tally.is = isUnknown ? "unknown" : "notDone";
}

/** The open times, the work under way, and the times that are still to be decided. */
function evidenceOfLedger(ledger: Ledger, schedule: Schedule | undefined): Evidence[] {
  const asNotDone = (tally: Tally): void => {
    if (tally.is === "unknown") tally.is = "notDone";
  };
  // ORDER: hours that a partly done time lacks are simply not done, if a failed time has them too. Those of a lost run stay in doubt.
  const rankOf = (range: OpenRange): number =>
    range.state === "MayHaveRun" ? 2 : Number(isRepeatable(range));
  const ranges = (ledger.openTimes?.ranges ?? []).toSorted((a, b) => rankOf(a) - rankOf(b));
  const open = ranges.map((range): Evidence => ({
    ...spanOfRange(range),
    apply(tally) {
      if (!tally.isFinal || tally.is === "unknown")
        tally.is = isRepeatable(range) ? "notDone" : "inDoubt";
    },
  }));
  // A backfill has done a week of January. The lost run of the whole month may have done that week again. A month that was open in
  // the backup is not held back: its run needed a person's `--unfinished` or `--yes`, like the backfill of any done time.
  const lost = heldRanges(ledger).map((range): Evidence => ({
    ...spanOfRange(range),
    apply(tally) {
      const isDone = tally.is === "doneOnce" || tally.is === "confirmed";
      if (isDone && (tally.line?.startedAt ?? 0) < restoredAt(ledger)) tally.is = "inDoubt";
    },
  }));
  const atWork = workUnderWay(ledger).map((run): Evidence => ({
    ...spanOf(run),
    apply(tally) {
      asNotDone(tally);
      tally.isAtWork = true;
    },
  }));
  const coming = { from: undecidedFrom(ledger, schedule), to: Infinity, apply: asNotDone };
  return [...open, ...lost, ...atWork, coming];
}

/**
 * The instant after which the schedule has decided nothing. The period of a first run begins before its job was created: a job of
 * Monday noon does Monday 02:00 to Tuesday 02:00 first.
 */
function undecidedFrom(ledger: Ledger, schedule: Schedule | undefined): number {
  if (ledger.lastTick > 0) return ledger.lastTick;
  return nextPeriod(ledger, schedule)?.previous ?? ledger.anchor;
}

/**
 * The periods of the open times and of the work under way. The confirmation of a span must leave them out, because an open time
 * is closed as a whole, and a run may still succeed.
 */
export const openOrAtWork = (ledger: Ledger): TimeSpan[] => [
  ...(ledger.openTimes?.ranges ?? []).map(spanOfRange),
  ...workUnderWay(ledger).map(spanOf),
];
