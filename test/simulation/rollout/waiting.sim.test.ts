/** The wait of a replica for those of an older ledger format. Here they are only their Leases; releases.sim.test.ts has real ones. */
import { expect, it } from "vitest";
import type { Lease } from "../../../src/api/types.ts";
import { createController } from "../../../src/controller/wiring/controller.ts";
import { leaseFor } from "../../../src/controller/membership/lease.ts";
import type { Controller } from "../../../src/controller/context/options.ts";
import { LEDGER_VERSION } from "../../../src/domain/formats/ledger.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { withJobs, type World } from "../requests/world.ts";
import { NAMESPACE } from "../world/replicas.ts";

const FORMAT = "lockedcron.io/ledger-format";
const NAMESPACES = "lockedcron.io/watch-namespaces";
const EACH_MINUTE = { schedule: "* * * * *", catchUp: { policy: "All" } };

/** It renews its Lease each five seconds, as long as it reaches the API server. */
function olderReplica({ api, stage }: World, annotations: object = {}) {
  const healthText = JSON.stringify({ redis: [], clockSkewSeconds: 0 });
  const holder = { process: "old/1", podName: "old", leaseSeconds: 15, watchNamespaces: [] };
  const made = leaseFor({ ...holder, healthText }, NAMESPACE, stage.time.now, undefined);
  const key = { namespace: NAMESPACE, name: made.metadata.name };
  api.create(resources.leases, made);
  api.patch("leases", key, { metadata: { annotations: { [FORMAT]: null, ...annotations } } });
  let isSilent = false;
  function renew(): void {
    if (isSilent) return;
    const renewTime = new Date(stage.time.now).toISOString();
    if (stage.fault("apiAway", -2) === undefined) api.patch("leases", key, { spec: { renewTime } });
    stage.time.after(5_000, renew);
  }
  renew();
  return {
    kill: () => void (isSilent = true),
    stop() {
      isSilent = true;
      api.delete("leases", key);
    },
  };
}

/** Starts a replica, and notes what it tells and sends to Redis. */
function newReplica({ replicas }: World) {
  const seen = { waitsFor: [] as readonly string[], checkpoints: 0, lockStates: [] as string[] };
  let controller: Controller | undefined;
  replicas.release.createController = ({ markStore, locks, hooks, ...o }) =>
    (controller = createController({
      ...o,
      hooks: { ...hooks, waitsFor: (older) => (seen.waitsFor = older) },
      markStore: {
        read: markStore!.read,
        raise: (...args) => (seen.checkpoints++, markStore!.raise(...args)),
      },
      locks: {
        ...locks,
        async extendMany(entries) {
          const states = await locks.extendMany(entries);
          seen.lockStates.push(...states);
          return states;
        },
      },
    }));
  replicas.start(0);
  return Object.assign(seen, { standstill: () => controller!.standstill() });
}

/** The job `load` has no ledger yet, and no replica of this format runs. */
const withNewJob = (play: (w: World) => Promise<unknown>) =>
  withJobs({}, async (w) => {
    w.replicas.crash({ do: "stop", at: 0, slot: 0, podGoes: true });
    await w.wait(2);
    w.create("load", EACH_MINUTE);
    w.stage.requests.clear();
    await play(w);
  });

const writes = ({ stage }: World): string[] =>
  [...stage.requests.keys()].filter((one) => !/^(get|list|watch) | leases$/.test(one));

const leaseOfNew = ({ api }: World): Lease =>
  [...api.table("leases").objects.values()].findLast(
    ({ metadata }) => metadata.annotations?.[FORMAT] !== undefined,
  ) as Lease;

function asOlderLedger(w: World, name: string): void {
  const contents = JSON.stringify({ ...JSON.parse(w.ledgerText(name)), version: 1 });
  w.api.patch("ledgers", w.keyOf(name), { spec: { contents } });
}

it("a new replica writes only its Lease and takes no rank, says why, and begins when the last one has stopped", () =>
  withNewJob(async (w) => {
    const old = olderReplica(w);
    const seen = newReplica(w);
    await w.wait(10);
    w.edit("load", { failedJobsHistoryLimit: 2 });
    await w.until("12:06:58");
    expect(writes(w)).toEqual([]);
    expect(seen).toMatchObject({ waitsFor: ["old"], checkpoints: 0 });
    expect(leaseOfNew(w).metadata.annotations![NAMESPACES]).toBe("-");
    expect([...w.replicas.factsOf(0)]).toEqual([]);
    expect(seen.standstill()).toBeUndefined();

    old.stop();
    await w.wait(3);
    expect(w.times("load")).not.toEqual([]);
    expect(seen.waitsFor).toEqual([]);
    expect(leaseOfNew(w).metadata.annotations![NAMESPACES]).toBe("");
  }));

it("a new replica begins when the last one has been silent for the duration of its Lease", () =>
  withNewJob(async (w) => {
    const old = olderReplica(w);
    newReplica(w);
    await w.until("12:01:01");
    old.kill();
    await w.wait(9);
    expect(writes(w)).toEqual([]);
    await w.wait(9);
    expect(w.times("load")).toEqual(["12:01"]);
  }));

it("renewals do not count once its pod is being deleted", () =>
  withNewJob(async (w) => {
    const metadata = { namespace: NAMESPACE, name: "old", finalizers: ["example.com/slow"] };
    w.api.create(resources.pods, { metadata } as never);
    olderReplica(w);
    newReplica(w);
    await w.until("12:01:01");
    expect(writes(w)).toEqual([]);
    w.api.delete("pods", metadata);
    await w.wait(18);
    expect(w.times("load")).toEqual(["12:01"]);
  }));

