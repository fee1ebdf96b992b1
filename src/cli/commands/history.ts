/** `lockedcron history`: the runs of one LockedCronJob that are over, also when their Jobs are deleted. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { jobTime, differsFromUtc } from "../../client/time/local.ts";
import type { TypedSpan } from "../../client/time/read.ts";
import { movedInNote } from "../../client/periods/named-run.ts";
import { csvText } from "../../client/text/csv.ts";
import { isConfirmed } from "../../domain/history/doubt.ts";
import { type HistoryContents, DAY_COLUMNS } from "../../domain/formats/history.ts";
import { MAX_NEEDED_RUNS, MAX_PAST_RUNS } from "../../domain/history/history.ts";
import {
  COLUMNS,
  OUTCOMES,
  runOfLine,
  runsOfLines,
  type PastRun,
} from "../../domain/formats/past-run.ts";
import { endOf, isScheduled } from "../../domain/ledger/lines.ts";
import { parseTime, rfc3339, span } from "../../base/text.ts";
import { triesOf, type Try } from "../../domain/history/tries.ts";
import { openRuns, waitingTries } from "../../client/facts/runs.ts";
import type { Seen, Records } from "../../client/facts/records.ts";
import { foldTries, tryText, type Folded } from "../../client/facts/tries.ts";
import { here, otherRuns } from "../../client/advice/fleet.ts";
import { changesText, requesterText } from "../../client/text/requested.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { historyIn } from "../../kube/history.ts";
import { withCluster, lockedCronJobs, table, type Named } from "../cluster/cluster.ts";
import { lookFor } from "../cluster/request.ts";
import type { Call, CommandSpec, ExitCode, Io } from "../framework/command.ts";
import { CLUSTER, NAME } from "../framework/flags.ts";
import { flagsNote } from "../../client/text/reader.ts";
import { readKept, requireRecords } from "../../client/cluster/records.ts";
import { showPeriods } from "./history-periods.ts";
import { DAY_MS, historySpan, isWithin, utcNote } from "./history-span.ts";
import { notATime, spanProblems, TIME_DETAILS } from "./span-flags.ts";

export const history: CommandSpec = {
  example: "lockedcron history report --namespace team --from 2026-12-01 --outcome Failed",
  details: `Shows how the last 500 runs ended, also when their Jobs are deleted. It keeps 2,000 with Queue, catchUp.policy All or a template that names its date, and once a later job has require: All or a backfill by --downstream.

The run that ended last comes last. Several missed runs in a row are one line, with the time of the last one. A run with several tries is one line too, which shows the last try that has ended.

For a manual run, it shows who asked for it, whether the API server has verified that name, and what it changed.

With --days, it shows how many runs each day of the last year had. A day begins at midnight UTC.

With --periods, it shows what has become of the period of each scheduled time, how often it has succeeded, and who has repeated, stopped, confirmed or skipped it. It also shows when the Job started, and how many of its pods failed or restarted. With Queue, catchUp.policy All or a template that names its date, what is done outlasts the history, and includes the runs of the whole fleet. Such a span is one row.

In a fleet, each cluster has only its own runs.

${TIME_DETAILS} With --days, it is in UTC.`,
  operand: NAME,
  flags: [
    {
      name: "from",
      value: "TIME",
      help: "First scheduled time, day or month.",
    },
    { name: "to", value: "TIME", help: "Last scheduled time, day or month." },
    { name: "outcome", value: "OUTCOME", help: "Only these runs.", oneOf: OUTCOMES },
    { name: "tries", help: "One line for each try, as CSV and JSON always have." },
    { name: "days", help: "One line for each day." },
    { name: "periods", help: "One line for each scheduled time, with its state." },
    {
      name: "check",
      help: "With --periods: exit code 1 unless each time is done once, or closed by a person.",
    },
    {
      name: "output",
      short: "o",
      value: "FORMAT",
      help: "Print CSV or JSON, with more details. Without --periods, only JSON names people.",
      oneOf: ["csv", "json"],
    },
    ...CLUSTER,
  ],
  problems(call, now) {
    const {
      values: { from, to, outcome },
      switches,
    } = call;
    if (switches.has("periods"))
      return [
        ...spanProblems(call, now),
        (outcome !== undefined || switches.has("days") || switches.has("tries")) &&
          "--periods does not go with --outcome, --days or --tries. Remove one.",
      ];
    return [
      notATime("from", from, now),
      notATime("to", to, now),
      outcome !== undefined &&
        switches.has("days") &&
        "--outcome does not go with --days, which shows all outcomes. Remove one.",
      switches.has("check") && "--check needs --periods. Add it.",
    ];
  },
  run: withCluster(async (cluster, call, io) => {
    const reading = historyOf({ ...cluster, name: call.operands[0] ?? "" });
    const kept = await reading;
    if (kept.problem !== undefined)
      io.error(`Older runs are left out. ${kept.problem}\n${flagsNote([kept.problem])}`);
    const chosen = historySpan(kept.object, call, io.now());
    const code = call.switches.has("periods")
      ? await showPeriods(await requireRecords(reading, ""), chosen, call, io)
      : await showRuns(kept, chosen, call, io);
    const moved = movedInNote(kept, chosen);
    if (moved !== "") io.error(`${moved}\n`);
    // The done spans outlast the lines, and have the runs of the whole fleet.
    const { done } = kept.ledger?.openTimes ?? {};
    if (call.switches.has("periods") && done && !done.counted?.isShort) return code;
    const others = otherRuns(kept.object);
    io.error(beginningText(kept, chosen, call) + (others === undefined ? "" : `${others}.\n`));
    return code;
  }),
};

async function showRuns(
  kept: HistoryContents & Seen,
  chosen: TypedSpan,
  call: Call,
  io: Io,
): Promise<ExitCode> {
  const { values, switches } = call;
  const hasOutcome = ({ outcome }: PastRun): boolean => (values.outcome ?? outcome) === outcome;
  const isMeant = (run: PastRun | undefined): boolean =>
    run !== undefined && isWithin(run.tick, chosen) && hasOutcome(run);
  const [head, lines] = switches.has("days")
    ? [DAY_COLUMNS, kept.days.filter((line) => isWithin(dayOf(line), chosen, DAY_MS))]
    : [COLUMNS, kept.runs.filter((line) => isMeant(runOfLine(line)))];
  const runs = shownRuns(kept, switches.has("tries")).filter(({ run }) => isMeant(run));
  if (values.output === "csv") {
    await io.out(csvText([head, ...lines.map((line) => cellsOf(head, line))]));
  } else if (values.output === "json") {
    const objects = lines.map((line) => ({
      ...objectOf(head, line),
      requested: runOfLine(line)?.requested,
      stoppedBy: runOfLine(line)?.stoppedBy,
    }));
    await io.out(`${JSON.stringify(objects, null, 2)}\n`);
  } else if ((switches.has("days") ? lines : runs).length === 0) {
    const isFiltered = (values.from ?? values.to ?? values.outcome) !== undefined;
    io.error(
      beginningText(kept, chosen, call)
        ? "No record matches.\n"
        : `No run${here(kept.object)} ${isFiltered ? "matches" : "has ended yet"}.\n`,
    );
  } else await io.out(switches.has("days") ? daysTable(lines) : runsTable(kept.object, runs));
  if (switches.has("days")) io.error(utcNote(kept.object, runsOfLines(kept.runs), call));
  return 0;
}

export async function historyOf({
  client,
  namespace,
  name,
}: Named): Promise<HistoryContents & Seen> {
  const object = withReference(await client.get(lockedCronJobs, { namespace, name }));
  return readKept(client, object, historyIn);
}

/** @param why for people who may not read the history */
export function recordsOf(
  named: Named,
  why = "retry needs the history, to see whether the run has succeeded",
): Promise<Records> {
  return requireRecords(historyWithLedger(named), why);
}

