/** Repeats the open times of a job, and no others. */
import { present } from "../../base/present.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import type { TimeRange } from "../../domain/formats/past-run.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { Refusal } from "../../domain/requests/change.ts";
import {
  asRanges,
  countOf,
  isRepeatable,
  lastOf,
  openAt,
  overlapping,
  spanOfRange,
} from "../../domain/ledger/open-times.ts";
import { MAX_LISTED_TIMES, type OpenRange } from "../../domain/formats/open-times.ts";
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { overlapsOtherTime, spanOf } from "../../domain/formats/span.ts";
import { workUnderWay } from "../../domain/ledger/retries.ts";
import { isOpenState } from "../../domain/history/outcome.ts";
import { periodsToRetry, selectedIn, type Selection } from "../../domain/requests/open-times.ts";
import { timesText } from "../../domain/ledger/missed-text.ts";
import { commandFor } from "../text/reader.ts";
import { jobTime, spanIn, type SpanTexts } from "../time/local.ts";
import type { TypedSpan } from "../time/read.ts";
import { movedInNote } from "../periods/named-run.ts";
import { actionsText, CHECK_FIRST } from "../advice/actions.ts";
import { waitsForTurn } from "../advice/fleet.ts";
import { notesOnRetry } from "../periods/manual-runs.ts";
import type { Records, Span } from "../facts/records.ts";
import { choicesAt, rangesText, unknownTimesText } from "../advice/open-times.ts";
import type { PeriodRow } from "../periods/row.ts";
import {
  allRows,
  belongsToNextRun,
  findPeriodRow,
  periodRowAt,
  timeNamed,
  toListPeriods,
} from "../periods/rows.ts";
import { missingText } from "../periods/proof.ts";
import { refuseStuck } from "./manual-runs.ts";
import { queueRequested, type RunsChange } from "./queue.ts";
import { notKnownText, repeatWarning, withCheckedOpenTimes } from "./retry-coverage.ts";
import type { Retry } from "./retry.ts";
import type { Backfill } from "../../domain/formats/request.ts";

/** They have to fit into one annotation. */
export const MOST_NAMED = 50;

export interface RetryAll extends SpanTexts, Omit<Retry, "run"> {
  /** Names of Jobs, or scheduled times. Default: all open times of the span. */
  runs?: readonly string[] | undefined;
  /** Default: Forbid. */
  policy?: Backfill["policy"];
}

export interface RetriedAll extends RunsChange {
  /** It ends with the newest time that is open now. */
  selection: Selection;
  /** As it was asked for. */
  span: TypedSpan;
  /** How many of the selected open times get no run, neither from this request nor from one that is under way. */
  leftOut: number;
  /** How many of the chosen times get no run because they are not open, although they are not known to be done. */
  notOpen: number;
  /** The text says more than what is requested. */
  hasNotes: boolean;
}

/** @throws Refusal if the list says nothing of a named time */
export function retryAllRequested(stored: Records, wanted: RetryAll, now: number): RetriedAll {
  const records = withCheckedOpenTimes(stored);
  const [{ object, ledger }, { id, runs, hasDownstream, isUnfinished }] = [records, wanted];
  refuseStuck(object);
  const { openTimes: list = {} } = ledger;
  const times =
    runs && [...new Set(runs.map((run) => timeNamed(records, run)))].toSorted((a, b) => a - b);
  const span = times
    ? { from: Math.min(...times), to: Math.max(...times) }
    : spanIn(object, wanted, now);
  const selection: Selection = {
    from: span.from,
    to: Math.min(span.to, Math.max(list.unknown?.last ?? 0, ...(list.ranges ?? []).map(lastOf))),
    ...present({
      times,
      downstream: hasDownstream || undefined,
      unfinished: isUnfinished || undefined,
    }),
  };
  const periods = periodsToRetry(object, ledger, selection);
  const unlisted = (times ?? [])
    .filter((tick) => !openAt(list, tick))
    .map((tick) => ({ tick, row: periodRowAt(records, tick, now) }));
  const left = leftOut(records, selection, periods, now);
  const doubts = times ? [] : unlistedDoubts(records, span, now);
  const notOpen = unlisted.filter(({ row }) => !needsNoRun(row)).length + doubts.length;
  const notes = [
    ...unlisted.map(({ tick, row }) => notOpenText(records, tick, row)),
    ...left.notes,
    doubts.length === 0 ? "" : unlistedText(records, doubts),
    times ? "" : notKnownText(records, span),
    times ? "" : movedInNote(records, span),
  ].filter(Boolean);
  const hasNotes = times ? notOpen + left.notes.length > 0 : notes.length > 0;
  const result = { selection, span, leftOut: left.count, notOpen, hasNotes };
  const [first, last] = [periods[0]?.tick, periods.at(-1)?.tick];
  if (first === undefined || last === undefined)
    return {
      ...result,
      text: [
        left.notes.length + notOpen > 0
          ? "no retry is requested"
          : `nothing to retry${notes.length > 0 ? "" : `. No ${(wanted.from ?? wanted.to) ? "run of this range" : "run"} is open`}`,
        ...notes,
      ].join("\n"),
    };
  const earlier = upstreamNames(object.spec).join(", ");
  const text = [
    `retry requested for ${timesText(periods.length, jobTime(object, first), jobTime(object, last))} (id ${id})`,
    ...repeatWarning(records, periods),
    ...notesOnRetry(records, periods),
    earlier !== "" && `A run starts only if ${earlier} has succeeded for it.`,
    ...notes,
    waitsForTurn(object),
  ];
  const asked = {
    ...selection,
    id,
    from: first,
    to: last,
    policy: wanted.policy ?? "Forbid",
    onlyOpen: true,
  } as const;
  return {
    ...queueRequested(records, asked, now),
    ...result,
    text: text.filter(Boolean).join("\n"),
  };
}

