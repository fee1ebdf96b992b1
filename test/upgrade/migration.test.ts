/** The migration on a real API server, with the Leases that release 75173a8 has written. `make e2e-upgrade` has its replicas, too. */
import { expect, onTestFinished, test } from "vitest";
import type { Lease } from "../../src/api/types.ts";
import { namespaces, undefinedIfGone, type KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { migrate } from "../../src/upgrade/index.ts";
import { useCrd } from "../crd/suite.ts";
import { until } from "../../tools/until.ts";
import { addOldReplicas, CLUSTER_ID, ledgerText, paddingFor, restore } from "./stored.ts";

const admin = useCrd();
const LEDGER = "lockedcron.io/ledger";
const { ledgers, mutexes, leases } = resources;

async function oldCluster(names?: string[], options?: { withStatus: boolean }) {
  const site = await restore(admin(), names, options);
  const { namespace, system } = site;
  const said: string[] = [];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const lease = (name: string) => admin().get(leases, { namespace, name });
  const record = (name: string, type = ledgers) =>
    undefinedIfGone(admin().get(type, { namespace, name }));
  return {
    ...site,
    said,
    lease,
    record,
    ledger: async (name: string) => JSON.parse((await record(name))!.spec.contents!),
    async edit(name: string, change: (lease: Lease) => void) {
      const object = await lease(name);
      change(object);
      return admin().update(leases, object);
    },
    migrate: (client = admin()) =>
      migrate({
        client,
        namespace: system,
        watchNamespaces: [namespace],
        sharedMutexNamespaces: [],
        lockPrefix: `lockedcron:${CLUSTER_ID}`,
        signal: stop.signal,
        onUnreadable: ({ name }, fault) => said.push(`${name}: ${fault}`),
        onNoTombstone: ({ name }) => said.push(`${name} has no Lease`),
        onFailed: ({ name }) => said.push(`${name} failed`),
      }),
  };
}

const changed = (more: object) => (lease: Lease) => {
  const text = JSON.stringify({ ...JSON.parse(ledgerText(lease)!), ...more });
  lease.metadata.annotations![LEDGER] = text;
};

/** Calls `before` ahead of each write. */
const watched = (before: (plural: string, name?: string) => unknown): KubeClient => ({
  ...admin(),
  async create(type, object) {
    await before(type.plural, object.metadata.name);
    return admin().create(type, object);
  },
  async update(type, object) {
    await before(type.plural, object.metadata.name);
    return admin().update(type, object);
  },
});

/** The old release reads ledgers up to version 2, and frees only a holder of the form namespace/name/run. */
const stopsOldReplicas = (lease: Lease) =>
  lease.metadata.name.includes(".mutex.")
    ? lease.spec?.holderIdentity?.includes("/") === false
    : JSON.parse(ledgerText(lease)!).version > 2;

async function expectWhole(site: Awaited<ReturnType<typeof oldCluster>>) {
  for (const old of site.leases) {
    const text = ledgerText(old);
    const name = old.metadata.name.replace(/^lockedcron(-|\.mutex\.)/, "");
    const { metadata, spec } = (await site.record(name, text === undefined ? mutexes : ledgers))!;
    expect(JSON.parse(spec.contents ?? "0")).toEqual(JSON.parse(text ?? "0"));
    expect([spec.holder, spec.token]).toEqual([
      old.spec?.holderIdentity,
      old.spec?.leaseTransitions,
    ]);
    expect(metadata.finalizers ?? []).toEqual(old.metadata.finalizers ?? []);
    expect(metadata.ownerReferences ?? []).toEqual(old.metadata.ownerReferences ?? []);
    const lease = await site.lease(old.metadata.name);
    expect(stopsOldReplicas(lease)).toBe(true);
    expect(lease.metadata.finalizers).toBeUndefined();
  }
}

test("three replicas at once copy each Lease whole, and the next one writes nothing", async () => {
  const site = await oldCluster();
  await addOldReplicas(admin(), site.system);
  expect(site.leases.length).toBeGreaterThan(10);
  await Promise.all([site.migrate(), site.migrate(), site.migrate()]);
  await expectWhole(site);
  await site.migrate(watched((plural) => site.said.push(`wrote ${plural}`)));
  expect(site.said).toEqual([]);
});

test("after a crash before any of its writes, the next replica completes it", async () => {
  let writes = 0;
  for (let isComplete = false; !isComplete; writes++) {
    const site = await oldCluster(["holder", "db"]);
    const crash = Promise.withResolvers<false>();
    let left = writes;
    const dying = watched(() => left-- > 0 || new Promise(() => crash.resolve(false)));
    isComplete = await Promise.race([site.migrate(dying).then(() => true), crash.promise]);
    if (await site.record("db", mutexes)) expect(await site.record("holder")).toBeDefined();
    if (await site.record("holder")) {
      expect(stopsOldReplicas(await site.lease("lockedcron-holder"))).toBe(true);
    }
    await site.migrate();
    await expectWhole(site);
  }
  expect(writes).toBeGreaterThan(6);
});

test("what an old replica writes just before the seal is in the copy", async () => {
  const site = await oldCluster(["holder"]);
  let claim: Promise<unknown> | undefined;
  await site.migrate(
    watched(
      (_, name) =>
        name === "lockedcron-holder" && (claim ??= site.edit(name, changed({ token: 9 }))),
    ),
  );
  expect(await site.ledger("holder")).toMatchObject({ token: 9 });
});

test("a Lease that cannot be moved holds back its ledger and the mutex of its run, and no other", async () => {
  const site = await oldCluster(["holder", "db", "kept"]);
  await site.edit(
    "lockedcron-holder",
    (lease) => (lease.metadata.annotations!.x = paddingFor(lease)),
  );
  const { client, moved } = await site.migrate();
  expect([moved, ...site.said.toSorted()]).toEqual([1, "db failed", "holder failed"]);
  const empty = (name: string) =>
    ({ metadata: { namespace: site.namespace, name }, spec: {} }) as never;
  await expect(client.create(ledgers, empty("holder"))).rejects.toThrow(/Too long/);
  await expect(client.create(mutexes, empty("db"))).rejects.toThrow(/lockedcron-holder/);
  const marker = await admin().get(leases, {
    namespace: site.system,
    name: "lockedcron.migration",
  });
  expect(marker.metadata.labels).toEqual({ "lockedcron.io/migration": "begun" });

  await site.edit("lockedcron-holder", (lease) => delete lease.metadata.annotations!.x);
  await expect(client.create(mutexes, empty("db"))).rejects.toThrow(/already exists/);
  await expect(client.create(ledgers, empty("holder"))).rejects.toThrow(/already exists/);
  await expectWhole(site);
  expect((await admin().get(leases, marker.metadata)).metadata.labels).toEqual({
    "lockedcron.io/migration": "done",
  });
});

test("a Lease that cannot be read keeps its text and its token, and is reported once", async () => {
  const site = await oldCluster(["holder", "db"]);
  await site.edit("lockedcron-holder", (lease) => (lease.metadata.annotations![LEDGER] = "{oops"));
  await site.edit(
    "lockedcron.mutex.db",
    (lease) => (lease.spec!.holderIdentity = "bank/pay/pay-1.abc#1"),
  );
  await site.migrate();
  await site.migrate();
  expect(site.said.toSorted()).toEqual([
    'db: holderIdentity is "bank/pay/pay-1.abc#1", a run that may not use this mutex',
    "holder: the ledger is not JSON",
  ]);
  expect((await site.lease("lockedcron-holder")).metadata.annotations).toMatchObject({
    "lockedcron.io/original": "{oops",
  });
  expect((await site.record("holder"))?.spec).toEqual({ token: 1 });
  expect((await site.record("db", mutexes))?.spec.holder).toMatch(/^the unknown holder/);
});

test.each([
  { what: "an old status", withStatus: true, withReplica: false, isGuarded: true },
  { what: "an old replica", withStatus: false, withReplica: true, isGuarded: true },
  {
    what: "only Leases, which an editor can write",
    withStatus: false,
    withReplica: false,
    isGuarded: false,
  },
])("with $what, a new ledger gets a Lease against a rollback: $isGuarded", async (c) => {
  const site = await oldCluster(["holder"], c);
  if (c.withReplica) await addOldReplicas(admin(), site.system);
  await site.migrate();
  const { client } = await site.migrate();
  await client.create(ledgers, {
    metadata: { namespace: site.namespace, name: "new" },
    spec: {},
  } as never);
  const lease = await undefinedIfGone(site.lease("lockedcron-new"));
  expect(lease !== undefined && stopsOldReplicas(lease)).toBe(c.isGuarded);
});

test("after the migration, an editor's Lease changes no Ledger", async () => {
  const site = await oldCluster(["holder"]);
  await site.migrate();
  await site.edit("lockedcron-holder", (lease) => {
    const { labels, annotations } = structuredClone(site.leases[0]!.metadata);
    Object.assign(lease.metadata, { labels, annotations });
    changed({ lastTick: 4e12 })(lease);
  });
  expect(await site.migrate()).toMatchObject({ moved: 1 });
  await expectWhole(site);
});

test.each([
  { newer: "Ledger", by: 5_000 },
  { newer: "Lease", by: -5_000 },
])("where d0ec88d has run too and the $newer is newer, nothing goes back", async ({ by }) => {
  const site = await oldCluster(["active", "free"]);
  const old = JSON.parse(ledgerText(await site.lease("lockedcron-active"))!);
  const contents = JSON.stringify({ ...old, lastTick: old.lastTick + by, token: 50 });
  const object = (name: string, spec: object) =>
    ({ metadata: { namespace: site.namespace, name }, spec }) as never;
  await admin().create(ledgers, object("active", { contents, token: 50 }));
  await admin().create(mutexes, object("free", { token: 7 + Math.sign(by) }));
  await site.migrate();
  expect(await site.ledger("active")).toMatchObject({
    lastTick: old.lastTick + Math.max(0, by),
    token: 50,
  });
  expect((await site.record("free", mutexes))?.spec).toEqual({ token: by > 0 ? 8 : 7 });
});

test("a namespace that waits for the finalizer of a Lease goes", async () => {
  const site = await oldCluster(["db"]);
  const key = { name: site.namespace };
  await admin().delete(namespaces, key);
  await until(
    "the Lease is being deleted",
    async () => (await site.lease("lockedcron.mutex.db")).metadata.deletionTimestamp,
  );
  await site.migrate();
  expect(site.said).toEqual([]);
  await until("it is gone", async () => !(await undefinedIfGone(admin().get(namespaces, key))));
});
