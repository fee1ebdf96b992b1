/** This file says what a line of the history adds to the done spans (docs/design/scheduling.md#done-spans). Pure. */
import { Reason } from "../../api/reasons.ts";
import { endOf, hasStarted, isResolution } from "../ledger/lines.ts";
import type { PastRun } from "../formats/past-run.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import { stateOfLine } from "./outcome.ts";
import {
  doneParts,
  isUncounted,
  withConfirmed,
  withDoubt,
  withGivenUp,
  withoutDoubtOf,
  withoutUnknown,
  withoutTold,
  withSucceeded,
  withTold,
} from "../ledger/done-spans.ts";
import type { DoneSpans, DoubtfulSpan } from "../formats/done-spans.ts";
import { without, type TimeSpan } from "../formats/span.ts";

/** Whether the run may have done its work, although the line shows no success. */
export function isDoubtful(line: PastRun): boolean {
  const state = stateOfLine(line);
  return state === "InDoubt" || state === "MayHaveRun";
}

/** What the person who has asked for a run knew. */
export interface Intent {
  /** Nobody wanted this run to repeat work. Default: true for the first Job of a scheduled time. */
  isUnasked?: boolean | undefined;
  /** The person has found that an earlier run in doubt has not done the work. */
  isChecked: boolean;
  /** The person has found the same of each manual run that had ended by then, ms. */
  checkedAt?: number | undefined;
  /** Whether the run has hours of that manual run in its period, but works on another date. */
  hasOtherDate?: ((told: DoubtfulSpan) => boolean) | undefined;
}

/**
 * The spans with the result of one line.
 * @param line of a manual run only if that was told its work
 * @param span the period of the line, or that work
 */
export function withResult(
  before: DoneSpans,
  line: PastRun,
  span: TimeSpan,
  intent: Intent,
): DoneSpans {
  const { isUnasked = kindOfRun(line) === undefined, isChecked } = intent;
  const { tick, job, reason, outcome, told, mayHaveDone = span.to } = line;
  if (told !== undefined)
    return withTold(before, { ...told, tick: mayHaveDone, job: job ?? "", toldAt: endOf(line) });
  if (reason === Reason.Confirmed) return withConfirmed(before, span);
  if (reason === Reason.GivenUp) return withGivenUp(before, span);
  // The schedule runs a period once, so its success is the record that an unknown span has lacked. A backfill of that span may be
  // the second run, and leaves it unknown.
  const isOfSchedule = outcome === "Succeeded" && kindOfRun(line) === undefined;
  const judged = withToldJudged(before, line, span, intent);
  const known = isOfSchedule ? withoutUnknown(judged, span) : judged;
  // Saturday is in doubt. With `retry --unfinished`, a person has found that it was not done, so even a failed retry ends the
  // doubt. A backfill or a copy says nothing of that: its failure leaves the doubt, and its success makes Saturday unknown.
  const endsDoubt = isChecked ? hasStarted(line) : outcome === "Succeeded";
  const done = endsDoubt ? withoutDoubtOf(known, span, isChecked) : known;
  if (outcome !== "Succeeded")
    return job !== undefined && isDoubtful(line) ? withDoubt(done, { ...span, tick, job }) : done;
  if (stateOfLine(line) === "Confirmed" && doneParts(done, span).length === 0)
    return withConfirmed(done, span);
  return withSucceeded(done, span, isUnasked);
}

/**
 * A trigger has billed Saturday at 00:30. The success of 02:00 then repeats it, and so does that of a try or a backfill. After
 * `retry --unfinished` it does not, because a person has found that the manual run had not done the work.
 */
function withToldJudged(
  done: DoneSpans,
  line: PastRun,
  span: TimeSpan,
  { checkedAt = -Infinity, hasOtherDate }: Intent,
): DoneSpans {
  const isChecked = ({ toldAt = Infinity }: DoubtfulSpan): boolean => toldAt <= checkedAt;
  const hasSucceeded = stateOfLine(line) === "Done";
  return withoutTold(done, span, {
    endsDoubt: (told) => line.outcome === "Succeeded" || (hasStarted(line) && isChecked(told)),
    repeats: (told) => hasSucceeded && !isChecked(told) && hasOtherDate?.(told) !== true,
  });
}

/**
 * Whether the spans still lack this line. A ledger that has lost versions may record the end of Monday's Job a second time, which
 * is no double. A run of the CronJob controller has no token, and the run of a predecessor has an old token. Such runs count
 * unless their period is done.
 */
export const isNewResult = (done: DoneSpans, line: PastRun, span: TimeSpan): boolean =>
  isUncounted(done, line.token) ||
  isResolution(line) ||
  line.told !== undefined ||
  !hasStarted(line) ||
  without(span, doneParts(done, span)).length > 0;
