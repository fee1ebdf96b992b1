/** A problem or a wait in sentences. Where no facts say more, that is the meaning of its reason. */
import { decisionsOf } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import type { WaitingStatus } from "../../api/status.ts";
import type { JobTemplate, LockedCronJob } from "../../api/types.ts";
import { duration, parseTime } from "../../base/text.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { manualRepairs } from "../../domain/history/manual-repairs.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { countOf, isRepeatable } from "../../domain/ledger/open-times.ts";
import { listOfStatus } from "../../domain/requests/open-times-status.ts";
import { oldestWaiting } from "../../domain/status/oldest-waiting.ts";
import { failuresText } from "../../domain/suspend/pause.ts";
import { needsMessage } from "../../api/reason-texts.ts";
import { shownJobTime } from "../time/local.ts";
import type { Action } from "../advice/actions.ts";
import { actionsFor } from "../advice/table.ts";
import { activeIn } from "../advice/fleet.ts";
import type { SeenNamed } from "../forecast/forecast.ts";
import { meaningOf } from "../text/meaning.ts";
import { openText } from "../advice/open-times.ts";
import { lackText } from "../advice/repairs.ts";
import { blockersFor, withRepairs } from "./held-up.ts";
import type { Problem } from "./problem.ts";
import { ProblemReason } from "../../api/problem-reasons.ts";
import { recentRuns, startedRuns } from "../facts/recent.ts";
import { endSentence, runName } from "./run-text.ts";
import { writtenTimes } from "../facts/schedule.ts";
import type { Seen } from "../facts/records.ts";
import { NAMES_OWNER, type State } from "./state.ts";
import { blockerText, spansText, waitCause, waitEnd } from "./wait-text.ts";
import { causeOfWait } from "./waiting.ts";

export interface Statement {
  /** As in Problem. */
  readonly reason: string;
  /** The Job whose end it tells. */
  readonly job?: string | undefined;
  /** Whole sentences, with times in the job's zone and without a command. */
  readonly sentence: string;
  /** The message of the operator or of Kubernetes, if it says more. */
  readonly details?: string | undefined;
  /** Only `details` has the cause, such as the mistake in a schedule. So a view with room shows them at once. */
  readonly needsDetails?: boolean;
  readonly actions: readonly Action[];
}

export interface JobFacts extends Seen {
  readonly state: State;
  readonly now: number;
  readonly named?: SeenNamed | undefined;
  /** The Job template, if it is in a CronJob and has been read. */
  readonly template?: JobTemplate | undefined;
}

/** Only for our own words. A message of the operator stays as it is. */
export const asSentence = (words: string): string =>
  `${words.charAt(0).toUpperCase()}${words.slice(1)}.`;

export function problemStatement(facts: JobFacts, problem: Problem): Statement {
  const { object, state } = facts;
  const { reason, job, text, summary, message } = problem;
  const actions = withRepairs(facts, problem, problem.actions);
  const wait = object.status?.waiting?.find((one) => one.reason === reason);
  if (wait && reason !== Reason.OtherCluster && blockerText(object, wait))
    return waitStatement(facts, wait);
  const told = { reason, actions, details: message };
  if (reason === state.block?.reason) {
    const run = runName(object, startedRuns(facts).find((one) => one.job === job) ?? { job });
    const details = state.troubles.get(job ?? "");
    return {
      ...told,
      sentence: `${run} cannot start its pod: ${reason}. If no container has started, a corrected template replaces the Job.`,
      details,
      needsDetails: true,
    };
  }
  // The active run has a statement of its own, with the same actions.
  if (reason === ProblemReason.Slow) return { reason, sentence: asSentence(text), actions: [] };
  if (reason === ProblemReason.LastTimeNotDone)
    return {
      ...told,
      sentence: `${runName(object, { tick: problem.tick })} has not succeeded. The last success was of another run.`,
    };
  const run = runOf(facts, problem);
  if (run !== undefined) {
    const { sentence, ...end } = endStatement(facts, run);
    const isSeries = reason === "Failed" && (object.status?.consecutiveFailures ?? 0) > 1;
    // The doubt has its own statement.
    if (
      isSeries &&
      state.problems.some((one) => one.reason === Reason.MayHaveFinished && one.job === job)
    )
      return { reason, actions, sentence: asSentence(text) };
    return {
      ...end,
      reason,
      actions,
      sentence: isSeries ? `${asSentence(text)} ${sentence}` : sentence,
    };
  }
  const known = factsText(object, reason);
  if (known !== undefined) return { ...told, sentence: known };
  const sentence =
    summary !== undefined || message === undefined
      ? asSentence(summary ?? text)
      : generalText(object, reason);
  return { ...told, sentence, needsDetails: true };
}

function generalText(object: LockedCronJob, reason: string): string {
  const owner = NAMES_OWNER.includes(reason) ? activeIn(object) : undefined;
  const meaning = meaningOf(reason, object) ?? `The operator reports ${reason}.`;
  return owner === undefined ? meaning : `${meaning} Cluster ${owner} owns the job.`;
}

