/** What a write does with the results of its step. */
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { withBooks } from "../../src/domain/periods/books.ts";
import type { WriteFacts } from "../../src/domain/periods/facts.ts";

export const booked = (before: Ledger, after: Ledger, facts: Partial<WriteFacts> = {}): Ledger =>
  withBooks(after, { owner: undefined, schedule: undefined, now: 0, before, ...facts });
