/** A CronJob, and the record of who has taken it over (docs/design/extensions.md#takeovers). */
import { TAKEOVER_LABEL } from "./names.ts";
import type { NativePolicy } from "./native-policy.ts";
import type { JobTemplate, KubeObject } from "./types.ts";

/** With "true", Argo CD leaves an object out of the health of its Application. */
export const IGNORE_HEALTH_ANNOTATION = "argocd.argoproj.io/ignore-healthcheck";

export interface CronJob extends KubeObject {
  spec: {
    schedule: string;
    timeZone?: string;
    concurrencyPolicy?: NativePolicy;
    startingDeadlineSeconds?: number;
    suspend?: boolean;
    successfulJobsHistoryLimit?: number;
    failedJobsHistoryLimit?: number;
    jobTemplate?: JobTemplate;
  };
  status?: {
    lastScheduleTime?: string;
    lastSuccessfulTime?: string;
    active?: { name: string; uid: string }[];
  };
}

/** It has the name of a CronJob. While it exists, the admission policy refuses the Jobs of the CronJob controller. */
export interface Takeover extends KubeObject {
  spec: {
    /** The name of the LockedCronJob that starts the runs. */
    holder?: string;
    /** The policy refuses the controller only before this time. Absent: always. */
    until?: string;
    /** The last renewal of `until` came late, so no run starts before this time. */
    settled?: string;
  };
}

/** The refusal of the admission policy contains these words. */
export const POLICY_REFUSAL = "starts the runs of this CronJob";

/** In the history, in the place of a replica. */
export const CRON_JOB_CONTROLLER = "cronjob-controller";
/** In the same place, for a Job that a person or a tool has created from the CronJob. */
export const FROM_CRON_JOB = "from-cronjob";

/** It renews the certificate of Redis. That must also work while the operator does not. */
export const isOfOperator = ({ metadata: { labels = {} } }: KubeObject): boolean =>
  labels["app.kubernetes.io/part-of"] === "lockedcron" &&
  labels["app.kubernetes.io/component"] === "credentials";

/** People would want to know if no LockedCronJob runs this CronJob. */
export const isToCover = (cronJob: KubeObject): boolean =>
  cronJob.metadata.labels?.[TAKEOVER_LABEL] !== "false" && !isOfOperator(cronJob);
