/** The CronJob `bill` with its controller and the admission policy, for tests that play one story. */
import type { CronJob, Takeover } from "../../../src/api/cron-job.ts";
import type { Job } from "../../../src/api/types.ts";
import { conditionOf } from "../../../src/domain/objects/conditions.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { jobTemplate, withJobs, type World } from "../requests/world.ts";
import { SCHEDULED, startCronController } from "./cron-controller.ts";

function siteOf(w: World) {
  const key = w.keyOf("bill");
  const runs: string[] = [];
  w.api.on<Job>("jobs", ({ before, after }) => {
    if (before !== undefined || after === undefined) return;
    const { labels = {}, annotations = {} } = after.metadata;
    if (annotations[SCHEDULED] === undefined) return;
    const by = labels["lockedcron.io/name"] === undefined ? "cronjob" : "operator";
    runs.push(`${new Date(annotations[SCHEDULED]).toISOString().slice(11, 16)} ${by}`);
  });
  return {
    ...w,
    runs,
    cronJob: () => w.api.find("cronjobs", key) as CronJob,
    takeover: () => w.api.find("takeovers", key) as Takeover | undefined,
    deploy: (spec: object, status = {}) =>
      w.api.create(resources.cronJobs, {
        metadata: key,
        spec: { schedule: "* * * * *", concurrencyPolicy: "Allow", jobTemplate, ...spec },
        status,
      } as never),
    editCronJob: (spec: object) => w.api.patch("cronjobs", key, { spec }),
    refer: (spec: object = {}, fallback = true) =>
      w.api.create(resources.lockedCronJobs, {
        metadata: key,
        spec: { cronJobRef: { name: "bill", fallback }, ...spec },
      } as never),
    says: (type: "CronJobTaken" | "Degraded") => conditionOf(w.get("bill"), type),
  };
}

export type Site = ReturnType<typeof siteOf>;

export const withSite = (
  play: (site: Site) => Promise<unknown>,
  options?: Parameters<typeof withJobs>[2],
): Promise<void> =>
  withJobs(
    {},
    (w) => {
      startCronController(w.stage, { lagMs: 3, hasPolicy: true });
      return play(siteOf(w));
    },
    options,
  );