/** A script may follow `kubectl apply` before the operator has created the ledger. */
async function historyWithLedger(named: Named): Promise<HistoryContents & Seen> {
  const kept = await historyOf(named);
  if (kept.ledger !== undefined) return kept;
  await lookFor(named, kept.object, ({ ledger }) => ledger !== undefined);
  return historyOf(named);
}

/** Where the records begin, if the span may reach further back; otherwise empty. */
function beginningText(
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

const dayOf = (line: string): number => Date.parse(line.split(",", 1)[0] ?? "");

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

function rowOf(object: LockedCronJob, { run, cancelled }: Shown): string[] {
  const { tick, outcome, count = 1, startedAt, seconds } = run;
  const exit = run.exitCode === undefined ? "" : `exit code ${run.exitCode}`;
  // "Missed" would read as a call to run it again.
  const what = run.reason === Reason.MayHaveRun ? "May have run" : outcome;
  const exitReason =
    run.exitReason === "Error" || run.exitReason === run.reason ? "" : run.exitReason;
  const which = count > 1 ? `${count} runs up to this one` : run.try && tryText(object, run.try);
  const done = isConfirmed(object, run) && "confirmed as done";
  const next = cancelled && `next try cancelled: ${cancelled.reason}`;
  return [
    rfc3339(tick),
    which === undefined ? what : `${what} (${which})`,
    startedAt === undefined ? "-" : rfc3339(startedAt),
    seconds === undefined ? "-" : span(seconds * 1000),
    [run.reason, exit, exitReason, done, next].filter(Boolean).join(", ") || "-",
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
