/** Plays a plan on one side. Each side has a cluster of its own. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Job } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { NAMESPACE as namespace, startCronController } from "../takeover/cron-controller.ts";
import { personAt, withSimulated } from "../world/command-line.ts";
import { MISSING_IMAGE } from "../world/kubelet.ts";
import type { Stage, Tell } from "../world/stage.ts";
import { stamp } from "../world/time.ts";
import { createBooks, FAILING_IMAGE, imageOf, jobOf, type Entry } from "./books.ts";
import { IMAGE } from "./fleet.ts";
import { HOUR, MINUTE, type Deploy, type Plan } from "./plan.ts";
import type { Product } from "./product.ts";

export const LOOK_MS = 5 * MINUTE;
/** After the counted days and the last event, for the last runs and their retries. */
const AFTERMATH_MS = 2 * HOUR;
/** After a rollback, a person deletes the Jobs that still wait for the missing image. With Forbid, a CronJob would wait for ever. */
const CLEAN_UP_MS = HOUR;
/** After the second end of a run, its proof is asked for. */
const PROOF_MS = 30 * MINUTE;

export interface Seen {
  entries: Entry[];
  /** Of a takeover: when `list --problems` had each job. */
  listed?: Map<string, number[]>;
}

/** @param product takes the CronJobs over. Without one, they stay plain */
export async function play(plan: Plan, product?: Product, tell?: Tell): Promise<Seen> {
  const { entries, open, workOf } = createBooks(plan);
  const listed = new Map(plan.fleet.map(({ name }) => [name, [] as number[]]));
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
    for (const one of plan.deploys) planDeploy(stage, plan, one);
    for (const { from, to } of plan.outages) {
      time.after(from - time.now, () => (product ? replicas.killAll(true) : cron.stop()));
      time.after(to - time.now, () => (product ? replicas.startAll() : cron.restart()));
    }
    const end =
      Math.max(plan.end, ...[...plan.deploys, ...plan.outages].map(({ to }) => to)) + AFTERMATH_MS;
    if (product === undefined) return sleep(end - time.now);
    Object.assign(replicas.release, product.release);
    replicas.startAll();
    const { command } = personAt(stage, namespace, product.release.runCli);
    for (let at = time.now + LOOK_MS; at < end; at += LOOK_MS) {
      await sleep(at - time.now);
      for (const job of await problemsBy(command)) listed.get(job)!.push(at);
      for (const entry of entries) {
        const isDue = (entry.finished[1] ?? Infinity) + PROOF_MS < at;
        if (isDue) entry.passesProof ??= await passesProof(command, entry);
      }
    }
  });
  return { entries, ...(product && { listed }) };
}

type Command = ReturnType<typeof personAt>["command"];

async function problemsBy(command: Command): Promise<string[]> {
  const { code, out, error } = await command("list", "--problems", "-o", "name");
  if (code !== 0) throw new Error(error);
  return out.match(/(?<=\/)\S+/g) ?? [];
}

async function passesProof(command: Command, { job, time }: Entry): Promise<boolean> {
  const range = ["--from", stamp(time), "--to", stamp(time)];
  const { code, out, error } = await command("history", job, "--periods", "--check", ...range);
  if (out === "") throw new Error(error);
  return code === 0;
}

function planDeploy({ api, time }: Stage, { fleet }: Plan, deploy: Deploy): void {
  const { name, spec } = fleet.find((member) => member.name === deploy.job)!;
  function apply(image: string): void {
    const jobTemplate = structuredClone(spec.jobTemplate!);
    jobTemplate.spec.template.spec.containers[0]!.image = image;
    api.patch("cronjobs", { namespace, name }, { spec: { jobTemplate } });
  }
  const badImage = deploy.fault === "missingImage" ? MISSING_IMAGE : FAILING_IMAGE;
  time.after(deploy.from - time.now, () => apply(badImage));
  time.after(deploy.to - time.now, () => apply(IMAGE));
  time.after(deploy.to + CLEAN_UP_MS - time.now, () => {
    for (const job of api.table("jobs").objects.values() as Iterable<Job>) {
      const isStuck = imageOf(job) === MISSING_IMAGE && job.status?.conditions === undefined;
      if (isStuck && jobOf(job) === name) api.delete("jobs", job.metadata);
    }
  });
}
