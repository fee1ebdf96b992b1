/** This file says which runs tell how a job is doing (docs/design/scheduling.md#manual-runs). Pure. */
import type { Requested } from "../formats/past-run.ts";
import { isOfUnknownWork } from "./lines.ts";
import { hasScheduledRuns } from "./scheduled-runs.ts";

/**
 * Whether the run counts for the alerts, the last success, the pause after failures and the usual duration. Three nights have failed,
 * and a person runs `dump --version` from the CronJob: its success must not end the alert. A job without scheduled runs has only such
 * runs to go by.
 * @param run a line, an external Job, or the request of a run
 */
export const countsForHealth = (
  facts: Parameters<typeof hasScheduledRuns>[0],
  run: { requested?: Requested | undefined } | undefined,
): boolean => !isOfUnknownWork(run) || !hasScheduledRuns(facts);
