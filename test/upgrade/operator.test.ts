/** A real replica, and the command line, in a cluster that release 75173a8 has left. */
import { readFileSync } from "node:fs";
import { expect, inject, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { conditionOf, healthOf } from "../../src/domain/objects/conditions.ts";
import { undefinedIfGone } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { isAllowed } from "../../src/kube/auth/rights.ts";
import { call } from "../../tools/lab/call.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { clientOf, lockedCronJobs, manifest, objectOf, RBAC } from "../../tools/lab/fixture.ts";
import { useCrd } from "../crd/suite.ts";
import { startReplica } from "../../tools/lab/replica.ts";
import { until } from "../../tools/until.ts";
import { CLUSTER_ID, paddingFor, restore } from "./stored.ts";

const admin = useCrd();
const objectsIn = (file: string) =>
  parseAllDocuments(readFileSync(file, "utf8")).map((document) => document.toJS());
const ROLES = objectsIn(RBAC).filter(
  ({ metadata, rules }) => rules && metadata.name === "lockedcron-operator",
);
const [MIGRATION] = objectsIn(RBAC.replace(/rbac\.yaml$/, "lease-migration.yaml"));

async function oldCluster(names: string[]) {
  const { namespace, system, leases } = await restore(admin(), names);
  const cluster = await openCluster(inject("cluster").name);
  const user = await cluster.userKubeconfig({ user: system });
  const apiVersion = "rbac.authorization.k8s.io/v1";
  return {
    namespace,
    system,
    leases,
    kubeconfig: cluster.kubeconfigPath,
    kubectl: (...args: string[]) => cluster.kubectl([...args, "--namespace", namespace]),
    /** The rights of deploy/rbac.yaml, with or without those of deploy/lease-migration.yaml. */
    async grant(mayMigrate: boolean) {
      const items = ROLES.flatMap(({ kind, rules: all }) => {
        const metadata = { name: "operator", namespace: kind === "Role" ? system : namespace };
        const rules = mayMigrate && kind === "ClusterRole" ? [...all, ...MIGRATION.rules] : all;
        const binding = {
          roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "operator" },
          subjects: [{ kind: "User", name: system }],
        };
        return [
          { apiVersion, kind: "Role", metadata, rules },
          { apiVersion, kind: "RoleBinding", metadata, ...binding },
        ];
      });
      const stdin = JSON.stringify({ apiVersion: "v1", kind: "List", items });
      await cluster.kubectl(["apply", "--filename=-"], { stdin });
      await using client = clientOf(user.text);
      const right = { namespace, verb: "list", group: "coordination.k8s.io", resource: "leases" };
      await until(
        "the role is in force",
        async () => (await isAllowed(client, right)) === mayMigrate,
      );
    },
    start: () =>
      startReplica({
        name: "new",
        kubeconfig: user.path,
        redis: [],
        namespace: system,
        // It has no role in the second one.
        flags: [`--watch-namespaces=${namespace},deleted`, `--cluster-id=${CLUSTER_ID}`],
      }),
    async addJob(name: string, spec: object = {}) {
      const object = manifest((m) => {
        m.metadata = { name, annotations: { "lockedcron.io/trigger": "a" } };
        Object.assign(m.spec, { suspend: true }, spec);
      });
      await admin().create(lockedCronJobs, objectOf(lockedCronJobs, object, namespace));
    },
    async jobOf(name: string) {
      const labelSelector = `lockedcron.io/name=${name}`;
      return (await admin().list(resources.jobs, { namespace, labelSelector })).items[0];
    },
    ledgerOf: (name: string) =>
      undefinedIfGone(admin().get(resources.ledgers, { namespace, name })),
  };
}

test("a replica waits for its rights, then keeps held mutexes and tokens, and goes on when the rights end", async () => {
  const site = await oldCluster(["holder", "db", "free"]);
  const { namespace } = site;
  // Its run may last for a day since the recording.
  const holder = site.leases.find(({ metadata }) => metadata.name === "lockedcron-holder");
  const endless = JSON.stringify(holder).replace(/,\\"atMostSeconds\\":\d+/, "");
  await admin().update(resources.leases, JSON.parse(endless));
  await site.grant(false);
  await using replica = await site.start();
  await replica.line("names the way out", ({ reason }) => /rbac.leaseMigration/.test(reason ?? ""));
  expect(await replica.readyz()).toMatch(/\[-\]rbac.*Leases/);
  expect(await site.ledgerOf("holder")).toBeUndefined();

  await site.grant(true);
  await replica.ready();
  await site.addJob("waits", { lock: { mutexes: ["db", "free"] } });
  await until("it waits for the old run", async () =>
    /"on":.*holder-/.test((await site.ledgerOf("waits"))?.spec.contents ?? ""),
  );
  expect(await site.jobOf("waits")).toBeUndefined();
  const { name } = (await site.jobOf("holder"))!.metadata;
  await admin().delete(resources.jobs, { namespace, name }, { propagationPolicy: "Background" });
  const job = await until("it starts", () => site.jobOf("waits"));
  expect(Number(job.metadata.annotations?.["lockedcron.io/token"])).toBeGreaterThan(7);

  await site.grant(false);
  await site.addJob("after");
  await until("a new job runs", () => site.jobOf("after"));
  await replica.stop();
  await using next = await site.start();
  await next.ready();
});

