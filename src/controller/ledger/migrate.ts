/** The step that stores a migrated ledger: see domain/decide/migrate.ts. */
import type { Step, Writes } from "../context.ts";
import { commit } from "./cas.ts";

/** The write gets the schedule of the ledger. After an edit, that of the spec would give the old lines wrong periods. */
export const migrate: Step<"migrate", Writes> = (context, input, { schedule }) =>
  commit(
    context,
    { ...input, calendar: schedule && { ok: true, schedule } },
    input.ledger,
    "migrated",
  );
