/** The cursor of periods as JSON, in a ledger, a checkpoint and the register of a fleet. */
import * as v from "valibot";
import type { RunPeriod } from "../ledger/period-ranges.ts";
import { number, openObject } from "../stored.ts";
import type { PeriodCursor } from "./cursor.ts";

export const CURSOR = openObject<PeriodCursor>()({
  at: v.optional(number),
  skipped: v.optional(number),
  waiting: v.optional(
    v.array(openObject<RunPeriod>()({ tick: number, previous: v.optional(number) })),
  ),
  lastTick: number,
});