test("a job that waits for a mutex with an unreadable holder is Degraded, and says what to do", async () => {
  const site = await oldCluster(["free"]);
  const { namespace } = site;
  const lease = site.leases[0]!;
  await admin().update(resources.leases, {
    ...lease,
    spec: { ...lease.spec, holderIdentity: "x" },
  });
  await site.grant(true);
  await site.addJob("waits", { lock: { mutexes: ["free"] } });
  await using _replica = await site.start();
  const key = { namespace, name: "waits" };
  const job = await until(
    "it waits",
    () => admin().get(resources.lockedCronJobs, key),
    (now) => conditionOf(now, "MutexesAvailable")?.status === "False",
  );
  expect(healthOf(job)).toMatchObject({
    status: "False",
    reason: "MutexHolderUnknown",
    message: expect.stringContaining(`remove spec.holder from Mutex ${namespace}/free`),
  });
  expect(await site.jobOf("waits")).toBeUndefined();

  await site.kubectl("patch", "mutex", "free", "--type=merge", '--patch={"spec":{"holder":null}}');
  await until("it starts", () => site.jobOf("waits"));
});

test("with the roles of d0ec88d a replica works, and keeps the text of a Ledger that it cannot read", async () => {
  const site = await oldCluster(["failed"]);
  const { namespace } = site;
  // It has a Ledger, and its status is still that of the old release.
  await admin().create(resources.ledgers, {
    metadata: { namespace, name: "failed" },
    spec: {},
  } as never);
  await site.grant(false);
  await site.addJob("job");
  const spec = { token: 4, contents: "{oops" };
  // In two writes, as the operator makes it. Else it would count as restored.
  const empty = { metadata: { namespace, name: "job" }, spec: {} };
  await admin().update(resources.ledgers, {
    ...(await admin().create(resources.ledgers, empty as never)),
    spec,
  });
  await using _replica = await site.start();
  const job = await until("it runs", () => site.jobOf("job"));
  expect(Number(job.metadata.annotations?.["lockedcron.io/token"])).toBeGreaterThan(4);
  expect((await site.ledgerOf("job"))?.metadata.annotations).toEqual({
    "lockedcron.io/original": "{oops",
  });
  const event = await until("an event tells of it", async () => {
    const fieldSelector = "reason=LedgerUnreadable";
    return (await admin().list(resources.events, { namespace, fieldSelector })).items[0];
  });
  expect(event.message).toMatch(/spec.contents.*lockedcron.io\/original/);
});

test("an event tells of a Lease that cannot be moved, its job goes on later, and a quota of Leases stops no new job", async () => {
  const site = await oldCluster(["schedules", "failed"]);
  const { namespace } = site;
  const key = { namespace, name: "lockedcron-schedules" };
  const pad = (x: string | null) =>
    admin().patch(resources.leases, key, {
      type: "merge",
      body: { metadata: { annotations: { x } } },
    });
  await pad(paddingFor(await admin().get(resources.leases, key)));
  await site.kubectl("create", "quota", "leases", "--hard=count/leases.coordination.k8s.io=2");
  const probe = { metadata: { namespace, name: "probe" } } as never;
  await until("the quota is in force", () =>
    admin()
      .create(resources.leases, probe, { dryRun: true })
      .then(() => false, Boolean),
  );
  await site.grant(true);
  await using replica = await site.start();
  const event = await until("an event tells of it", async () => {
    const fieldSelector = "reason=MigrationFailed";
    return (await admin().list(resources.events, { namespace, fieldSelector })).items[0];
  });
  expect(event).toMatchObject({
    involvedObject: { name: "schedules" },
    message: expect.stringContaining("Too long"),
  });
  expect(await site.ledgerOf("schedules")).toBeUndefined();

  await site.addJob("new");
  await until("the new job runs", () => site.jobOf("new"));
  await replica.line("warns of a rollback", ({ event }) => event === "NoRollbackGuard");
  await pad(null);
  await until("its Lease is moved", () => site.ledgerOf("schedules"));
});

test("release-finalizers frees Leases, and needs no --operator-namespace", async () => {
  const { namespace, kubeconfig } = await oldCluster(["in-doubt", "db", "free"]);
  // Replicas of other tests run in this cluster.
  const flags = [`--namespace=${namespace}`, `--kubeconfig=${kubeconfig}`, "--force"];
  const { code, out } = await call(["release-finalizers", ...flags], "", Date.now);
  expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/, 2 Leases\n$/) });
  const { items } = await admin().list(resources.leases, { namespace });
  expect(items.map(({ metadata }) => metadata.finalizers)).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

test("in a shared namespace, release-finalizers frees only the mutexes that runs of its namespaces hold", async () => {
  const { namespace, kubeconfig, leases, kubectl } = await oldCluster(["in-doubt", "db"]);
  const db = leases.find(({ metadata }) => metadata.name === "lockedcron.mutex.db")!;
  const holderIn = (its: string) => db.spec!.holderIdentity!.replace(namespace, its);
  const ours = `${namespace}-system`;
  await admin().update(resources.leases, { ...db, spec: { holderIdentity: holderIn(ours) } });
  for (const [name, its] of Object.entries({ ours, theirs: "other" })) {
    const metadata = { namespace, name, finalizers: ["lockedcron.io/launch"] };
    await admin().create(resources.mutexes, { metadata, spec: { holder: holderIn(its) } } as never);
  }
  const flags = [`--namespace=${ours}`, `--shared-mutex-namespaces=${namespace}`, "--force"];
  const command = ["release-finalizers", ...flags, `--kubeconfig=${kubeconfig}`];
  expect(await call(command, "", Date.now)).toMatchObject({ code: 0 });
  const held = "--output=jsonpath={.items[?(@.metadata.finalizers)].metadata.name}";
  expect(await kubectl("get", "mutexes,leases", held)).toBe("theirs lockedcron-in-doubt");
});
