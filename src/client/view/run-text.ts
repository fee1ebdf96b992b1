/** The name of a run, and how it has ended, from its record. */
import { Reason } from "../../api/reasons.ts";
import type { JobTemplate, LockedCronJob } from "../../api/types.ts";
import { duration } from "../../base/text.ts";
import { causeOf, disruptionText } from "../../domain/history/cause.ts";
import { RETRY_LIMITS } from "../../domain/job/pods.ts";
import { mayHaveFinished } from "../../domain/history/doubt.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import type { Try } from "../../domain/history/tries.ts";
import { isExternal, kindOfRun } from "../../domain/ledger/run-kind.ts";
import type { Manual } from "../../domain/formats/run.ts";
import { isLostInRestore } from "../../domain/ledger/lines.ts";
import { shownNote } from "../../domain/suspend/note.ts";
import { shownJobTime } from "../time/local.ts";
import { exitText, removalAdvice } from "../text/exit.ts";
import { clauseOf } from "../text/meaning.ts";
import { requesterText } from "../text/requested.ts";
import { tryText } from "../facts/tries.ts";
import { whySuperseded } from "./superseded.ts";

interface NamedRun {
  readonly replica?: string | undefined;
  readonly tick?: number | undefined;
  readonly job?: string | undefined;
  readonly count?: number;
  readonly manual?: Manual["kind"];
  readonly try?: Try;
}

/** Without `spec.retry`, only a run that never started gets a further Job. */
export const furtherJobWord = ({ spec }: LockedCronJob): string =>
  spec.retry === undefined ? "restart" : "automatic retry";

/** Begins a sentence. The Job of a retry looks like that of a backfill, so both are just the run of their time. */
export function runName(object: LockedCronJob, run: NamedRun): string {
  const { tick, job = "", count = 1, manual = kindOfRun({ job }, object.metadata.name) } = run;
  if (tick === undefined) return manual === "trigger" ? "A requested run" : "A run";
  const time = shownJobTime(object, tick);
  if (isExternal(run)) return `The manual Job ${job} of ${time}`;
  if (count > 1) return `${count} runs up to ${time}`;
  const which = run.try === undefined ? "" : ` (${tryText(object, run.try)})`;
  if (manual === "trigger") return `The run requested on ${time}${which}`;
  return manual === "retry" && which === ""
    ? `${object.spec.retry === undefined ? "The restarted run" : "An automatic retry"} of ${time}`
    : `The run of ${time}${which}`;
}

/** @param template that of a reference is in its CronJob */
export function endSentence(
  object: LockedCronJob,
  run: PastRun & NamedRun,
  template: JobTemplate | undefined = object.spec.jobTemplate,
): string {
  const { outcome, reason, seconds, count = 1 } = run;
  const [who, was] = [runName(object, run), count > 1 ? "were" : "was"];
  if (isLostInRestore(reason)) return `${who} ${lostText(run)}.`;
  const [decision, cause] = [byPerson(run), endCause(object, run)];
  if (decision !== undefined) return `${who} ${was} ${decision}.`;
  const verb = {
    Succeeded: "succeeded",
    Failed: mayHaveFinished(run) ? "ended" : "failed",
    Stopped: "was stopped",
    Missed: "did not start",
    Skipped: `${was} skipped`,
  }[outcome];
  const end = `${who} ${verb}${seconds === undefined ? "" : ` after ${duration(seconds * 1000)}`}`;
  const isBare =
    cause === reason ||
    (RETRY_LIMITS.includes(reason) && run.exitCode === undefined && !mayHaveFinished(run));
  if (cause === undefined || (outcome === "Failed" && isBare)) return `${end}.`;
  const advice = removalAdvice(run, template);
  if (advice !== undefined) return `${end}: ${cause}. ${advice}.`;
  return cause === exitText(run.exitCode, run.exitReason)
    ? `${end}. ${cause}`
    : `${end}: ${cause}.`;
}

/** Its outcome says "missed", "skipped" or "stopped", but it may have done its work. */
function lostText({ outcome, reason, count = 1 }: PastRun): string {
  if (reason === Reason.MayHaveRun)
    return `${count > 1 ? "are" : "is"} in doubt: after a restore or a re-creation, the record is missing`;
  return outcome === "Stopped"
    ? "has started, but its result was lost in a restore"
    : "ran or did not start before a restore. The record is lost";
}

const DECISIONS: Readonly<Record<string, string>> = {
  [Reason.Confirmed]: "confirmed as done",
  [Reason.GivenUp]: "skipped",
  [Reason.SkipRequested]: "skipped",
  [Reason.StopRequested]: "stopped",
};

/** Such as `skipped by alice (verified), with the note "shop was closed"`. */
function byPerson(run: PastRun): string | undefined {
  // Its line has who asked for the run, and not who confirmed it.
  if (run.outcome === "Succeeded" && mayHaveFinished(run)) return "confirmed as done by a person";
  const verb = DECISIONS[run.reason];
  const {
    note,
    tool: _,
    ...who
  } = (run.reason === Reason.StopRequested ? run.stoppedBy : run.requested) ?? {};
  const noted = note === undefined ? "" : `, with the note ${JSON.stringify(shownNote(note))}`;
  return verb && `${verb} by ${requesterText(who) || "a person"}${noted}`;
}

/** Of Jobs that Kubernetes has ended. */
const JOB_REASONS: Readonly<Record<string, string>> = {
  DeadlineExceeded: "it ran longer than activeDeadlineSeconds",
  PodFailurePolicy: "a rule of podFailurePolicy ended it",
};

/** Only the why. undefined: there is nothing to explain. */
export function endCause(object: LockedCronJob, run: PastRun): string | undefined {
  const decision = byPerson(run);
  if (decision !== undefined || run.outcome === "Succeeded") return decision;
  const disruption = disruptionText(run);
  if (disruption !== undefined) return disruption;
  const reason = mayHaveFinished(run) ? Reason.MayHaveFinished : run.reason;
  const exit = exitText(run.exitCode, run.exitReason);
  if (reason === "" || reason === Reason.JobFinished) return exit;
  if (RETRY_LIMITS.includes(reason)) return exit ?? causeOf(run);
  if (reason === Reason.Superseded) return whySuperseded(object, run);
  return JOB_REASONS[reason] ?? clauseOf(reason, object) ?? exit ?? reason;
}
