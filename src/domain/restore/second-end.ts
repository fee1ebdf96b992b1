/**
 * A backup is taken while Saturday's run is active, and the run succeeds. The restore brings its Job back without a container, so that
 * Job ends a second time, and fails. The success that the checkpoint has must stay. Pure.
 */
import type { Ledger } from "../formats/ledger.ts";
import type { Mark } from "../formats/mark.ts";
import { type Past, type PastRun, resultsIn } from "../formats/past-run.ts";
import { Reason } from "../../api/reasons.ts";
import type { Run } from "../formats/run.ts";
import { doneParts, isUncounted } from "../ledger/done-spans.ts";
import { openAt } from "../ledger/open-times.ts";
import { spanOf, without } from "../formats/span.ts";
import { withNewResult } from "../ledger/results.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";

/** Whether the books of the checkpoint have all of this period as done, and its time needs nothing more. */
export function isDoneInBooks({ openTimes }: Ledger, period: RunPeriod): boolean {
  const { done } = openTimes ?? {};
  if (done === undefined || period.previous === undefined) return false;
  const span = spanOf(period);
  return (
    openAt(openTimes, period.tick) === undefined &&
    without(span, doneParts(done, span)).length === 0
  );
}

/** Whether those books also have the result of this run. */
const isSettled = (ledger: Ledger, run: Run): boolean =>
  run.why !== Reason.JobCopied &&
  run.token < (ledger.restore?.at ?? 0) &&
  !isUncounted(ledger.openTimes?.done ?? {}, run.token) &&
  isDoneInBooks(ledger, run);

const successOf = (past: Past | undefined, run: Run): PastRun | undefined =>
  resultsIn(past).find(({ token, outcome }) => token === run.token && outcome === "Succeeded");

/** The ledger with the successes that the checkpoint has of its active runs. The restored History lacks them too. */
export const withSuccessesOfMark = (ledger: Ledger, { past }: Mark): Ledger =>
  ledger.runs
    .filter(({ ended, jobUID }) => ended !== true && jobUID !== undefined)
    .flatMap((run) => (successOf(ledger.past, run) ? [] : (successOf(past, run) ?? [])))
    .reduce(withNewResult, ledger);

/** Whether this end of a run is its second one, and is to record nothing. */
export const isSecondEnd = (ledger: Ledger, run: Run, { outcome }: PastRun): boolean =>
  isSettled(ledger, run) && (outcome !== "Succeeded" || successOf(ledger.past, run) !== undefined);
