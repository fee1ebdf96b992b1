/** Plays a plan on one side. Each side has a cluster of its own. */
import type { Job } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { NAMESPACE as namespace, startCronController } from "../takeover/cron-controller.ts";
import { withSimulated } from "../world/command-line.ts";
import { MISSING_IMAGE } from "../world/kubelet.ts";
import type { Stage, Tell } from "../world/stage.ts";
import { createBooks, FAILING_IMAGE, imageOf, jobOf, type Books } from "./books.ts";
import { IMAGE } from "./fleet.ts";
import { HOUR, type Deploy, type Plan } from "./plan.ts";
import type { Product } from "./product.ts";
import { alertsOf, KUBE_RULES, type Alert } from "./prometheus.ts";
import { scrapeEachMinute, type Scrapes } from "./scrapes.ts";

/** After the counted days and the last event, for the last runs and their retries. */
const AFTERMATH_MS = 2 * HOUR;
/** After a rollback, a person deletes the Jobs that still wait for the missing image. With Forbid, a CronJob would wait for ever. */
const CLEAN_UP_MS = HOUR;

export interface Seen extends Books {
  isTakenOver: boolean;
  /** In the order of their beginnings. */
  alerts: Alert[];
}

/** @param product takes the CronJobs over. Without one, they stay plain */
export async function play(plan: Plan, product?: Product, tell?: Tell): Promise<Seen> {
  const { books, open, workOf } = createBooks(plan);
  let scrapes: Scrapes | undefined;
  const options = { namespace, workOf, tell, seed: plan.seed, stepMs: HOUR, mostTimers: Infinity };
  await withSimulated(options, async ({ stage, replicas }) => {
    const { api, time } = stage;
    api.keepFewChanges();
    stage.answersAccessReviews = true;
    open(stage);
    replicas.killAll(true);
    const cron = startCronController(stage, { lagMs: 50, hasPolicy: true });
    for (const member of plan.fleet) {
      const metadata = { namespace, name: member.name };
      api.create(resources.cronJobs, { metadata, spec: member.spec } as never);
      const spec = product?.takeoverOf(member);
      if (spec) api.create(resources.lockedCronJobs, { metadata, spec } as never);
    }
    for (const one of plan.deploys) planDeploy(stage, plan, one, books);
    for (const { from, to } of plan.outages) {
      time.after(from - time.now, () => (product ? replicas.killAll(true) : cron.stop()));
      time.after(to - time.now, () => (product ? replicas.startAll() : cron.restart()));
    }
    const end =
      Math.max(plan.end, ...[...plan.deploys, ...plan.outages].map(({ to }) => to)) + AFTERMATH_MS;
    if (product !== undefined) {
      Object.assign(replicas.release, product.release);
      replicas.startAll();
    }
    scrapes = await scrapeEachMinute({ stage, replicas, plan, product }, end);
  });
  const rules = [KUBE_RULES, ...(product ? [product.rules] : [])];
  return { ...books, isTakenOver: product !== undefined, alerts: await alertsOf(rules, scrapes!) };
}

function planDeploy(
  { api, time }: Stage,
  { fleet }: Plan,
  deploy: Deploy,
  { repairs }: Books,
): void {
  const { name, spec } = fleet.find((member) => member.name === deploy.job)!;
  function apply(image: string): void {
    const jobTemplate = structuredClone(spec.jobTemplate!);
    jobTemplate.spec.template.spec.containers[0]!.image = image;
    api.patch("cronjobs", { namespace, name }, { spec: { jobTemplate } });
  }
  const badImage = deploy.fault === "missingImage" ? MISSING_IMAGE : FAILING_IMAGE;
  time.after(deploy.from - time.now, () => apply(badImage));
  time.after(deploy.to - time.now, () => apply(IMAGE));
  repairs.push({ job: name, at: deploy.to });
  time.after(deploy.to + CLEAN_UP_MS - time.now, () => {
    for (const job of api.table("jobs").objects.values() as Iterable<Job>) {
      const isStuck = imageOf(job) === MISSING_IMAGE && job.status?.conditions === undefined;
      if (!isStuck || jobOf(job) !== name) continue;
      api.delete("jobs", job.metadata);
      repairs.push({ job: name, at: time.now });
    }
  });
}
