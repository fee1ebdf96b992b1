/**
 * The defaults of the fields that a reference takes from its CronJob. The CRD has none of them, because the API server would store
 * them in each reference.
 */
export const IMPLIED = {
  concurrencyPolicy: "Forbid",
  successfulJobsHistoryLimit: 3,
  failedJobsHistoryLimit: 1,
} as const;
