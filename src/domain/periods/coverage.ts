/**
 * What has become of each instant of a span (docs/design/scheduling.md#coverage). It adds up the periods that runs have had, whatever
 * their scheduled times are called. Only a success or a person makes an instant done, so a forgotten case shows as a gap. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { bisect } from "../../base/bisect.ts";
import { looksUndone, manualRepairs } from "../history/manual-repairs.ts";
import { hasStarted, isResolution, type PastRun } from "../history/past-run.ts";
import type { Ledger } from "../ledger/ledger.ts";
import { workUnderWay } from "../ledger/retries.ts";
import { currentList, isCompleteAt, isRepeatable, spanOfRange } from "../open-times/list.ts";
import { isOpenState, stateOfLine } from "../open-times/outcome.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { nextPeriod } from "./first.ts";
import { spannedLines, type PeriodRecords } from "./lines.ts";
import { overlaps, spanOf, type TimeSpan } from "./span.ts";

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
  /** How often it was surely done. A confirmation sets this to 1. */
  timesDone: number;
  /** The line that gives it this state. */
  line?: PastRun | undefined;
  /** An active run or a waiting try has it. */
  isAtWork: boolean;
  /** It is given up, and a manual run may have done it all the same. */
  mayBeRepaired?: true;
}

/** It needs no run. */
export const isClosed = ({ is }: Piece): boolean =>
  is === "doneOnce" || is === "doneAgain" || is === "confirmed" || is === "givenUp";

/** A run of it could be the second one. */
export const mayBeDone = ({ is, timesDone, mayBeRepaired }: Piece): boolean =>
  timesDone > 0 || is === "inDoubt" || mayBeRepaired === true;

/** A piece while the records are being added up. */
interface Tally extends Piece {
  /** The runs that may have done it. */
  doubts: PastRun[];
}

interface Evidence extends TimeSpan {
  apply(tally: Tally): void;
}

/** Oldest first. The pieces join, and have the whole span. */
export function coverage(records: PeriodRecords, span: TimeSpan): Piece[] {
  const { ledger, schedule } = records;
  const evidence = [...ofLines(records), ...(ledger ? ofLedger(ledger, schedule) : [])].filter(
    (one) => overlaps(one, span),
  );
  const ends = [...new Set([span.to, ...evidence.flatMap(({ from, to }) => [from, to])])]
    .filter((time) => span.from < time && time <= span.to)
    .toSorted((a, b) => a - b);
  const tallies = ends.map((to, index): Tally => {
    const from = ends[index - 1] ?? span.from;
    return { from, to, is: "unknown", timesDone: 0, isAtWork: false, doubts: [] };
  });
  for (const one of evidence) {
    const first = bisect(tallies, ({ to }) => to > one.from);
    const end = bisect(tallies, ({ from }) => from >= one.to);
    for (const tally of tallies.slice(first, end)) one.apply(tally);
  }
  return tallies.map(({ doubts, ...piece }) =>
    doubts.length === 0 ? piece : { ...piece, is: "inDoubt", line: doubts.at(-1) },
  );
}

function ofLines(records: PeriodRecords): Evidence[] {
  const list = currentList(records.ledger);
  const lines = spannedLines(records);
  const results = lines.map(({ line, begin }): Evidence => ({
    ...spanOf({ tick: line.tick, previous: begin }),
    apply: (tally) => addLine(tally, line, isCompleteAt(list, line.tick)),
  }));
  const repairs = manualRepairs(records.past);
  const doubts = lines
    .filter(({ line }) => repairs.has(line.tick) && looksUndone(stateOfLine(line)))
    .map(({ line }): Evidence => ({
      ...spanOf(line),
      apply(tally) {
        if (tally.is === "notDone") tally.is = "inDoubt";
        if (tally.is === "givenUp") tally.mayBeRepaired = true;
      },
    }));
  return [...results, ...doubts];
}

/** @param hasList the list of open times says whether this time is still open */
function addLine(tally: Tally, line: PastRun, hasList: boolean): void {
  const state = stateOfLine(line);
  const set = (is: Coverage): void => {
    tally.is = is;
    tally.line = line;
  };
  // A person who runs a time in doubt again has checked that time, but no other one that overlaps it.
  if (isResolution(line)) tally.doubts = [];
  else if (hasStarted(line))
    tally.doubts = tally.doubts.filter(
      ({ tick, count }) => tick !== line.tick && count === undefined,
    );

  if (line.reason === Reason.Confirmed) {
    tally.timesDone = 1;
    set("confirmed");
  } else if (line.outcome === "Succeeded") {
    tally.timesDone += 1;
    if (tally.timesDone > 1) set("doneAgain");
    else set(state === "Confirmed" ? "confirmed" : "doneOnce");
  } else if (state === "InDoubt" || state === "MayHaveRun") {
    tally.doubts.push(line);
  } else if (line.reason === Reason.GivenUp) {
    if (tally.timesDone === 0) set("givenUp");
  } else if (!isClosed(tally)) {
    // Saturday has failed, and is not listed as open any more. So the line of its repair is lost.
    const mayBeRepaired = hasList && isOpenState(state);
    set(state === "Unknown" || mayBeRepaired ? "unknown" : "notDone");
  }
}

function ofLedger(ledger: Ledger, schedule: Schedule | undefined): Evidence[] {
  const asNotDone = (tally: Tally): void => {
    if (tally.is === "unknown") tally.is = "notDone";
  };
  // ORDER: hours that a partly done time lacks are simply not done, if a failed time has them too.
  const ranges = (currentList(ledger)?.ranges ?? []).toSorted(
    (a, b) => Number(isRepeatable(a)) - Number(isRepeatable(b)),
  );
  const open = ranges.map((range): Evidence => ({
    ...spanOfRange(range),
    apply(tally) {
      if (!isClosed(tally)) tally.is = isRepeatable(range) ? "notDone" : "inDoubt";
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
