/** The fields about the Job of a run: where it comes from, how long it is kept, and who hears of it. */
import { IMPLIED } from "../implied.ts";
import { nativeField, ownField, translatedField, type NativeField, type SpecOf } from "./field.ts";
import { OWN_POLICIES } from "./runs.ts";
import { boolean, integer, object, required, text, type Rule, type Schema } from "./schema.ts";

export interface EnvVar {
  name: string;
  value?: string;
  valueFrom?: unknown;
}

export interface Container {
  name: string;
  image?: string;
  env?: EnvVar[];
  [field: string]: unknown;
}

export interface PodTemplate {
  metadata?: { labels?: Record<string, string>; annotations?: Record<string, string> };
  spec: {
    containers: Container[];
    initContainers?: Container[];
    [field: string]: unknown;
  };
}

/** Kubernetes defines it. Only the fields that the operator uses have a type. */
export interface JobTemplate {
  metadata?: { labels?: Record<string, string>; annotations?: Record<string, string> };
  spec: { template: PodTemplate; [field: string]: unknown };
}

const TEMPLATE: Schema<JobTemplate> = {
  description:
    "The Job to create for each run, as in a CronJob. With restartPolicy: Never, backoffLimit is 0 unless you set it, backoffLimitPerIndex or podFailurePolicy. " +
    "podReplacementPolicy is Failed unless you set it. ttlSecondsAfterFinished is raised to at least 300, and terminationGracePeriodSeconds to 1. The template may have 256 KB as JSON. Required, unless there is a cronJobRef.",
  type: "object",
  generated: "jobTemplate",
};

const jobsToKeep = (which: string, count: number, more = ""): NativeField<number> =>
  nativeField({
    group: "Old Jobs",
    withCronJobRef: "refused",
    implied: count,
    schema: integer({
      description: `How many ${which} Jobs to keep. Older ones are deleted, and their pods and logs with them.${more}`,
      minimum: 0,
      absent: String(count),
    }),
  });

export const JOB_FIELDS = {
  jobTemplate: nativeField({ group: "What it runs", withCronJobRef: "refused", schema: TEMPLATE }),

  cronJobRef: translatedField({
    group: "What it runs",
    withCronJobRef: "allowed",
    schema: object({
      description:
        "Takes over a CronJob of this namespace, instead of a jobTemplate. The schedule, the template and all other fields of a " +
        `CronJob come from there, after each edit too. Forbid, ${OWN_POLICIES.join(" and ")} replace its concurrencyPolicy. suspend counts in both.`,
      properties: {
        name: required(
          text({
            description: "The name of the CronJob.",
            maxLength: 52,
            pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$",
          }),
        ),
        fallback: boolean({
          description:
            "Lets the CronJob controller start the runs while the operator is down, unless that would break a rule such as a mutex, or the template names a LOCKEDCRON_ variable.",
          absent: "false",
        }),
      },
    }),
  }),

  successfulJobsHistoryLimit: jobsToKeep("successful", IMPLIED.successfulJobsHistoryLimit),
  failedJobsHistoryLimit: jobsToKeep(
    "failed",
    IMPLIED.failedJobsHistoryLimit,
    " Unless it is 0, the first and the last nine Jobs of the newest failed run stay too. They count against quotas, so they are deleted when a new Job is refused. Failed Jobs are also deleted when an automatic retry of their run succeeds, and at most an hour after a retry or a backfill of a person has.",
  ),

  heartbeat: ownField({
    group: "Monitoring",
    lost: "a CronJob sends no heartbeats. Let the job itself send them",
    harmless: false,
    schema: boolean({
      description:
        "Set it to true to report each run to the monitoring service that your administrator has chosen. It hears when a run " +
        "starts, succeeds, fails or is missed. It can also alert you when it hears nothing.",
      absent: "false",
    }),
  }),
};

export const JOB_RULES: readonly Rule<SpecOf<typeof JOB_FIELDS>>[] = [
  {
    rule: "has(self.jobTemplate) || has(self.cronJobRef)",
    message: "set jobTemplate, or cronJobRef to take over a CronJob",
    reason: "FieldValueRequired",
    fieldPath: ".jobTemplate",
    isBroken: (spec) => (spec.jobTemplate ?? spec.cronJobRef) === undefined,
  },
];
