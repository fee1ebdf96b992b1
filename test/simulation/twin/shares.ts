/**
 * What ordinary CronJobs look like: how many of 143 public CronJob manifests on GitHub have each trait. Where they differ in a number,
 * a typical one stands for all.
 */
export type Shares<T> = readonly (readonly [value: T, manifests: number])[];

export interface Retries {
  restartPolicy: "Never" | "OnFailure";
  backoffLimit?: number;
}

export const SHARES = {
  /** Five further manifests have no restartPolicy, so Kubernetes refuses them. */
  retries: [
    [{ restartPolicy: "OnFailure" }, 61],
    [{ restartPolicy: "OnFailure", backoffLimit: 1 }, 4],
    [{ restartPolicy: "Never" }, 49],
    [{ restartPolicy: "Never", backoffLimit: 0 }, 11],
    // From 1 to 4.
    [{ restartPolicy: "Never", backoffLimit: 2 }, 13],
  ] as Shares<Retries>,
  concurrencyPolicy: [
    ["Allow", 70],
    ["Forbid", 67],
    ["Replace", 6],
  ],
  /** 33 of the most frequent ones run at least every five minutes. The weekly ones include those that are rarer. */
  frequency: [
    ["withinTheHour", 49],
    ["hourly", 23],
    ["withinTheDay", 18],
    ["daily", 41],
    ["weekly", 12],
  ],
  hasSecondContainer: [
    [false, 136],
    [true, 7],
  ],
  hasInitContainer: [
    [false, 136],
    [true, 7],
  ],
  startingDeadlineSeconds: [
    [undefined, 139],
    [60, 4],
  ],
  activeDeadlineSeconds: [
    [undefined, 126],
    [600, 17],
  ],
  ttlSecondsAfterFinished: [
    [undefined, 129],
    [300, 7],
    [86_400, 7],
  ],
  successfulJobsHistoryLimit: [
    [0, 4],
    [1, 22],
    [2, 9],
    [3, 108],
  ],
  failedJobsHistoryLimit: [
    [1, 111],
    [2, 9],
    [3, 23],
  ],
} as const;
