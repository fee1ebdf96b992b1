/** The rows of a job of which only the History is left. They lack each time without a line, so they prove nothing. */
import type { LockedCronJob } from "../../api/types.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { outcomesOf } from "../../domain/history/outcome.ts";
import type { Span } from "../facts/records.ts";
import type { PeriodRow } from "./row.ts";

export const rowsOfLines = (
  owner: LockedCronJob,
  past: readonly PastRun[],
  { from, to }: Span,
): PeriodRow[] =>
  [...outcomesOf({ owner, past })]
    .filter(([tick]) => from <= tick && tick <= to)
    .map(([tick, { state, successes, line }]) => ({
      tick,
      previous: line.previous,
      state,
      successes,
      line,
    }))
    .toSorted((a, b) => a.tick - b.tick);
