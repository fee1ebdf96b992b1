/**
 * The conditions of a LockedCronJob, by the rules of kstatus. Ready sums up the others. Stalled and Reconciling exist only while
 * they are true. So `kubectl wait` and Flux understand them without knowing the kind.
 */
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { Condition } from "../../api/types.ts";
import { calendarHealth } from "./calendar-health.ts";
import { conditionOf } from "./condition-of.ts";
import { NO_FLEET_TEXT } from "../fleet/standing.ts";
import { MAX_RUNS, type Ledger, type Run } from "../ledger/ledger.ts";
import type { Mutexes } from "../ledger/lock-terms.ts";
import { resumedAt } from "./last-runs.ts";
import { awaitedRun, OVERDUE_MS, type RunFacts, type Setback } from "./overdue.ts";
import { isPaused, isStopped, pausedText } from "../suspend/pause.ts";
import { jobInTheWay, referenceOf, type Reference } from "../takeover/reference.ts";
import type { RedisNode } from "../replicas/replica.ts";
import { describeClockChange, doubtsIn, type Schedule } from "../schedule/index.ts";
import { clusterPausedMessage, suspensionOf, untilAndWhy } from "../suspend/suspension.ts";
import { takenVerdict, twinVerdict } from "../takeover/status.ts";
import { cut, rfc3339 } from "../../base/text.ts";
import { checkSuccess, type SuccessCheck } from "./success.ts";
import { no, yes, type Verdict } from "./verdict.ts";
import { isLostInRestore, restoreStatus, reviewOf } from "../restore/review.ts";
import { backlogOf } from "../ledger/backlog.ts";

/** Whether Redis can elect a replica. */
export interface LockBackend {
  quorum: boolean;
  message: string;
  /** Absent: it works without Redis. */
  nodes?: readonly RedisNode[];
}

/** Whether the API server accepts the Job of this template. */
export interface TemplateVerdict {
  accepted: boolean;
  message: string;
}

/** What the status is built from. */
export interface StatusFacts extends RunFacts {
  /** Why the ledger cannot be used. */
  ledgerTrouble?: { reason: Reason; message: string } | undefined;
  lock: LockBackend;
  /** undefined while it is not known. */
  template?: TemplateVerdict | undefined;
  /** Default: this process's. */
  tzdata?: string | undefined;
  /** The live replicas that run it. */
  replicas?: readonly string[];
  /** Absent: the spec has none. */
  mutexes?: Mutexes;
  setback?: Setback | undefined;
  /** The CronJob with the same name. */
  twin?: Reference | undefined;
  /** Another replica ranks first, and its words for the same trouble stay. */
  follows?: boolean;
}

export function conditions(o: StatusFacts, runs: readonly Run[]): Condition[] {
  const schedule: Verdict = o.schedule.ok
    ? valid(o.schedule.schedule, o)
    : no(o.schedule.reason, o.schedule.message);
  const lock = o.lock.quorum
    ? yes(Reason.QuorumReachable, o.lock.message)
    : no(Reason.QuorumLost, o.lock.message);
  const template = templateOf(o);
  const refusal = refusalOf(runs);
  const mutexes = mutexVerdict(o.mutexes, runs);
  // A run can wait for a busy mutex. A mutex that it can never get needs a fix.
  const hopeless =
    mutexes?.reason === Reason.MutexNotAllowed || mutexes?.reason === Reason.MutexHolderUnknown
      ? mutexes
      : undefined;
  const stalled = [schedule, template, hopeless].find((v) => v?.ok === false);
  const trouble = o.ledgerTrouble && { ok: false, ...o.ledgerTrouble };
  const taken = takenVerdict(o.owner, o.now);
  const untaken = taken?.ok === false ? taken : undefined;
  const known =
    trouble ?? refusal ?? stalled ?? untaken ?? waiting(o, lock, runs) ?? podsPending(o, runs);
  const stuck = known === undefined ? standsStill(o) : undefined;
  const ready = known ?? stuck ?? twinVerdict(o.owner, o.twin) ?? asScheduled(o, runs, schedule);
  const calendars = calendarHealth(o.schedule, o.now);
  const retried = refusal ?? stuck;
  const review = reviewOf(
    o.owner,
    o.ledger ? restoreStatus(o.owner, o.ledger) : o.owner.status?.restore,
  );
  return [
    toCondition(o, ConditionType.Ready, ready),
    toCondition(o, ConditionType.ScheduleValid, schedule),
    ...(template === undefined ? [] : [toCondition(o, ConditionType.TemplateAccepted, template)]),
    ...(o.schedule.ok
      ? [toCondition(o, ConditionType.ClockChangeSafe, clockChanges(o.schedule.schedule, o.now))]
      : []),
    ...(calendars ? [toCondition(o, ConditionType.CalendarsHealthy, calendars)] : []),
    toCondition(o, ConditionType.LockBackendAvailable, lock),
    ...(mutexes === undefined ? [] : [toCondition(o, ConditionType.MutexesAvailable, mutexes)]),
    ...(o.fleet === undefined ? [] : [toCondition(o, ConditionType.FleetInSync, o.fleet.sync)]),
    ...(taken === undefined ? [] : [toCondition(o, ConditionType.CronJobTaken, taken)]),
    toCondition(o, ConditionType.Suspended, suspended(o)),
    toCondition(o, ConditionType.SuccessOverdue, checkSuccess(o)),
    ...(review === undefined
      ? []
      : [toCondition(o, ConditionType.Restored, { ...review, ok: true })]),
    ...(stalled === undefined
      ? []
      : [toCondition(o, ConditionType.Stalled, { ...stalled, ok: true })]),
    ...(stalled !== undefined || retried === undefined
      ? []
      : [toCondition(o, ConditionType.Reconciling, { ...retried, ok: true })]),
  ];
}

