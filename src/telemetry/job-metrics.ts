/**
 * The metrics of each LockedCronJob, as text. There may be a thousand times as many as of the operator. So each scrape computes
 * them again, and none stays in memory.
 */
import { setImmediate } from "node:timers/promises";
import { RECEIVER_LABEL, SEVERITY_LABEL } from "../api/names.ts";
import type { ObjectMeta } from "../api/types.ts";
import type { DeletedJob } from "../domain/status/deleted.ts";
import { JOB_GAUGES, type JobFacts } from "../domain/status/job-gauges.ts";

/** After so many ms the event loop gets a turn, because runs have to start on time. */
const TURN_MS = 1;
const LEFT_OUT = {
  name: "lockedcron_jobs_left_out",
  help: "LockedCronJobs without the metrics of each job, because there are more than `--job-metrics`.",
};
const DELETED = {
  name: "lockedcron_job_alert_deleted_timestamp_seconds",
  help: "Since when the deletion of a job with a deadline or with open runs is a problem. It is one for a day, or until the job exists again or its History is deleted.",
};
const RESTORE = {
  name: "lockedcron_restore_timestamp_seconds",
  help: "When a restore from a backup was last recognised, for any LockedCronJob on which this replica reports. Absent without one. `--job-metrics` does not limit it.",
};

/** @param max how many LockedCronJobs get metrics at most. 0: people want none, so none counts as left out. */
export async function jobMetricsText(jobs: Iterable<JobFacts>, max: number): Promise<string> {
  const samples = JOB_GAUGES.map(() => "");
  let count = 0;
  let restoredAt = 0;
  let turnAt = performance.now();
  for (const job of jobs) {
    if (performance.now() - turnAt > TURN_MS) {
      await setImmediate();
      turnAt = performance.now();
    }
    restoredAt = Math.max(restoredAt, job.ledger?.restore?.at ?? 0);
    if (++count > max) continue;
    const labels = labelsOf(job.owner);
    for (const [i, gauge] of JOB_GAUGES.entries()) {
      const value = gauge.of(job);
      if (value === undefined) continue;
      const more = gauge.labelsOf === undefined ? "" : moreLabels(gauge.labelsOf(job));
      samples[i] += `lockedcron_job_${gauge.name}{${labels}${more}} ${value}\n`;
    }
  }
  return [
    ...JOB_GAUGES.map(({ name, help }, i) => family(`lockedcron_job_${name}`, help, samples[i])),
    max === 0 ? "" : single(LEFT_OUT, Math.max(0, count - max)),
    restoredAt === 0 ? "" : single(RESTORE, restoredAt / 1000),
  ].join("");
}

/** @param max as for `jobMetricsText` */
export function deletedJobsText(jobs: readonly DeletedJob[], max: number): string {
  const samples = jobs.slice(0, max).map(({ namespace, name, remains: { labels }, since }) => {
    const all = labelsOf({ metadata: { namespace, name, labels } });
    return `${DELETED.name}{${all}} ${since / 1000}\n`;
  });
  return family(DELETED.name, DELETED.help, samples.join(""));
}

const family = (name: string, help: string, samples = ""): string =>
  samples === "" ? "" : `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${samples}`;

const single = ({ name, help }: typeof LEFT_OUT, value: number): string =>
  family(name, help, `${name} ${value}\n`);

/**
 * `namespace` is a label of the scraped pod, and Prometheus would rename ours. The API server allows neither quotes nor line
 * breaks in these values.
 */
function labelsOf({
  metadata: { namespace, name, labels = {} },
}: {
  metadata: Pick<ObjectMeta, "namespace" | "name" | "labels">;
}): string {
  const of = (label: string, value = ""): string => (value === "" ? "" : `,${label}="${value}"`);
  const severity = of("severity", labels[SEVERITY_LABEL]);
  const receiver = of("receiver", labels[RECEIVER_LABEL]);
  return `job_namespace="${namespace}",lockedcronjob="${name}"${severity}${receiver}`;
}

/** They end up in chat messages and commands, so only plain words are kept. */
const moreLabels = (labels: Record<string, string>): string =>
  Object.entries(labels)
    .map(([name, value]) => `,${name}="${value.replaceAll(/[^\w ,.-]/g, "_").slice(0, 128)}"`)
    .join("");

/** Rows of docs/reference/metrics.md. */
export const jobMetricRows = [
  ...JOB_GAUGES.map(({ name, help }) => ({ name: `lockedcron_job_${name}`, help })),
  DELETED,
  LEFT_OUT,
  RESTORE,
];
