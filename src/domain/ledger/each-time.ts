/** This file says whether each scheduled time of a job has work of its own, and what shows that. Pure. */
import {
  LAST_SUCCESS_TIME_ENV,
  PREVIOUS_MOVED_TIME_ENV,
  PREVIOUS_TIME_ENV,
  SCHEDULED_DATE_ENV,
} from "../../api/names.ts";
import type { LockedCronJobSpec } from "../../api/spec/index.ts";
import { variablesOf } from "../objects/variables.ts";
import { isManual } from "../schedule/spec.ts";

export const namesDate = (spec: LockedCronJobSpec): boolean =>
  variablesOf(spec).includes(SCHEDULED_DATE_ENV);

/** A program that begins at the last success does a failed Saturday on Sunday, and a retry would then do it again. */
export function namesPeriod(spec: LockedCronJobSpec): boolean {
  const named = variablesOf(spec);
  const hasBegin = named.includes(PREVIOUS_TIME_ENV) || named.includes(PREVIOUS_MOVED_TIME_ENV);
  return hasBegin && !named.includes(LAST_SUCCESS_TIME_ENV);
}

/** A program that is told only its date never does a skipped one, although the period of its next run is longer. */
export const namesOnlyDate = (spec: LockedCronJobSpec): boolean =>
  namesDate(spec) && !namesPeriod(spec) && !variablesOf(spec).includes(LAST_SUCCESS_TIME_ENV);

/**
 * What needs a success: each scheduled time, or each date. undefined: the next run does the work of a lost one, as with a backup.
 * The policy still decides what starts.
 */
export function unitOfWork(spec: LockedCronJobSpec): "time" | "date" | undefined {
  if (isManual(spec)) return undefined;
  const isQueued = spec.concurrencyPolicy === "Queue" || spec.catchUp?.policy === "All";
  if (isQueued || namesPeriod(spec)) return "time";
  return namesDate(spec) ? "date" : undefined;
}
