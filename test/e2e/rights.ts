/** The rights that the chart gives the operator, one by one; and a world in which every one of them is needed. */
import {
  HOLD_ANNOTATION,
  LAUNCH_FINALIZER,
  NAME_LABEL,
  RUN_ID_ANNOTATION,
} from "../../src/api/names.ts";
import type { LockedCronJob } from "../../src/api/types.ts";
import { resources } from "../../src/kube/kinds.ts";
import { leaseFor } from "../../src/controller/membership/lease.ts";
import { specText } from "../../src/domain/schedule/index.ts";
import { serializeLedger } from "../../src/domain/formats/ledger-json.ts";
import { newLedger } from "../../src/domain/formats/ledger.ts";
import type { Run } from "../../src/domain/formats/run.ts";
import type { KubeClient } from "../../src/kube/index.ts";
import { until } from "../../tools/until.ts";
import type { Rule } from "./audit.ts";
import { WAITING } from "../../tools/lab/minutes.ts";

export interface Right {
  /** In the namespaces that it serves, in its own, or on objects of the cluster. */
  readonly where: "served" | "own" | "cluster";
  readonly group: string;
  readonly resource: string;
  readonly verb: string;
  readonly names: readonly string[];
}

export function rightsOf(where: Right["where"], rules: readonly Rule[]): Right[] {
  return rules.flatMap(({ apiGroups, resources: plurals, verbs, resourceNames: names = [] }) =>
    apiGroups.flatMap((group) =>
      plurals.flatMap((resource) => verbs.map((verb) => ({ where, group, resource, verb, names }))),
    ),
  );
}

export function rulesFrom(rights: readonly Right[]): Rule[] {
  return rights.map(({ group, resource, verb, names }) => ({
    apiGroups: [group],
    resources: [resource],
    verbs: [verb],
    ...(names.length === 0 ? {} : { resourceNames: names }),
  }));
}

export const nameOf = ({ where, group, resource, verb }: Right): string =>
  `${where}: ${verb} ${group}/${resource}`;

const GHOST = {
  process: "ghost/1",
  podName: "ghost-pod",
  leaseSeconds: 1,
  watchNamespaces: [],
};

/** Its Jobs fail a second after they were created: no node is needed for them to end. */
function lockedCronJob(name: string, namespace: string, schedule: string): LockedCronJob {
  return {
    apiVersion: resources.lockedCronJobs.apiVersion,
    kind: resources.lockedCronJobs.kind,
    metadata: { name, namespace },
    spec: {
      schedule,
      concurrencyPolicy: "Allow",
      failedJobsHistoryLimit: 0,
      lock: { mutexes: ["shared"] },
      jobTemplate: {
        spec: {
          activeDeadlineSeconds: 1,
          template: {
            spec: {
              restartPolicy: "Never",
              priorityClassName: "system-cluster-critical",
              containers: [{ name: "run", image: "busybox:1.36" }],
            },
          },
        },
      },
    },
  } as unknown as LockedCronJob;
}

/**
 * Three LockedCronJobs. One is new, and one has ticks. The third has a claim by a replica that is gone, for a Job whose name somebody else
 * has taken: the claim is looked into, taken over, refused, and told of again and again. It also has a run that has failed.
 */
