/** The Jobs that people and tools have created from a taken-over CronJob. They and their pods lack our label, so views ask by name. */
import { decisionsOf } from "../../api/decisions.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { JOB_LABEL } from "../../domain/job/pods.ts";
import { isExternal, kindOfRun } from "../../domain/ledger/run-kind.ts";

/** The active ones, and those of the last decisions. */
export function externalJobsOf({ metadata, spec, status }: LockedCronJob): string[] {
  const decided = decisionsOf(status)
    .filter(isExternal)
    .flatMap(({ job }) => job ?? []);
  const hasOurName = (job: string): boolean =>
    job.startsWith(metadata.name) &&
    (/^-\d{8,}$/.test(job.slice(metadata.name.length)) ||
      kindOfRun({ job }, metadata.name) !== undefined);
  // Later decisions may have pushed out the start of an active one.
  const active = spec.cronJobRef ? (status?.active ?? []).map(({ name }) => name) : [];
  return [...new Set([...decided, ...active.filter((job) => !hasOurName(job))])];
}

/** A label selector; undefined if there is no such Job. */
export function externalPodsOf(object: LockedCronJob): string | undefined {
  const jobs = externalJobsOf(object);
  return jobs.length === 0 ? undefined : `${JOB_LABEL} in (${jobs.join()})`;
}
