/** The period that a skip has passed on, until a run takes it. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { orNone } from "../../base/present.ts";
import { runsOfLines } from "../history/past-run.ts";
import type { Ledger, Run } from "../ledger/ledger.ts";
import { isSameWork } from "../ledger/retries.ts";
import { withDoubts } from "../periods/open-times.ts";
import { spanOf } from "../periods/span.ts";
import { asRanges, opened, withList, type OpenTimes } from "./list.ts";
import { endOfLastPeriod } from "./missed.ts";

/**
 * A month is skipped, the job becomes weekly, and a backfill of the skipped time does the last week. The next run then begins after
 * that week, so the rest of the month is open.
 */
export function withRestOfSkipped(
  list: OpenTimes,
  ledger: Ledger,
  owner: LockedCronJob | undefined,
): OpenTimes {
  const { passedOn, since } = list;
  const { runs, past } = ledger;
  if (passedOn === undefined || since === undefined || owner === undefined) return list;
  const end = runs.find((run) => run.jobUID !== undefined && isSameWork(run, passedOn))?.previous;
  if (end === undefined || end <= passedOn.previous) return list;
  // The next run has got the whole month already.
  if (endOfLastPeriod(ledger) !== passedOn.previous) return list;
  const rest = { tick: end, previous: passedOn.previous };
  const records = { owner, past: runsOfLines(past?.lines) };
  return withDoubts(opened(list, asRanges([rest], "Missed")), records, spanOf(rest));
}

export function withoutPastSkips(ledger: Ledger): Ledger {
  const { skips, passedOn } = ledger.openTimes ?? {};
  if ((skips ?? passedOn) === undefined) return ledger;
  return withList(ledger, {
    skips: skips && orNone(skips.filter(({ tick }) => tick > ledger.lastTick)),
    passedOn: ledger.runs.reduce(withoutPeriodOf, passedOn),
  });
}

/** A backfill of a skipped time takes its period back from the next run. */
function withoutPeriodOf(passedOn: OpenTimes["passedOn"], run: Run): OpenTimes["passedOn"] {
  if (passedOn === undefined || run.jobUID === undefined || run.tick > passedOn.tick)
    return passedOn;
  if (isSameWork(run, passedOn)) return undefined;
  const hasItsBeginning =
    (run.previous ?? Infinity) <= passedOn.previous && passedOn.previous < run.tick;
  return hasItsBeginning ? { ...passedOn, previous: run.tick } : passedOn;
}