it.each([
  { what: "the API server refuses connections", fault: { do: "apiAway" } },
  { what: "the API server hangs", fault: { do: "apiAway", hangs: true } },
  { what: "only this replica is cut off", fault: { do: "apiAway", slot: 0, hangs: true } },
  { what: "its watches lag", fault: { do: "oldWatches", slot: 0, delayMs: 50_000 } },
] as const)("a new replica goes on waiting after a minute in which $what", ({ fault }) =>
  withNewJob(async (w) => {
    olderReplica(w);
    newReplica(w);
    await w.wait(14);
    const end = w.stage.disturb({
      at: 0,
      forMs: 60_000,
      until: w.stage.time.now + 60_000,
      ...fault,
    });
    await w.wait(60);
    end();
    await w.wait(120);
    expect(writes(w)).toEqual([]);
  }),
);

it("a new replica goes on waiting after it was frozen while the older one could not renew", () =>
  withNewJob(async (w) => {
    olderReplica(w);
    newReplica(w);
    await w.wait(11);
    w.replicas.crash({ do: "freeze", at: 0, slot: 0, backMs: 61_000 });
    const until = w.stage.time.now + 60_000;
    const end = w.stage.disturb({ do: "apiAway", at: 0, forMs: 60_000, until });
    await w.wait(60);
    end();
    await w.wait(120);
    expect(writes(w)).toEqual([]);
  }));

it.each([
  ["has an older format", { [FORMAT]: `${LEDGER_VERSION - 1} old/1` }, true],
  ["has kept the annotation of another process", { [FORMAT]: `${LEDGER_VERSION} old/0` }, true],
  ["serves one of its namespaces", { [NAMESPACES]: "team" }, true],
  ["has the same format", { [FORMAT]: `${LEDGER_VERSION} old/1` }, false],
  ["has a newer format", { [FORMAT]: `${LEDGER_VERSION + 1} old/1` }, false],
  ["waits itself", { [NAMESPACES]: "-" }, false],
  ["keeps its ledgers in Leases", { [NAMESPACES]: null }, false],
  ["was fenced", { "lockedcron.io/process": "old/fenced-by-2" }, false],
  ["has a wrong clock", { "lockedcron.io/health": '{"redis":[],"clockSkewSeconds":-45}' }, false],
])("beside a replica that %s (%j), it waits: %s", (_, annotations, waits) =>
  withNewJob(async (w) => {
    olderReplica(w, annotations);
    newReplica(w);
    await w.until("12:01:05");
    expect(w.times("load")).toEqual(waits ? [] : ["12:01"]);
  }),
);

it("a new replica does not wait for an installation with other namespaces", () =>
  withNewJob(async (w) => {
    olderReplica(w, { [NAMESPACES]: "other" });
    w.replicas.release.createController = (o) =>
      createController({ ...o, watchNamespaces: ["team"] });
    w.replicas.start(0);
    await w.until("12:01:05");
    expect(w.times("load")).toEqual(["12:01"]);
  }));

it("once a ledger has its format, neither it nor the next replica waits", () =>
  withJobs({ load: EACH_MINUTE }, async (w) => {
    olderReplica(w);
    await w.until("12:01:10");
    await w.withoutOperator(() => {});
    await w.until("12:02:05");
    expect(w.times("load")).toEqual(["12:01", "12:02"]);
  }));

it("while it waits, it keeps the lock of an active run, and writes no checkpoint of a deleted job", () =>
  withJobs(
    { load: { ...EACH_MINUTE, lock: { leaseSeconds: 10 } }, gone: EACH_MINUTE },
    async (w) => {
      w.pods("load", { seconds: 600 });
      await w.until("12:01:10");
      w.replicas.crash({ do: "stop", at: 0, slot: 0, podGoes: true });
      await w.wait(1);
      for (const name of ["load", "gone"]) asOlderLedger(w, name);
      w.stage.requests.clear();
      olderReplica(w);
      const seen = newReplica(w);
      await w.wait(5);
      w.api.delete("lockedcronjobs", w.keyOf("gone"));
      await w.wait(60);
      expect(w.api.find("ledgers", w.keyOf("gone"))).toBeUndefined();
      expect(writes(w)).toEqual([]);
      expect(seen.checkpoints).toBe(0);
      expect(new Set(seen.lockStates)).toEqual(new Set(["renewed"]));
    },
  ));

it("a run does not wait while the ledgers of other jobs are rewritten for a minute", () => {
  const isDue = (i: number) => i % 30 === 0;
  const all = Array.from({ length: 61 }, (_, i) => [
    `job-${i}`,
    isDue(i) ? EACH_MINUTE : { schedule: "@yearly" },
  ]);
  const specs = Object.fromEntries(all);
  return withJobs(specs, async (w) => {
    w.replicas.crash({ do: "stop", at: 0, slot: 0, podGoes: true });
    await w.wait(1);
    for (const name of Object.keys(specs)) asOlderLedger(w, name);
    const old = olderReplica(w);
    w.replicas.release.createController = (o) => createController({ ...o, workers: 1 });
    w.replicas.start(0);
    await w.until("12:00:55");
    const slow = { at: 0, forMs: Infinity, until: Infinity, delayMs: 1_000 };
    w.stage.disturb({ do: "lateRequests", only: "ledgers", ...slow });
    old.stop();
    await w.until("12:01:15");
    expect(["job-0", "job-30", "job-60"].flatMap(w.times)).toEqual(["12:01", "12:01", "12:01"]);
    await w.wait(120);
    const versions = Object.keys(specs).map((name) => JSON.parse(w.ledgerText(name)).version);
    expect(new Set(versions)).toEqual(new Set([LEDGER_VERSION]));
  });
});