function toCondition(o: StatusFacts, type: ConditionType, v: Verdict | SuccessCheck): Condition {
  const status = "status" in v ? v.status : v.ok ? "True" : "False";
  const old = conditionOf(o.owner, type);
  return {
    type,
    status,
    reason: v.reason,
    message: cut(v.message),
    observedGeneration: o.owner.metadata.generation ?? 0,
    lastTransitionTime: old?.status === status ? old.lastTransitionTime : rfc3339(o.now),
  };
}

function valid(schedule: Schedule, { owner, now }: StatusFacts): Verdict {
  if (schedule.next(now) === null) {
    return yes(Reason.NeverFires, "the schedule is valid, but has no time in the next five years");
  }
  const doubts = doubtsIn(owner.spec).map(({ message }) => message);
  return doubts.length > 0
    ? yes(Reason.ScheduleDoubtful, doubts.join("; "))
    : yes(Reason.ScheduleParsed, "the schedule is valid");
}

function clockChanges(schedule: Schedule, now: number): Verdict {
  const changes = schedule.clockChanges(now);
  return changes.length === 0
    ? yes(Reason.RunsUnaffected, "no clock change skips or repeats a run in the next year")
    : no(Reason.RunsAffected, changes.map(describeClockChange).join("; "));
}

function templateOf({ template }: StatusFacts): Verdict | undefined {
  if (template === undefined) return undefined;
  return template.accepted
    ? yes(Reason.TemplateTaken, template.message)
    : no(Reason.TemplateRejected, template.message);
}

/** The mutex that the oldest waiting run waits for; undefined without mutexes. */
function mutexVerdict(mutexes: Mutexes | undefined, runs: readonly Run[]): Verdict | undefined {
  const on = runs.find((run) => run.waiting?.on !== undefined)?.waiting?.on;
  if (mutexes?.ok === false) return mutexes;
  if (on !== undefined) return no(on.reason as Reason, on.message);
  if (mutexes === undefined || mutexes.mutexes.length === 0) return undefined;
  return yes(Reason.MutexesFree, "no run waits for a mutex");
}

/** True only when the ledger has the mark. Then no replica can start a run any more, whatever copy of the spec it has. */
function suspended({ owner, ledger, now }: StatusFacts): Verdict {
  if (!isStopped(owner, ledger, now)) return no(Reason.NotSuspended, "not suspended");
  if (ledger?.suspended !== true) {
    return no(Reason.NotSuspended, "the operator has still to record that it is suspended");
  }
  const suspension = suspensionOf(owner, now);
  if (suspension === undefined) return yes(Reason.PausedAfterFailures, pausedText(owner));
  const { cronJob, name } = referenceOf(owner) ?? {};
  const where = cronJob?.spec.suspend === true ? ` in CronJob ${name}` : "";
  const wayOut =
    owner.spec.suspend === true ? `Set suspend to false${where}` : "Remove suspendUntil";
  return yes(
    Reason.Suspended,
    `no scheduled run starts${untilAndWhy(suspension)}. ${wayOut} to resume`,
  );
}

/** A Job could not be created. The operator retries. */
function refusalOf(runs: readonly Run[]): Verdict | undefined {
  const refused = runs.find((r) => r.refusal !== undefined)?.refusal;
  if (refused === undefined) return undefined;
  const foreign = refused.reason === Reason.ForeignJob;
  return no(foreign ? Reason.ForeignJob : Reason.CreateRefused, refused.message);
}

function waiting(
  { owner, fleet }: StatusFacts,
  lock: Verdict,
  runs: readonly Run[],
): Verdict | undefined {
  if (owner.spec.fleet !== undefined && fleet === undefined)
    return no(Reason.NoFleet, NO_FLEET_TEXT);
  if (runs.length >= MAX_RUNS) {
    const message = `new runs wait: ${runs.length} Jobs are active, and one LockedCronJob may not have more`;
    return no(Reason.TooManyRuns, message);
  }
  return !lock.ok && owner.spec.lock?.onQuorumLoss === "Wait" ? lock : undefined;
}