/** The run whose end is the problem. The ledger knows more of it, and the status keeps a lost run for longer. */
function runOf({ object, ledger }: Seen, { reason, job, tick }: Problem): PastRun | undefined {
  if (!["Failed", "Missed", "Stopped", Reason.MayHaveFinished].includes(reason)) return undefined;
  const isIt = (run: PastRun): boolean =>
    job === undefined ? run.outcome === reason && run.tick === (tick ?? run.tick) : run.job === job;
  return recentRuns({ object, ledger }).findLast(isIt) ?? recentRuns({ object }).findLast(isIt);
}

export function endStatement(
  { object, template }: Pick<JobFacts, "object" | "template">,
  run: PastRun,
): Statement {
  const { outcome, reason, tick, job } = run;
  const told = decisionsOf(object.status).findLast(
    (one) => parseTime(one.scheduledTime) === tick && one.job === job,
  );
  return {
    reason: outcome,
    job,
    sentence: endSentence(object, run, template),
    details: outcome === "Succeeded" ? undefined : told?.message,
    needsDetails: needsMessage(reason) || told?.reason === Reason.MayHaveFinished,
    actions: [],
  };
}

/** For the reasons whose facts have their own fields in the status. */
function factsText(object: LockedCronJob, reason: string): string | undefined {
  const { successDeadline, restore, lastSuccessfulTime, consecutiveFailures } = object.status ?? {};
  const shown = (time: string): string => shownJobTime(object, parseTime(time));
  switch (reason) {
    case ProblemReason.OpenTimes:
      return openTimesText(object);
    case Reason.PausedAfterFailures:
      return `No scheduled run starts, because ${failuresText(consecutiveFailures)}.`;
    case Reason.SuccessDeadlineMissed:
      return (
        successDeadline &&
        `The run of ${shown(successDeadline.scheduledTime)} had to succeed by ${shown(successDeadline.time)}.`
      );
    case Reason.NoRecentSuccess:
      return `No run has succeeded ${lastSuccessfulTime === undefined ? "yet" : `since ${shown(lastSuccessfulTime)}`}.`;
    case Reason.MayHaveRun:
      return (
        restore?.mayHaveRun &&
        `A restore has left runs in doubt: ${spansText(object, restore.mayHaveRun)}.`
      );
    case Reason.OnRequest:
      return hasInheritedTimes(object.spec)
        ? `It runs only after a run of ${upstreamNames(object.spec).join(" and ")}.`
        : "It runs only on request.";
    case Reason.RunsOnce: {
      const [time] = writtenTimes(object)?.listed ?? [];
      return `Its only scheduled time ${time === undefined ? "has passed" : `was ${shownJobTime(object, time)}`}.`;
    }
  }
  return undefined;
}

export function openTimesText(object: LockedCronJob): string {
  const { count = 0, oldest, ranges = [] } = object.status?.openTimes ?? {};
  const { unknown, ranges: listed = [] } = listOfStatus(object.status);
  const since = oldest === undefined ? "" : `, from ${shownJobTime(object, parseTime(oldest))} on`;
  const which = unknown === undefined ? `: ${spansText(object, ranges)}` : since;
  const doubts = countOf(listed.filter((range) => !isRepeatable(range)));
  const doubt = ` ${count === 1 ? "It" : `${doubts} of them`} ${doubts === 1 ? "is" : "are"} in doubt, so the work may be done all the same.`;
  const repair = [...manualRepairs(recentRuns({ object })).values()].findLast(({ job }) =>
    listed.some(({ manualJob }) => manualJob === job),
  );
  return `${openText(count)}${which}.${doubts > 0 ? doubt : ""}${repair ? ` ${endSentence(object, repair)}` : ""}`;
}

export function waitStatement(facts: JobFacts, wait: WaitingStatus): Statement {
  const { object, now, named } = facts;
  const { reason, job, on, message } = wait;
  const cause = causeOfWait(wait);
  const blockers = blockersFor(facts, cause);
  const others = blockers.filter((one) => one.object.metadata.name !== on.name);
  const lead = others.length === blockers.length ? "Before it" : "Besides";
  const behind = others.length === 0 ? "" : ` ${lead}, ${lackText(others)}.`;
  // An active run has a statement of its own, with its log.
  const target = object.status?.active?.some(({ name }) => name === on.name) ? undefined : on;
  return {
    reason,
    sentence: `${runName(object, { ...cause, job })} waits: ${waitCause(object, wait, named)}.${behind}${ageText(object, wait, now)}${waitEnd(object, wait)}`,
    details: message,
    needsDetails: wait.endsWhen !== "TimePasses" && blockerText(object, wait) === undefined,
    actions: withRepairs(facts, cause, actionsFor(object, { ...cause, on: target })),
  };
}

/** A shorter wait is not worth a sentence, ms. */
const NOTABLE_WAIT_MS = 120_000;

/** A further sentence, with its leading blank, for the oldest scheduled run that waits. */
function ageText(object: LockedCronJob, wait: WaitingStatus, now: number): string {
  const oldest = oldestWaiting(object);
  const ms = oldest?.wait === wait ? now - oldest.since : 0;
  return ms < NOTABLE_WAIT_MS ? "" : ` It is ${duration(ms)} late.`;
}
