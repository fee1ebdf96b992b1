/** The team's deploys: its jobs and calendars, and their edits. */
import { POLICY_REFUSAL } from "../../../src/api/cron-job.ts";
import { isNativePolicy } from "../../../src/api/native-policy.ts";
import { errorOfStatus } from "../../../src/kube/errors.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Stored } from "../world/api-server.ts";
import { NAMESPACE } from "../world/replicas.ts";
import { podSpecWith } from "../world/spec.ts";
import type { Stage } from "../world/stage.ts";
import type { BookedJob, Books } from "./books/books.ts";
import { POLICIES } from "./dates/policies.ts";
import { deployedName } from "./names.ts";
import type { TeamJob } from "./plan.ts";
import { argumentsOf } from "./programs.ts";
import { cronOf, type Timetable } from "./timetable.ts";

export const TEAM = "billing";
/** Before the second try. The third waits twice as long. */
export const TRY_DELAY_SECONDS = 10;

export const placeOf = (name: string) => ({ namespace: TEAM, name });

export const placeOfJob = (job: BookedJob) => placeOf(deployedName(job));

export const scheduleOf = (table: Timetable) => ({ schedule: cronOf(table), timeZone: table.zone });

const calendarOf = (name: string, holidays: string[]) => ({
  metadata: { namespace: NAMESPACE, name, labels: { "lockedcron.io/calendar": "true" } },
  data: { days: [...holidays, "2999-01-01"].join("\n") },
});

export function createJob(
  { api, time, say }: Stage,
  books: Books,
  { timetable, ...job }: TeamJob,
): void {
  const { name, after, tries, hasDefaults, isReference, dates } = job;
  const own = {
    concurrencyPolicy: hasDefaults ? "Forbid" : "Queue",
    ...(dates && POLICIES[dates]),
    ...(isReference && { cronJobRef: { name } }),
    ...(timetable?.holidays && { excludes: [{ calendar: name }] }),
    ...(after.length > 0 && { after }),
    ...(tries > 0 && { retry: { limit: tries, delaySeconds: TRY_DELAY_SECONDS } }),
  };
  const times = timetable && scheduleOf(timetable);
  say?.(`CREATE ${name} ${JSON.stringify({ ...times, ...own, args: argumentsOf(job) })}`);
  const timetables = timetable ? [{ ...timetable, since: time.now }] : [];
  books.jobs.push({
    ...job,
    createdAt: time.now,
    closedAt: Infinity,
    timetables,
    recreations: [],
    history: [],
    formerLines: [],
    shown: new Map(),
  });
  if (timetable?.holidays)
    api.create(resources.configMaps, calendarOf(name, timetable.holidays) as unknown as Stored);
  const pod = podSpecWith("billing:1");
  const args = argumentsOf(job);
  if (args) Object.assign(pod.containers[0]!, { args });
  const native = {
    ...times,
    concurrencyPolicy: isNativePolicy(own.concurrencyPolicy) ? own.concurrencyPolicy : "Forbid",
    successfulJobsHistoryLimit: 1,
    failedJobsHistoryLimit: 1,
    jobTemplate: { spec: { backoffLimit: 0, template: { spec: pod } } },
  };
  if (isReference)
    api.create(resources.cronJobs, { metadata: placeOf(name), spec: native } as Stored);
  const spec = { ...(!isReference && native), ...own, manualRuns: { args: true } };
  api.create(resources.lockedCronJobs, { metadata: placeOf(name), spec } as Stored);
}

/** The job has another timetable from now on. */
export function bookEdit(
  { time, say }: Stage,
  { name, timetables }: BookedJob,
  change: Partial<Timetable>,
): Timetable {
  say?.(`EDIT ${name} ${JSON.stringify(change)}`);
  timetables.push({ ...timetables.at(-1)!, ...change, since: time.now });
  return timetables.at(-1)!;
}

export function editJob(stage: Stage, job: BookedJob, change: Partial<Timetable>): void {
  const { api } = stage;
  const spec = scheduleOf(bookEdit(stage, job, change));
  const calendar = change.holidays && calendarOf(job.name, change.holidays);
  if (calendar) api.patch("configmaps", calendar.metadata, calendar);
  else if (job.isReference) api.patch("cronjobs", placeOf(job.name), { spec });
  else api.patch("lockedcronjobs", placeOfJob(job), { spec });
}

/** The admission policy of the chart is always in force, so the quarter needs no CronJob controller. The operator asks by a dry run. */
export function refuseCronJobController({ metadata }: Stored): void {
  if (metadata.annotations?.["lockedcron.io/probe"] !== undefined)
    throw errorOfStatus({ code: 403, reason: "Forbidden", message: POLICY_REFUSAL });
}
