/** `lockedcron history` without --periods: one row for each run or day, as a table, CSV or JSON. */
import { Reason } from "../../../api/reasons.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { jobTime, differsFromUtc } from "../../../client/time/local.ts";
import type { TypedSpan } from "../../../client/time/read.ts";
import { csvText } from "../../../client/text/csv.ts";
import { causeOf } from "../../../domain/history/cause.ts";
import { isConfirmed, mayHaveFinished } from "../../../domain/history/doubt.ts";
import { POD_FAILURES, RETRY_LIMITS } from "../../../domain/job/pods.ts";
import { type HistoryContents, DAY_COLUMNS } from "../../../domain/formats/history.ts";
import { MAX_NEEDED_RUNS, MAX_PAST_RUNS } from "../../../domain/history/history.ts";
import { COLUMNS, runOfLine, runsOfLines, type PastRun } from "../../../domain/formats/past-run.ts";
import { endOf, isScheduled } from "../../../domain/ledger/lines.ts";
import { parseTime, rfc3339, span } from "../../../base/text.ts";
import { triesOf, type Try } from "../../../domain/history/tries.ts";
import { openRuns, waitingTries } from "../../../client/facts/runs.ts";
import type { Seen } from "../../../client/facts/records.ts";
import { foldTries, tryText, type Folded } from "../../../client/facts/tries.ts";
import { here } from "../../../client/advice/fleet.ts";
import { changesText, requesterText } from "../../../client/text/requested.ts";
import { table } from "../../cluster/cluster.ts";
import type { Call, ExitCode, Io } from "../../framework/command.ts";
import { DAY_MS, isWithin, utcNote } from "./span.ts";

type Kept = HistoryContents & Seen;

/** The runs or the days that a call asks for, in each form of the output. */
export interface Listing {
  head: readonly string[];
  cells(): (string | number)[][];
  objects(): object[];
  /** Empty if no row matches. */
  table(): string;
}

export function listingOf(kept: Kept, chosen: TypedSpan, { values, switches }: Call): Listing {
  const hasOutcome = ({ outcome }: PastRun): boolean => (values.outcome ?? outcome) === outcome;
  const isMeant = (run: PastRun | undefined): boolean =>
    run !== undefined && isWithin(run.tick, chosen) && hasOutcome(run);
  const [head, lines] = switches.has("days")
    ? [DAY_COLUMNS, kept.days.filter((line) => isWithin(dayOf(line), chosen, DAY_MS))]
    : [COLUMNS, kept.runs.filter((line) => isMeant(runOfLine(line)))];
  return {
    head,
    cells: () => lines.map((line) => cellsOf(head, line)),
    objects: () =>
      lines.map((line) => {
        const { requested, stoppedBy } = runOfLine(line) ?? {};
        return { ...objectOf(head, line), requested, stoppedBy };
      }),
    table() {
      if (switches.has("days")) return lines.length === 0 ? "" : daysTable(lines);
      const runs = shownRuns(kept, switches.has("tries")).filter(({ run }) => isMeant(run));
      return runs.length === 0 ? "" : runsTable(kept.object, runs);
    },
  };
}

export async function showRuns(
  kept: Kept,
  chosen: TypedSpan,
  call: Call,
  io: Io,
): Promise<ExitCode> {
  const { values, switches } = call;
  const listing = listingOf(kept, chosen, call);
  const text = values.output === undefined ? listing.table() : "";
  if (values.output === "csv") await io.out(csvText([listing.head, ...listing.cells()]));
  else if (values.output === "json")
    await io.out(`${JSON.stringify(listing.objects(), null, 2)}\n`);
  else if (text === "") {
    const isFiltered = (values.from ?? values.to ?? values.outcome) !== undefined;
    io.error(
      beginningText(kept, chosen, call)
        ? "No record matches.\n"
        : `No run${here(kept.object)} ${isFiltered ? "matches" : "has ended yet"}.\n`,
    );
  } else await io.out(text);
  if (switches.has("days")) io.error(utcNote(kept.object, runsOfLines(kept.runs), call));
  return 0;
}

/** Where the records begin, if the span may reach further back; otherwise empty. */
export function beginningText(
  { object, ledger, runs, days }: HistoryContents & Seen,
  { from }: TypedSpan,
  { switches }: Call,
): string {
  const past = runsOfLines(runs);
  const isCut =
    runs.length < (ledger?.past?.count ?? 0) ||
    runs.length === MAX_PAST_RUNS ||
    runs.length === MAX_NEEDED_RUNS;
  // The time of a backfill says nothing about the runs around it.
  const oldest = past.find(isScheduled)?.tick ?? (past[0] && endOf(past[0]));
  const created = parseTime(object.metadata.creationTimestamp);
  const first =
    switches.has("days") && days[0]
      ? dayOf(days[0])
      : (oldest ?? Math.max(created, ledger?.lastTick ?? 0));
  const begin = isCut ? first : Math.min(first, created);
  if (from === -Infinity ? !isCut : from >= begin) return "";
  return `The records begin at ${jobTime(object, begin)}. ${isCut ? "Earlier runs are forgotten" : "Nothing is known of earlier runs"}.\n`;
}

