/** `lockedcron history --days` for several jobs: one row for each job, with the sum of its days. */
import { rfc3339, span } from "../../../base/text.ts";
import type { Seen } from "../../../client/facts/records.ts";
import { readSpan } from "../../../client/time/local.ts";
import type { TypedSpan } from "../../../client/time/read.ts";
import { problemOf } from "../../../client/view/problem.ts";
import type { HistoryContents } from "../../../domain/formats/history.ts";
import { OUTCOMES, runOfLine, type Outcome } from "../../../domain/formats/past-run.ts";
import { isResolution } from "../../../domain/ledger/lines.ts";
import { table } from "../../cluster/cluster.ts";
import type { Call } from "../../framework/command.ts";
import { dayOf } from "./runs.ts";
import { DAY_MS, isWithin } from "./span.ts";

export interface JobSummary {
  namespace: string;
  name: string;
  /** One for each of OUTCOMES. */
  counts: number[];
  seconds: number;
  /** It tells whether an automatic retry or a later run has followed a failure. */
  last: Outcome | undefined;
  /** As in `list`. A job whose run still waits has no counts. */
  problem: string | undefined;
}

const TROUBLES: readonly Outcome[] = ["Failed", "Stopped", "Missed"];

/** The night before 08:00 in Berlin begins on yesterday's date in UTC. */
export function summarySpan({ values }: Call, now: number): TypedSpan {
  const isChosen = values.from !== undefined || values.to !== undefined;
  return readSpan(isChosen ? values : { from: "yesterday", to: "today" }, now, () => "UTC");
}

export function summaryOf(
  { object, days, runs }: HistoryContents & Seen,
  chosen: TypedSpan,
  now: number,
): JobSummary {
  const { namespace, name } = object.metadata;
  const cells = days
    .filter((line) => isWithin(dayOf(line), chosen, DAY_MS))
    .map((line) => line.split(",").slice(1).map(Number));
  const sum = (column: number): number => cells.reduce((all, day) => all + (day[column] ?? 0), 0);
  const last = runs.findLast((line) => {
    const run = runOfLine(line);
    if (run === undefined || isResolution(run)) return false;
    return isWithin(Math.floor((run.startedAt ?? run.tick) / DAY_MS) * DAY_MS, chosen, DAY_MS);
  });
  return {
    namespace,
    name,
    counts: OUTCOMES.map((_, column) => sum(column)),
    seconds: sum(OUTCOMES.length),
    last: runOfLine(last ?? "")?.outcome,
    problem: object.status && problemOf(object, now),
  };
}

const rankOf = ({ counts, problem }: JobSummary): number =>
  problem ? 0 : TROUBLES.some((outcome) => counts[OUTCOMES.indexOf(outcome)] !== 0) ? 1 : 2;

export function summaryTable(jobs: readonly JobSummary[], { switches }: Call): string {
  const head = ["namespace", "name", ...OUTCOMES, "total time", "last", "problem"];
  const rows = jobs
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .map(({ namespace, name, counts, seconds, last = "-", problem = "-" }) => [
      namespace,
      name,
      ...counts.map(String),
      span(seconds * 1000),
      last,
      problem,
    ]);
  const all = [head.map((one) => one.toUpperCase()), ...rows];
  return table(switches.has("all-namespaces") ? all : all.map((row) => row.slice(1)));
}

export function spanText({ from, to }: TypedSpan): string {
  const end = (word: string, at: number): string =>
    Number.isFinite(at) ? ` ${word} ${rfc3339(at).slice(0, "2027-01-31".length)}` : "";
  return `These are the days${end("from", from)}${end("to", to)}, in UTC.\n`;
}
