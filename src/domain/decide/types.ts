/** Declares what a decision is given and where fleets and takeovers join it, with the small functions that all decisions share. */
import type { RenameWait } from "../restore/rename.ts";
import { Reason, type EventReason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { OutsideFacts } from "../gates/types.ts";
import type { LostPod } from "../job/evidence.ts";
import type { PodReport } from "../job/pod-report.ts";
import type { JobView } from "../job/job.ts";
import type { Attempt, Run } from "../formats/run.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Trigger } from "../requests/annotations.ts";
import type { Mark } from "../formats/mark.ts";
import type { ParseScheduleResult, Schedule } from "../schedule/index.ts";
import { nothing, type Decision } from "./steps.ts";
import type { GateChain } from "../gates/chain.ts";

/**
 * What is known of an attempt's POST.
 *   unsent   this process has not sent it, and no other process can
 *   inDoubt  this process sent it, and the answer is unknown: it may still arrive
 *   foreign  it belongs to another process, which may be alive: it may still arrive
 *   past     it was answered, or its process is proven dead for longer than a request may take: it cannot arrive
 */
export type AttemptFate = "unsent" | "inDoubt" | "foreign" | "past";

/** Whether a POST with this fate may still create the Job. */
export const mayArrive = (fate: AttemptFate): boolean => fate === "inDoubt" || fate === "foreign";

/** The numbers of the attempts that are not settled yet, though their POST cannot arrive any more. */
export const attemptsToSettle = (run: Run, fateOf: Snapshot["fateOf"]): number[] =>
  run.attempts.filter((a) => !a.settled && !mayArrive(fateOf(run, a))).map((a) => a.n);

/** What the Ledger object holds for this LockedCronJob. */
export type LedgerState =
  | { state: "absent" }
  /**
   * `leaving`: it is being deleted, and only these finalizers, which are not ours, keep it. `heldInDeletion`: it is being
   * deleted, and our finalizer keeps it. `copiedAt`: it was created with its contents at this time, as from a backup, ms.
   */
  | {
      state: "present";
      ledger: Ledger;
      leaving?: readonly string[];
      heldInDeletion?: true;
      copiedAt?: number;
    }
  /** It belongs to a deleted LockedCronJob of the same name. The new ledger continues its token and its pending runs. */
  | { state: "orphan"; why: "namesake" }
  /** Not filled yet, or corrupt. `held`: its finalizer shows that it knew of a POST that may still arrive. */
  | { state: "orphan"; why: "empty" | "corrupt"; held: boolean; problem?: string }
  /** A later release has written it in a format that this one must leave alone. */
  | { state: "newer"; message: string };

/** Everything that a decision looks at. */
export interface Snapshot extends OutsideFacts {
  /** Wall clock, without what is known to be wrong with it, ms. */
  now: number;
  /** How far our wall clock is ahead of the API server's, as far as that is proven, ms; negative when it is behind. */
  clockSkewMs: number;
  /** undefined when the LockedCronJob is gone. */
  owner: LockedCronJob | undefined;
  schedule: ParseScheduleResult | undefined;
  /** Reads the schedule that a ledger has from before an edit. */
  scheduleOf?(text: string): Schedule | undefined;
  /** What a new Job would have as its `templateHash`. */
  templateHash?(): string | undefined;
  ledger: LedgerState;
  /** The generation of the Ledger object. */
  generation?: number | undefined;
  /** A checkpoint that was ahead of the cached ledger. */
  mark?: Mark | undefined;
  /** Why it must not get a ledger yet. Only without one. */
  renameWait?: RenameWait | undefined;
  /** When an administrator has last declared a restore, ms. */
  declaredAt?: number | undefined;
  /** When a replica has last found a gap in the cluster's records, ms. */
  gapAt?: number | undefined;
  /** The Jobs with our label that belong to this LockedCronJob, as the cache has them. */
  jobs: readonly JobView[];
  /** This process has not seen the deletion of the Job with this uid. Default: it has. */
  isUnseen?(jobUID: string): boolean;
  lostPods?: readonly LostPod[];
  /** The pods of this Job that the replica has seen. */
  podsOf?(job: JobView): readonly PodReport[];
  /** Ids of runs whose next step was tried and has to wait. */
  passOver?: ReadonlySet<string>;
  /** Until when a step on a Job has a pause, wall clock, ms: see stepId. 0: it had none. Absent: no step had one. */
  pausedUntil?: ((step: string) => number) | undefined;
  /** How many live replicas come before this one for this key. */
  rank: number;
  /** How long this rank leaves a due run to the ranks before it, ms. */
  standByMs: number;
  /** How much longer the first one may need, because many runs are due at once, ms. */
  burstMs?: number;
  /** How long ago this process first saw the manual request, or any other fact, with this name, ms. */
  askedForMs(request: string): number;
  fateOf(run: Run, attempt: Attempt): AttemptFate;
  /**
   * From when this replica may take the next step of this run, wall clock, ms. In the past when this process made the last
   * attempt, or when the process that did is dead. Else that process has some time first, once for each attempt. The first
   * call starts that time. `pauseMs` comes on top, for all.
   */
  oursAt(run: Run, pauseMs?: number): number;
}

/** The ledger; undefined while there is none, or none that can be used. */
export function ledgerOf({ ledger }: Pick<Snapshot, "ledger">): Ledger | undefined {
  return ledger.state === "present" ? ledger.ledger : undefined;
}

/** A snapshot while it is decided on. */
export interface DecisionInput extends Snapshot {
  /** Look again at this time, even if nothing changes. */
  wait(at: number): void;
  /** The Jobs by name. */
  jobsByName: ReadonlyMap<string, JobView>;
  extensions: DecisionExtensions;
}

/** Where fleets and takeovers join a decision; wiring/decide.ts connects them. For a job that uses neither, each one changes nothing. */
export interface DecisionExtensions {
  gates: GateChain;
  /** A step that the ledger needs before its runs go on. */
  beforeRuns(input: DecisionInput, ledger: Ledger | undefined): Decision | undefined;
  /** The job is gone, or can start no run until a person acts. */
  whenBlocked(input: DecisionInput, ledger: Ledger): Decision | undefined;
  /** May hold back the step for the next run, or put another one first. */
  nextRun(known: PolicyInput, decideHere: (known: PolicyInput) => Decision): Decision;
  /** A step for when no run needs one. */
  upkeep(input: DecisionInput): Decision | undefined;
  /** The last word on the step that was decided. */
  amend(input: DecisionInput, step: Decision): Decision;
  handOver(input: DecisionInput, run: Run): HandOver;
  /** Whether the launch finalizer stays until the end of the run is recorded, because Kubernetes would delete the result first. */
  keepsResult(owner: LockedCronJob | undefined, job: JobView): boolean;
}

/** What it means for a claim without a Job that another cluster or controller could start its time. */
export interface HandOver {
  /** The step that ends the claim, if it gets no Job in this cluster any more. */
  overruled: Decision | undefined;
  /** Other clusters wait for the end of the claim. */
  isAwaited: boolean;
  /** The claims of later times have to end first. */
  awaitsLater: boolean;
  /** The step that ends the claim as soon as no POST can arrive. */
  leaves: Decision | undefined;
  /** The step that ends the claim if it has to be given up after a refusal. */
  whenRefused: Decision | undefined;
  /** A Job of another controller has the name of the run's Job, and so does what a placeholder would do. */
  isNameTaken: boolean;
  /** The time of the claim can be open again. */
  mayPutBack: boolean;
  /** Others start scheduled runs, whatever this cluster does. */
  runsElsewhere: boolean;
  /** No further claim follows in this cluster. */
  isDrained: boolean;
}

/** A LockedCronJob whose ledger and schedule are known. */
export interface PolicyInput {
  input: DecisionInput;
  owner: LockedCronJob;
  ledger: Ledger;
  schedule: Schedule;
  /** An extension sets it, and it takes the place of the trigger in the annotation. */
  trigger?: Trigger | undefined;
  /** An extension sets it while no scheduled run may start here. It takes the place of each step for a scheduled time. */
  standsBack?: Decision;
}

/** The decision `nothing` for a problem that a person has to fix. The first replica in rank reports it as an event. */
export function warning(
  input: DecisionInput,
  reason: Reason,
  event: EventReason,
  message: string,
  once = message,
): Decision {
  const told = { event: { reason: event, type: "Warning" as const, message, once } };
  return { ...nothing(reason, message), ...(input.rank > 0 ? {} : told) };
}

/** Settles the attempts whose POST cannot arrive any more. */
export function decideSettle(input: DecisionInput, run: Run): Decision | undefined {
  const ns = attemptsToSettle(run, input.fateOf);
  if (ns.length === 0) return undefined;
  const message = "no POST of these attempts can arrive any more";
  return { do: "settle", run, ns, reason: Reason.AttemptSettled, message };
}

/** Whether the LockedCronJob exists, and is not being deleted. */
export function isAlive(owner: LockedCronJob | undefined): owner is LockedCronJob {
  return owner !== undefined && owner.metadata.deletionTimestamp === undefined;
}

export const isGone = (input: Snapshot): boolean => !isAlive(input.owner);

/** Whether the LockedCronJob that claimed the run was deleted. */
export const isOfDeletedJob = (input: Snapshot, { formerOwner }: Run): boolean =>
  isGone(input) || formerOwner !== undefined;
