/** The cursor of periods as JSON. Schemas lie apart from their types, because the published types must not need valibot. */
import { openObject, number } from "./schema.ts";
import type { PeriodCursor } from "./cursor.ts";
import * as v from "valibot";
import type { RunPeriod } from "./period-ranges.ts";

export const CURSOR = openObject<PeriodCursor>()({
  at: v.optional(number),
  skipped: v.optional(number),
  waiting: v.optional(
    v.array(openObject<RunPeriod>()({ tick: number, previous: v.optional(number) })),
  ),
  lastTick: number,
});
