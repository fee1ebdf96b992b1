/** Release 0.3.0 stores these fields in place of the cursor of periods. Only legacy/cursor.ts reads and writes them. */

import * as v from "valibot";
import { number, openObject, instant } from "./schema.ts";

export interface OldLedgerFields {
  /** The newest missed or skipped time, ms. */
  lastMissed?: number;
}

export interface OldListFields {
  /** The newest skipped time, with its period. A backfill of that time removes it. */
  passedOn?: { tick: number; previous: number };
}

export const OLD_LEDGER_FIELDS = { lastMissed: v.optional(number) };

export const OLD_LIST_FIELDS = {
  passedOn: v.optional(
    openObject<OldListFields["passedOn"]>()({ tick: instant, previous: instant }),
  ),
};
