/** Declares the steps that a decision can ask for, and their traits. controller/reconcile/effects.ts carries the steps out. */
import { Reason, type EventReason } from "../../api/reasons.ts";
import type { PauseRequest } from "../formats/pause.ts";
import type { Upstream } from "../after/progress.ts";
import type { OutdatedClaim } from "../gates/outdated.ts";
import type { JobView } from "../job/job.ts";
import type { ExternalJob, Run, Manual } from "../formats/run.ts";
import type { Busy } from "../ledger/lock-terms.ts";
import type { Resolution } from "../requests/queued-request.ts";
import type { AskedBackfill } from "../requests/open.ts";
import type { RunRequest } from "../formats/request.ts";
import type { Loss } from "../restore/mark.ts";
import type { Schedule } from "../schedule/schedule.ts";

/** One step. The controller carries it out, then decides again. */
export type Action =
  | { do: "nothing" }
  | { do: "initLedger" }
  /** Moves a ledger forward that has lost versions. */
  | { do: "restore"; loss: Loss }
  /** A Job that still runs becomes an active run. */
  | { do: "inherit"; job: JobView }
  /** A Job that a person or a tool has copied from that of a run becomes an active run. */
  | { do: "addCopy"; job: JobView }
  /** The request was carried out before, or its time `tick` needs no run. */
  | { do: "passRequest"; request: Manual; tick: number; upstream?: string }
  /** The trigger never starts. `jobName`: the name that its Job would have had. */
  | { do: "dropRequest"; request: Manual; jobName: string; tick: number }
  /** Fixes the times of a backfill or a retry by this schedule, or refuses it. */
  | { do: "acceptRequest"; asked: AskedBackfill; schedule: Schedule; scheduleText: string }
  /** `request`: as one of `jobs` has it, which are those in spec.after. */
  | { do: "adoptRequest"; request: RunRequest; schedule: Schedule; jobs: readonly Upstream[] }
  /** Fixes the next times of a long backfill. */
  | { do: "extendRequest"; request: RunRequest; schedule: Schedule }
  | { do: "cancelRequest"; request: RunRequest }
  /** Another cluster, or a version of the ledger that is lost, has ended the request. */
  | { do: "endRequest"; request: RunRequest }
  /** Records what a person has said of scheduled times. */
  | { do: "resolve"; asked: Resolution }
  /** The ledger takes an edited schedule. */
  | { do: "rebase"; schedule: string }
  /** Stores a ledger that was migrated on read. `schedule`: the one that the ledger has. */
  | { do: "migrate"; schedule: Schedule | undefined }
  /** Applies spec.businessDays to the creation of the job, or to a restore. */
  | { do: "noteMoves"; anchor: number; heldUntil: number }
  /** The next run of the backfill, or this try, never starts. Later ones may. `upstream`: as in `miss`. */
  | { do: "skipRun"; request: Manual; tick: number; upstream?: string | undefined }
  /** Deletes a Job that is no run of this ledger. */
  | { do: "replaceJob"; job: JobView }
  /** Removes our finalizer from a Ledger that is being deleted. */
  | { do: "releaseLedger" }
  /** Records a request of `suspend` or `resume`. */
  | { do: "notePause"; asked: PauseRequest }
  /** Sets the ledger's flag `suspended`. */
  | { do: "noteSuspend"; until: number }
  /** Removes that flag. `keepsTimes`: missed times stay due, whatever onResume says. `since`: the latest end of the suspension, ms. */
  | { do: "resume"; keepsTimes?: true; since?: number }
  /** A person has asked to go on after failures. */
  | { do: "resetFailures"; request: string }
  /** `superseded`: so many earlier runs, up to `tick`, which this one replaces. `beside`: it may run beside any other run. */
  | {
      do: "launch";
      tick: number;
      superseded?: { tick: number; count: number; message: string };
      manual?: Manual;
      beside?: boolean;
      /** The run takes the place of this claim in the queue for its mutexes. */
      outdated?: OutdatedClaim;
      /** The kinds of request that wait while this scheduled run goes first. */
      passed?: Manual["kind"][];
    }
  /** `behind`: the Job that the times are skipped for, which runs by the cache. `upstream`: the same of a job in spec.after. */
  | { do: "miss"; tick: number; count: number; behind?: JobView; upstream?: string }
  /** Sends the POST of attempt `n`, which belongs to this process. */
  | { do: "send"; run: Run; n: number }
  /** Adds a further attempt to the run. `probes`: only if a dry run shows that the API server takes the Job now. */
  | { do: "takeOver"; run: Run; probes?: true }
  /** Take all mutexes of a waiting run, then send its first attempt. `queue`: it is not its turn, so it takes none. */
  | { do: "lockMutexes"; run: Run; queue?: Busy }
  /** `backfills`: the ids of the backfills whose next time this scheduled run has. */
  | {
      do: "recordStarted";
      run: Run;
      jobUID: string;
      n: number;
      names: readonly string[];
      backfills?: readonly string[];
    }
  /** Records that no POST of the attempts with these numbers can arrive any more. */
  | { do: "settle"; run: Run; ns: number[] }
  /** `stray`: the ledger has no run of this Job. */
  | { do: "dropFinalizer"; job: JobView; stray: boolean }
  /** Stop the run: mark it, then delete its Job. */
  | { do: "stop"; run: Run; job: JobView; isOutdated?: true }
  /** Sets the Job's backoffLimit to 0, so that it fails instead of repeating a program that may have finished. */
  | { do: "endPodRetries"; job: JobView }
  /** Its Job is gone, or only a finalizer keeps it. The run ends when no pod of it runs. */
  | { do: "lookForJob"; run: Run; stop?: Run["stop"] }
  /**
   * Finds out why no pod of the Job is ready. `isLate`: a time limit is over. `isOutdated`: the template has changed, and the run
   * `restarts` with the new one, or the next time is due. `moves`: another cluster may still start the run.
   */
  | {
      do: "lookAtPods";
      run: Run;
      job: JobView;
      isLate: boolean;
      isOutdated?: boolean;
      restarts?: boolean;
      moves?: boolean;
    }
  /** Creates a placeholder, so that the run can be given up while a POST of it may still arrive. */
  | { do: "takeName"; run: Run }
  /** Deletes a placeholder. Its finalizer keeps it while it is needed. */
  | { do: "discard"; job: JobView }
  /** Only after a live read shows that no pod of the Job runs. `again`: it never began, and its time is open again. */
  | { do: "finish"; run: Run; job: JobView; again?: true }
  /** lock.atLeastSeconds are over. */
  | { do: "releaseLock"; run: Run }
  /** Removes a run that has ended, and whose attempts are settled. */
  | { do: "close"; run: Run }
  /** The run ends without a Job. `again`: another cluster starts it. `later`: its time waits for a resume, or for a successor. */
  | { do: "abandon"; run: Run; missed: boolean; again?: true; later?: true }
  /** Deletes finished Jobs beyond the history limits. */
  | { do: "prune"; jobs: JobView[] }
  | ExtensionAction;

