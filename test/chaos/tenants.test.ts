/**
 * Hostile tenants: people who have a built-in role in one namespace, and try to stop, start or see runs of another one.
 * SECURITY.md names the threats.
 */
import { beforeAll, describe, expect, inject, it } from "vitest";
import {
  API_VERSION,
  KIND,
  LAUNCH_FINALIZER,
  LOCK_KEY_ANNOTATION,
  LOCK_TERMS_ANNOTATION,
  LOCK_VALUE_ANNOTATION,
  NAME_LABEL,
  RUN_ID_ANNOTATION,
  runIdOf,
  TICK_ANNOTATION,
  TOKEN_ANNOTATION,
} from "../../src/api/names.ts";
import type { Job, LockedCronJob } from "../../src/api/types.ts";
import { resources } from "../../src/kube/kinds.ts";
import { leaseFor } from "../../src/controller/membership/lease.ts";
import { runLockKey } from "../../src/domain/ledger/lock-terms.ts";
import { hasReason, type KubeClient } from "../../src/kube/index.ts";
import {
  openCluster,
  startCluster,
  type ControlPlaneCluster,
} from "../../tools/cluster/cluster.ts";
import { installCrd, RBAC } from "../../tools/lab/fixture.ts";
import { heapFlags, LIMIT_MB, memoryMb } from "../../tools/lab/limits.ts";
import { itInAll } from "../harness/long.ts";
import { until } from "../../tools/until.ts";
import {
  clientOf,
  lockPrefix,
  manifest,
  NEVER,
  NEVER_FINISHES,
  openWorld,
  useWorld,
} from "./world.ts";
import { createHugeObjects } from "../../tools/lab/huge.ts";

const world = useWorld();
const ROLES = ["view", "edit", "admin"];
type RawRequest = Parameters<KubeClient["raw"]>[0];

const GROUP = `/apis/${API_VERSION}`;

let cluster: ControlPlaneCluster;

beforeAll(async () => {
  cluster = await openCluster(inject("cluster").name);
});

/** A person with this role in this namespace alone. */
async function tenant(role: string, namespace: string, on = cluster): Promise<KubeClient> {
  const user = `${role}-of-${namespace}`;
  const binding = [`--clusterrole=${role}`, `--user=${user}`, `--namespace=${namespace}`];
  await on.kubectl(["create", "rolebinding", role, ...binding]);
  const client = clientOf((await on.userKubeconfig({ user })).path);
  // A controller adds our rights to the built-in roles. The authorizer learns of the binding a moment later.
  await until(`${user} has the role`, () =>
    isAllowed(client.list(resources.mutexes, { namespace })),
  );
  return client;
}

async function isAllowed(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (hasReason(error, "Forbidden")) return false;
    throw error;
  }
}

/** What only the operator may do in the tenant's own namespace, and what the tenant may not do elsewhere. */
function forbiddenTo({ own, other, system }: Record<"own" | "other" | "system", string>) {
  const leases = `/apis/coordination.k8s.io/v1/namespaces/${system}/leases`;
  const within = (namespace: string, rest: string) => `${GROUP}/namespaces/${namespace}/${rest}`;
  const writes = (path: string): RawRequest[] => [
    { method: "POST", path, body: {} },
    { method: "PUT", path: `${path}/x`, body: {} },
    { method: "PATCH", path: `${path}/x`, body: {} },
    { method: "DELETE", path: `${path}/x` },
    { method: "DELETE", path },
  ];
  return [
    ...["ledgers", "histories", "mutexes"].flatMap((plural) => writes(within(own, plural))),
    { method: "PATCH", path: within(own, "lockedcronjobs/x/status"), body: {} },
    ...["lockedcronjobs", "ledgers", "histories", "mutexes"].flatMap((plural) => [
      { method: "GET", path: within(other, plural) },
      ...writes(within(other, plural)),
    ]),
    ...writes(leases),
  ] as RawRequest[];
}

describe("the built-in role", () => {
  it.each(ROLES)("%s cannot write what the operator believes", async (role) => {
    const [{ namespace: own }, { namespace: other }] = [await world().lab(), await world().lab()];
    await using person = await tenant(role, own);
    const requests = forbiddenTo({ own, other, system: "lockedcron-system" });
    const allowed = await Promise.all(requests.map((request) => isAllowed(person.raw(request))));
    expect(requests.filter((_, i) => allowed[i])).toEqual([]);
  });
});

