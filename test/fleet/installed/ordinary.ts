/** Ordinary events in a fleet that only a real API server and its controllers show. Each scene has its own namespace, and returns the rules that its runs broke. */
import { expect } from "vitest";
import type { LockedCronJob } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { conditionOf } from "../../../tools/lab/lab.ts";
import { until } from "../../../tools/until.ts";
import { watchRuns } from "./runs.ts";
import { type Site, type Sites } from "./sites.ts";
import { brokenIn, overlapsIn, PERIOD_MS } from "./verdict.ts";

const bothOf = ({ site }: Sites): [Site, Site] => [site("eu-1"), site("us-1")];

const read = ({ client }: Site, { metadata }: LockedCronJob): Promise<LockedCronJob> =>
  client.get(resources.lockedCronJobs, metadata);

const removeAll = (sites: readonly Site[], namespace: string) =>
  Promise.all(sites.map((site) => site.kubectl(`delete lcj --all -n ${namespace}`)));

export async function deletedInHolder(sites: Sites): Promise<string[]> {
  const [eu, us] = bothOf(sites);
  await using runs = await watchRuns([eu, us], "deleted");
  const [report, clock] = [runs.manifest("report"), runs.manifest("clock")];
  // A pod that has a node stays after its deletion, until it has ended.
  Object.assign(report.spec.jobTemplate!.spec.template.spec, { nodeName: "played" });
  runs.hold("report");
  await eu.apply({ apiVersion: "v1", kind: "Node", metadata: { name: "played" } }, report);
  await us.apply(clock);
  const first = await runs.held("report");
  await us.apply(runs.manifest("report"));

  await eu.kubectl("delete lcj report -n deleted");
  const ending = "get pods -n deleted -o jsonpath={..deletionTimestamp}";
  await until("the garbage collector has deleted the pod", () => eu.kubectl(ending));
  // This one has the same order of clusters. So us-1 had its time for a run.
  await runs.next("clock", "us-1", Date.now() + PERIOD_MS);
  expect((await read(us, report)).status?.fleet?.turn).toBe("eu-1");
  expect(runs.of("report")).toEqual([first]);

  runs.release("report");
  await runs.next("report", "us-1");
  await eu.kubectl("delete pods --all -n deleted --force");
  await until("nothing is left in eu-1", async () => {
    return (await eu.kubectl("get ledgers,jobs,pods -n deleted -o name")) === "";
  });
  await removeAll([us], "deleted");
  return brokenIn(runs.of("report"));
}

export async function podQuota(sites: Sites): Promise<string[]> {
  const [eu, us] = bothOf(sites);
  await using runs = await watchRuns([eu, us], "full");
  await eu.kubectl("create quota no-pods -n full --hard=pods=0");
  await until("the quota counts", () => eu.kubectl("get quota -n full -o jsonpath={..used}"));

  async function begins(manifest: LockedCronJob): Promise<void> {
    await eu.apply(manifest);
    await until("eu-1 has a Job", () => runs.jobs(manifest.metadata.name)[0]);
    await us.apply(manifest);
    await until("eu-1 knows that us-1 may run it", async () =>
      (await read(eu, manifest)).status?.fleet?.active?.includes("us-1"),
    );
  }

  async function moves(manifest: LockedCronJob, deadline: number): Promise<void> {
    const { name } = manifest.metadata;
    const { tick } = runs.jobs(name)[0]!;
    await runs.next(name, "us-1", tick + PERIOD_MS);
    expect(runs.of(name)[0]).toMatchObject({ cluster: "us-1", tick });
    const { object } = await until("the Job in eu-1 is deleted", () => {
      const [first] = runs.jobs(name);
      return first?.isGone === true && first;
    });
    expect(object.spec?.["activeDeadlineSeconds"]).toBe(deadline);
    const failed = { type: "Failed", status: "True", reason: "DeadlineExceeded" };
    expect(object.status?.conditions).toContainEqual(expect.objectContaining(failed));
    expect((await read(us, manifest)).status?.lastFailureTime).toBeUndefined();
    await Promise.all([eu, us].map((site) => site.kubectl(`delete lcj ${name} -n full`)));
  }

  const patient = runs.manifest("patient");
  const hasty = runs.manifest("hasty", { job: { activeDeadlineSeconds: 5 } });
  // A deadline counts from when the Job controller sees the Job. It must not pass before the run has a cluster to move to.
  eu.cluster.controllerManager.pause();
  try {
    await Promise.all([patient, hasty].map(begins));
  } finally {
    eu.cluster.controllerManager.resume();
  }
  await Promise.all([moves(patient, 1), moves(hasty, 5)]);
  return ["patient", "hasty"].flatMap((name) => brokenIn(runs.of(name)));
}

export async function sharedMutex(sites: Sites): Promise<string[]> {
  const [eu, us] = bothOf(sites);
  await using runs = await watchRuns([eu, us], "mutex");
  const withMutex = (name: string, cluster: string): LockedCronJob =>
    runs.manifest(name, { lock: { mutexes: ["db"] }, fleet: { prefer: [cluster] } });
  const [backup, vacuum] = [withMutex("backup", "eu-1"), withMutex("vacuum", "us-1")];
  runs.hold("backup");
  await eu.apply(backup);
  const first = await runs.held("backup");
  await us.apply(vacuum);
  const busy = await until("vacuum waits, or runs", async () => {
    const condition = conditionOf(await read(us, vacuum), "MutexesAvailable");
    return condition?.status === "False" ? condition.message : runs.of("vacuum")[0]?.name;
  });
  expect(busy).toContain("is held by mutex/backup in cluster eu-1");

  await eu.apply({ ...backup, spec: { ...backup.spec, suspend: true } });
  runs.release("backup");
  const second = await runs.next("vacuum", "us-1", 0);
  expect(second.token).toBeGreaterThan(first.token);
  await removeAll([eu, us], "mutex");
  return overlapsIn([...runs.of("backup"), ...runs.of("vacuum")]);
}
