import type { Records } from "../../client/facts/records.ts";
import { writtenTimes } from "../../client/facts/schedule.ts";
import { voidSkips } from "../../domain/periods/open-times/skips.ts";

/** The times of the skips that an edit has made void. */
export const voidSkipTimes = ({ object, ledger }: Records): number[] =>
  voidSkips(ledger, writtenTimes(object)).map(({ tick }) => tick);
