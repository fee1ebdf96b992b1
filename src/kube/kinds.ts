/** The resources that the operator and the command line use, with the types of their objects. */
import type { CronJob, Takeover } from "../api/cron-job.ts";
import {
  API_VERSION,
  KIND,
  HISTORY_KIND,
  LEDGER_KIND,
  MUTEX_KIND,
  PLURAL,
  TAKEOVER_KIND,
} from "../api/names.ts";
import type {
  ConfigMap,
  Event,
  HistoryObject,
  Job,
  Lease,
  LockedCronJob,
  Pod,
  StoredRecord,
} from "../api/types.ts";
import { resourceType } from "./resources.ts";

export const resources = {
  lockedCronJobs: resourceType<LockedCronJob>(API_VERSION, KIND, PLURAL),
  ledgers: resourceType<StoredRecord>(API_VERSION, LEDGER_KIND, "ledgers"),
  histories: resourceType<HistoryObject>(API_VERSION, HISTORY_KIND, "histories"),
  mutexes: resourceType<StoredRecord>(API_VERSION, MUTEX_KIND, "mutexes"),
  takeovers: resourceType<Takeover>(API_VERSION, TAKEOVER_KIND, "takeovers"),
  jobs: resourceType<Job>("batch/v1", "Job", "jobs"),
  cronJobs: resourceType<CronJob>("batch/v1", "CronJob", "cronjobs"),
  leases: resourceType<Lease>("coordination.k8s.io/v1", "Lease", "leases"),
  configMaps: resourceType<ConfigMap>("v1", "ConfigMap", "configmaps"),
  pods: resourceType<Pod>("v1", "Pod", "pods"),
  events: resourceType<Event>("v1", "Event", "events"),
};
