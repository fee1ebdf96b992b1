/** The sentence of each problem. */
import { ProblemReason } from "../../api/problem-reasons.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { duration } from "../../base/text.ts";
import type { Finding } from "../../domain/status/problems/problem.ts";
import { failuresText } from "../../domain/suspend/pause.ts";
import { openText } from "../advice/open-times.ts";
import { shownJobTime } from "../time/local.ts";

export function textOf(object: LockedCronJob, found: Finding, now: number): string {
  const { reason, message = reason, since, span } = found;
  const { consecutiveFailures, openTimes } = object.status ?? {};
  const work =
    span && `the work from ${shownJobTime(object, span.from)} to ${shownJobTime(object, span.to)}`;
  switch (reason) {
    case ProblemReason.NotSeen:
      return "no operator pod has seen it yet";
    case ProblemReason.Failed:
      return failuresText(consecutiveFailures);
    case ProblemReason.Missed:
      return "a run was missed";
    case ProblemReason.Lost:
      return "a run was lost, because its Job was deleted";
    case ProblemReason.Stopped:
      return "the last run was stopped";
    case ProblemReason.OpenTimes:
      return openText(openTimes?.count ?? 0);
    case ProblemReason.LastTimeNotDone:
      return "the last scheduled run is not done";
    case ProblemReason.Repeated:
      return `${work} was done twice`;
    case ProblemReason.UnknownSpan:
      return `${work} is in doubt`;
    case ProblemReason.Slow:
      return slowText(object, found, duration(now - since));
    case ProblemReason.LongSuspension:
      return `the suspension has lasted ${duration(now - since)}`;
    // The condition has the details.
    case Reason.MayHaveRun:
      return "a restore has left runs in doubt";
    case Reason.BackupIncomplete:
      return "a restore has left a problem";
    default:
      return message;
  }
}

function slowText({ status }: LockedCronJob, { run }: Finding, age: string): string {
  if (run?.job === undefined) return `a run has waited ${age} for a slot`;
  const usual = status?.usualRunSeconds;
  const norm =
    usual === undefined
      ? "no success shows how long it needs"
      : `recent successes took at most ${duration(usual * 1000)}`;
  return `a run may hang: it has not ended after ${age}, and ${norm}`;
}
