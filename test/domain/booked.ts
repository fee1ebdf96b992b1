/** What a write does with the results of its step. */
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import type { WriteFacts } from "../../src/domain/periods/facts.ts";
import { book } from "../../src/domain/periods/books.ts";

export const booked = (before: Ledger, after: Ledger, facts: Partial<WriteFacts> = {}): Ledger =>
  book(after, { owner: undefined, schedule: undefined, now: 0, before, ...facts }).ledger;
