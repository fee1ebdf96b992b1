/** How a tape goes on when its ledger has lost versions. A checkpoint carries the whole tape. Pure. */
import { ALL_TIME, type TimeSpan } from "../../../../src/domain/formats/span.ts";
import { withFact } from "./cell.ts";
import { record, withChange, type Tape } from "./tape.ts";

/** Runs were at work on these periods, or were asked for, and nothing tells what has become of them. */
export const withLostRuns = (tape: Tape, spans: readonly TimeSpan[]): Tape =>
  spans.reduce((next, span) => record(next, span, "MayHaveRun"), tape);

/**
 * No record shows what has started until this instant. Each period that needed a run may have had one, and so may each time that gets
 * its cut later, as those of a dependent job whose upstream job is restored after it.
 */
export const withUnknownUntil = (tape: Tape, unknownUntil: number): Tape =>
  withChange({ ...tape, unknownUntil }, ALL_TIME, (one) =>
    one.cell.lacks === undefined || one.cell.lacks === "Early"
      ? one
      : { ...one, cell: withFact(one.cell, "MayHaveRun") },
  );
