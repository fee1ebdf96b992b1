/** Real processes of a release and of this tree, with real Redis and the default Lease. */
import { join } from "node:path";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { LEDGER_VERSION } from "../../src/domain/formats/ledger.ts";
import { conditionOf } from "../../src/domain/objects/conditions.ts";
import { resources } from "../../src/kube/kinds.ts";
import { startRedisNodes } from "../../tools/redis/server.ts";
import type { Replica } from "../../tools/lab/replica.ts";
import { until } from "../../tools/until.ts";
import { LAST_RELEASE, OLDER_FORMAT, sourceOf } from "../lock/stored/source.ts";
import { LASTING, locked, NEVER, openSite, SUCCEEDING } from "../takeover/site.ts";
import { faultsOf } from "../upgrade/verdict.ts";

const RELEASES = {
  "0.5.0": sourceOf(LAST_RELEASE),
  "0.4.0": sourceOf(OLDER_FORMAT),
  "0.3.0": sourceOf("f7d0af7b"),
};
afterAll(() => Object.values(RELEASES).forEach((source) => source[Symbol.dispose]()));

const STEP_MS = 5_000;
/** A Job that is gone cannot keep a second one of its name out. */
const OFTEN = {
  ...SUCCEEDING,
  schedule: "*/5 * * * * *",
  catchUp: { policy: "All" },
  successfulJobsHistoryLimit: 0,
};
const JOBS = {
  queue: { ...OFTEN, concurrencyPolicy: "Queue" },
  allow: { ...OFTEN, concurrencyPolicy: "Allow" },
};
const names = Object.keys(JOBS);

/** So many replicas of the release run two frequent jobs, and keep the lock of a run that does not end. */
async function openRollout(id: string, count: number, release: keyof typeof RELEASES) {
  const namespace = `rollout-${id}`;
  const redis = (await startRedisNodes(1))[0]!;
  onTestFinished(() => redis.stop());
  const site = await openSite(namespace);
  onTestFinished(() => site.close());
  const flags = [`--watch-namespaces=${namespace}`, `--cluster-id=${namespace}`];
  let started = 0;
  const start = (name: string, more = {}) =>
    site.replica(`${name}-${++started}`, { flags, redis: [redis.url], ...more });
  const addOld = () => start("old", { program: join(RELEASES[release].dir, "src/main.ts") });
  const old: Replica[] = [];
  while (old.length < count) old.push(await addOld());
  const long = locked("long", { ...LASTING, schedule: NEVER, lock: { leaseSeconds: 12 } });
  await site.create(long, ...Object.entries(JOBS).map(([name, spec]) => locked(name, spec)));
  await site.kubectl("annotate lcj long lockedcron.io/trigger=a");
  const { name } = await until("the long run", () => site.jobsOf("long")[0]);
  const { annotations } = (await site.client.get(resources.jobs, { namespace, name })).metadata;
  const starts = () => names.flatMap(site.jobsOf);
  const goOn = () => Promise.all(names.map((one) => site.next(one)));
  await goOn();

  return {
    site,
    old,
    addOld,
    addNew: () => start("new"),
    starts,
    goOn,
    async versions() {
      const { items } = await site.client.list(resources.ledgers, { namespace });
      return new Set(items.map(({ spec }) => JSON.parse(spec.contents!).version));
    },
    async faults() {
      await goOn();
      return faultsOf(starts(), { names, stepMs: STEP_MS, until: Date.now() });
    },
    /** Of the long run. A lock that has expired is taken again, which its replica counts. */
    async hasKeptLock(replicas: readonly Replica[]) {
      const value = String(await redis.command("GET", annotations!["lockedcron.io/lock-key"]!));
      const metrics = (await Promise.all(replicas.map((one) => one.metrics()))).join();
      const isRegained = /outcome="regained"\} [1-9]/.test(metrics);
      return value.includes(annotations!["lockedcron.io/lock-value"]!) && !isRegained;
    },
  };
}

type Rollout = Awaited<ReturnType<typeof openRollout>>;

const allRewritten = ({ versions }: Rollout) =>
  until("each ledger is rewritten", versions, (all) => all.size === 1 && all.has(LEDGER_VERSION));

/** As the Deployment of the chart does: one more, and then one less. The last old one stays. */
async function upToTheLast(r: Rollout): Promise<Replica[]> {
  const fresh: Replica[] = [];
  for (const old of r.old) {
    const replica = await r.addNew();
    fresh.push(replica);
    await replica.line("says that it waits", ({ event }) => event === "RolloutWaits");
    expect(await replica.readyz()).toMatch(/rollout.*older ledger format/);
    if (old !== r.old.at(-1)) await old.stop();
    await r.goOn();
  }
  expect(await r.versions()).not.toContain(LEDGER_VERSION);
  return fresh;
}

