/**
 * The conditions of a LockedCronJob, by the rules of kstatus. Ready has the most important news, and is false only for a mistake
 * in the manifest. Degraded, Stalled and Reconciling exist only while they are true.
 */
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { Condition } from "../../api/types.ts";
import { currentOf } from "../gates/lateness.ts";
import { editWarningText, standingWarning } from "../periods/edit-warning.ts";
import { voidSkips, voidSkipText } from "../periods/open-times/skips.ts";
import { fallingBehind } from "./behind.ts";
import { calendarHealth } from "./calendar-health.ts";
import { conditionOf } from "../objects/conditions.ts";
import { mistakeAmong, type Mistake } from "./mistakes.ts";
import { activeLimit, MAX_RUNS } from "../ledger/ledger.ts";
import type { Run } from "../formats/run.ts";
import { timesFrom } from "../schedule/spec.ts";
import { asIdiom, asTemplate, lacksOrigin, withoutNextTime } from "./no-next-time.ts";
import { nodeLost } from "./lost-node.ts";
import { heldByRename } from "./rename-wait.ts";
import { resumedAt } from "./last-runs.ts";
import { awaitedRun, requestOverdueAt, OVERDUE_MS, type Setback } from "./overdue.ts";
import { isPaused, isStopped, pausedText } from "../suspend/pause.ts";
import type { LostPod } from "../job/evidence.ts";
import { providerOf, type Provided } from "../job/provider.ts";
import type { RedisNode } from "../replicas/replica.ts";
import { describeClockChange, doubtsIn, type Schedule } from "../schedule/index.ts";
import {
  clusterPausedMessage,
  pausesOf,
  suspensionOf,
  untilAndWhy,
} from "../suspend/suspension.ts";
import { cut, rfc3339 } from "../../base/text.ts";
import { withSuspendedJob } from "./suspended-job.ts";
import { checkSuccess, exemptUntil, type SuccessCheck } from "./success.ts";
import { no, yes, type Verdict } from "./verdict.ts";
import { isLostInRestore } from "../ledger/lines.ts";
import { restoreStatus, reviewOf } from "../restore/review.ts";
import { waitFor } from "../gates/active-runs.ts";
import { scheduledRun } from "../gates/candidates.ts";
import type { Wait } from "../gates/types.ts";
import { runText } from "../gates/texts.ts";
import { gateInputOf, type WaitFacts, type WaitingRun } from "./waiting.ts";
import type { StatusAdditions } from "./additions.ts";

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
  /** It is accepted, and the message has the warnings of the API server. */
  hasWarnings?: true;
  message: string;
}

/** What the status is built from. */
export interface StatusFacts extends WaitFacts {
  /** Why the ledger cannot be used. */
  ledgerTrouble?: { reason: Reason; message: string } | undefined;
  lock: LockBackend;
  /** undefined while it is not known. */
  template?: TemplateVerdict | undefined;
  /** Default: this process's. */
  tzdata?: string | undefined;
  /** The live replicas that run it. */
  replicas?: readonly string[];
  setback?: Setback | undefined;
  /** How other jobs disagree with it on the slots of a semaphore. */
  disagreement?: string | undefined;
  /** Which of its fields defeat each other. */
  conflict?: string | undefined;
  lostPods?: readonly LostPod[];
  /** Why no majority of the Redis nodes has its checkpoint, although they answer. */
  markRefusal?: string | undefined;
  /** Another replica ranks first, and its words for the same trouble stay. */
  follows?: boolean;
}