function podsPending({ owner, jobs }: StatusFacts, runs: readonly Run[]): Verdict | undefined {
  const run = runs.find(
    ({ pending, jobUID }) =>
      pending !== undefined && jobs.some(({ uid, unready }) => uid === jobUID && unready),
  );
  if (run === undefined) return undefined;
  const { name, namespace } = owner.metadata;
  const wayOut = `To end the run: lockedcron stop ${name} -n ${namespace}`;
  return no(Reason.PodsPending, `Job ${run.jobName} does not start: ${run.pending}. ${wayOut}`);
}

/** From when it stands still, unless something happens until then, ms. */
export function standsStillAt(o: StatusFacts): number {
  return Math.min(overdueAt(o), (o.setback?.since ?? Infinity) + OVERDUE_MS);
}

/** Runs that were due during a suspension get their time after it. */
function overdueAt(o: StatusFacts): number {
  const { at = Infinity, isClaimed = false } = awaitedRun(o) ?? {};
  return isClaimed ? at : Math.max(at, resumedAt(o.owner) + OVERDUE_MS);
}

const STILL: readonly string[] = [Reason.RunOverdue, Reason.ReconcileFailed];

/** Judges by the outcome, so it needs to know no cause. */
function standsStill(o: StatusFacts): Verdict | undefined {
  const { owner, setback, now } = o;
  const isStill = standsStillAt(o) <= now;
  const told = conditionOf(owner, ConditionType.Ready);
  // Each replica has its own errors, and they would overwrite each other for ever.
  if (o.follows === true && STILL.includes(told?.reason ?? "")) {
    if (isStill || setback?.since !== undefined)
      return no(told?.reason as Reason, told?.message ?? "");
  }
  if (!isStill) return undefined;
  const error = setback === undefined ? "" : `. Last error: ${setback.message}`;
  const run = overdueAt(o) <= now ? awaitedRun(o) : undefined;
  const where = o.fleet?.overdue ?? "has no Job";
  return run === undefined
    ? no(Reason.ReconcileFailed, `the operator cannot go on, and tries again${error}`)
    : no(Reason.RunOverdue, `run ${rfc3339(run.tick)} is due, and ${where}${error}`);
}

/** What the condition Ready says when nothing is wrong. */
function asScheduled(o: RunFacts, runs: readonly Run[], { reason }: Verdict): Verdict {
  const { owner, schedule, ledger, now, clusterPause, fleet } = o;
  const suspension = suspensionOf(owner, now);
  if (suspension !== undefined) {
    return yes(Reason.Suspended, `suspended${untilAndWhy(suspension)}: no scheduled run starts`);
  }
  if (isPaused(owner.spec, ledger)) return yes(Reason.PausedAfterFailures, pausedText(owner));
  if (clusterPause !== undefined) {
    return yes(Reason.ClusterPaused, clusterPausedMessage(clusterPause));
  }
  const [active] = runs;
  const other = jobInTheWay(owner);
  const mayWait = (active ?? other) !== undefined && owner.spec.concurrencyPolicy !== "Allow";
  const due =
    schedule.ok && ledger !== undefined && (mayWait || owner.spec.fleet !== undefined)
      ? lastDue(ledger, schedule.schedule, now)
      : null;
  const elsewhere = due === null ? undefined : fleet?.elsewhere;
  if (elsewhere !== undefined) return elsewhere;
  if (active === undefined && other !== undefined && mayWait && due !== null) {
    const message = `run ${rfc3339(due)} waits until Job ${other.name} of the CronJob has ended`;
    return yes(Reason.JobAlreadyActive, message);
  }
  if (ledger !== undefined && active !== undefined && mayWait) {
    // Without its mutexes, a run has no Job.
    const first = active.waiting ? `run ${rfc3339(active.tick)}` : whatRuns(o, active);
    if (due !== null)
      return yes(Reason.JobAlreadyActive, `run ${rfc3339(due)} waits until ${first} has ended`);
    const last = ledger.decisions.at(-1);
    // Runs up to the anchor were missed for another reason, for example while it was suspended.
    const isMissed =
      last?.decision === "Missed" &&
      !isLostInRestore(last.reason) &&
      last.tick > Math.max(active.tick, ledger.anchor);
    if (isMissed && active.manual === undefined && owner.spec.concurrencyPolicy !== "Replace") {
      const message = `${first} is still active, and a later run was missed`;
      return yes(Reason.JobAlreadyActive, message);
    }
  }
  return reason === Reason.NeverFires
    ? yes(Reason.NeverFires, "never runs: the schedule has no time in the next five years")
    : yes(Reason.Scheduled, "runs start as scheduled");
}

function lastDue(ledger: Ledger, schedule: Schedule, now: number): number | null {
  const backlog = backlogOf(ledger, schedule);
  return backlog.schedule.lastDue(backlog.from, now);
}

/** Without its Job, nothing else leads people to the pod that they wait for. */
function whatRuns({ jobs, hasPods }: RunFacts, { jobName, jobUID }: Run): string {
  const isDeleted =
    jobUID !== undefined && !jobs.some((job) => job.uid === jobUID && !job.deleting);
  return isDeleted && hasPods === true
    ? `the last pod of the deleted Job ${jobName}`
    : `Job ${jobName}`;
}