export const dayOf = (line: string): number => Date.parse(line.split(",", 1)[0] ?? "");

/** The line of a manual run has one more cell. Programs rely on the number of columns. */
function cellsOf(head: readonly string[], line: string): (string | number)[] {
  return line.split(",", head.length).map((cell) => (/^-?\d+$/.test(cell) ? Number(cell) : cell));
}

/** Without the empty cells. */
function objectOf(head: readonly string[], line: string): object {
  const cells = cellsOf(head, line).map((cell, i) => [head[i], cell]);
  return Object.fromEntries(cells.filter(([, cell]) => cell !== ""));
}

type Shown = Folded<PastRun & { try: Try | undefined }>;

function shownRuns(kept: HistoryContents & Seen, hasEachTry: boolean): Shown[] {
  const past = runsOfLines(kept.runs);
  const tries = triesOf(kept.object.metadata.name, [
    ...past,
    ...openRuns(kept),
    ...waitingTries(kept),
  ]);
  const runs = past.map((run) => ({ ...run, try: tries.get(run.job ?? "") }));
  return hasEachTry
    ? runs.map((run) => ({ run, tries: [run] }))
    : foldTries(runs, ({ outcome }) => outcome);
}

function runsTable(object: LockedCronJob, runs: readonly Shown[]): string {
  const more = OF_MANUAL_RUNS.filter(([, textOf]) => runs.some(textOf));
  if (runs.some(({ run }) => differsFromUtc(object, run.tick)))
    more.push(["LOCAL TIME", ({ run }) => jobTime(object, run.tick)]);
  return table([
    ["SCHEDULED", "OUTCOME", "STARTED", "TOOK", "REASON", "JOB", ...more.map(([name]) => name)],
    ...runs.map((shown) => [
      ...rowOf(object, shown),
      ...more.map(([, textOf]) => textOf(shown) || "-"),
    ]),
  ]);
}

/** Columns that are left out while they are empty. */
const OF_MANUAL_RUNS: readonly [name: string, textOf: (shown: Shown) => string][] = [
  ["REQUESTED BY", ({ tries }) => requesterText(tries[0]?.requested)],
  ["CHANGED", ({ tries }) => changesText(tries[0]?.requested)],
  ["STOPPED BY", ({ run, cancelled }) => requesterText(run.stoppedBy ?? cancelled?.stoppedBy)],
  ["NOTE", ({ run }) => run.requested?.note ?? ""],
];

/** The words that the manual explains. A limit of pod retries is mostly our own, and names no cause. */
function reasonText(run: PastRun): string {
  const { reason, exitCode, exitReason = "" } = run;
  if (POD_FAILURES.includes(reason) && !mayHaveFinished(run)) return causeOf(run);
  const words = [
    RETRY_LIMITS.includes(reason) ? "" : reason,
    exitCode === undefined ? "" : `exit code ${exitCode}`,
    exitReason === "Error" ? "" : exitReason,
  ];
  return [...new Set(words)].filter(Boolean).join(", ");
}

function rowOf(object: LockedCronJob, { run, cancelled }: Shown): string[] {
  const { tick, outcome, count = 1, startedAt, seconds } = run;
  // "Missed" would read as a call to run it again.
  const what = run.reason === Reason.MayHaveRun ? "In doubt" : outcome;
  const which = count > 1 ? `${count} runs up to this one` : run.try && tryText(object, run.try);
  const done = isConfirmed(object, run) && "confirmed as done";
  const next = cancelled && `automatic retry cancelled: ${cancelled.reason}`;
  return [
    rfc3339(tick),
    which === undefined ? what : `${what} (${which})`,
    startedAt === undefined ? "-" : rfc3339(startedAt),
    seconds === undefined ? "-" : span(seconds * 1000),
    [reasonText(run), done, next].filter(Boolean).join(", ") || "-",
    run.job ?? "-",
  ];
}

function daysTable(lines: readonly string[]): string {
  const rows = lines.map((line) => {
    const [day = "", ...cells] = line.split(",");
    const seconds = Number(cells.pop());
    return [day, ...cells, span(seconds * 1000)];
  });
  return table([
    [...DAY_COLUMNS.slice(0, -1), "total time"].map((one) => one.toUpperCase()),
    ...rows,
  ]);
}
