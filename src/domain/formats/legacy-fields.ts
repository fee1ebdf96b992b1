/** Release 0.3.0 stores these fields in place of the cursor of periods. Only legacy/cursor.ts reads and writes them. */

export interface OldLedgerFields {
  /** The newest missed or skipped time, ms. */
  lastMissed?: number;
}

export interface OldListFields {
  /** The newest skipped time, with its period. A backfill of that time removes it. */
  passedOn?: { tick: number; previous: number };
}