/**
 * The times that only the proof shows in doubt. `Forbid` has left Monday out, or an edit has dropped it, and a backfill has done half of
 * its hours. A row that shares hours with an open time has its doubt from that time.
 */
const unlistedDoubts = (records: Records, span: Span, now: number): PeriodRow[] =>
  allRows(records, span, now).filter(
    (row) =>
      row.state === "InDoubt" &&
      overlapping(records.ledger.openTimes?.ranges, spanOf(row)).length === 0,
  );

const unlistedText = ({ object }: Records, rows: readonly PeriodRow[]): string =>
  `Not retried, because other runs may have done a part of the work: ${rangesText(object, asRanges(rows, "InDoubt"))}. ${toListPeriods(object)}`;

/** Its work is done, or a run is going to do it. That does not hold for a time that a person has given up. */
const needsNoRun = (row: PeriodRow): boolean =>
  ["Done", "Confirmed", "Repeated", "Active", "Waiting"].includes(row.state) ||
  belongsToNextRun(row);

function notOpenText({ object }: Records, tick: number, row: PeriodRow): string {
  if (row.state === "Unknown")
    return `The run of ${jobTime(object, tick)} is in doubt, but is not listed as open.`;
  if (!isOpenState(row.state))
    return `The run of ${jobTime(object, tick)} is not open. Its state is ${row.state}.`;
  throw new Refusal(
    `--run: ${jobTime(object, tick)} is older than the list of open runs. Retry it alone: ${commandFor(object.metadata, "retry", "--run", jobTime(object, tick))}`,
  );
}

export function unknownIn(
  { openTimes }: Ledger,
  { from, to, times }: Selection,
): TimeRange | undefined {
  const { unknown } = openTimes ?? {};
  return unknown && !times && unknown.first <= to && from <= unknown.last ? unknown : undefined;
}

/** The selected times that the request does not have, and why. Those that are under way get their run, and are not counted. */
function leftOut(
  records: Records,
  selection: Selection,
  periods: readonly RunPeriod[],
  now: number,
): { count: number; notes: string[] } {
  const { object, ledger } = records;
  const requested = periods.length;
  const ranges = selectedIn(ledger, selection);
  const idle = periodsToRetry(object, ledger, { ...selection, unfinished: true });
  const doubts = idle
    .flatMap(({ tick }) => openAt({ ranges }, tick) ?? [])
    .filter((range) => !selection.unfinished && !isRepeatable(range));
  const [rest, unknown] = [
    countOf(ranges) - countOf(doubts) - requested,
    unknownIn(ledger, selection),
  ];
  const hasRoom = countOf(ranges) <= MAX_LISTED_TIMES;
  const others = `${rest} open ${rest === 1 ? "run" : "runs"}`;
  const notes = [
    rest > 0 &&
      (hasRoom
        ? `A Job or a request is under way already for ${others}.`
        : `Not retried, because one request has no room for more: ${others}. Repeat the command when the requested runs have ended.`),
    doubts[0] &&
      `Not retried, because the result is in doubt: ${rangesText(object, doubts)}. ${adviceOnDoubt(records, doubts[0], periods, now)}`,
    unknown && unknownTimesText(object, unknown),
  ].filter((text) => typeof text === "string");
  return { count: (hasRoom ? 0 : rest) + countOf(doubts) + (unknown?.count ?? 0), notes };
}

/** @param requested the periods of the new request. A person must not do hours by hand that it is about to do */
function adviceOnDoubt(
  records: Records,
  doubt: OpenRange,
  requested: readonly RunPeriod[],
  now: number,
): string {
  const { object, ledger } = records;
  const span = spanOfRange(doubt);
  if ([...requested, ...workUnderWay(ledger)].some((run) => overlapsOtherTime(run, span)))
    return `Another run is about to do a part of the period of ${jobTime(object, doubt.first)}, so wait for its result.`;
  const row = findPeriodRow(records, doubt.first, now);
  const next = (row && missingText(object, row)) ?? CHECK_FIRST;
  return next + actionsText(object, choicesAt(doubt, row?.missing !== undefined));
}
