/** What is kept of the runs of one LockedCronJob that are over: the newest in full, and one line for each day. Pure. */
import { isResolution } from "../ledger/lines.ts";
import { hasPeriodCell, OUTCOMES, runOfLine, withPeriodCell } from "../formats/past-run.ts";
import { rfc3339 } from "../../base/text.ts";
import type { History } from "../formats/history.ts";

export const MAX_PAST_RUNS = 500;
/** For a job that needs each time, or of which another one needs a whole period: a month of hours, and as many later runs or repetitions. */
export const MAX_NEEDED_RUNS = 2_000;
const MAX_DAYS = 366;

/** The lines that `known` lacks. The History may have stored the period of a line that the ledger still has without it. */
export function newLines(known: readonly string[], lines: readonly string[]): string[] {
  const lacking = new Set(lines);
  // The ledger's lines are the newest, so this seldom reads the others.
  for (let i = known.length - 1; i >= 0 && lacking.size > 0; i--) lacking.delete(known[i] ?? "");
  const isCompleted = (line: string): boolean => {
    const time = line.slice(0, line.indexOf(","));
    return known.some((one) => one.startsWith(time) && withPeriodCell(one, undefined) === line);
  };
  return lines.filter((line) => lacking.has(line) && (hasPeriodCell(line) || !isCompleted(line)));
}

export const withLines = (older: readonly string[], newer: readonly string[] = []): string[] => [
  ...older,
  ...newLines(older, newer),
];

/** Adds the lines that are not there yet. A long history stays long, because a job that needs it may be created again. */
export function addRuns(
  { runs, days }: History,
  lines: readonly string[],
  most = MAX_PAST_RUNS,
): History {
  const added = newLines(runs, lines);
  return {
    runs: [...runs, ...added].slice(runs.length > MAX_PAST_RUNS ? -MAX_NEEDED_RUNS : -most),
    days: added.reduce(countIn, days).slice(-MAX_DAYS),
  };
}

/** A day begins at midnight UTC. */
function countIn(days: readonly string[], line: string): readonly string[] {
  const run = runOfLine(line);
  if (run === undefined || isResolution(run)) return days;
  const { outcome, count = 1, seconds = 0, tick, startedAt = tick } = run;
  const day = rfc3339(startedAt).slice(0, "2026-12-23".length);
  const at = days.findLastIndex((one) => one.startsWith(day));
  const counts = (days[at] ?? "").split(",").slice(1).map(Number);
  const next = [...OUTCOMES.map((one) => (one === outcome ? count : 0)), seconds].map(
    (more, i) => more + (counts[i] ?? 0),
  );
  const told = [day, ...next].join(",");
  return at < 0 ? [...days, told].toSorted() : days.with(at, told);
}
