/** A trigger may give its run variables and arguments. This is the form in which its annotation and the ledger store them. */
import { closedObject, fits, texts } from "./schema.ts";
import * as v from "valibot";
import { isRecord } from "../../base/is-record.ts";

/** The changes belong to the run, so that each attempt creates the same Job. The values may be secret: no message has them. */
export interface Changes {
  /** Variables for each container, by their names. */
  env?: Record<string, string>;
  /** Instead of the arguments of the first container. */
  args?: string[];
}

/** Whether the operator sets the variable of this name. */
export const isOperators = (name: string): boolean => name.startsWith("LOCKEDCRON_");

const CHANGES = closedObject<Changes>()({
  // `v.record` would not look at a variable named `constructor`.
  env: v.optional(
    v.custom<Record<string, string>>((env) => isRecord(env) && fits(texts, Object.values(env))),
  ),
  args: v.optional(texts),
});

export const areChanges = (value: unknown): value is Changes => fits(CHANGES, value);
