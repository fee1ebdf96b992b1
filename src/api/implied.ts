/**
 * The defaults of the fields that a reference takes from its CronJob. The CRD has none of them, because the API server would store
 * them in each reference. The CRDs up to release 0.4.0 had all three.
 */
export const IMPLIED = {
  concurrencyPolicy: "Forbid",
  successfulJobsHistoryLimit: 3,
  failedJobsHistoryLimit: 1,
} as const;