// oxfmt-ignore
export type FleetStep = "takeTurn" | "endTurn" | "dropTurn" | "learn" | "learnOpenTimes" | "takeSchedule" | "noteResume" | "tellFleet" | "leaveFleet";

/** The core decides none of these, and carries none out. */
export type ExtensionAction =
  | { do: FleetStep }
  /** The times up to `tick` were those of the CronJob controller. */
  | { do: "follow"; tick: number }
  /** The history gets the result of a run that the CronJob controller has started. */
  | { do: "recordOfCronJob"; job: JobView }
  /** A person or a tool has created this Job from the CronJob. */
  | { do: "addExternal"; job: JobView }
  | { do: "stopExternal"; job: ExternalJob }
  /** `seen`: its last version, if this replica has one. */
  | { do: "endExternal"; job: ExternalJob; seen: JobView | undefined };

export type Decision = Action & {
  reason: Reason;
  /** One sentence for logs and status. */
  message: string;
  /** When to look again even if nothing changes, wall clock ms. */
  at?: number;
  /** When the next run is due, wall clock ms; only when the schedule was looked at. */
  nextRunAt?: number | undefined;
  /** An event about it. It is not repeated while the next decisions have the same `once`. */
  event?: { reason: EventReason; type: "Normal" | "Warning"; message: string; once: string };
};

