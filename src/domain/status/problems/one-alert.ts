/** One cause shows as several problems. This file leaves the alert to the most exact of them. Pure. */
import { decisionsOf } from "../../../api/decisions.ts";
import { ProblemReason } from "../../../api/problem-reasons.ts";
import { Reason } from "../../../api/reasons.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { parseTime } from "../../../base/text.ts";
import { kindOfMiss } from "../../ledger/misses.ts";
import { openAt } from "../../ledger/open-times.ts";
import { listOfStatus } from "../../requests/open-times-status.ts";
import { alertsAtOnce } from "../last-runs.ts";
import type { Candidate, Finding, JobAlert, Knowledge } from "./problem.ts";

const WITHOUT_SUCCESS: readonly JobAlert[] = ["SuccessOverdue", "NeverSucceeded"];
const BEHIND: readonly JobAlert[] = ["FallingBehind", "Missed", ...WITHOUT_SUCCESS];

/** The alerts that each cause would raise besides its own. A missed deadline is never among them. */
const SYMPTOMS: { readonly [cause in JobAlert]?: readonly JobAlert[] } = {
  Late: ["NotReady", "Slow", ...BEHIND],
  NotReady: ["Slow", ...BEHIND],
  Slow: BEHIND,
  Failed: WITHOUT_SUCCESS,
  Failing: WITHOUT_SUCCESS,
  MayHaveFinished: WITHOUT_SUCCESS,
  NeedsReview: WITHOUT_SUCCESS,
  Missed: WITHOUT_SUCCESS,
  FallingBehind: WITHOUT_SUCCESS,
  DeadlineMissed: ["Slow"],
};

/** A run in doubt counts as a failure too. undefined: each needs its own repair, and so its own alert. */
function alertOfBoth(
  object: LockedCronJob,
  doubt: Candidate,
  failure: Candidate,
): Candidate | undefined {
  const isOneRun = doubt.run?.job === failure.run?.job && object.status?.consecutiveFailures === 1;
  if (isOneRun && failure.alert === "Failed") return doubt;
  if (alertsAtOnce(object)) return undefined;
  // The next success ends both, so the earlier one keeps its alert.
  const first = decisionsOf(object.status).find(
    ({ time, outcome }) => outcome === "Failed" && parseTime(time) >= failure.since,
  );
  return failure.alert === "Failed" && first?.reason === Reason.MayHaveFinished ? doubt : failure;
}

function explains(object: LockedCronJob, cause: Candidate, symptom: Candidate): boolean {
  const { alert, run } = symptom;
  if (cause.alert === undefined || alert === undefined || cause === symptom) return false;
  // A refused checkpoint or a dispute about slots holds up no run.
  if (cause.alert === "NotReady" && cause.mayPass !== true) return false;
  if (cause.reason === Reason.MayHaveFinished && symptom.reason === ProblemReason.Failed)
    return alertOfBoth(object, cause, symptom) === cause;
  if (cause.reason === ProblemReason.Failed && symptom.reason === Reason.MayHaveFinished)
    return alertOfBoth(object, symptom, cause) === cause;
  if (cause.reason === ProblemReason.Failed && symptom.reason === Reason.PodsPending)
    return cause.run?.reason === Reason.NeverStarted;
  if (symptom.reason === ProblemReason.Missed && run !== undefined) {
    if (cause.reason === ProblemReason.Failed) return run.reason === Reason.RetryCancelled;
    if (cause.alert === "FallingBehind") return kindOfMiss(run, object.spec) !== "lost";
  }
  // A Job that has vanished is news, unless it had the alert of a slow run.
  if (symptom.reason === ProblemReason.Lost)
    return cause.reason === ProblemReason.Stopped && cause.run?.job === run?.job;
  return SYMPTOMS[cause.alert]?.includes(alert) === true;
}

/** Whether other alerts tell of each open run. Saturday's open run keeps its alert when Sunday has succeeded and Monday fails. */
function areOpenRunsTold({ status }: LockedCronJob, causes: readonly Candidate[]): boolean {
  const { count = 0, oldest } = status?.openTimes ?? {};
  const ofRuns = causes.filter(({ mayPass, isHolding }) => mayPass ?? isHolding);
  if (ofRuns.length > 0 && parseTime(oldest) >= parseTime(status?.lastSuccessfulTime)) return true;
  const list = listOfStatus(status);
  const ticks = new Set(ofRuns.flatMap(({ run }) => (run ? parseTime(run.scheduledTime) : [])));
  const inReview = causes.some(({ alert }) => alert === "NeedsReview")
    ? (status?.restore?.mayHaveRun ?? []).reduce((sum, range) => sum + range.count, 0)
    : 0;
  return count <= inReview + [...ticks].filter((tick) => openAt(list, tick)).length;
}

/** @param found with `alert` only where it is due */
export function withOneAlert(
  object: LockedCronJob,
  found: readonly Candidate[],
  { isToldUpstream = false }: Knowledge,
): Candidate[] {
  const causes = found.filter(({ alert }) => alert !== undefined);
  const isOfUpstream = ({ reason }: Candidate): boolean =>
    isToldUpstream && (reason === Reason.UpstreamFailed || reason === Reason.NoRecentSuccess);
  const isTold = (one: Candidate): boolean =>
    one.reason === ProblemReason.OpenTimes
      ? areOpenRunsTold(object, causes)
      : causes.some((cause) => explains(object, cause, one));
  return found.map((one) =>
    isOfUpstream(one) || isTold(one) ? { ...one, alert: undefined } : one,
  );
}

/** Whether a job alerts, and has a run that is not done. A failure that its next run may still make up for counts too. */
export function tellsOfUndoneRun(found: readonly Finding[]): boolean {
  const isUndone = ({ run, alert }: Finding): boolean =>
    run !== undefined ||
    alert === "OpenTimes" ||
    alert === "MayHaveFinished" ||
    alert === "NeedsReview";
  return (
    found.some(({ reason }) => reason === ProblemReason.Failed) ||
    (found.some(isUndone) && found.some(({ alert }) => alert !== undefined))
  );
}
