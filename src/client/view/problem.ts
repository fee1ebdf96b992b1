/** What is wrong with a LockedCronJob, as data. This is the only ranking: each view shows the problems in this order. */
import { decisionsOf, type Decided } from "../../api/decisions.ts";
import { keyOf } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { Condition, LockedCronJob } from "../../api/types.ts";
import { ago, parseTime } from "../../base/text.ts";
import { kindOfMiss } from "../../domain/ledger/misses.ts";
import { isOpenState, outcomesOf, type TimeOutcome } from "../../domain/history/outcome.ts";
import { isManual } from "../../domain/schedule/index.ts";
import { checkpointRefusalOf, conditionOf, healthOf } from "../../domain/objects/conditions.ts";
import { isCountedEnd, missedAt, runInDoubt } from "../../domain/status/last-runs.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { isUnderWay } from "../../domain/takeover/move.ts";
import { ownRuleOf } from "../../domain/takeover/rules.ts";
import { shownTime } from "../text/reader.ts";
import { shownJobTime } from "../time/local.ts";
import type { Action, Cause } from "../advice/actions.ts";
import { disagreement, here } from "../advice/fleet.ts";
import { unfinishedMove } from "../advice/move.ts";
import { openText } from "../advice/open-times.ts";
import { actionsFor } from "../advice/table.ts";
import { NO_ANSWER, NO_REPLICA, type Presence } from "./presence.ts";
import { ProblemReason } from "./problem-reasons.ts";
import { recentRuns } from "../facts/recent.ts";
import { longSuspensionText, slowRun, wasStoppedLate } from "../facts/too-long.ts";
import { causeOfWait } from "./waiting.ts";
import { failuresText } from "../../domain/suspend/pause.ts";

export interface Problem extends Cause {
  /** Our words, or a message of the operator as it is. */
  readonly text: string;
  /** The operator's message. */
  readonly message?: string | undefined;
  /** Our words alone, where `text` also quotes the message. */
  readonly summary?: string;
  /** Unattended: no operator acts on the job, so its status is old. Held: runs do not start now. */
  readonly effect?: "Unattended" | "Held";
  readonly actions: readonly Action[];
}

const advised = (object: LockedCronJob, found: Omit<Problem, "actions">): Problem => ({
  ...found,
  actions: actionsFor(object, found),
});

/** Why a pod of an active run cannot start. */
export type Block = Pick<Problem, "reason" | "job" | "text">;

export interface Facts {
  readonly now: number;
  readonly presence?: Presence | undefined;
  readonly block?: Block | undefined;
}

/** @param blocks see blocksOf */
export function blockIn(
  { metadata, status }: LockedCronJob,
  blocks: ReadonlyMap<string, string | undefined> | undefined,
): Block | undefined {
  return status?.active?.flatMap(({ name: job }) => {
    const reason = blocks?.get(keyOf(metadata.namespace, job));
    return reason === undefined ? [] : [{ reason, job, text: reason }];
  })[0];
}

/** The first problem, in one word; undefined when there is none. */
export const problemOf = (
  object: LockedCronJob,
  now: number,
  block?: Block,
  presence?: Presence,
): string | undefined => problemsOf(object, { now, block, presence })[0]?.reason;

export function problemsOf(object: LockedCronJob, facts: Facts): Problem[] {
  const [alone, ready] = [unattended(object, facts), healthOf(object)];
  if (alone !== undefined) return [advised(object, alone)];
  if (ready === undefined)
    return [
      {
        reason: ProblemReason.NotSeen,
        text: "no operator pod has seen it yet",
        actions: [],
      },
    ];
  const { block, now } = facts;
  const held = holding(object, ready, block);
  const refusal = checkpointRefusalOf(object);
  const ofRuns = [
    ...held,
    ...others(object, ready, now),
    ...(held.length > 0 ? [] : slow(object, now)),
  ];
  const all = [
    ...(ofRuns.length > 0 ? ofRuns : [...lastTimeNotDone(object), ...stopped(object, now)]),
    ...unproven(object),
    ...(refusal ? [toldBy(object, refusal)] : []),
    ...reminders(object, now),
  ];
  // Ready repeats the reason of another condition.
  return all.filter((one, i) => all.findIndex(({ reason }) => reason === one.reason) === i);
}

/** Even a replica that takes over from a dead one is faster, ms. */
const OVERDUE_AFTER_MS = 60_000;

/** The scheduled time that no replica has dealt with. */
export function overdueSince(object: LockedCronJob, now: number): string | undefined {
  // A finalizer of any program can keep it, and it starts no runs.
  if (object.metadata.deletionTimestamp !== undefined) return undefined;
  const next = object.status?.nextScheduleTime;
  const isOverdue = next !== undefined && Date.parse(next) + OVERDUE_AFTER_MS < now;
  return isOverdue && suspensionOf(object, now) === undefined ? next : undefined;
}

