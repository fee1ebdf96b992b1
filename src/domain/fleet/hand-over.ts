/** In a fleet, a run that has not begun may be left to another cluster. */
import { Reason } from "../../api/reasons.ts";
import { ableIn, placeOf } from "./place.ts";
import { lastUntil, type Turn } from "./turn.ts";
import type { JobView } from "../job/job.ts";
import { activeRuns, hasUnsettled, type Ledger, type Run } from "../ledger/ledger.ts";
import { abandon, ledgerOf, type Decision, type DecisionInput } from "../decide/types.ts";

/** After so many tries, another cluster starts the run. If the API server refuses it, that takes a few seconds. */
const MOST_TRIES = 3;
const REFUSED = "this cluster cannot create the Job";

/** One that could not start a run goes last for a while. So does one with a run whose pods wait. */
export const goesLast = ({ now }: DecisionInput, ledger: Ledger): boolean =>
  now < (lastUntil(ledger) ?? 0) ||
  ledger.runs.some(({ pending, ended }) => pending !== undefined && ended !== true);

/** Another cluster may get runs. */
export const hasOthers = (s: DecisionInput): boolean =>
  s.fleet !== undefined && placeOf(s.fleet, s.owner).others > 0;

/** Another cluster says that it starts scheduled runs. */
export const runsElsewhere = ({ fleet }: DecisionInput): boolean =>
  fleet !== undefined && ableIn(fleet).length > 0;

/** The time of a run from before the turn is decided for the others. */
const isOfTurn = ({ from = 0 }: Turn, { token }: Run): boolean => token > from;

/** This cluster has tried often enough to create the Job, and another one may run it. */
export function isLeft(s: DecisionInput, run: Run, tries = MOST_TRIES): boolean {
  const ledger = ledgerOf(s);
  if (ledger?.turn?.is !== "ours" || !isOfTurn(ledger.turn, run) || !hasOthers(s)) return false;
  const { refusal, attempts } = run;
  const isRefused = (refusal?.count ?? 0) >= (goesLast(s, ledger) ? 1 : tries);
  const isBehindRefused =
    run.waiting !== undefined &&
    run.manual === undefined &&
    ledger.runs.some((one) => isRefusedBefore(one, run));
  return (
    isRefused ||
    isBehindRefused ||
    (attempts.at(-1)?.n ?? 0) >= MOST_TRIES ||
    s.clusterPause !== undefined
  );
}

const isRefusedBefore = ({ refusal, manual, tick }: Run, later: Run): boolean =>
  refusal !== undefined && manual === undefined && tick < later.tick;

/** Times are left to the others from the newest one back. So the runs behind this one, which wait for its mutexes, go first. */
export function leavesLater(s: DecisionInput, run: Run): boolean {
  const { lastLaunched = 0, runs = [] } = ledgerOf(s) ?? {};
  const later = runs.filter(({ manual, tick }) => manual === undefined && tick > run.tick);
  if (run.manual !== undefined || later.length === 0 || lastLaunched > run.tick) return false;
  return isLeft(s, run, 1) && later.every((one) => one.waiting !== undefined && isLeft(s, one));
}

/**
 * This cluster cannot create the Job, or an administrator has paused it. A run that waits for it would hold up all clusters. So
 * another one starts it, if no later run has started here. Else, and for manual runs, it ends.
 */
export function handOver(s: DecisionInput, run: Run): Decision | undefined {
  if (!isLeft(s, run)) return undefined;
  const isPaused = s.clusterPause !== undefined;
  const why = isPaused ? "this cluster is paused" : REFUSED;
  const reason = isPaused ? Reason.ClusterPaused : Reason.CreateRefused;
  return (
    leave(s, run, `${why}, so another cluster may start the run`) ??
    abandon(run, reason, `${why}, and would hold up the others`)
  );
}

/** A refused run has to make room for a newer one. The policy may still let another cluster start it. */
export const leftInstead = (s: DecisionInput, run: Run): Decision | undefined =>
  isLeft(s, run, 1) ? leave(s, run, `${REFUSED}, so another cluster may start the run`) : undefined;

/** Another cluster took over while this run had no Job. It gets none any more. */
export function overruled(s: DecisionInput, run: Run): Decision | undefined {
  if (run.overruled !== true) return undefined;
  const message = "another cluster of the fleet took over before its Job was created";
  return leave(s, run, message) ?? abandon(run, Reason.OtherCluster, message);
}

/** The run ends here, and its scheduled time is open again: the fleet knows whether another cluster has run it. */
function leave(s: DecisionInput, run: Run, message: string): Decision | undefined {
  if (!isNewest(s, run)) return undefined;
  return { do: "abandon", run, missed: false, again: true, reason: Reason.OtherCluster, message };
}

/** A scheduled run, and no later one was claimed. The other clusters learn only `lastTick`, and would start those again. */
function isNewest(s: DecisionInput, { tick, manual }: Run): boolean {
  const { lastLaunched = 0, runs = [] } = ledgerOf(s) ?? {};
  const isLater = (run: Run): boolean => run.manual === undefined && run.tick > tick;
  return manual === undefined && lastLaunched <= tick && !runs.some(isLater);
}

/** Whether its time can be open again. Always in a cluster that is alone. */
export function mayPutBack(s: DecisionInput, run: Run): boolean {
  const { turn } = ledgerOf(s) ?? {};
  return turn === undefined || (isOfTurn(turn, run) && isNewest(s, run));
}

/** Its Job has had no pod, and the fleet has not heard of the run. So it can still move to another cluster. */
export function mayMove(s: DecisionInput, run: Run, job: JobView | undefined): boolean {
  const { turn } = ledgerOf(s) ?? {};
  // The Job exists, so a doubt must keep it here.
  if (turn?.is !== "ours" || turn.from === undefined || !isOfTurn(turn, run)) return false;
  if (job?.podless !== true) return false;
  // The pods of a deleted Job are not counted.
  if (job.deleting && (job.finishedAt ?? Infinity) > (job.deletedAt ?? 0)) return false;
  return run.stop === undefined && !hasUnsettled(run) && isNewest(s, run);
}

/** The turn lasts until the run cannot move any more. */
export const awaitsPod = (s: DecisionInput, ledger: Ledger): boolean =>
  hasOthers(s) && activeRuns(ledger).some((run) => mayMove(s, run, s.jobsByName.get(run.jobName)));