export function conditions(
  facts: StatusFacts,
  runs: readonly Run[],
  waits: readonly WaitingRun[],
  additions: StatusAdditions,
): Condition[] {
  const schedule: Verdict = facts.schedule.ok
    ? (asTemplate(facts, facts.schedule.schedule) ?? valid(facts.schedule.schedule, facts))
    : no(facts.schedule.reason, facts.schedule.message);
  const lock = facts.lock.quorum
    ? yes(Reason.QuorumReachable, facts.lock.message)
    : no(Reason.QuorumLost, facts.lock.message);
  const template = templateOf(facts);
  const mutexes = mutexVerdict(facts, waits);
  // A run can wait for a busy mutex. A mutex that it can never get needs a fix.
  const hopeless =
    mutexes?.reason === Reason.MutexNotAllowed || mutexes?.reason === Reason.MutexHolderUnknown
      ? mutexes
      : undefined;
  const trouble = facts.ledgerTrouble && { ok: false, ...facts.ledgerTrouble };
  const added = additions.verdicts(template);
  const troubles = [
    trouble,
    refusalOf(runs),
    schedule,
    template,
    hopeless,
    facts.upstream?.ok === false ? facts.upstream : undefined,
    heldByRename(facts) ?? facts.renameWait,
    ...added.blocks,
    waiting(facts, lock, runs),
    nodeLost(facts, runs),
    podsPending(facts, runs),
    standsStill(facts),
    ...added.risks,
  ].filter((one) => !isOfFormerJob(facts, one));
  const health =
    troubles.find((one) => one?.ok === false) ??
    facts.renameWait ??
    withSuspendedJob(asScheduled(facts, runs, waits, schedule), runs, facts.jobs);
  // Runs still start, so Ready keeps its news, such as a suspension.
  const degraded = health.ok ? refusedMark(facts) : health;
  const mistake = mistakeAmong(facts, troubles);
  const review = reviewOf(facts.owner, restoreStatus(facts.owner, facts.ledger));
  const conflict =
    facts.conflict === undefined ? undefined : yes(Reason.FieldsConflict, facts.conflict);
  const all: (readonly [ConditionType, Verdict | SuccessCheck | false | undefined])[] = [
    [ConditionType.Ready, { ...health, ok: mistake === undefined }],
    [ConditionType.ScheduleValid, schedule],
    [ConditionType.TemplateAccepted, template],
    [
      ConditionType.ClockChangeSafe,
      facts.schedule.ok && clockChanges(facts.schedule.schedule, facts.now),
    ],
    [ConditionType.ScheduleEditSafe, editVerdict(facts)],
    [ConditionType.CalendarsHealthy, calendarHealth(facts.schedule, facts.now)],
    [ConditionType.LockBackendAvailable, lock],
    [ConditionType.MutexesAvailable, mutexes],
    [ConditionType.SemaphoresInSync, hasSemaphores(facts) && slotsVerdict(facts)],
    [ConditionType.FieldsConflict, conflict],
    ...added.conditions,
    [ConditionType.Suspended, suspended(facts)],
    [ConditionType.SuccessOverdue, checkSuccess(facts)],
    [ConditionType.FallingBehind, fallingBehind(facts)],
    [ConditionType.Restored, review && { ...review, ok: true }],
  ];
  return [
    ...all.flatMap(([type, verdict]) => (verdict ? toCondition(facts, type, verdict) : [])),
    ...(degraded ? [toCondition(facts, ConditionType.Degraded, { ...degraded, ok: true })] : []),
    ...(mistake ? [toCondition(facts, kstatusOf(mistake), { ...mistake, ok: true })] : []),
  ];
}

/** While the old job has the CronJob, that is no mistake of the new one. A deploy may delete the old one only when the new one is Ready. */
const isOfFormerJob = ({ renameWait }: StatusFacts, trouble: Verdict | undefined): boolean =>
  renameWait !== undefined && trouble?.reason === Reason.CronJobInUse;

const refusedMark = ({ markRefusal }: StatusFacts): Verdict | undefined =>
  markRefusal === undefined ? undefined : no(Reason.CheckpointRefused, markRefusal);

const kstatusOf = ({ isFinal }: Mistake): ConditionType =>
  isFinal ? ConditionType.Stalled : ConditionType.Reconciling;