function unattended(
  object: LockedCronJob,
  { now, presence }: Facts,
): Omit<Problem, "actions"> | undefined {
  const effect = "Unattended";
  if (isUnderWay(object))
    return { reason: ProblemReason.MoveNotFinished, effect, text: unfinishedMove(object).text };
  const since = overdueSince(object, now);
  if (since === undefined && presence !== "absent" && presence !== "unanswered") return undefined;
  const unseen = healthOf(object) === undefined ? ProblemReason.NotSeen : undefined;
  const scope = unseen ? ". If the operator runs, its watchNamespaces may lack this namespace" : "";
  if (since === undefined && presence === "unanswered")
    return { reason: unseen ?? ProblemReason.Unanswered, effect, text: NO_ANSWER + scope };
  // Without a replica, the status of a LockedCronJob does not have the runs of the CronJob controller.
  const { fallback } = object.spec.cronJobRef ?? {};
  const rule = fallback && ownRuleOf(object, { ledger: undefined, isClusterPaused: false, now });
  const instead =
    fallback === true && rule === undefined
      ? ". With cronJobRef.fallback, the CronJob controller starts the runs, unless the template names a LOCKEDCRON_ variable"
      : "";
  const fallsBack = instead !== "";
  if (since === undefined) {
    const text = `${NO_REPLICA}${instead || `, so no run starts${here(object)}`}${scope}`;
    return { reason: unseen ?? ProblemReason.NoOperator, effect, text, fallsBack };
  }
  const tick = Date.parse(since);
  const active = "an operator pod is active, but does not update this job";
  const [why, message] = [presence === "active" ? active : NO_REPLICA, lastError(object)];
  const error = message === undefined ? "" : `. Its last message: ${message}`;
  const text = `overdue since ${shownTime(tick)} (${ago(since, now)}): ${why}${error}${instead}`;
  const summary = `the job has been overdue for ${ago(since, now)}, because ${why}${instead}`;
  return { reason: ProblemReason.Overdue, effect, tick, text, summary, message, fallsBack };
}

function lastError(object: LockedCronJob): string | undefined {
  const { reason, message } = conditionOf(object, "Ready") ?? {};
  return reason === Reason.RunOverdue || reason === Reason.ReconcileFailed ? message : undefined;
}

/** The run that is due waits for a person. */
const FOR_A_PERSON: readonly string[] = [
  Reason.PausedAfterFailures,
  Reason.ClusterPaused,
  Reason.UpstreamFailed,
];

function holding(object: LockedCronJob, ready: Condition, block: Block | undefined): Problem[] {
  const { waiting = [] } = object.status ?? {};
  const mutexes = conditionOf(object, "MutexesAvailable");
  // To wait for a slot is what a semaphore is for.
  const isForSlot =
    mutexes?.reason === Reason.MutexBusy && waiting.some(({ on }) => on.kind === "Semaphore");
  // A reason such as ImagePullBackOff says more.
  const isBlock = ready.reason === Reason.PodsPending && block !== undefined;
  return [
    ready.status !== "True" && !isBlock && toldBy(object, ready),
    block && { ...block, actions: actionsFor(object, { ...block, reason: Reason.PodsPending }) },
    mutexes?.status === "False" && !isForSlot && toldBy(object, mutexes),
    FOR_A_PERSON.includes(ready.reason) && toldBy(object, ready),
  ].flatMap((problem) => (problem ? [{ ...problem, effect: "Held" }] : []));
}

function others(object: LockedCronJob, ready: Condition, now: number): Problem[] {
  const { consecutiveFailures: failures = 0 } = object.status ?? {};
  const [restored, success, slots] = ["Restored", "SuccessOverdue", "SemaphoresInSync"].map(
    (type) => conditionOf(object, type),
  );
  const [doubt, missed] = [runInDoubt(object, now), missedAt(object, now)];
  const left = restored?.reason === Reason.MayHaveRun ? "runs in doubt" : "a problem";
  const isFailing = failures > 0 && ready.reason !== Reason.PausedAfterFailures;
  const told = (condition: Condition | undefined) => condition && toldBy(object, condition);
  const [failure, open] = [lastEnd(object, "Failed"), object.status?.openTimes?.count ?? 0];
  const miss = decisionsOf(object.status).findLast(
    ({ decision, time }) => decision === "Missed" && Date.parse(time) === missed,
  );
  return [
    // The condition has the details.
    restored && { ...toldBy(object, restored), text: `a restore has left ${left}` },
    doubt && toldBy(object, doubt, doubt.job),
    // After spec.notAfter, people want no runs.
    ready.reason === Reason.NeverFires && object.spec.notAfter === undefined && told(ready),
    success?.reason === Reason.SuccessDeadlineMissed && told(success),
    isFailing && ofRun(object, ProblemReason.Failed, failuresText(failures), failure),
    success?.status === "True" && told(success),
    told(conditionOf(object, "FallingBehind")),
    missed !== undefined && ofRun(object, ProblemReason.Missed, "a run was missed", miss),
    open > 0 && advised(object, { reason: ProblemReason.OpenTimes, text: openText(open) }),
    told(conditionOf(object, "ScheduleEditSafe")),
    slots?.status === "False" && told(slots),
    told(disagreement(object)),
  ].filter((problem) => problem !== undefined && problem !== false);
}