describe("from 0.5.0, which has the same ledger format", () => {
  it.each([
    { how: "stops", count: 3, end: (last: Replica) => last.stop() },
    { how: "is killed", count: 1, end: (last: Replica) => last.kill() },
  ])("the last of $count old replicas $how", async ({ count, end }) => {
    const r = await openRollout(`of-${count}`, count, "0.5.0");
    const fresh: Replica[] = [];
    for (const old of r.old) {
      fresh.push(await r.addNew());
      await r.goOn();
      await (old === r.old.at(-1) ? end(old) : old.stop());
    }
    expect(await r.faults()).toEqual([]);
    expect(await r.hasKeptLock(fresh)).toBe(true);
  });

  it("a new replica starts the runs of a frozen old one, which then wakes", async () => {
    const r = await openRollout("beside", 1, "0.5.0");
    const fresh = await r.addNew();
    r.old[0]!.pause();
    expect(await r.faults()).toEqual([]);
    r.old[0]!.resume();
    expect(await r.faults()).toEqual([]);
    await r.old[0]!.stop();
    expect(await r.faults()).toEqual([]);
    expect(await r.hasKeptLock([fresh])).toBe(true);
  });

  it("a finished upgrade is rolled back, and repeated", async () => {
    const r = await openRollout("undone", 1, "0.5.0");
    let last = r.old[0]!;
    for (const add of [r.addNew, r.addOld, r.addNew]) {
      const next = await add();
      await last.stop();
      last = next;
      expect(await r.faults()).toEqual([]);
      expect(await r.hasKeptLock([last])).toBe(true);
    }
  });
});

describe("from an older ledger format, for whose replicas the new ones wait", () => {
  it("the new replicas begin when the last old one has stopped", async () => {
    const r = await openRollout("waits", 2, "0.4.0");
    const fresh = await upToTheLast(r);
    await r.old.at(-1)!.stop();
    await allRewritten(r);
    expect(await r.faults()).toEqual([]);
    expect(await r.hasKeptLock(fresh)).toBe(true);
  });

  it("the last old replica is frozen, and wakes after the new one has written", async () => {
    const r = await openRollout("frozen", 1, "0.4.0");
    const fresh = await upToTheLast(r);
    r.old[0]!.pause();
    await allRewritten(r);
    r.old[0]!.resume();
    await r.site.says("long", "Ready", "LedgerUnreadable");
    expect(await r.faults()).toEqual([]);
    await r.old[0]!.stop();
    expect(await r.faults()).toEqual([]);
    expect(await r.hasKeptLock(fresh)).toBe(true);
    const reason = async () => conditionOf(await r.site.get("long"), "Ready")?.reason;
    await until("the status is corrected", reason, (now) => now !== "LedgerUnreadable");
  });

  it("a stuck rollout is undone", async () => {
    const r = await openRollout("stuck", 2, "0.4.0");
    for (const replica of await upToTheLast(r)) {
      if (r.old.length < 3) r.old.push(await r.addOld());
      await replica.stop();
    }
    expect(await r.faults()).toEqual([]);
    expect(await r.versions()).not.toContain(LEDGER_VERSION);
    expect(await r.hasKeptLock(r.old.slice(1))).toBe(true);
  });

  it("after a rollback the old release starts nothing and says why, and the next upgrade loses nothing", async () => {
    const r = await openRollout("back", 1, "0.4.0");
    const [fresh] = await upToTheLast(r);
    await r.old[0]!.stop();
    await allRewritten(r);
    const back = await r.addOld();
    await fresh!.stop();
    const stoppedAt = Date.now();
    for (const name of names)
      expect(await r.site.says(name, "Ready", "LedgerUnreadable")).toContain(
        "Upgrade this replica",
      );
    // It runs a job without a ledger, and so has passed over two times of the others.
    await r.site.create(locked("new", OFTEN));
    await r.site.next("new", stoppedAt + 2 * STEP_MS);
    expect(r.starts().filter(({ time }) => time > stoppedAt)).toEqual([]);

    // It does not wait for the old one.
    await r.addNew();
    await r.goOn();
    await back.stop();
    expect((await r.faults()).filter((fault) => !fault.endsWith("late"))).toEqual([]);
  });

  it("nothing runs twice if the replicas of 0.3.0 were not stopped, also if one is frozen", async () => {
    const r = await openRollout("forgotten", 2, "0.3.0");
    await upToTheLast(r);
    r.old[1]!.pause();
    await allRewritten(r);
    r.old[1]!.resume();
    await r.site.says("long", "Ready", "LedgerUnreadable");
    expect(await r.faults()).toEqual([]);
  });
});