/** A Job as the operator makes it, for a run that holds the lock and a mutex of another LockedCronJob. */
function forgedJob({ metadata }: LockedCronJob, name: string, lockKey: string, mutex: string): Job {
  const { namespace, uid } = metadata;
  const { jobTemplate } = manifest(namespace, "x", { job: NEVER_FINISHES }).spec;
  const runId = runIdOf(name, uid);
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      name,
      namespace,
      labels: { [NAME_LABEL]: metadata.name },
      finalizers: [LAUNCH_FINALIZER],
      ownerReferences: [
        { apiVersion: API_VERSION, kind: KIND, name: metadata.name, uid, controller: true },
      ],
      annotations: {
        [RUN_ID_ANNOTATION]: runId,
        [TICK_ANNOTATION]: new Date().toISOString(),
        [TOKEN_ANNOTATION]: "7",
        [LOCK_KEY_ANNOTATION]: lockKey,
        [LOCK_VALUE_ANNOTATION]: `${runId}#1`,
        [LOCK_TERMS_ANNOTATION]: JSON.stringify({ mutexes: [mutex] }),
      },
    },
    spec: jobTemplate!.spec,
  } as unknown as Job;
}

it("an editor who forges Jobs and a Lease does not hold up the runs of another namespace", async () => {
  await using victim = await world().lab();
  await using evil = await world().lab(victim.system);
  await using editor = await tenant("edit", evil.namespace);
  const watch = [victim.namespace, evil.namespace];

  // No replica is there yet, so the ledger will be made from what the editor leaves.
  const far = manifest(evil.namespace, "forged", { schedule: NEVER });
  const owner = await editor.create(resources.lockedCronJobs, far);
  // The editor sees the prefix in the annotations of any Job of the operator.
  const lockKey = runLockKey(await lockPrefix(world().client), victim.key("billing"));
  const forged = forgedJob(owner, "forged-1", lockKey, victim.key("db"));
  await editor.create(resources.jobs, forged);
  const ghost = { process: "ghost/1", podName: undefined, leaseSeconds: 3_600 };
  const lease = leaseFor(
    { ...ghost, watchNamespaces: watch },
    evil.namespace,
    Date.now(),
    undefined,
  );
  await editor.create(resources.leases, lease);

  await victim.replica("a", { watch });
  const ledger = await evil.seen.until("the ledger is made", () => evil.seen.ledger("forged"));
  expect(ledger.runs.map((run) => [run.jobName, run.lockKey, run.lock])).toEqual([
    ["forged-1", "", undefined],
  ]);
  await victim.create("billing", { lock: { mutexes: ["db"] } });
  await victim.more("billing", 3);
  expect(await victim.violationsAtEnd()).toEqual([]);
});

function withVariable(namespace: string, name: string, value: string): LockedCronJob {
  const object = manifest(namespace, name);
  const [container] = object.spec.jobTemplate!.spec.template.spec.containers;
  container!.env = [{ name: "DATA", value }];
  return object;
}

it("a template that is too large to keep reaches each Job whole", async () => {
  await using lab = await world().lab();
  await lab.replica("a");
  const value = "x".repeat(100_000);
  await world().client.create(
    resources.lockedCronJobs,
    withVariable(lab.namespace, "large", value),
  );
  const job = await until("it has a Job", async () =>
    (await world().client.list(resources.jobs, { namespace: lab.namespace })).items.at(0),
  );
  expect(JSON.stringify(job.spec)).toContain(`"${value}"`);
  expect(await lab.violationsAtEnd()).toEqual([]);
});

itInAll(
  "300 objects of each kind, as large as an editor can make them, do not stop a replica",
  async () => {
    // In the shared cluster, these objects would slow down each later test that lists all namespaces.
    await using separate = await startCluster({ mode: "control-plane" });
    await installCrd(separate);
    await separate.kubectl(["apply", "--filename", RBAC]);
    await using crowded = await openWorld(separate);
    await using victim = await crowded.lab();
    await using evil = await crowded.lab(victim.system);
    await using editor = await tenant("edit", evil.namespace, separate);
    const { namespace } = evil;
    const names: string[] = [];
    for (let n = 0; n < 300; n++) names.push(...(await createHugeObjects(editor, namespace, n)));
    const env = { NODE_OPTIONS: heapFlags() };
    const replica = await victim.replica("a", { watch: [victim.namespace, namespace], env });
    await victim.create("billing");
    // Each step has its own patience, because the time for all of them depends on the machine.
    const ledgers = async () => (await editor.list(resources.ledgers, { namespace })).items.length;
    for (let made = 0; made < names.length;) {
      const before = made;
      made = await until("more ledgers are made", ledgers, (count) => count > before);
      await victim.more("billing", 1);
    }
    for (const name of names.toSorted()) {
      await until(`${name} has a status`, async () => {
        const { status } = await editor.get(resources.lockedCronJobs, { namespace, name });
        if ((status?.observedGeneration ?? 0) > 0) return true;
        await victim.more("billing", 5);
        return false;
      });
    }
    await victim.more("billing", 3);
    expect(memoryMb(replica.pid, "VmHWM")).toBeLessThan(LIMIT_MB);
  },
  1_800_000,
);
