/** In a fleet, a run that has not begun may be left to another cluster. */
import { Reason } from "../../api/reasons.ts";
import { ableIn, placeOf } from "./place.ts";
import { lastUntil } from "../ledger/turn.ts";
import type { Turn } from "../formats/turn.ts";
import type { JobView } from "../job/job.ts";
import { activeRuns, hasUnsettled } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { isOfDeletedJob, ledgerOf, type DecisionInput, type HandOver } from "../decide/types.ts";
import { endsBySuspension } from "../decide/claim-end.ts";
import { abandon, nothing, type Decision } from "../decide/steps.ts";
import type { InSight } from "./sight.ts";
import { hasWaited } from "../decide/timing.ts";

export type FleetInput = DecisionInput & InSight;

export function handOverOf(input: FleetInput, run: Run): Omit<HandOver, "isNameTaken"> {
  const [{ turn } = {}, { clusters } = {}] = [ledgerOf(input), input.fleet];
  return {
    overruled: overruled(input, run),
    isAwaited: turn?.is === "ours",
    awaitsLater: getsNoJob(input, run) ? endsLater(input, run) : leavesLater(input, run),
    leaves: handOver(input, run),
    whenRefused: leftInstead(input, run),
    mayPutBack: mayPutBack(input, run),
    runsElsewhere: input.fleet !== undefined && ableIn(input.fleet).length > 0,
    isDrained: turn !== undefined && clusters?.isDrained(clusters.cluster) === true,
  };
}

/** The Job controller needs much less to fail a Job whose deadline has passed, ms. */
const FAILS_WITHIN_MS = 5_000;

/** A Job that has had no pod does not use up its time, if the run can still move. */
export function withMove(input: FleetInput, step: Decision): Decision {
  if (step.do === "finish" && mayMove(input, step.run, step.job)) {
    const message = `Job ${step.job.name} got no pod, so another cluster may start the run`;
    return { ...step, again: true, reason: Reason.OtherCluster, message };
  }
  // Replace would record a Job as stopped that was just made to fail, so that its run can move.
  const isEnding =
    step.do === "stop" && step.job.expired === true && mayMove(input, step.run, step.job);
  if (isEnding && !hasWaited(input, `expired ${step.job.uid}`, FAILS_WITHIN_MS)) {
    return nothing(Reason.StandBy, `Job ${step.job.name} got no pod, and is about to fail`);
  }
  if (step.do !== "lookAtPods" || step.reason !== Reason.PodsPending) return step;
  const moves = step.job.unready === true && mayMove(input, step.run, step.job) && hasOthers(input);
  return moves ? { ...step, moves } : step;
}

/** After so many tries, another cluster starts the run. If the API server refuses it, that takes a few seconds. */
const MOST_TRIES = 3;
const REFUSED = "this cluster cannot create the Job";

/** One that could not start a run goes last for a while. So does one with a run whose pods wait. */
export const goesLast = ({ now }: FleetInput, ledger: Ledger): boolean =>
  now < (lastUntil(ledger) ?? 0) ||
  ledger.runs.some(({ pending, ended }) => pending !== undefined && ended !== true);

/** Another cluster may get runs. */
const hasOthers = (input: FleetInput): boolean =>
  input.fleet !== undefined && placeOf(input.fleet, input.owner).others > 0;

/** The time of a run from before the turn is decided for the others. */
const isOfTurn = ({ from = 0 }: Turn, { token }: Run): boolean => token > from;

/** This cluster has tried often enough to create the Job, and another one may run it. */
function isLeft(input: FleetInput, run: Run, tries = MOST_TRIES): boolean {
  const ledger = ledgerOf(input);
  if (ledger?.turn?.is !== "ours" || !isOfTurn(ledger.turn, run) || !hasOthers(input)) return false;
  const { refusal, attempts } = run;
  const isRefused = (refusal?.count ?? 0) >= (goesLast(input, ledger) ? 1 : tries);
  const isBehindRefused =
    run.waiting !== undefined &&
    run.manual === undefined &&
    ledger.runs.some((one) => isRefusedBefore(one, run));
  return (
    isRefused ||
    isBehindRefused ||
    (attempts.at(-1)?.n ?? 0) >= MOST_TRIES ||
    input.clusterPause !== undefined
  );
}

const isRefusedBefore = ({ refusal, manual, tick }: Run, later: Run): boolean =>
  refusal !== undefined && manual === undefined && tick < later.tick;

