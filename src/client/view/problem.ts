/** The problems that `findProblems` finds, with their words and actions, and with what only a client can see. */
import { keyOf } from "../../api/names.ts";
import { ProblemReason } from "../../api/problem-reasons.ts";
import { Reason } from "../../api/reasons.ts";
import type { Condition, LockedCronJob } from "../../api/types.ts";
import { ago } from "../../base/text.ts";
import { conditionOf, healthOf } from "../../domain/objects/conditions.ts";
import { isUnderWay } from "../../domain/objects/move-mark.ts";
import { findProblems } from "../../domain/status/problems/find.ts";
import { overdueSince } from "../../domain/status/problems/held.ts";
import type { Finding } from "../../domain/status/problems/problem.ts";
import { ownRuleOf } from "../../domain/takeover/rules.ts";
import { shownTime } from "../text/reader.ts";
import type { Action, Cause } from "../advice/actions.ts";
import { here } from "../advice/fleet.ts";
import { unfinishedMove } from "../advice/move.ts";
import { actionsFor } from "../advice/table.ts";
import { NO_ANSWER, NO_REPLICA, type Presence } from "./presence.ts";
import { textOf } from "./problem-text.ts";
import { causeOfWait } from "./waiting.ts";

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
  // The other problems are as old as the status.
  const alone = unattended(object, facts);
  if (alone !== undefined) return [advised(object, alone)];
  const { block, now } = facts;
  const found = findProblems(object, { now });
  // A reason such as ImagePullBackOff says more, and a pod shows it before the status does.
  const blocked: Problem[] = (block ? [block] : []).map((one) => ({
    ...one,
    effect: "Held",
    actions: actionsFor(object, { ...one, reason: Reason.PodsPending }),
  }));
  const isHeld = block !== undefined || found.some(({ isHolding }) => isHolding);
  const isPaused = found.some(({ reason }) => reason === Reason.PausedAfterFailures);
  const isSaid = ({ reason }: Finding): boolean =>
    (reason === Reason.PodsPending && block !== undefined) ||
    (reason === ProblemReason.Slow && isHeld) ||
    (reason === ProblemReason.Failed && isPaused);
  const told = found.filter((one) => !isSaid(one)).map((one) => inWords(object, one, now));
  const isDegraded = healthOf(object)?.status === "False" && told[0]?.effect === "Held";
  return told.toSpliced(isDegraded ? 1 : 0, 0, ...blocked);
}

function inWords(object: LockedCronJob, found: Finding, now: number): Problem {
  const { reason, message, run, span, isHolding } = found;
  const text = textOf(object, found, now);
  if (reason === ProblemReason.NotSeen) return { reason, text, actions: [] };
  if (message !== undefined) {
    const told = toldBy(object, { reason, message }, run?.job);
    return isHolding === true ? { ...told, effect: "Held" } : { ...told, text };
  }
  const its = run && {
    job: run.job,
    tick: Date.parse(run.scheduledTime),
    endReason: run.reason,
    isInDoubt: run.reason === Reason.MayHaveFinished,
  };
  if (reason === ProblemReason.Slow)
    return { reason, text, actions: actionsFor(object, { reason, job: run?.job }) };
  return advised(object, { reason, text, ...its, ...(span && { unproven: span }) });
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
