/** A run or a suspension that lasts so long that the chart alerts. No condition says so, because only time has passed. */
import { decisionsOf } from "../../api/decisions.ts";
import { ConditionType } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { duration, parseTime } from "../../base/text.ts";
import { isTemplate } from "../../domain/ledger/scheduled-runs.ts";
import { statusSince } from "../../domain/objects/conditions.ts";
import { isCountedEnd, slowAfterMs } from "../../domain/status/last-runs.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { launchOf } from "./recent.ts";

/** As in LockedCronJobSuspended. */
const LONG_SUSPENSION_MS = 7 * 86_400_000;
/** LockedCronJobNotReady fires after so long, and outlasts a stop. The status does not say whether a stopped run's pod had started. */
const NOT_READY_MS = 15 * 60_000;

/** The oldest run for which LockedCronJobSlow fires. It has no `job` while it waits for a slot. */
export function slowRun(
  object: LockedCronJob,
  now: number,
): { job?: string; text: string } | undefined {
  const { active = [], waiting = [], usualRunSeconds: usual } = object.status ?? {};
  const decisions = active.length === 0 ? [] : decisionsOf(object.status);
  for (const { name: job } of active) {
    const wait = waiting.find((one) => one.job === job && one.on.kind === "Semaphore");
    const last = decisions.findLast((one) =>
      wait ? one.scheduledTime === wait.scheduledTime : one.job === job,
    );
    if (last?.decision !== (wait ? "Waiting" : "Launched")) continue;
    const ms = now - parseTime(last.time);
    if (ms <= slowAfterMs(usual)) continue;
    if (wait) return { text: `a run has waited ${duration(ms)} for a slot` };
    const norm =
      usual === undefined
        ? "no success shows how long it needs"
        : `recent successes took at most ${duration(usual * 1000)}`;
    return { job, text: `a run may hang: it has not ended after ${duration(ms)}, and ${norm}` };
  }
  return undefined;
}

/** The last run was stopped when it may have had an alert, which then lasts until a run succeeds or fails. */
export function wasStoppedLate(object: LockedCronJob, now: number): boolean {
  const { status } = object;
  if (status?.lastResult !== "Stopped" || suspensionOf(object, now) !== undefined) return false;
  const limit = Math.min(NOT_READY_MS, slowAfterMs(status.usualRunSeconds));
  const ends = decisionsOf(status).filter(isCountedEnd);
  // A launch that later decisions have pushed out counts as long ago.
  return ends
    .slice(ends.findLastIndex(({ outcome }) => outcome !== "Stopped") + 1)
    .some(({ time, job }) => parseTime(time) - parseTime(launchOf(object, job)?.time) > limit);
}

export function longSuspensionText(object: LockedCronJob, now: number): string | undefined {
  const ms = now - (statusSince(object, ConditionType.Suspended, "True") ?? now);
  return ms > LONG_SUSPENSION_MS && !isTemplate(object) && suspensionOf(object, now) !== undefined
    ? `the suspension has lasted ${duration(ms)}`
    : undefined;
}
