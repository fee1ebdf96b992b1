/** What happened to a run, and why. A message of the operator appears as it is. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { duration } from "../../base/text.ts";
import { backlogText } from "../../client/view/backlog.ts";
import { goesOnElsewhere, isInFleet, standsBack, withoutUs } from "../../client/view/fleet.ts";
import { problemsOf, type Facts, type Problem } from "../../client/view/problem.ts";
import { tryText } from "../../client/view/tries.ts";
import { mayHaveFinished } from "../../domain/history/doubt.ts";
import { isLostInRestore } from "../../domain/restore/review.ts";
import { suspensionOf, untilAndWhy } from "../../domain/suspend/suspension.ts";
import { exitText } from "../parts/exit.ts";
import { timeText } from "../parts/time.tsx";
import type { Run } from "../runs/runs.ts";
import { dueAtOf } from "../runs/schedule.ts";
import { meaningOf } from "./manual.ts";

export interface Asked extends Facts {
  readonly object: LockedCronJob;
  readonly run: Run;
  /** Why the pods of an active run do not run. */
  readonly trouble?: string | undefined;
  /** None of its containers has started. */
  readonly isPending?: boolean;
  /** Its pods are being deleted. */
  readonly isEnding?: boolean;
  /** Default: that of the reader. */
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
  const { object, run, timeZone, trouble, isEnding } = asked;
  const { state, reason, seconds, startedAt, waitsUntil, message } = run;
  const who = subjectOf(asked);
  const took = seconds === undefined ? "" : ` after ${duration(seconds * 1000)}`;
  if (isLostInRestore(reason)) return lostText(who, run);
  const cause = causeOf(asked);
  // The message of a run that is over is a sentence of its own.
  const why = cause === message ? `. The operator says: ${cause}` : `: ${cause}.`;
  switch (state) {
    case "Succeeded":
      return `${who} succeeded${took}.`;
    case "Failed":
      if (cause === undefined || cause === reason) return `${who} failed${took}.`;
      return `${who} failed${took}${cause === exitText(run.exitCode, run.exitReason) ? `. ${cause}` : why}`;
    case "Stopped":
      return `${who} was stopped${took}${why}`;
    case "Missed":
      return `${who} did not start${why}`;
    case "Skipped":
      return reason === Reason.OtherCluster
        ? `${who} did not start here: ${cause}.`
        : `${who} was skipped${why}`;
    case "Running":
      if (message !== undefined) return `${who} is being stopped: ${message}.`;
      if (isEnding === true) return `${who} is being stopped.`;
      if (asked.isPending === true)
        return `${who} waits for its pod to start${trouble === undefined ? "." : `: ${trouble}`}`;
      if (trouble !== undefined)
        return `${who} has started, but its pod has a problem: ${trouble}.`;
      return startedAt === undefined
        ? `${who} is running.`
        : `${who} has been running since ${timeText(startedAt, timeZone)}.`;
    case "Waiting": {
      const end =
        waitsUntil === undefined ? "" : ` It gives up on ${timeText(waitsUntil, timeZone)}.`;
      const { waiting: count, others } = backlogText(object.spec, run.count ?? 1);
      const which = subjectOf({ ...asked, run: { ...run, count } });
      // No full stop behind a message, which may end in a command.
      return `${which} ${count > 1 ? "wait" : "waits"}: ${cause}${(end || others) && "."}${end}${others}`;
    }
    case "Planned":
      return plannedText(asked);
  }
}

/** Its outcome says "missed", "skipped" or "stopped", but it may have done its work. */
function lostText(who: string, { state, reason }: Run): string {
  if (reason === Reason.MayHaveRun)
    return `${who} may have run: after a restore, no record shows it.`;
  return state === "Stopped"
    ? `${who} has started, but its result was lost in a restore.`
    : `${who} ran or did not start before a restore. The record is lost.`;
}

/** Of a run that is not in the history. */
export const unknownText = (object: LockedCronJob): string =>
  isInFleet(object)
    ? "This cluster does not have this run. Another cluster of the fleet may have started it."
    : "The history does not have this run, or not yet.";

export function subjectOf({
  object,
  run,
  timeZone,
}: Pick<Asked, "object" | "run" | "timeZone">): string {
  const { tick, manual, count = 1 } = run;
  const time = timeText(tick, timeZone);
  if (count > 1) return `${count} runs up to ${time}`;
  const which = run.try === undefined ? "" : ` (${tryText(object, run.try)})`;
  if (manual === "trigger") return `The run requested on ${time}${which}`;
  if (manual === "retry" && which === "") return `A further try of ${time}`;
  return `The ${manual === "backfill" ? "backfill" : "run"} of ${time}${which}`;
}

/** Of Jobs that Kubernetes has ended. */
const JOB_REASONS: Readonly<Record<string, string>> = {
  DeadlineExceeded: "it ran longer than activeDeadlineSeconds",
  PodFailurePolicy: "a rule of podFailurePolicy ended it",
};

/** Only the why, for a table that has the time and the outcome. undefined: there is nothing to explain. */
export function causeOf(asked: Asked): string | undefined {
  const { object, run, trouble } = asked;
  const { state, reason, message, exitCode, exitReason } = run;
  const meaning = meaningOf(mayHaveFinished(run) ? Reason.MayHaveFinished : reason, object);
  switch (state) {
    case "Failed":
      // Only the message has the words of the kubelet, such as for a wrong image.
      if (reason === Reason.NeverStarted) return message ?? meaning;
      if (mayHaveFinished(run)) return meaning;
      return (
        JOB_REASONS[reason] ?? meaning ?? exitText(exitCode, exitReason) ?? (reason || undefined)
      );
    case "Stopped":
      return meaning ?? message ?? reason;
    case "Missed":
    case "Skipped":
      // The status keeps only the newest messages.
      return message ?? meaning ?? reason;
    case "Running":
      return message === undefined ? trouble : `it is being stopped: ${message}`;
    case "Waiting":
      return obstacleOf(asked)?.text ?? message ?? "the operator begins with it in a moment";
    case "Succeeded":
    case "Planned":
      return undefined;
  }
}

function plannedText(asked: Asked): string {
  const { object, run, now, timeZone } = asked;
  const { reason } = run;
  const dueAt = dueAtOf(object, run.tick);
  const time = timeText(dueAt, timeZone);
  if (reason !== "") {
    const suspension = suspensionOf(object, now);
    const why = suspension && `the job is suspended${untilAndWhy(suspension, timeText)}`;
    if (reason === Reason.Suspended && goesOnElsewhere(object)) {
      return `From ${time} on, this cluster starts no runs: ${why}. But ${withoutUs(object)}.`;
    }
    const since = dueAt > now ? `Runs do not start from ${time} on` : `No run starts since ${time}`;
    return `${since}: ${why ?? meaningOf(reason, object)}.`;
  }
  const [obstacle, back] = [obstacleOf(asked), standsBack(object)];
  if (obstacle !== undefined) return `The next run is due on ${time}, but ${obstacle.text}`;
  return back === undefined
    ? `The next run starts on ${time}.`
    : `This cluster does not start the run of ${time}: ${back}.`;
}
