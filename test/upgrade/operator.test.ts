/** A real replica, and the command line, in a cluster that release 75173a8 has left. */
import { readFileSync } from "node:fs";
import { expect, inject, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { conditionOf } from "../../src/domain/condition-of.ts";
import { undefinedIfGone } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { isAllowed } from "../../src/kube/rights.ts";
import { call } from "../cli/call.ts";
import { openCluster } from "../cluster/cluster.ts";
import { clientOf, lockedCronJobs, manifest, objectOf, RBAC } from "../crd/fixture.ts";
import { useCrd } from "../crd/suite.ts";
import type { Rule } from "../e2e/audit.ts";
import { startReplica } from "../harness/replica.ts";
import { until } from "../until.ts";
import { CLUSTER_ID, paddingFor, restore } from "./stored.ts";

const admin = useCrd();
const ROLES = parseAllDocuments(readFileSync(RBAC, "utf8"))
  .map((document) => document.toJS())
  .filter(({ metadata, rules }) => rules && metadata.name === "lockedcron-operator");

async function oldCluster(names: string[]) {
  const { namespace, system, leases } = await restore(admin(), names);
  const cluster = await openCluster(inject("cluster").name);
  const user = await cluster.userKubeconfig({ user: system });
  const apiVersion = "rbac.authorization.k8s.io/v1";
  return {
    namespace,
    leases,
    kubeconfig: cluster.kubeconfigPath,
    kubectl: (...args: string[]) => cluster.kubectl([...args, "--namespace", namespace]),
    /** The rights of deploy/rbac.yaml, with or without those for the migration. */
    async grant(mayMigrate: boolean) {
      const items = ROLES.flatMap(({ kind, rules: all }) => {
        const metadata = { name: "operator", namespace: kind === "Role" ? system : namespace };
        const rules = all.filter(
          (rule: Rule) => mayMigrate || kind === "Role" || !rule.resources.includes("leases"),
        );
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
  await admin().create(resources.ledgers, { metadata: { namespace, name: "job" }, spec } as never);
  await using _replica = await site.start();
  const job = await until("it runs", () => site.jobOf("job"));
  expect(job.metadata.annotations?.["lockedcron.io/token"]).toBe("5");
  expect((await site.ledgerOf("job"))?.metadata.annotations).toEqual({
    "lockedcron.io/original": "{oops",
  });
  const event = await until("an event tells of it", async () => {
    const fieldSelector = "reason=LedgerUnreadable";
    return (await admin().list(resources.events, { namespace, fieldSelector })).items[0];
  });
  expect(event.message).toMatch(/spec.contents.*lockedcron.io\/original/);
});

test("a job whose Lease cannot be moved is not Ready, and a quota of Leases stops no new job", async () => {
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
  const ready = async () =>
    conditionOf(
      await admin().get(resources.lockedCronJobs, { namespace, name: "schedules" }),
      "Ready",
    );
  expect(await until("it is not Ready", ready, (now) => now?.status === "False")).toMatchObject({
    reason: "MigrationFailed",
    message: expect.stringContaining("Too long"),
  });

  await site.addJob("new");
  await until("the new job runs", () => site.jobOf("new"));
  await replica.line("warns of a rollback", ({ event }) => event === "NoRollbackGuard");
  await pad(null);
  await until("it is Ready", ready, (now) => now?.status === "True");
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
