/** What release 0.3.0 stores in place of the cursor of periods. Only legacy/cursor.ts reads and writes it. Pure. */

export interface OldLedgerFields {
  /** The newest missed or skipped time, ms. */
  lastMissed?: number;
}

export interface OldListFields {
  /** The newest skipped time, with its period. A backfill of that time removes it. */
  passedOn?: { tick: number; previous: number };
}

/** Of the list with the newest skip. A field that is absent is there as undefined. */
export const oldFieldsOf = (
  one: OldListFields,
  other: OldListFields = one,
): { passedOn: OldListFields["passedOn"] } => ({
  passedOn: ((one.passedOn?.tick ?? 0) > (other.passedOn?.tick ?? 0) ? one : other).passedOn,
});