/** The scheduled runs that are claimed for later times. */
const runsAfter = (input: FleetInput, run: Run): Run[] =>
  ledgerOf(input)?.runs.filter(({ manual, tick }) => manual === undefined && tick > run.tick) ?? [];

/** Times are left to the others from the newest one back. So the runs behind this one, which wait for its mutexes, go first. */
function leavesLater(input: FleetInput, run: Run): boolean {
  const { lastLaunched = 0 } = ledgerOf(input) ?? {};
  const later = runsAfter(input, run);
  if (run.manual !== undefined || later.length === 0 || lastLaunched > run.tick) return false;
  return (
    isLeft(input, run, 1) && later.every((one) => one.waiting !== undefined && isLeft(input, one))
  );
}

const getsNoJob = (input: FleetInput, run: Run): boolean =>
  isOfDeletedJob(input, run) || run.overruled === true || endsBySuspension(input, run);

/** For the same reason, the later runs of a deleted or suspended LockedCronJob end first. */
function endsLater(input: FleetInput, run: Run): boolean {
  if (ledgerOf(input)?.turn === undefined || run.manual !== undefined) return false;
  return runsAfter(input, run).some((one) => one.waiting !== undefined && getsNoJob(input, one));
}

/**
 * This cluster cannot create the Job, or an administrator has paused it. A run that waits for it would hold up all clusters. So
 * another one starts it, if no later run has started here. Else, and for manual runs, it ends.
 */
function handOver(input: FleetInput, run: Run): Decision | undefined {
  if (!isLeft(input, run)) return undefined;
  const isPaused = input.clusterPause !== undefined;
  const why = isPaused ? "this cluster is paused" : REFUSED;
  const reason = isPaused ? Reason.ClusterPaused : Reason.CreateRefused;
  return (
    leave(input, run, `${why}, so another cluster may start the run`) ??
    abandon(run, reason, `${why}, and would hold up the others`)
  );
}

/** A refused run has to make room for a newer one. The policy may still let another cluster start it. */
const leftInstead = (input: FleetInput, run: Run): Decision | undefined =>
  isLeft(input, run, 1)
    ? leave(input, run, `${REFUSED}, so another cluster may start the run`)
    : undefined;

/** Another cluster took over while this run had no Job. It gets none any more. */
function overruled(input: FleetInput, run: Run): Decision | undefined {
  if (run.overruled !== true) return undefined;
  const message = "another cluster of the fleet took over before its Job was created";
  return leave(input, run, message) ?? abandon(run, Reason.OtherCluster, message);
}

/** The run ends here, and its scheduled time is open again: the fleet knows whether another cluster has run it. */
function leave(input: FleetInput, run: Run, message: string): Decision | undefined {
  if (!isNewest(input, run)) return undefined;
  return { do: "abandon", run, missed: false, again: true, reason: Reason.OtherCluster, message };
}

/** A scheduled run, and no later one was claimed. The other clusters learn only `lastTick`, and would start those again. */
function isNewest(input: FleetInput, run: Run): boolean {
  const { lastLaunched = 0 } = ledgerOf(input) ?? {};
  return run.manual === undefined && lastLaunched <= run.tick && runsAfter(input, run).length === 0;
}

/** Whether its time can be open again. Always in a cluster that is alone. */
function mayPutBack(input: FleetInput, run: Run): boolean {
  const { turn } = ledgerOf(input) ?? {};
  return turn === undefined || (isOfTurn(turn, run) && isNewest(input, run));
}

/** Its Job has had no pod, and the fleet has not heard of the run. So it can still move to another cluster. */
function mayMove(input: FleetInput, run: Run, job: JobView | undefined): boolean {
  const { turn } = ledgerOf(input) ?? {};
  // The Job exists, so a doubt must keep it here.
  if (turn?.is !== "ours" || turn.from === undefined || !isOfTurn(turn, run)) return false;
  if (job?.podless !== true) return false;
  // The pods of a deleted Job are not counted.
  if (job.deleting && (job.finishedAt ?? Infinity) > (job.deletedAt ?? 0)) return false;
  return run.stop === undefined && !hasUnsettled(run) && isNewest(input, run);
}

/** The turn lasts until the run cannot move any more. */
export const awaitsPod = (input: FleetInput, ledger: Ledger): boolean =>
  hasOthers(input) &&
  activeRuns(ledger).some((run) => mayMove(input, run, input.jobsByName.get(run.jobName)));
