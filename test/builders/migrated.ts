import { parseLedger } from "../../src/domain/formats/ledger-json.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";

/** The ledger that the operator reads if an earlier release has stored these fields. */
export function migrated(stored: object): Ledger {
  const parsed = parseLedger(JSON.stringify({ ...stored, version: 1 }));
  if (!parsed.ok) throw new Error(parsed.message);
  return parsed.ledger;
}
