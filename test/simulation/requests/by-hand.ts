/** A taken-over CronJob whose run has failed, and the two ways to start it by hand. */
import type { CronJob } from "../../../src/api/cron-job.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { jobOf } from "../takeover/cron-controller.ts";
import { jobTemplate, withJobs, type World } from "./world.ts";

export const NIGHT = "2027-01-14T12:01:00Z";
export const DEFAULTS = { concurrencyPolicy: "Forbid" };
export const templateWith = (container: object) => ({
  spec: { restartPolicy: "Never", containers: [{ name: "main", image: "work", ...container }] },
});
export const USUAL = { env: [{ name: "MODE", value: "real" }] };

/** `bill` is a taken-over CronJob, whose run of 12:01 fails. Its next time is 12:06. */
export async function failBill(w: World, spec: object, seconds = 1) {
  w.api.create(resources.cronJobs, {
    metadata: w.keyOf("bill"),
    spec: {
      schedule: "1,6 12 * * *",
      concurrencyPolicy: "Forbid",
      jobTemplate: { spec: { ...jobTemplate.spec, template: templateWith(USUAL) } },
    },
  } as never);
  w.create("bill", { jobTemplate: undefined, cronJobRef: { name: "bill" }, ...spec });
  w.pods("bill", { fails: true, seconds, stopsMs: 20_000 });
  await w.until("12:01:30");
  w.pods("bill", {});
}

export const withFailure = (spec: object, play: (w: World) => Promise<unknown>, seconds = 1) =>
  withJobs({}, async (w) => {
    await failBill(w, spec, seconds);
    await play(w);
  });

/** As `kubectl create job --from=cronjob/bill`. */
export function create(w: World, name = "again", container: object = USUAL, controller = true) {
  const cronJob = w.api.find("cronjobs", w.keyOf("bill")) as CronJob;
  const { metadata } = jobOf(cronJob, name, { "cronjob.kubernetes.io/instantiate": "manual" });
  const ownerReferences = [{ ...metadata.ownerReferences![0], controller }];
  const spec = { backoffLimit: 0, template: templateWith(container) };
  w.api.create(resources.jobs, { metadata: { ...metadata, ownerReferences }, spec } as never);
  return name;
}

export const trigger = async (w: World, flags = "") =>
  /bill-m\w+/.exec(await w.ask(`trigger bill ${flags}`.trim()))![0];
export const runsOfNight = (w: World) =>
  w.periods("bill").filter((one) => one.endsWith("6 12:01")).length;
