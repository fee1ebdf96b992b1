/** The status cannot tell a period that may be done from one of which a part is certainly done. The history can. */
import type { Action } from "../advice/actions.ts";
import type { Records } from "../facts/records.ts";
import { findPeriodRow } from "./rows.ts";
import { missingText } from "./proof.ts";

/** `retry --unfinished` accepts a partly done period, but would do that part twice. undefined for any other advice. */
export function whyPartlyDone(
  records: Records,
  { tick, words }: Pick<Action, "tick" | "words">,
  now: number,
): string | undefined {
  if (tick === undefined || !words?.includes("--unfinished")) return undefined;
  const row = findPeriodRow(records, tick, now);
  return row && missingText(records.object, row);
}
