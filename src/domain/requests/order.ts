/**
 * This file orders requests and scheduled runs. If a scheduled time is due beside them, the triggers let one scheduled run go first, and then one of them goes before
 * the next. So do the backfills.
 * Otherwise an hourly job whose runs take 70 minutes would always have a time due, and its trigger would never start. Pure.
 */
import { orNone, present } from "../../base/present.ts";
import type { Manual, Run } from "../formats/run.ts";
import type { Ledger } from "../formats/ledger.ts";

/** Whether a request of this kind has let the newest scheduled run go first. */
export const hasYielded = ({ yielded = [] }: Ledger, kind: Manual["kind"]): boolean =>
  yielded.includes(kind);

/** The ledger in which just these kinds of request have let a scheduled run go first. */
export function withYielded(ledger: Ledger, kinds: readonly string[] = []): Ledger {
  const { yielded: _, ...rest } = ledger;
  return { ...rest, ...present({ yielded: orNone([...kinds]) }) };
}

/** After the claim of one of its runs, this kind yields to one scheduled run again. */
export const withYieldCleared = (ledger: Ledger, kind: Manual["kind"]): Ledger =>
  withYielded(
    ledger,
    ledger.yielded?.filter((other) => other !== kind),
  );

/**
 * Whether a request or a try got its Job while the time of `dueAt` was due already. With `Replace`, only the next time stops such a run. A
 * trigger that goes first at 10:00:05 would otherwise be replaced at once by the run of 10:00.
 */
export const wentFirst = (
  { manual }: Run,
  { createdAt }: { createdAt: number },
  dueAt: number,
): boolean =>
  // The creation of a Job has a time in whole seconds.
  manual !== undefined && dueAt < createdAt + 1_000;
