/** What the manifest of a job may say whose program books LOCKEDCRON_SCHEDULED_DATE. */
export const POLICIES = {
  defaults: { concurrencyPolicy: "Forbid" },
  Queue: { concurrencyPolicy: "Queue" },
  All: { concurrencyPolicy: "Forbid", catchUp: { policy: "All" } },
  Allow: { concurrencyPolicy: "Allow" },
  Replace: { concurrencyPolicy: "Replace" },
  Skip: { concurrencyPolicy: "Skip" },
  None: { concurrencyPolicy: "Forbid", catchUp: { policy: "None" } },
  FromNow: { concurrencyPolicy: "Forbid", onResume: "FromNow" },
};

export type Policy = keyof typeof POLICIES;
