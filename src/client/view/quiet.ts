/** Whether a paused job may still do work. */
import { awaitsBooks } from "../../domain/restore/renamed.ts";
import { ConditionType } from "../../api/reasons.ts";
import { hasUnsettled } from "../../domain/ledger/ledger.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { pauseRequests } from "../../domain/suspend/commanded.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import type { SeenNamed } from "../facts/coming-times.ts";
import { clusterPauseOf } from "../facts/pauses.ts";
import type { Seen } from "../facts/records.ts";
import { openRuns } from "../facts/runs.ts";
import { forecastsOf } from "../forecast/forecast.ts";
import { waitingTriggers } from "./waiting.ts";

/** What has to end before nothing of the job runs, or starts by itself, during its pause; undefined if it is quiet. */
export function whyNotQuiet(seen: Seen, now: number, named?: SeenNamed): string | undefined {
  const { object, ledger } = seen;
  const suspension = suspensionOf(object, now, ledger);
  if (suspension === undefined) return "its pause has not begun";
  // Its first ledger comes only later, and takes the pause before any claim.
  if (ledger === undefined && awaitsBooks(object)) return undefined;
  // Until the ledger has the pause, a replica with an old copy of the job may still claim a time.
  const isRecorded = ledger ?? conditionOf(object, ConditionType.Suspended)?.status === "True";
  if (!isRecorded || pauseRequests(object).length > 0)
    return "the operator has still to record the pause";
  const active = openRuns(seen).find(({ job }) => !isHeldByPause(seen, job));
  if (active !== undefined) return `Job ${active.job} is active`;
  if ((clusterPauseOf(object, now)?.until ?? 0) >= suspension.until) return undefined;
  if (waitingTriggers(seen).length > 0) return "a trigger has still to start";
  // A backfill of tomorrow waits for the schedule, and one of a dependent job may wait for another pause.
  const isRequested = forecastsOf(seen, now, 0, named).some(
    ({ source, at = Infinity, waitsFor }) =>
      source === "Backfill" && at < suspension.until && waitsFor?.kind !== "Resume",
  );
  return isRequested ? "a retry or a backfill has runs left" : undefined;
}

/** A scheduled run or a try that is claimed and waits, as for a mutex, gets no Job during the pause. */
function isHeldByPause({ object, ledger }: Seen, job: string): boolean {
  if (ledger === undefined) {
    const { source } = object.status?.waiting?.find((wait) => wait.job === job) ?? {};
    return source === "Schedule" || source === "Retry";
  }
  const run = ledger.runs.find(({ jobName }) => jobName === job);
  if (run === undefined || run.jobUID !== undefined || hasUnsettled(run)) return false;
  return (run.waiting ?? run.refusal) !== undefined && (run.manual?.kind ?? "retry") === "retry";
}