export async function makeWorld(
  client: KubeClient,
  { served, own }: { readonly served: string; readonly own: string },
): Promise<void> {
  await client.create(resources.lockedCronJobs, lockedCronJob("new", served, WAITING));
  await makeTakeover(client, served);
  // What a deleted namesake has left.
  const metadata = { name: "busy", namespace: served };
  await client.create(resources.ledgers, { metadata, spec: { token: 1 } } as never);
  await client.create(resources.histories, { metadata, spec: { runs: "", days: "" } } as never);
  await client.create(resources.lockedCronJobs, lockedCronJob("busy", served, "@every 5s"));
  const haunted = await client.create(
    resources.lockedCronJobs,
    lockedCronJob("haunted", served, WAITING),
  );
  const tick = Date.parse("2026-01-01T00:00:00Z");
  const run: Run = {
    tick,
    runId: `${haunted.metadata.uid}.${tick}`,
    jobName: "haunted-1",
    token: 1,
    lockKey: "lockedcron:haunted",
    lockValue: "of-a-ghost",
    attempts: [{ n: 1, by: GHOST.process, settled: false }],
    why: "Due",
  };
  const failed = { ...run, runId: "failed", jobName: "haunted-2" };
  await makeFailedJob(client, served, failed);
  const { uid } = haunted.metadata;
  const ledger = newLedger({ owner: uid, schedule: specText(haunted.spec), anchor: tick - 1 });
  const runs = [run, failed];
  const contents = serializeLedger({ ...ledger, lastTick: Date.now(), token: 1, runs });
  await client.create(resources.ledgers, {
    apiVersion: resources.ledgers.apiVersion,
    kind: resources.ledgers.kind,
    metadata: { name: "haunted", namespace: served, finalizers: [LAUNCH_FINALIZER] },
    spec: { token: 1, contents },
  } as never);
  await client.create(resources.leases, leaseFor(GHOST, own, Date.now() - 60_000, undefined));
  await makeJob(client, { name: run.jobName, namespace: served }, { suspend: true });
}

/** A reference, and the Takeover of a LockedCronJob that is gone. */
async function makeTakeover(client: KubeClient, namespace: string): Promise<void> {
  const metadata = { name: "taken", namespace };
  const { jobTemplate } = lockedCronJob("taken", namespace, WAITING).spec;
  await client.create(resources.cronJobs, {
    metadata,
    spec: { schedule: "@every 5s", jobTemplate },
  } as never);
  await client.create(resources.takeovers, { metadata, spec: { holder: "gone" } } as never);
  const spec = { cronJobRef: { name: "taken", fallback: true } };
  await client.create(resources.lockedCronJobs, { metadata, spec } as never);
}

async function makeJob(client: KubeClient, metadata: object, spec: object): Promise<void> {
  await client.create(resources.jobs, {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: {
      ...spec,
      template: {
        spec: { restartPolicy: "Never", containers: [{ name: "x", image: "busybox:1.36" }] },
      },
    },
  } as never);
}

/** The Job of this run, whose pod has failed: the operator reads its log. */
async function makeFailedJob(
  client: KubeClient,
  namespace: string,
  { runId, jobName }: Run,
): Promise<void> {
  const labels = { [NAME_LABEL]: "haunted" };
  const annotations = { [RUN_ID_ANNOTATION]: runId };
  const metadata = { name: jobName, namespace, labels, annotations };
  await makeJob(client, metadata, { backoffLimit: 0 });
  const labelSelector = `batch.kubernetes.io/job-name=${jobName}`;
  const pod = await until("the Job has a pod", async () => {
    return (await client.list(resources.pods, { namespace, labelSelector })).items[0];
  });
  const container = { name: "x", image: "", imageID: "", ready: false, restartCount: 0 };
  const containerStatuses = [
    { ...container, state: { terminated: { exitCode: 1, reason: "Error" } } },
  ];
  const body = { status: { phase: "Failed", containerStatuses } };
  const key = { namespace, name: pod.metadata.name };
  await client.patch(resources.pods, key, { type: "merge", body }, { subresource: "status" });
}

/** What only an uninstallation looks for: a Job whose launch was not complete, a CronJob with a hold, and a mutex that is held. */
export async function makeHeld(client: KubeClient, namespace: string): Promise<void> {
  const held = { namespace, finalizers: [LAUNCH_FINALIZER] };
  const labels = { [NAME_LABEL]: "held" };
  const annotations = { [HOLD_ANNOTATION]: JSON.stringify({ by: "held", uid: "gone" }) };
  const { jobTemplate } = lockedCronJob("held", namespace, WAITING).spec;
  await client.create(resources.cronJobs, {
    metadata: { name: "held", namespace, annotations },
    spec: { schedule: WAITING, jobTemplate },
  } as never);
  await makeJob(client, { ...held, name: "held-1", labels }, { suspend: true });
  await client.create(resources.mutexes, {
    apiVersion: resources.mutexes.apiVersion,
    kind: resources.mutexes.kind,
    metadata: { ...held, name: "held" },
    spec: { token: 1 },
  } as never);
}
