/** `lockedcron history`: the runs of one LockedCronJob that are over, also when their Jobs are deleted. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { isConfirmed } from "../../domain/history/doubt.ts";
import type { Kept } from "../../domain/history/object.ts";
import { DAY_COLUMNS } from "../../domain/history/history.ts";
import {
  COLUMNS,
  OUTCOMES,
  runOfLine,
  runsOfLines,
  type PastRun,
} from "../../domain/history/past-run.ts";
import { parseInstant } from "../../domain/schedule/index.ts";
import { rfc3339, span } from "../../base/text.ts";
import { triesOf, type Try } from "../../domain/history/tries.ts";
import { openRuns, waitingTries, type Seen } from "../../client/view/runs.ts";
import { foldTries, tryText, type Folded } from "../../client/view/tries.ts";
import { here, otherRuns } from "../../client/view/fleet.ts";
import { changesText, requesterText } from "../../client/view/requested.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { historyIn } from "../../kube/history.ts";
import { withCluster, lockedCronJobs, table, type Named } from "../cluster/cluster.ts";
import { quote, type Mistake, type Call, type CommandSpec } from "../framework/command.ts";
import { CLUSTER, NAME } from "../framework/flags.ts";
import { flagsNote } from "../../client/reader.ts";
import { readKept, requireRecords } from "../../client/records.ts";
import type { Records } from "../../client/view/may-have-run.ts";

export const history: CommandSpec = {
  example: "lockedcron history report --namespace team --from 2026-12-01 --outcome Failed",
  details: `Shows how the last 500 runs ended, also when their Jobs are deleted. The run that ended last comes last. Several missed runs in a row are one line, with the time of the last one. A run with several tries is one line too, which shows the last try that has ended.

For a manual run, it shows who asked for it, whether the API server has verified that name, and what it changed.

With --days, it shows how many runs each day of the last year had. A day begins at midnight UTC.

In a fleet, each cluster has only its own runs.`,
  operand: NAME,
  flags: [
    {
      name: "from",
      value: "TIME",
      help: "First scheduled time, such as 2026-01-01 or 2026-01-01T12:00:00Z.",
    },
    { name: "to", value: "TIME", help: "Last scheduled time." },
    { name: "outcome", value: "OUTCOME", help: "Only these runs.", oneOf: OUTCOMES },
    { name: "tries", help: "One line for each try, as CSV and JSON always have." },
    { name: "days", help: "One line for each day." },
    {
      name: "output",
      short: "o",
      value: "FORMAT",
      help: "Print CSV or JSON, with more details. Only JSON says who asked for a run.",
      oneOf: ["csv", "json"],
    },
    ...CLUSTER,
  ],
  problems: ({ values: { from, to, outcome }, switches }) => [
    notAMoment("from", from),
    notAMoment("to", to),
    outcome !== undefined &&
      switches.has("days") &&
      "--outcome does not go with --days, which shows all outcomes. Remove one.",
  ],
  run: withCluster(async (cluster, { operands: [name = ""], values, switches }, io) => {
    const kept = await historyOf({ ...cluster, name });
    if (kept.problem !== undefined)
      io.error(`Older runs are left out. ${kept.problem}\n${flagsNote([kept.problem])}`);
    const [head, lines] = switches.has("days")
      ? [DAY_COLUMNS, kept.days.filter((line) => isWithin(dayOf(line), values, DAY_MS))]
      : [COLUMNS, kept.runs.filter((line) => isMeant(runOfLine(line), values))];
    const runs = shownRuns(kept, switches.has("tries")).filter(({ run }) => isMeant(run, values));
    if (values.output === "csv") {
      const rows = [head, ...lines.map((line) => cellsOf(head, line))];
      await io.out(rows.map((row) => `${row.join(",")}\n`).join(""));
    } else if (values.output === "json") {
      const objects = lines.map((line) => ({
        ...objectOf(head, line),
        requested: runOfLine(line)?.requested,
      }));
      await io.out(`${JSON.stringify(objects, null, 2)}\n`);
    } else if ((switches.has("days") ? lines : runs).length === 0) {
      const isFiltered = (values.from ?? values.to ?? values.outcome) !== undefined;
      io.error(`No run${here(kept.object)} ${isFiltered ? "matches" : "has ended yet"}.\n`);
    } else await io.out(switches.has("days") ? daysTable(lines) : runsTable(kept.object, runs));
    const others = otherRuns(kept.object);
    if (others !== undefined) io.error(`${others}.\n`);
    return 0;
  }),
};

export async function historyOf({ client, namespace, name }: Named): Promise<Kept & Seen> {
  const object = withReference(await client.get(lockedCronJobs, { namespace, name }));
  return readKept(client, object, historyIn);
}

/** @param why for people who may not read the history */
export function recordsOf(
  named: Named,
  why = "retry needs the history, to see whether the run has succeeded",
): Promise<Records> {
  return requireRecords(historyOf(named), why);
}

/** A time, or the start of a day in UTC; NaN for another text. */
const momentOf = (text: string): number =>
  parseInstant(text) ?? parseInstant(`${text}T00:00:00Z`) ?? NaN;

const notAMoment = (flag: string, text: string | undefined): Mistake =>
  text !== undefined &&
  Number.isNaN(momentOf(text)) &&
  `--${flag}: ${quote(text)} is not a day such as 2026-01-31, or a time such as 2026-01-31T00:00:00Z.`;

/** @param lastsMs a day counts if any moment of it does */
export function isWithin(at: number, { from, to }: Call["values"], lastsMs = 1): boolean {
  const first = from === undefined ? -Infinity : momentOf(from);
  const last =
    to === undefined ? Infinity : momentOf(to) + (parseInstant(to) === null ? DAY_MS - 1 : 0);
  return at + lastsMs > first && at <= last;
}

const DAY_MS = 86_400_000;
const dayOf = (line: string): number => Date.parse(line.split(",", 1)[0] ?? "");

function isMeant(run: PastRun | undefined, values: Call["values"]): boolean {
  if (run === undefined || !isWithin(run.tick, values)) return false;
  return values.outcome === undefined || run.outcome === values.outcome;
}

/** The line of a manual run has one more cell. Programs rely on the number of columns. */
const cellsOf = (head: readonly string[], line: string): string[] => line.split(",", head.length);

/** Without the empty cells. Numbers become numbers. */
function objectOf(head: readonly string[], line: string): object {
  const cells = cellsOf(head, line).map((cell, i) => [
    head[i],
    /^-?\d+$/.test(cell) ? Number(cell) : cell,
  ]);
  return Object.fromEntries(cells.filter(([, cell]) => cell !== ""));
}

type Shown = Folded<PastRun & { try: Try | undefined }>;

function shownRuns(kept: Kept & Seen, hasEachTry: boolean): Shown[] {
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
  const more = OF_MANUAL_RUNS.filter(([, textOf]) =>
    runs.some(({ tries }) => textOf(tries[0]?.requested)),
  );
  return table([
    ["SCHEDULED", "OUTCOME", "STARTED", "TOOK", "REASON", "JOB", ...more.map(([name]) => name)],
    ...runs.map((shown) => [
      ...rowOf(object, shown),
      ...more.map(([, textOf]) => textOf(shown.tries[0]?.requested) || "-"),
    ]),
  ]);
}

/** Columns that are left out while they are empty. */
const OF_MANUAL_RUNS = [
  ["REQUESTED BY", requesterText],
  ["CHANGED", changesText],
] as const;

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
