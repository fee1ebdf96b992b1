/** Namespaces with an operator that has the rights of the chart, and a witness of every Job that was ever created in them. */
import { inject } from "vitest";
import {
  NAME_LABEL,
  RUN_ID_ANNOTATION,
  SCHEDULED_TIMESTAMP_ANNOTATION,
} from "../../src/api/names.ts";
import type { Job, LockedCronJob } from "../../src/api/types.ts";
import { conditionOf } from "../../src/domain/objects/conditions.ts";
import { createReflector, type KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { clientOf } from "../../tools/lab/lab.ts";
import { openHelm, render } from "../../tools/chart/helm.ts";
import { call } from "../../tools/lab/call.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { startReplica, type Replica, type ReplicaOptions } from "../../tools/lab/replica.ts";
import { until } from "../../tools/until.ts";
import { followAdvice } from "../cli/advice.ts";

export interface SeenJob {
  name: string;
  /** The kind and the name of what has started it. */
  by: string;
  owner: string;
  /** The kinds of its owners. */
  ownedBy: string[];
  /** NaN: it is no scheduled run. */
  time: number;
  image: string;
  created: number;
}

export type Site = Awaited<ReturnType<typeof openSite>>;

/** Its Jobs fail a second after they were created, and are deleted at once. So the name of a Job protects nothing. */
export const BRIEF = { activeDeadlineSeconds: 1, ttlSecondsAfterFinished: 0 };

export const templateOf = (image: string, job: object = BRIEF) => ({
  spec: {
    ...job,
    template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image }] } },
  },
});

/** Its Jobs stay active, because no node takes their pods. */
export const LASTING = { jobTemplate: templateOf("app:1", {}) };
/** Its Jobs succeed at once, and stay. */
export const SUCCEEDING = { jobTemplate: templateOf("app:1", { completions: 0 }) };
export { WAITING as NEVER } from "../../tools/lab/minutes.ts";

export const cronJob = (name: string, spec: object = {}) => ({
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: { name },
  spec: { schedule: "@every 5s", jobTemplate: templateOf("app:1"), ...spec },
});

export const locked = (name: string, spec: object) => ({
  apiVersion: "lockedcron.io/v1alpha1",
  kind: "LockedCronJob",
  metadata: { name },
  spec,
});

export const reference = (name: string, spec: object = {}, to = name) =>
  locked(name, { cronJobRef: { name: to }, ...spec });

/** @param values of the chart */
export async function openSite(namespace: string, values: object = {}) {
  const cluster = await openCluster(inject("cluster").name);
  const { kubeconfigPath: kubeconfig } = cluster;
  const client = clientOf(kubeconfig);
  const kubectl = (line: string, object?: object) =>
    cluster.kubectl([...line.split(" "), `--namespace=${namespace}`], {
      ...(object && { stdin: JSON.stringify(object) }),
    });
  await cluster.kubectl(["create", "namespace", namespace]);
  await install(namespace, values, (stdin) => cluster.kubectl(["apply", "-f", "-"], { stdin }));
  const user = `system:serviceaccount:${namespace}:${namespace}`;
  const { path } = await cluster.userKubeconfig({ user });
  const seen = new Map<string, SeenJob>();
  const note = (job: Job) => void seen.set(job.metadata.uid, seenOf(job));
  const witness = createReflector({ client, type: resources.jobs, namespace, changed: note });
  witness.start();
  await witness.synced();
  const replicas: Replica[] = [];
  const jobsOf = (name: string) => [...seen.values()].filter(({ owner }) => owner === name);

  return {
    namespace,
    kubeconfig,
    cluster,
    client,
    kubectl,
    ...readersOf(client, namespace),
    jobsOf,
    create: (...items: object[]) =>
      kubectl("create -f -", { apiVersion: "v1", kind: "List", items }),
    command: (...argv: string[]) =>
      call([...argv, "--kubeconfig", kubeconfig, "--namespace", namespace], "", Date.now),
    follow: (name: string, purpose: string) =>
      followAdvice(purpose, name, "--kubeconfig", kubeconfig, "-n", namespace),
    cronJob: (name: string) => client.get(resources.cronJobs, { namespace, name }),
    async replica(name: string, more: Partial<ReplicaOptions> = {}) {
      const flags = [`--watch-namespaces=${namespace}`, `--cluster-id=${namespace}`, ...PATIENT];
      if ("takeoverByLabel" in values) flags.push("--takeover-by-label=true");
      const options = { name, kubeconfig: path, redis: [], namespace, flags, ...more };
      const replica = await startReplica(options);
      replicas.push(replica);
      await replica.ready();
      return replica;
    },
    /** The first Job of a scheduled time after this moment. */
    next: (name: string, after = Date.now()) =>
      until(`${name} runs again`, () => jobsOf(name).find(({ time }) => time > after)),
    async close() {
      await Promise.all(replicas.map((replica) => replica.stop()));
      await kubectl("delete cronjobs --all");
      await witness[Symbol.asyncDispose]();
      await client[Symbol.asyncDispose]();
    },
  };
}

