/** What the fields of a LockedCronJob do, with a real replica. Suites share a file so that they wait side by side. */
import "./policies.ts";
import "./concurrency.ts";
import "./manual-runs.ts";
import "./notifications.ts";
