/** What these suites share: a lab with two replicas and a webhook, and a healthy LockedCronJob that sets the pace. */
import { afterAll, beforeAll, expect } from "vitest";
import { resources } from "../../../src/kube/kinds.ts";
import { healthOf } from "../../../src/domain/objects/conditions.ts";
import { LEAP_SIGNAL } from "../../../tools/lab/faults.ts";
import { PACE, paceBy } from "../../harness/pace.ts";
import type { Replica } from "../../../tools/lab/replica.ts";
import { startWebhook, type Webhook } from "../../../tools/lab/webhook.ts";
import { until } from "../../../tools/until.ts";
import { useWorld, type Lab } from "../world.ts";

export const world = useWorld();

let shared: { lab: Lab; webhook: Webhook; replicas: Replica[] };
export const site = () => shared;

beforeAll(async () => {
  const lab = await world().lab();
  const [webhook, ...replicas] = await Promise.all([
    startWebhook(world(), lab.namespace),
    lab.replica("a"),
    lab.replica("b"),
  ]);
  shared = { lab, webhook, replicas };
  await lab.create("pace", { schedule: PACE });
});

afterAll(async () => {
  await using lab = shared.lab;
  await using _ = shared.webhook;
  expect(shared.replicas.map((replica) => replica.alive())).toEqual([true, true]);
  expect(await lab.violationsAtEnd("pace")).toEqual([]);
});

export const soon = paceBy(() => shared.lab.seen.jobs("pace").length);

/** No node takes its pod. So it lasts until the test ends it. */
export const LASTS = { backoffLimit: 0 };
export const EVERY_2S = "*/2 * * * * *";

export const jobsOf = ({ seen }: Lab, name: string, count: number) =>
  soon(`${count} Jobs of ${name}`, () => seen.jobs(name).length >= count && seen.jobs(name));

export const readyOf = ({ seen }: Lab, name: string, status: string, reason?: string) =>
  soon(`${name} is healthy=${status} ${reason ?? ""}`, () => {
    const ready = healthOf(seen.owner(name));
    return ready?.status === status && ready.reason === (reason ?? ready.reason) && ready;
  });

export const missOf = ({ seen }: Lab, name: string, tick: number) =>
  soon(`the run of ${name} is recorded as missed`, () =>
    seen.decisions(name).find((one) => one.decision === "Missed" && one.tick === tick),
  );

/** As `kubectl delete job` does it. */
export const deleteJob = ({ namespace }: Lab, name: string): Promise<void> =>
  world().client.delete(resources.jobs, { namespace, name }, { propagationPolicy: "Background" });

export async function podsOf({ namespace }: Lab, job: string) {
  const labelSelector = `batch.kubernetes.io/job-name=${job}`;
  return (await world().client.list(resources.pods, { namespace, labelSelector })).items;
}

/** As its kubelet would. */
export async function endPod(lab: Lab, job: string, phase: "Succeeded" | "Failed"): Promise<void> {
  const pod = await until(`a pod of ${job}`, async () => (await podsOf(lab, job))[0]);
  const key = { namespace: lab.namespace, name: pod.metadata.name };
  const patch = { type: "merge", body: { status: { phase } } } as const;
  await world().client.patch(resources.pods, key, patch, { subresource: "status" });
}

/** Proves the death of a replica, and moves the clock of the other one until no POST of the dead one can arrive. */
export async function outlive(lab: Lab, dead: string, other: Replica): Promise<void> {
  await lab.fence(dead);
  const owes = (name: string) =>
    lab.seen
      .ledger(name)
      ?.runs.some(({ attempts }) => attempts.some((a) => a.by.startsWith(dead) && !a.settled));
  // The bound counts from when it has seen the proof. Nothing shows that moment, so its clock leaps with each run of the pace.
  let leaptAt = shared.lab.seen.jobs("pace").length - 1;
  await soon(`the attempts of ${dead} are settled`, () => {
    const runs = shared.lab.seen.jobs("pace").length;
    if (![...lab.seen.names()].some(owes)) return true;
    if (runs > leaptAt) other.signal(LEAP_SIGNAL);
    leaptAt = runs;
    return false;
  });
}
