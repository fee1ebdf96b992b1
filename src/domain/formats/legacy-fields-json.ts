/** The fields of release 0.3.0 as JSON. */
import * as v from "valibot";
import { number, openObject, instant } from "./schema.ts";
import type { OldListFields } from "./legacy-fields.ts";

export const OLD_LEDGER_FIELDS = { lastMissed: v.optional(number) };

export const OLD_LIST_FIELDS = {
  passedOn: v.optional(
    openObject<OldListFields["passedOn"]>()({ tick: instant, previous: instant }),
  ),
};