function toCondition(
  facts: StatusFacts,
  type: ConditionType,
  v: Verdict | SuccessCheck,
): Condition {
  const status = "status" in v ? v.status : v.ok ? "True" : "False";
  const old = conditionOf(facts.owner, type);
  return {
    type,
    status,
    reason: v.reason,
    message: cut(v.message),
    observedGeneration: facts.owner.metadata.generation ?? 0,
    lastTransitionTime: old?.status === status ? old.lastTransitionTime : rfc3339(facts.now),
  };
}

function valid(schedule: Schedule, facts: StatusFacts): Verdict {
  const { owner, now } = facts;
  if (schedule.next(schedule.unmovedAt(now)) === null) {
    const never = "the schedule is valid, but has no run in the next five years";
    const why = withoutNextTime(facts, schedule);
    if (why !== undefined) return why;
    if (schedule.isIncomplete !== true) return yes(Reason.NeverFires, never);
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

function editVerdict(facts: StatusFacts): Verdict | undefined {
  const { ledger } = facts;
  if (ledger === undefined) return undefined;
  const warning = standingWarning(ledger, currentOf(facts));
  const [skip] = ledger.openTimes?.skips ? voidSkips(ledger, currentOf(facts)) : [];
  const texts = [skip && voidSkipText(skip), warning && editWarningText(ledger, warning)].filter(
    (text) => text !== undefined,
  );
  return texts.length === 0
    ? undefined
    : no(warning?.reason ?? Reason.SkipVoid, texts.join(". Also, "));
}

function templateOf({ template }: StatusFacts): Verdict | undefined {
  if (template === undefined) return undefined;
  return template.accepted
    ? yes(template.hasWarnings ? Reason.TemplateDoubtful : Reason.TemplateTaken, template.message)
    : no(Reason.TemplateRejected, template.message);
}

/** The mutex that the oldest waiting run waits for; undefined without mutexes. */
function mutexVerdict(facts: StatusFacts, waits: readonly WaitingRun[]): Verdict | undefined {
  const { mutexes } = facts;
  const { wait } =
    waits.find(({ wait: { on } }) => on.kind === "Mutex" || on.kind === "Semaphore") ?? {};
  if (mutexes?.ok === false) return mutexes;
  if (wait !== undefined) return no(wait.reason, wait.message);
  if (hasSemaphores(facts)) return yes(Reason.MutexesFree, "no run waits for a mutex or a slot");
  if (mutexes === undefined || mutexes.mutexes.length === 0) return undefined;
  return yes(Reason.MutexesFree, "no run waits for a mutex");
}

const hasSemaphores = ({ owner }: StatusFacts): boolean =>
  owner.spec.lock?.semaphores?.[0] !== undefined;

const slotsVerdict = ({ disagreement }: StatusFacts): Verdict =>
  disagreement === undefined
    ? yes(Reason.SlotsAgree, "all jobs of its semaphores agree on the slots")
    : no(Reason.SlotsDiffer, disagreement);

/** True only when the ledger has the mark. Then no replica can start a run any more, whatever copy of the spec it has. */
function suspended({ owner, ledger, now }: StatusFacts): Verdict {
  if (!isStopped(owner, ledger, now)) return no(Reason.NotSuspended, "not suspended");
  if (ledger?.suspended !== true) {
    return no(Reason.NotSuspended, "the operator has still to record that it is suspended");
  }
  const suspension = suspensionOf(owner, now, ledger);
  if (suspension === undefined) return yes(Reason.PausedAfterFailures, pausedText(owner));
  const { kind, object } = providerOf(owner) ?? {};
  const where = object?.spec.suspend === true ? ` in ${kind} ${object.metadata.name}` : "";
  const { written = owner.spec }: Provided = owner;
  const isByTwin = kind === undefined && written.suspend !== owner.spec.suspend;
  const ownWay = isByTwin ? "Suspend the CronJob of the same name" : `Set suspend to false${where}`;
  const inSpec = owner.spec.suspend === true ? ownWay : "Remove suspendUntil";
  const isCommanded = pausesOf(owner, now, ledger).some(({ id, from }) => id && from <= now);
  const wayOut = isCommanded ? "" : `. ${inSpec} to resume`;
  return yes(Reason.Suspended, `no scheduled run starts${untilAndWhy(suspension)}${wayOut}`);
}

/** A Job could not be created. The operator retries. */
function refusalOf(runs: readonly Run[]): Verdict | undefined {
  const refused = runs.find((r) => r.refusal !== undefined)?.refusal;
  if (refused === undefined) return undefined;
  const foreign = refused.reason === Reason.ForeignJob;
  return no(foreign ? Reason.ForeignJob : Reason.CreateRefused, refused.message);
}

function waiting({ owner }: StatusFacts, lock: Verdict, runs: readonly Run[]): Verdict | undefined {
  if (runs.length >= MAX_RUNS) {
    const message = `new runs wait: ${runs.length} Jobs are active, and one LockedCronJob may not have more`;
    return no(Reason.TooManyRuns, message);
  }
  return !lock.ok && owner.spec.lock?.onQuorumLoss === "Wait" ? lock : undefined;
}

function podsPending({ jobs }: StatusFacts, runs: readonly Run[]): Verdict | undefined {
  const run = runs.find(
    ({ pending, jobUID }) =>
      pending !== undefined && jobs.some(({ uid, unready }) => uid === jobUID && unready),
  );
  if (run === undefined) return undefined;
  const wayOut = "If no container has started, a corrected template replaces the Job";
  return no(Reason.PodsPending, `Job ${run.jobName} does not start: ${run.pending}. ${wayOut}`);
}

/** From when it stands still, unless something happens until then, ms. */
export function standsStillAt(facts: StatusFacts): number {
  return Math.min(
    overdueAt(facts),
    requestOverdueAt(facts),
    (facts.setback?.since ?? Infinity) + OVERDUE_MS,
  );
}

/**
 * Runs that were due during a suspension or a pause of the cluster get their time after it.
 *
 * Neither of the two times can stand for the other. `resumedAt` is exact, and knows no pause of the cluster. `exemptUntil` also moves
 * when an older run succeeds, so it counts only for a run that was overdue by then, and not yet reported. Otherwise a success at 12:00:29
 * would hide for 29 seconds that the run of 12:00 has no Job.
 */
function overdueAt(facts: StatusFacts): number {
  const { at = Infinity, isClaimed = false } = awaitedRun(facts) ?? {};
  const isTold = conditionOf(facts.owner, ConditionType.Ready)?.reason === Reason.RunOverdue;
  const freedAt = (isTold ? undefined : exemptUntil(facts)) ?? -Infinity;
  const own = at <= freedAt ? freedAt + OVERDUE_MS : at;
  return isClaimed ? own : Math.max(own, resumedAt(facts.owner) + OVERDUE_MS);
}

const STILL: readonly string[] = [Reason.RunOverdue, Reason.ReconcileFailed];

const withoutJob = ({ owner, schedule }: StatusFacts): string =>
  schedule.ok && lacksOrigin(owner, schedule.schedule)
    ? `has no Job, because the schedule of ${timesFrom(owner.spec)} is missing or not valid`
    : "has no Job";

/** Judges by the outcome, so it needs to know no cause. */
function standsStill(facts: StatusFacts): Verdict | undefined {
  const { owner, setback, sharing, now } = facts;
  const isStill = standsStillAt(facts) <= now;
  const told = conditionOf(owner, ConditionType.Ready);
  // Each replica has its own errors, and they would overwrite each other for ever.
  if (facts.follows === true && STILL.includes(told?.reason ?? "")) {
    if (isStill || setback?.since !== undefined)
      return no(told?.reason as Reason, told?.message ?? "");
  }
  if (!isStill) return undefined;
  const error = setback === undefined ? "" : `. Last error: ${setback.message}`;
  const { tick } = (overdueAt(facts) <= now && awaitedRun(facts)) || {};
  const request = requestOverdueAt(facts) <= now ? facts.request?.name : undefined;
  const run = tick === undefined ? request : `run ${rfc3339(tick)}`;
  const isKeptOut = tick === undefined && sharing?.elsewhere !== undefined;
  const where = isKeptOut ? sharing.keptOut : (sharing?.overdue ?? withoutJob(facts));
  return run === undefined
    ? no(Reason.ReconcileFailed, `the operator cannot continue, and tries again${error}`)
    : no(Reason.RunOverdue, `${run} is due, and ${where}${error}`);
}

const WITHOUT_NEXT_RUN: readonly string[] = [
  Reason.OnRequest,
  Reason.RunsOnce,
  Reason.UpstreamRetired,
];

/** What the condition Ready says when nothing is wrong. */
function asScheduled(
  facts: WaitFacts,
  runs: readonly Run[],
  waits: readonly WaitingRun[],
  schedule: Verdict,
): Verdict {
  const { owner, ledger, now, clusterPause } = facts;
  const suspension = suspensionOf(owner, now, ledger);
  if (suspension !== undefined) {
    if (schedule.reason === Reason.OnRequest && providerOf(owner)?.object?.spec.suspend === true)
      return schedule;
    return yes(Reason.Suspended, `suspended${untilAndWhy(suspension)}: no scheduled run starts`);
  }
  if (isPaused(owner.spec, ledger)) return yes(Reason.PausedAfterFailures, pausedText(owner));
  if (clusterPause !== undefined) {
    return yes(Reason.ClusterPaused, clusterPausedMessage(clusterPause));
  }
  const behind = leftToOthers(facts) ?? behindActive(facts, runs, waits);
  if (behind !== undefined) return behind;
  if (WITHOUT_NEXT_RUN.includes(schedule.reason)) return schedule;
  if (schedule.reason !== Reason.NeverFires)
    return yes(Reason.Scheduled, "runs start as scheduled");
  return facts.schedule.ok && lacksOrigin(owner, facts.schedule.schedule)
    ? schedule
    : (asIdiom(facts) ??
        yes(Reason.NeverFires, "never runs: the schedule has no run in the next five years"));
}

/** A time is due, and does not start here. */
function leftToOthers({ owner, ledger, schedule, sharing, now }: WaitFacts): Verdict | undefined {
  if (sharing?.elsewhere === undefined || ledger === undefined || !schedule.ok) return undefined;
  return scheduledRun({ owner, ledger, schedule: schedule.schedule }, now) && sharing.elsewhere;
}

/** A scheduled run waits, or was missed while the active run went on. */
function behindActive(
  facts: WaitFacts,
  runs: readonly Run[],
  waits: readonly WaitingRun[],
): Verdict | undefined {
  const [active] = runs;
  // Alerts and people know a wait for an earlier run as JobAlreadyActive, whatever that run does.
  const told = ({ reason, on }: Wait, message: string): Verdict =>
    yes(
      on.kind === "Job" && reason !== Reason.AtLeastKept ? Reason.JobAlreadyActive : reason,
      message,
    );
  const { run, wait } = waits.find((one) => (one.run.due ?? one.run.retry) !== undefined) ?? {};
  if (run !== undefined && wait !== undefined)
    return told(wait, `${runText(run)} waits: ${wait.message}`);
  const input = gateInputOf(facts);
  const last = input?.ledger.decisions.at(-1);
  if (input === undefined || active === undefined || active.manual !== undefined) return undefined;
  const { spec } = facts.owner;
  if (spec.concurrencyPolicy === "Replace" || runs.length < activeLimit(spec)) return undefined;
  // Runs up to the anchor were missed for another reason, for example while it was suspended.
  const isMissed =
    last?.decision === "Missed" &&
    last.job === undefined &&
    !isLostInRestore(last.reason) &&
    last.tick > Math.max(active.tick, input.ledger.anchor);
  const blocker = waitFor(active, input);
  return isMissed ? told(blocker, `${blocker.message}, and a later run was missed`) : undefined;
}
