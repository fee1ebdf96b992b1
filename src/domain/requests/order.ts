/** A waiting request lets one scheduled run go first. Then it goes before the next one, so no schedule can starve it. Pure. */
import { orNone, present } from "../../base/present.ts";
import type { Manual, Run } from "../formats/run.ts";
import type { Ledger } from "../formats/ledger.ts";

export const wasPassed = ({ passed = [] }: Ledger, kind: Manual["kind"]): boolean =>
  passed.includes(kind);

export function withPassed(ledger: Ledger, kinds: readonly string[] = []): Ledger {
  const { passed: _, ...rest } = ledger;
  return { ...rest, ...present({ passed: orNone([...kinds]) }) };
}

/** A run of this kind is claimed. */
export const withTurnTaken = (ledger: Ledger, kind: Manual["kind"]): Ledger =>
  withPassed(
    ledger,
    ledger.passed?.filter((other) => other !== kind),
  );

/** A request or a try got its Job while a time was due already. Under Replace only the next time stops it, or its turn would be of no use. */
export const wentFirst = (
  { manual }: Run,
  { createdAt }: { createdAt: number },
  dueAt: number,
): boolean =>
  // The creation of a Job has a time in whole seconds.
  manual !== undefined && dueAt < createdAt + 1_000;
