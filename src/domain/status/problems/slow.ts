/** A run that takes so long that it may hang. No condition says so, because only time has passed. Pure. */
import { decisionsOf, type Decided } from "../../../api/decisions.ts";
import { ProblemReason } from "../../../api/problem-reasons.ts";
import { Reason } from "../../../api/reasons.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { parseTime } from "../../../base/text.ts";
import { providerOf } from "../../job/provider.ts";
import { suspensionOf } from "../../suspend/suspension.ts";
import { isCountedEnd, launchOf, slowAfterMs } from "../last-runs.ts";
import { oldestWaiting } from "../oldest-waiting.ts";
import { MINUTE_MS, NOT_READY_MS, type Candidate } from "./problem.ts";

/** A run that has reached its time limit has this long to end. */
const ENDING_MS = 5 * MINUTE_MS;

function timeLimitOf(object: LockedCronJob): number | undefined {
  const { lock, jobTemplate = providerOf(object)?.object?.spec.jobTemplate } = object.spec;
  const limits = [lock?.atMostSeconds, jobTemplate?.spec.activeDeadlineSeconds];
  const shortest = Math.min(...limits.map((seconds) => Number(seconds ?? Infinity)));
  return shortest === Infinity ? undefined : shortest * 1000;
}

/** From when a run that began at `start` is slow, ms. */
export function slowAt(object: LockedCronJob, start: number, scheduledTime?: string): number {
  const { usualRunSeconds, successDeadline } = object.status ?? {};
  // Without a success, only its author knows how long it needs.
  const limit = usualRunSeconds === undefined ? timeLimitOf(object) : undefined;
  const at = start + (limit === undefined ? slowAfterMs(usualRunSeconds) : limit + ENDING_MS);
  // An import of 02:00 that has to be done by 07:00 may wait for its file until then.
  const hasDeadline =
    successDeadline !== undefined &&
    parseTime(scheduledTime) >= parseTime(successDeadline.scheduledTime);
  return hasDeadline ? Math.max(at, parseTime(successDeadline.time)) : at;
}

/** What each active run is measured from: its launch, or the begin of its wait for a slot. */
function beginsOf({ status }: LockedCronJob): Decided[] {
  const { active = [], waiting = [] } = status ?? {};
  const decisions = active.length === 0 ? [] : decisionsOf(status);
  // A shell that a person has started from the CronJob at 16:00 is no slow run, until the run of 02:00 waits behind it.
  const isInTheWay = waiting.some(({ on }) => on.kind === "Job");
  return active.flatMap(({ name: job }) => {
    const wait = waiting.find((one) => one.job === job && one.on.kind === "Semaphore");
    const last = decisions.findLast((one) =>
      wait ? one.scheduledTime === wait.scheduledTime : one.job === job,
    );
    if (last?.decision !== (wait ? "Waiting" : "Launched")) return [];
    if (last.reason === Reason.UnknownWork && !isInTheWay) return [];
    return last;
  });
}

/** The oldest slow run. It has no `job` while it waits for a slot. */
export function slowRun(object: LockedCronJob, now: number): Candidate | undefined {
  const slow = { reason: ProblemReason.Slow, alert: "Slow", mayPass: true } as const;
  const run = beginsOf(object).find(
    (one) => slowAt(object, parseTime(one.time), one.scheduledTime) < now,
  );
  if (run !== undefined) return { ...slow, since: parseTime(run.time), run };
  // The status has no launch of a Job that the CronJob controller has started.
  if (object.status?.active?.length) return undefined;
  const { wait, since = now } = oldestWaiting(object) ?? {};
  if (wait?.on.kind !== "Job" || wait.reason === Reason.AtLeastKept) return undefined;
  const { scheduledTime = "", reason, on } = wait;
  const isSlow = slowAt(object, since) < now;
  return isSlow ? { ...slow, since, run: { job: on.name, scheduledTime, reason } } : undefined;
}

/** The last run was stopped when it was slow, or when its pod had not started for long. Its alert lasts until a run succeeds or fails. */
export function stoppedLate(object: LockedCronJob, now: number): Candidate | undefined {
  const { status } = object;
  if (status?.lastResult !== "Stopped" || suspensionOf(object, now) !== undefined) return undefined;
  const ends = decisionsOf(status).filter(isCountedEnd);
  // A launch that later decisions have pushed out counts as long ago.
  const startOf = ({ job }: Decided): number => parseTime(launchOf(object, job)?.time);
  const wasStuck = ({ reason }: Decided): boolean => reason === Reason.PodsPending;
  const alertedAt = (end: Decided): number =>
    wasStuck(end) ? startOf(end) + NOT_READY_MS : slowAt(object, startOf(end), end.scheduledTime);
  const late = ends
    .slice(ends.findLastIndex(({ outcome }) => outcome !== "Stopped") + 1)
    .find((end) => parseTime(end.time) > alertedAt(end));
  if (late === undefined) return undefined;
  const since = startOf(late) || parseTime(late.time);
  const alert = wasStuck(late) ? "NotReady" : "Slow";
  return { reason: ProblemReason.Stopped, alert, mayPass: true, since, run: ends.at(-1) };
}