export function readersOf(client: KubeClient, namespace: string) {
  const get = (name: string) => client.get(resources.lockedCronJobs, { namespace, name });
  return {
    get,
    /** Waits until the condition has this reason. */
    async says(name: string, type: string, reason: string): Promise<string> {
      const isIt = (object: LockedCronJob) => conditionOf(object, type)?.reason === reason;
      const object = await until(`${name}: ${type} is ${reason}`, () => get(name), isIt);
      return conditionOf(object, type)?.message ?? "";
    },
  };
}

const PATIENT = ["--membership-lease-seconds=30", "--kube-timeout-ms=30000"];

async function install(name: string, values: object, apply: (text: string) => Promise<unknown>) {
  const all = { fullnameOverride: name, watchNamespaces: [name], clusterId: name, ...values };
  const { rbac = {} } = values as { rbac?: object };
  const more = [`--namespace=${name}`, "--no-hooks"];
  const text = await render(
    await openHelm(),
    { ...all, rbac: { aggregate: false, ...rbac } },
    more,
  );
  const isWanted = (document: string) => /templates\/(rbac|admissionpolicy)\.yaml/.test(document);
  await apply(text.split(/^---$/m).filter(isWanted).join("---"));
}

export function seenOf({ metadata, spec }: Job): SeenJob {
  const { kind = "", name = "" } = metadata.ownerReferences?.[0] ?? {};
  const { template } = spec as { template: { spec: { containers: { image: string }[] } } };
  return {
    name: metadata.name,
    by: metadata.annotations?.[RUN_ID_ANNOTATION] === undefined ? kind : "LockedCronJob",
    owner: metadata.labels?.[NAME_LABEL] ?? name,
    ownedBy: metadata.ownerReferences?.map((one) => one.kind) ?? [],
    time: Date.parse(metadata.annotations?.[SCHEDULED_TIMESTAMP_ANNOTATION] ?? ""),
    image: template.spec.containers[0]?.image ?? "",
    created: Date.parse(metadata.creationTimestamp),
  };
}

/** The scheduled times that have more than one Job. */
export const twice = (jobs: readonly SeenJob[]) =>
  jobs.filter((job, i) => jobs.findIndex(({ time }) => time === job.time) < i && job.time > 0);

/** What the API server says to a Job as the CronJob controller makes it; "" if it takes it. */
export function answerToController(
  { kubectl }: Pick<Site, "kubectl">,
  name: string,
): Promise<string> {
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name, uid: "1", controller: true };
  const annotations = { [SCHEDULED_TIMESTAMP_ANNOTATION]: "2026-01-01T00:00:00Z" };
  const metadata = { name: "probe", annotations, ownerReferences: [owner] };
  const job = { apiVersion: "batch/v1", kind: "Job", metadata, ...templateOf("app:1") };
  return kubectl("create --dry-run=server -f -", job).then(() => "", String);
}

/** What these times are if none is missing, and none comes twice. */
export const everyStep = (times: readonly number[], stepMs: number) =>
  times.map((_, i) => (times[0] ?? 0) + i * stepMs);
