/** What is left of runs that the history has dropped: their numbers, by the UTC day of their start. Pure. */
import { duration } from "../../base/text.ts";
import { DAY_COLUMNS, type History } from "../../domain/formats/history.ts";
import { MAX_PAST_RUNS } from "../../domain/history/history.ts";
import { OUTCOMES, type Outcome } from "../../domain/formats/past-run.ts";
import type { Slot } from "../books/sheet.ts";

const WORST_FIRST = ["Failed", "Stopped", "Missed", "Succeeded", "Skipped"] as const;

export interface DailyCounts {
  readonly sign: Outcome;
  /** Such as `58 succeeded, 2 failed, 3 h of work`. */
  readonly text: string;
}

/** undefined if these days had no run, or the history still has each run. */
export function dailyCounts(
  { runs, days }: History,
  slots: readonly Slot[],
): DailyCounts | undefined {
  const lines = days.filter((line) => slots.some(({ name }) => line.startsWith(name)));
  const sumOf = (column: (typeof DAY_COLUMNS)[number]): number =>
    lines.reduce((sum, line) => sum + Number(line.split(",")[DAY_COLUMNS.indexOf(column)] ?? 0), 0);
  const sign = WORST_FIRST.find((outcome) => sumOf(outcome) > 0);
  if (sign === undefined || runs.length < MAX_PAST_RUNS) return undefined;
  const counts = OUTCOMES.filter((one) => sumOf(one) > 0).map(
    (one) => `${sumOf(one)} ${one.toLowerCase()}`,
  );
  return { sign, text: `${counts.join(", ")}, ${duration(1_000 * sumOf("seconds"))} of work` };
}
