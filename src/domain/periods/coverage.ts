/**
 * What has become of each instant of a span (docs/design/scheduling.md#coverage). The done spans and the open times tell. The lines
 * add which run it was, and why an instant is not done. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { bisect } from "../../base/bisect.ts";
import { confirmedJobs } from "../history/doubt.ts";
import { looksUndone, manualRepairs } from "../history/manual-repairs.ts";
import { hasStarted } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import { workUnderWay } from "../ledger/retries.ts";
import { hasAllLines, withUncountedLines } from "../legacy/done.ts";
import { spannedLines, type SpannedLine } from "../legacy/lines.ts";
import { currentList, isCompleteAt, isRepeatable, spanOfRange } from "../ledger/open-times.ts";
import type { OpenRange } from "../formats/open-times.ts";
import { isOpenState, stateOfLine } from "../history/outcome.ts";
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

export interface Piece extends TimeSpan {
  is: Coverage;
  /** How often it was surely done, counted up to 2. A confirmation sets this to 1. */
  timesDone: number;
  /** The line that gives it this state, while the History has it. */
  line?: PastRun | undefined;
  /** An active run or a waiting try has it. */
  isAtWork: boolean;
  /** A manual run may have done it, also if it is given up. */
  mayBeRepaired?: true;
}

/** It needs no run. */
export const isClosed = ({ is }: Piece): boolean =>
  is === "doneOnce" || is === "doneAgain" || is === "confirmed" || is === "givenUp";

/** A run of it could be the second one. */
export const mayBeDone = ({ is, timesDone, mayBeRepaired }: Piece): boolean =>
  timesDone > 0 || is === "inDoubt" || mayBeRepaired === true;

/** A piece while the records are being read. */
interface Tally extends Piece {
  /** The done spans have given it its state. */
  isFinal: boolean;
}

interface Evidence extends TimeSpan {
  apply(tally: Tally): void;
}

/** The stored spans, with the lines that they lack. A job that stores none has only its lines. */
export function doneOf(records: PeriodRecords, lines?: readonly SpannedLine[]): DoneSpans {
  const { owner, ledger, done } = records;
  const stored = ledger?.openTimes?.done;
  if (done !== undefined) return done;
  // After an edit to `@manual`, triggers are the times of the job. No write adds those.
  if (stored && hasAllLines(stored, ledger?.past) && !isManual(owner.spec)) return stored;
  return withUncountedLines(stored, lines ?? spannedLines(records));
}

/** Oldest first. The pieces join, and have the whole span. */
export function coverage(records: PeriodRecords, span: TimeSpan): Piece[] {
  const { owner, ledger, schedule } = records;
  const lines = spannedLines(records);
  const evidence = [
    ...ofSpans(doneOf(records, lines), confirmedJobs(owner)),
    ...ofLines(records, lines),
    ...(ledger ? ofLedger(ledger, schedule) : []),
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
 * @param jobs those that an annotation confirms. It counts before the operator has recorded it
 */
function ofSpans(done: DoneSpans, jobs: readonly string[]): Evidence[] {
  const { succeeded, confirmed = [], givenUp, again, unknown, inDoubt = [] } = done;
  const as = (is: Coverage, spans: readonly TimeSpan[] = [], timesDone = 0): Evidence[] =>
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
    ...as("givenUp", givenUp),
    ...as("doneOnce", succeeded, 1),
    ...as("confirmed", [...confirmed, ...inDoubt.filter(({ job }) => jobs.includes(job))], 1),
    ...as("unknown", unknown),
    ...as("doneAgain", again, 2),
    ...as(
      "inDoubt",
      inDoubt.filter(({ job }) => !jobs.includes(job)),
    ),
  ];
}

function ofLines(records: PeriodRecords, lines: readonly SpannedLine[]): Evidence[] {
  const list = currentList(records.ledger);
  const results = lines.map(({ line, begin }): Evidence => ({
    ...spanOf({ tick: line.tick, previous: begin }),
    apply: (tally) => addLine(tally, line, isCompleteAt(list, line.tick)),
  }));
  const repairs = manualRepairs(records.past);
  const doubts = lines
    .filter(({ line }) => repairs.has(line.tick))
    .filter(({ line }) => looksUndone(stateOfLine(line)) || isDoubtful(line))
    .map(({ line }): Evidence => ({
      ...spanOf(line),
      apply(tally) {
        if (tally.is === "notDone" || tally.is === "givenUp") tally.mayBeRepaired = true;
        if (tally.is === "notDone") tally.is = "inDoubt";
      },
    }));
  return [...results, ...doubts];
}

/** The line could have given an instant this state. */
function explains(line: PastRun, is: Coverage): boolean {
  if (is === "inDoubt") return isDoubtful(line);
  if (is === "givenUp") return line.reason === Reason.GivenUp;
  if (is === "confirmed") return stateOfLine(line) === "Confirmed";
  return is === "unknown" || line.outcome === "Succeeded";
}

/** @param hasList the list of open times says whether this time is still open */
function addLine(tally: Tally, line: PastRun, hasList: boolean): void {
  if (tally.isFinal) {
    if (explains(line, tally.is)) tally.line = line;
    return;
  }
  // Only a run of the same time answers a doubt. A line of several times does not name each.
  const isOfOtherTime = tally.line?.count === undefined && tally.line?.tick !== line.tick;
  if (tally.is === "inDoubt" && (!hasStarted(line) || isOfOtherTime)) return;
  const state = stateOfLine(line);
  // Saturday has failed, and is not listed as open any more. So the record of its repair is lost.
  const mayBeRepaired = hasList && isOpenState(state);
  const isUnknown = state === "Unknown" || line.outcome === "Succeeded" || mayBeRepaired;
  tally.line = line;
  if (isDoubtful(line)) tally.is = "inDoubt";
  else tally.is = isUnknown ? "unknown" : "notDone";
}

function ofLedger(ledger: Ledger, schedule: Schedule | undefined): Evidence[] {
  const asNotDone = (tally: Tally): void => {
    if (tally.is === "unknown") tally.is = "notDone";
  };
  // ORDER: hours that a partly done time lacks are simply not done, if a failed time has them too. Those of a lost run stay in doubt.
  const rankOf = (range: OpenRange): number =>
    range.state === "MayHaveRun" ? 2 : Number(isRepeatable(range));
  const ranges = (currentList(ledger)?.ranges ?? []).toSorted((a, b) => rankOf(a) - rankOf(b));
  const open = ranges.map((range): Evidence => ({
    ...spanOfRange(range),
    apply(tally) {
      if (!tally.isFinal || tally.is === "unknown")
        tally.is = isRepeatable(range) ? "notDone" : "inDoubt";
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
  return [...open, ...atWork, coming];
}

/** The schedule has decided no later instant. The period of a first run begins before its job was created. */
function undecidedFrom(ledger: Ledger, schedule: Schedule | undefined): number {
  if (ledger.lastTick > 0) return ledger.lastTick;
  return nextPeriod(ledger, schedule)?.previous ?? ledger.anchor;
}

/** No span may have these: an open time is closed as a whole, and a run may still succeed. */
export const openOrAtWork = (ledger: Ledger): TimeSpan[] => [
  ...(ledger.openTimes?.ranges ?? []).map(spanOfRange),
  ...workUnderWay(ledger).map(spanOf),
];
