/** Books the result that a step hands in. Pure. */
import { Reason } from "../../../../src/api/reasons.ts";
import type { LockedCronJob } from "../../../../src/api/types.ts";
import type { PastRun } from "../../../../src/domain/formats/past-run.ts";
import type { TimeSpan } from "../../../../src/domain/formats/span.ts";
import { isPassedOver, stateOfLine } from "../../../../src/domain/history/outcome.ts";
import { hasStarted } from "../../../../src/domain/ledger/lines.ts";
import { kindOfMiss } from "../../../../src/domain/ledger/misses.ts";
import { needsEachTime } from "../../../../src/domain/ledger/open-times.ts";
import type { Fact } from "./cell.ts";
import { periodAt } from "./periods.ts";
import { record, type Stamp, type Tape } from "./tape.ts";

export function factOf(owner: LockedCronJob, result: PastRun): Fact {
  const state = stateOfLine(result);
  const isOpen = needsEachTime(owner);
  switch (state) {
    case "Done":
      return "Succeeded";
    case "InDoubt":
    case "Unknown":
      return "MayHaveRun";
    case "Skipped":
      return result.reason === Reason.GivenUp ? state : "LeftOut";
    case "LeftOut":
    case "PassedOn":
      if (!isOpen || !isPassedOver(result)) return "LeftOut";
      // Nobody has looked at the pods of a replaced run.
      return hasStarted(result) ? "MayHaveRun" : "Missed";
    case "Missed":
      return !isOpen && kindOfMiss(result, owner.spec) === "tolerated" ? "Late" : state;
    case "Confirmed":
    case "Failed":
    case "Stopped":
    case "Outdated":
    case "MayHaveRun":
      return state;
  }
}

/**
 * After the end of a run. A person bills Saturday with a trigger, and skips its time. Sunday's run then has both days, but a program that
 * goes by its date does not repeat Saturday.
 */
export function withRunResult(tape: Tape, span: TimeSpan, fact: Fact, stamp: Stamp): Tape {
  const skipped = { from: span.from, to: periodAt(tape, span.to)?.from ?? span.from };
  const hasOtherDate = tape.isByDate && skipped.from < skipped.to;
  return record(hasOtherDate ? record(tape, skipped, "Unfinished") : tape, span, fact, stamp);
}
