/** What happened to a run, and why, from facts and in the job's zone. The page shows the operator's message apart. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { shownJobTime } from "../../client/time/local.ts";
import { backlogText } from "../../client/text/backlog.ts";
import { goesOnElsewhere, isInFleet, standsBack, withoutUs } from "../../client/advice/fleet.ts";
import { forecastText } from "../../client/forecast/forecast.ts";
import { clauseOf } from "../../client/text/meaning.ts";
import { problemsOf, type Facts, type Problem } from "../../client/view/problem.ts";
import { launchOf } from "../../domain/status/last-runs.ts";
import { endCause, endSentence, runName } from "../../client/view/run-text.ts";
import { waitCause, waitEnd, type WaitFacts } from "../../client/view/wait-text.ts";
import { waitOf } from "../../client/view/waiting.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { suspensionOf, untilAndWhy } from "../../domain/suspend/suspension.ts";
import type { Run } from "../runs/runs.ts";
import { dueAtOf } from "../../client/facts/due.ts";

export interface Asked extends Facts {
  readonly object: LockedCronJob;
  readonly run: Run;
  /** Why the pods of an active run do not run. */
  readonly trouble?: string | undefined;
  /** None of its containers has started. */
  readonly isPending?: boolean;
  /** Its pods are being deleted. */
  readonly isEnding?: boolean;
  /** Of the reader. Default: that of the browser. */
  readonly timeZone?: string;
}

/** The first problem of the job, if it keeps this run from starting. A run that waits has its own reason while an operator acts. */
export function obstacleOf(asked: Asked): Problem | undefined {
  const { state, reason } = asked.run;
  const isNext = state === "Planned" && reason === "";
  const [first] = isNext || state === "Waiting" ? problemsOf(asked.object, asked) : [];
  return first?.effect === "Unattended" || (isNext && first?.effect) ? first : undefined;
}

export function sentenceOf(asked: Asked): string {
  const { object, run } = asked;
  const { state } = run;
  if (state === "Planned") return plannedText(asked);
  if (state === "Running") return activeText(asked);
  if (state === "Waiting") {
    const { waiting: count, others } = backlogText(object.spec, run.count ?? 1);
    const which = runName(object, { ...run, count });
    return `${which} ${count > 1 ? "wait" : "waits"}: ${causeOf(asked)}.${waitEnd(object, waitIn(asked))}${others}`;
  }
  return state === "Skipped" && run.reason === Reason.OtherCluster
    ? `${subjectOf(asked)} did not start here: ${causeOf(asked)}.`
    : endSentence(object, { ...run, outcome: state });
}

function activeText(asked: Asked): string {
  const { object, run, trouble } = asked;
  const [who, stop] = [subjectOf(asked), stopCause(asked)];
  if (stop !== undefined) return `${who} is being stopped: ${stop}.`;
  if (asked.isEnding === true) return `${who} is being stopped.`;
  if (asked.isPending === true)
    return `${who} waits for its pod to start${trouble === undefined ? "." : `: ${trouble}`}`;
  if (trouble !== undefined) return `${who} has started, but its pod has a problem: ${trouble}.`;
  return run.startedAt === undefined
    ? `${who} is running.`
    : `${who} has been running since ${shownJobTime(object, run.startedAt)}.`;
}

/** An active run has a message if it is being stopped, or if only the decision of its launch is known. */
function stopCause({ object, run: { reason, message, job } }: Asked): string | undefined {
  const isStopping = message !== undefined && reason !== launchOf(object, job)?.reason;
  return isStopping ? (clauseOf(reason, object) ?? reason) : undefined;
}

/** The ledger may be ahead of the status, and a run that stands in line has only the reason of the one before it. */
function waitIn({ object, run: { reason, on, job, tick, waitsUntil, count } }: Asked): WaitFacts {
  const told = waitOf(object, job);
  const isIts =
    job === undefined
      ? count !== undefined || parseTime(told?.scheduledTime) === tick
      : told?.job === job;
  if (isIts && told?.reason === reason) return told;
  return present({ reason, on, until: waitsUntil === undefined ? undefined : rfc3339(waitsUntil) });
}

/** Of a run that is not in the history. */
export const unknownText = (object: LockedCronJob): string =>
  isInFleet(object)
    ? "This cluster does not have this run. Another cluster of the fleet may have started it."
    : "The history does not have this run, or not yet.";

export const subjectOf = ({ object, run }: Pick<Asked, "object" | "run">): string =>
  runName(object, run);

/** Only the why, for a table that has the time and the outcome. undefined: there is nothing to explain. */
export function causeOf(asked: Asked): string | undefined {
  const { object, run } = asked;
  const { state, reason, message } = run;
  if (state === "Planned") return undefined;
  if (state === "Running") {
    const stop = stopCause(asked);
    return stop === undefined ? asked.trouble : `it is being stopped: ${stop}`;
  }
  if (state === "Waiting") {
    const obstacle = obstacleOf(asked);
    if (obstacle !== undefined) return obstacleText(object, obstacle);
    return message === undefined
      ? "the operator begins with it in a moment"
      : waitCause(object, waitIn(asked));
  }
  // The page itself words where a run has started. A due run has the operator's message.
  const isOwn =
    reason === Reason.OtherCluster &&
    run.replica === "" &&
    run.on === undefined &&
    message !== conditionOf(object, "Ready")?.message;
  return (isOwn ? message : undefined) ?? endCause(object, { ...run, outcome: state });
}

function obstacleText(object: LockedCronJob, { reason, summary, message, text }: Problem): string {
  const wait = object.status?.waiting?.find((one) => one.reason === reason) ?? { reason };
  return summary ?? (message === undefined ? text : waitCause(object, wait));
}

function plannedText(asked: Asked): string {
  const { object, run, now } = asked;
  const { reason } = run;
  const dueAt = dueAtOf(object, run.tick);
  const time = shownJobTime(object, dueAt);
  if (reason !== "") {
    const suspension = suspensionOf(object, now);
    const why =
      suspension &&
      `the job is suspended${untilAndWhy(suspension, (ms) => shownJobTime(object, ms))}`;
    if (reason === Reason.Suspended && goesOnElsewhere(object)) {
      return `From ${time} on, this cluster starts no runs: ${why}. But ${withoutUs(object)}.`;
    }
    const since = dueAt > now ? `Runs do not start from ${time} on` : `No run starts since ${time}`;
    return `${since}: ${why ?? clauseOf(reason, object)}.`;
  }
  const [obstacle, back] = [obstacleOf(asked), standsBack(object)];
  if (obstacle !== undefined)
    return `The next run is due on ${time}, but ${obstacleText(object, obstacle)}.`;
  if (back !== undefined) return `This cluster does not start the run of ${time}: ${back}.`;
  return run.forecast?.waitsFor === undefined
    ? `The next run starts on ${time}.`
    : `The run of ${shownJobTime(object, run.tick)} starts ${forecastText(run.forecast, now)}.`;
}
