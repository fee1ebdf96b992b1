/** The step that stores a migrated ledger: see domain/decide/migrate.ts. */
import type { Step, Writes } from "../context/context.ts";
import { decideAgain } from "../context/step.ts";
import { writeLedger } from "./cas.ts";

/** It uses the schedule of the ledger. After an edit, that of the spec would give the old lines wrong periods. */
export const migrate: Step<"migrate", Writes> = async (context, input, { schedule }) => {
  const { key, owner, ledger } = input;
  const calendar = schedule && ({ ok: true, schedule } as const);
  const { lost } = await writeLedger(context, { ...input, calendar }, ledger);
  if (lost !== undefined) return lost;
  if (owner !== undefined) context.history.storePeriods(key, { owner, ledger, schedule });
  return decideAgain("migrated");
};