function slow(object: LockedCronJob, now: number): Problem[] {
  const { job, text } = slowRun(object, now) ?? {};
  if (text === undefined) return [];
  const reason = ProblemReason.Slow;
  return [{ reason, text, actions: actionsFor(object, { reason, job }) }];
}

function stopped(object: LockedCronJob, now: number): Problem[] {
  if (!wasStoppedLate(object, now)) return [];
  const run = lastEnd(object, "Stopped");
  return [ofRun(object, ProblemReason.Stopped, "the last run was stopped", run)];
}

/** The proof fails on these spans, although none of their times is open. */
function unproven(object: LockedCronJob): Problem[] {
  const { repeated, unknownSpan } = object.status?.openTimes ?? {};
  const spans = [
    [ProblemReason.Repeated, repeated, "was done twice"],
    [ProblemReason.UnknownSpan, unknownSpan, "is in doubt"],
  ] as const;
  return spans.flatMap(([reason, span, verdict]) => {
    if (span === undefined) return [];
    const [from, to] = [parseTime(span.from), parseTime(span.to)];
    const text = `the work from ${shownJobTime(object, from)} to ${shownJobTime(object, to)} ${verdict}`;
    return advised(object, { reason, text, unproven: { from, to } });
  });
}

/** No run has gone wrong, but the chart alerts. */
function reminders(object: LockedCronJob, now: number): Problem[] {
  const text = longSuspensionText(object, now);
  if (text !== undefined) return [{ reason: ProblemReason.LongSuspension, text, actions: [] }];
  const calendars = conditionOf(object, "CalendarsHealthy");
  const runsOut = calendars?.reason === Reason.CalendarRunsOut && !suspensionOf(object, now);
  return runsOut ? [toldBy(object, calendars)] : [];
}

/**
 * The success of a manual run without its period, or of an older time, ends the problems Failed and Missed, but does not do the newest time.
 * A list of open times has that time itself.
 */
function lastTimeNotDone(object: LockedCronJob): Problem[] {
  const { lastResult, lastScheduleTime, openTimes, active, waiting } = object.status ?? {};
  const isBusy = Boolean(active?.length || waiting?.length);
  if (lastResult !== "Succeeded" || openTimes?.since !== undefined || isBusy) return [];
  const past = isManual(object.spec) ? [] : recentRuns({ object });
  if (past.every(({ outcome }) => outcome === "Succeeded")) return [];
  const times = outcomesOf({ owner: object, past });
  const newest = times.get(Math.max(parseTime(lastScheduleTime), ...times.keys()));
  if (newest === undefined || !isOpenState(newest.state) || isLeftByChoice(object, newest))
    return [];
  // The condition Restored has this state until a person has reviewed it.
  if (newest.state === "MayHaveRun" || newest.manualJob !== undefined) return [];
  const { job, tick, reason: endReason } = newest.line;
  const [reason, text] = [ProblemReason.LastTimeNotDone, "the last scheduled run is not done"];
  const isInDoubt = newest.state === "InDoubt";
  return [advised(object, { reason, text, job, tick, endReason, isInDoubt })];
}

/** A stop, and a miss that the spec allows, are what a person has asked for. */
export const isLeftByChoice = ({ spec }: LockedCronJob, { state, line }: TimeOutcome): boolean =>
  state === "Stopped" || (state === "Missed" && kindOfMiss(line, spec) !== "lost");

/** What the operator says, with the wait that has the same reason. */
export function toldBy(
  object: LockedCronJob,
  { reason, message }: Pick<Condition, "reason" | "message">,
  job?: string,
): Problem {
  const wait = object.status?.waiting?.find((one) => one.reason === reason);
  const cause = { reason, job, ...(wait && causeOfWait(wait)) };
  return advised(object, { ...cause, text: message, message });
}

const lastEnd = ({ status }: LockedCronJob, outcome: "Failed" | "Stopped"): Decided | undefined =>
  decisionsOf(status).findLast((one) => one.outcome === outcome && isCountedEnd(one));

function ofRun(object: LockedCronJob, reason: string, text: string, run?: Decided): Problem {
  const its = run && { job: run.job, tick: Date.parse(run.scheduledTime), endReason: run.reason };
  return advised(object, { reason, text, ...its });
}
