/** Something that a person can do. The terminal prints each action as a command, and the page shows a link or a button. */
import * as anywhere from "../text/commands.ts";
import type { WaitingStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { openAt } from "../../domain/ledger/open-times.ts";
import { outcomeAt } from "../../domain/history/outcome.ts";
import { listOfStatus } from "../../domain/requests/open-times-status.ts";
import { suspendedCronJob } from "../../domain/takeover/reference.ts";
import { command, commandFor, fleetCommand } from "../text/reader.ts";
import { jobTime, shownJobTime } from "../time/local.ts";
import { recentRuns } from "../facts/recent.ts";

/** A reason, and the run that it concerns. */
export interface Cause {
  readonly reason: string;
  readonly job?: string | undefined;
  /** The scheduled time, ms. */
  readonly tick?: number | undefined;
  /** What the run waits for. */
  readonly on?: WaitingStatus["on"] | undefined;
  readonly lacks?: WaitingStatus["lacks"] | undefined;
  /** The reason in the record of a run that is over. */
  readonly endReason?: string | undefined;
  /** The run may have done its work. */
  readonly isInDoubt?: boolean | undefined;
  /** The work on which the proof fails, ms. */
  readonly unproven?: { readonly from: number; readonly to: number } | undefined;
  /** The pods of its runs whose nodes do not answer. */
  readonly lostPods?: readonly string[] | undefined;
  /** No operator acts, and the CronJob controller starts the runs in its place. */
  readonly fallsBack?: boolean | undefined;
}

export interface Action extends Pick<Cause, "job" | "tick"> {
  /** Stands behind "To". */
  readonly purpose: string;
  /** A command of `lockedcron`, or "kubectl". */
  readonly verb: string;
  /** Another LockedCronJob of the namespace, on which it acts. */
  readonly name?: string;
  /** It is for another cluster of the fleet, whose context only the person knows. */
  readonly isElsewhere?: true;
  /** The further words of the command. */
  readonly words?: readonly string[];
  /** The scheduled times that those words stand for, ms. The page acts on them. */
  readonly ticks?: readonly number[];
}

export const TRIGGER: Action = { purpose: "start a run now", verb: "trigger" };

export function commandOf(object: LockedCronJob, action: Action): string {
  const { metadata } = object;
  const { verb, name = metadata.name, job, tick, words = [] } = action;
  if (action.isElsewhere)
    return verb === "kubectl"
      ? ["kubectl", ...anywhere.IN_OTHER_CLUSTER, ...words].join(" ")
      : anywhere.commandFor(metadata, verb, ...anywhere.IN_OTHER_CLUSTER, ...words);
  if (verb === "kubectl") return command("kubectl", ...words);
  if (verb === "locks") return command("lockedcron", "locks");
  if (verb === "fleet") return fleetCommand(...words);
  const run = job ?? (tick === undefined ? undefined : jobTime(object, tick));
  return commandFor({ ...metadata, name }, verb, ...(run ? ["--run", run] : []), ...words);
}

/** Each action in a line of its own, to stand behind a message. */
export const actionsText = (object: LockedCronJob, actions: readonly Action[]): string =>
  actions.map((action) => `\nTo ${action.purpose}: ${commandOf(object, action)}`).join("");

/** Empty unless the job's CronJob is suspended. */
export function resumeCronJob(object: LockedCronJob): Action[] {
  const name = suspendedCronJob(object);
  if (name === undefined) return [];
  const patch = ["-p", '{"spec":{"suspend":false}}', anywhere.AS_PERSON];
  const words = ["patch", "cronjob", name, "-n", object.metadata.namespace, ...patch];
  return [
    { purpose: "resume the CronJob, unless its manifest suspends it", verb: "kubectl", words },
  ];
}

/** Stands before the choices for a run in doubt. */
export const CHECK_FIRST = "Check its results.";

const RETRY_UNFINISHED: Action = {
  purpose: "retry it, if its work is not done",
  verb: "retry",
  words: ["--unfinished"],
};

/** For a run that may have done its work. Each command names the Job, so it acts once if two people paste it. */
export function choicesFor(job: string, isTriggered: boolean): Action[] {
  return [
    { purpose: "confirm it, if its work is done", verb: "confirm", job },
    isTriggered
      ? { ...RETRY_UNFINISHED, verb: "trigger", words: ["--id", job] }
      : { ...RETRY_UNFINISHED, job },
  ];
}

/** For times that are unknown or repeated. Both ends are included. */
export const toConfirmSpan = (object: LockedCronJob, first: number, last: number): Action => ({
  purpose: "confirm the range, if your data has its work once",
  verb: "confirm",
  words: ["--from", jobTime(object, first), "--to", jobTime(object, last)],
});

/** For a time whose work a manual run may have done. */
export const choicesAfterManual = (tick: number, manualJob: string): Action[] => [
  { purpose: `confirm it, if Job ${manualJob} has done its work`, verb: "confirm", tick },
  { ...RETRY_UNFINISHED, tick },
];

/** undefined unless a manual run may have done the work of the row. */
export const manualWorkText = (
  object: LockedCronJob,
  { tick, manualJob }: { tick: number; manualJob?: string | undefined },
): string | undefined =>
  manualJob &&
  `Job ${manualJob} was a manual run, and may have done the work of ${shownJobTime(object, tick)}.`;

/** The manual run that has put this time in doubt, by the status alone. */
export const manualJobAt = (object: LockedCronJob, tick: number): string | undefined =>
  (
    openAt(listOfStatus(object.status), tick) ??
    outcomeAt({ owner: object, past: recentRuns({ object }) }, tick)
  )?.manualJob;