export function nothing(reason: Reason, message: string): Decision {
  return { do: "nothing", reason, message };
}

/** The run ends without a Job. A scheduled run counts as missed, unless its LockedCronJob is gone without a successor, or another cluster has it. */
export function abandon(run: Run, reason: Reason, message: string): Decision {
  const isDeleted = reason === Reason.Deleted && run.formerOwner === undefined;
  const isOver = isDeleted || reason === Reason.OtherCluster || reason === Reason.StartedByCronJob;
  const missed = !isOver && run.manual === undefined;
  return { do: "abandon", run, missed, reason, message };
}

/**
 * The name under which a step has a pause, after it has failed or found nothing. All other steps go on meanwhile. A look at pods that
 * are late or outdated has a name of its own, so that the pause of an earlier look does not delay the end of the run.
 */
export function stepId(step: Action): string {
  const subject = "job" in step ? step.job.uid : "run" in step ? step.run.runId : "";
  const outdated = "isOutdated" in step && step.isOutdated ? " outdated" : "";
  const late = "isLate" in step && step.isLate ? " late" : "";
  return `${step.do} ${subject}${outdated}${late}`;
}

/**
 * What the controller has to know of a step:
 *   starts      if it has to wait, a due run is late, and the status says why
 *   endsLaunch  it ends a launch and begins none, so a replica that is stopping still takes it
 *   misses      it may record times as missed, so it asks for the checkpoints first
 *   cleansUp    no run waits for it, so the status does not show its errors
 *   isEdit      a person has asked for it, mostly in this cluster alone
 *   extension   it is an ExtensionAction
 */
type Trait = "starts" | "endsLaunch" | "misses" | "cleansUp" | "isEdit" | "extension";
type TraitsOf<K> = K extends ExtensionAction["do"] ? ["extension", ...Trait[]] : Trait[];

const TRAITS: { readonly [K in Action["do"]]: TraitsOf<K> } = {
  nothing: [],
  initLedger: [],
  restore: [],
  inherit: [],
  addCopy: [],
  passRequest: [],
  acceptRequest: ["misses"],
  adoptRequest: ["misses"],
  extendRequest: ["misses"],
  cancelRequest: ["misses"],
  endRequest: [],
  resolve: ["misses"],
  dropRequest: ["isEdit"],
  rebase: ["misses", "isEdit"],
  migrate: ["misses"],
  noteMoves: ["misses"],
  skipRun: ["misses"],
  replaceJob: [],
  releaseLedger: [],
  notePause: ["misses"],
  noteSuspend: [],
  resume: ["misses"],
  resetFailures: ["isEdit"],
  launch: ["starts"],
  miss: ["misses"],
  send: ["starts", "endsLaunch"],
  takeOver: ["starts"],
  lockMutexes: [],
  recordStarted: ["endsLaunch"],
  settle: ["endsLaunch"],
  dropFinalizer: ["endsLaunch", "cleansUp"],
  stop: [],
  endPodRetries: ["endsLaunch"],
  lookForJob: [],
  lookAtPods: [],
  takeName: [],
  discard: ["cleansUp"],
  finish: ["endsLaunch"],
  releaseLock: ["endsLaunch"],
  close: ["endsLaunch"],
  abandon: [],
  prune: ["cleansUp"],
  takeTurn: ["extension", "starts"],
  endTurn: ["extension"],
  dropTurn: ["extension"],
  learn: ["extension"],
  learnOpenTimes: ["extension"],
  takeSchedule: ["extension", "isEdit"],
  noteResume: ["extension"],
  tellFleet: ["extension", "cleansUp"],
  leaveFleet: ["extension", "cleansUp"],
  follow: ["extension", "misses"],
  recordOfCronJob: ["extension"],
  addExternal: ["extension"],
  stopExternal: ["extension"],
  endExternal: ["extension"],
};

export const hasTrait = (step: Pick<Action, "do">, trait: Trait): boolean =>
  TRAITS[step.do].includes(trait);

export const isOfExtension = (step: Decision): step is Decision & ExtensionAction =>
  hasTrait(step, "extension");
