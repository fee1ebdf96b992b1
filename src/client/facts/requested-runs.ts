/** Which requests stand for a run of their own in a list of runs. */
import { activeRuns } from "../../domain/ledger/ledger.ts";
import { isSameWork } from "../../domain/ledger/retries.ts";
import { isUndecided } from "../../domain/requests/resolve.ts";
import { isStopped } from "../../domain/suspend/pause.ts";
import type { Seen } from "./records.ts";
import { knownLedger, openBackfills, type OpenBackfill } from "./requests.ts";

/**
 * A request passes a time that gets a run after it was made. `load` fails on Monday, `report` waits for it, and a person retries `load`
 * twice with the jobs after it. Then `report` has a scheduled run and two requests for Monday, and starts one Job.
 */
export function backfillsWithOwnRun(seen: Seen, now: number): OpenBackfill[] {
  const ledger = knownLedger(seen);
  const isScheduleOn = !isStopped(seen.object, seen.ledger ?? seen.object.status, now);
  const hasOtherRun = ({ next: tick, request }: OpenBackfill): boolean =>
    (isScheduleOn && isUndecided(ledger, tick)) ||
    activeRuns(ledger).some(
      (run) => isSameWork(run, { tick }) && run.token > (request?.token ?? Infinity),
    );
  return openBackfills(seen, now).filter(
    (one, i, all) => all.findIndex(({ next }) => next === one.next) === i && !hasOtherRun(one),
  );
}
