/** Which of the operator's variables a Job template names. A program may also read one that its template does not name. Pure. */
import { memoized } from "../../base/memo.ts";
import {
  LAST_SUCCESS_TIME_ENV,
  LOCK_KEY_ENV,
  MOVED_TIME_ENV,
  PREVIOUS_MOVED_TIME_ENV,
  PREVIOUS_TIME_ENV,
  RUN_ID_ENV,
  SCHEDULE_NAMES_ENV,
  SCHEDULED_DATE_ENV,
  SCHEDULED_TIME_ENV,
  TOKEN_ENV,
  TRY_ENV,
} from "../../api/names.ts";
import type { JobTemplate } from "../../api/types.ts";

const JOB_VARIABLES: readonly string[] = [
  SCHEDULED_TIME_ENV,
  SCHEDULED_DATE_ENV,
  PREVIOUS_TIME_ENV,
  MOVED_TIME_ENV,
  PREVIOUS_MOVED_TIME_ENV,
  LAST_SUCCESS_TIME_ENV,
  SCHEDULE_NAMES_ENV,
  RUN_ID_ENV,
  TRY_ENV,
  TOKEN_ENV,
  LOCK_KEY_ENV,
];
const NONE: readonly string[] = [];

/** A replica stores the answer in each spec that it keeps, because it does not keep every template. */
export const VARIABLES = Symbol("the variables that jobTemplate names");

export interface WithTemplate {
  jobTemplate?: JobTemplate;
  [VARIABLES]?: readonly string[] | undefined;
}

/** A name counts anywhere, such as in a script. */
export const variablesIn = (json: string): readonly string[] =>
  json.includes("LOCKEDCRON_") ? JOB_VARIABLES.filter((name) => json.includes(name)) : NONE;

export const lacksTemplate = (spec: WithTemplate): boolean =>
  (spec[VARIABLES] ?? spec.jobTemplate) === undefined;

const variablesOfTemplate = memoized((template: JobTemplate): readonly string[] =>
  variablesIn(JSON.stringify(template)),
);

/** @param spec of a LockedCronJob or of a CronJob */
export function variablesOf(spec: WithTemplate): readonly string[] {
  const stored = spec[VARIABLES];
  if (stored !== undefined) return stored;
  const { jobTemplate } = spec;
  return jobTemplate === undefined ? NONE : variablesOfTemplate(jobTemplate);
}
