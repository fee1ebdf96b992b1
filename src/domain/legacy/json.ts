/** The fields of release 0.3.0 as JSON. */
import * as v from "valibot";
import { instant, number, openObject } from "../stored.ts";
import type { OldListFields } from "./fields.ts";

export const OLD_LEDGER_FIELDS = { lastMissed: v.optional(number) };

export const OLD_LIST_FIELDS = {
  passedOn: v.optional(
    openObject<OldListFields["passedOn"]>()({ tick: instant, previous: instant }),
  ),
};
