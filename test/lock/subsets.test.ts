import { describe, expect, it } from "vitest";
import { createQuorumLock, type QuorumLock } from "../../src/lock/index.ts";
import { until } from "../../tools/until.ts";
import { type FaultProxy, startProxy } from "../../tools/redis/proxy.ts";
import {
  allUp,
  freshKey,
  freshValue,
  LEASE_MS,
  LIST,
  LockTime,
  PATIENT,
  redisBed,
  passUntil,
  TIMEOUT_MS,
} from "./fixture.ts";
import { variants } from "../../tools/ci/scope.ts";

/**
 * All 2^5 subsets of nodes that are, in turn: taken by somebody else, dead, hung (asked, and nothing is executed), and
 * lossy (executed, and the answer is lost). What must come out is known from the number of good nodes alone.
 */
const bed = redisBed(5);
const ALL_SUBSETS = Array.from({ length: 32 }, (_, mask) =>
  [0, 1, 2, 3, 4].filter((i) => (mask >> i) % 2 === 1),
);
/** `make test` has one of each size. */
const SUBSETS = variants(ALL_SUBSETS, (_, mask) => [0, 4, 17, 14, 27, 31].includes(mask));
const THIEF = "somebody else";

/** A lock with proxies of its own, so that the cases of this file can run side by side. */
interface Way extends AsyncDisposable {
  readonly lock: QuorumLock;
  readonly proxies: readonly FaultProxy[];
  readonly time: LockTime;
}

async function openWay(): Promise<Way> {
  const proxies = await Promise.all(bed.servers.map((server) => startProxy(() => server.port)));
  const time = new LockTime();
  const nodes = proxies.map(({ url }) => url);
  const lock = createQuorumLock({
    ...PATIENT,
    ...time,
    nodeTimeoutMs: TIMEOUT_MS,
    reconnectMaxMs: 10,
    listId: LIST,
    nodes,
  });
  await allUp(lock);
  return {
    lock,
    proxies,
    time,
    async [Symbol.asyncDispose]() {
      await lock.close();
      await Promise.all(proxies.map((proxy) => proxy.close()));
    },
  };
}

type Bad = Readonly<Record<"acquire" | "extend" | "release", string>>;

interface Kind {
  readonly name: string;
  harm(nodes: readonly number[], key: string, way: Way): Promise<void>;
  /** outcomes when a majority is of this kind */
  readonly bad: Bad;
}

const MUTE: Bad = { acquire: "noQuorum", extend: "noQuorum", release: "unknown" };

async function away(nodes: readonly number[], { lock, proxies }: Way): Promise<void> {
  for (const i of nodes) {
    proxies[i]!.faults.refuse = true;
    proxies[i]!.cut();
  }
  await until(
    "noticed",
    () => lock.health().up,
    (up) => up === 5 - nodes.length,
  );
}

const KINDS: readonly Kind[] = [
  {
    name: "held by somebody else",
    async harm(nodes, key) {
      await Promise.all(
        nodes.map((i) => bed.servers[i]!.command("SET", key, THIEF, "PX", LEASE_MS)),
      );
    },
    bad: { acquire: "held", extend: "lost", release: "expired" },
  },
  {
    name: "dead",
    harm: async (nodes, _, way) => away(nodes, way),
    bad: MUTE,
  },
  {
    name: "hung",
    async harm(nodes, _, { proxies }) {
      for (const i of nodes) proxies[i]!.faults.dropRequests = true;
    },
    bad: MUTE,
  },
  {
    name: "lossy",
    async harm(nodes, _, { proxies }) {
      for (const i of nodes) proxies[i]!.faults.dropReplies = true;
    },
    bad: MUTE,
  },
];

/** Everything works again, on new connections where the old ones were damaged. */
async function mend(nodes: readonly number[], { lock, proxies, time }: Way): Promise<void> {
  // So that a connection made from now on is told from those before.
  time.pass(1);
  const before = lock.health().nodes.map(({ since }) => since);
  const damaged = nodes.filter((i) => {
    const { faults } = proxies[i]!;
    const isDamaged = faults.dropReplies || faults.dropRequests || faults.refuse;
    Object.assign(faults, { dropReplies: false, dropRequests: false, refuse: false });
    return isDamaged;
  });
  for (const i of damaged) proxies[i]!.cut();
  await until("connected anew", () =>
    lock
      .health()
      .nodes.every(
        ({ state, since }, i) => state === "up" && (!damaged.includes(i) || since !== before[i]),
      ),
  );
}

/** What a mute majority is asked times out; time stands still for what the others decide. */
const result = <T>(nodes: readonly number[], bad: Bad, { time }: Way, call: Promise<T>) =>
  nodes.length > 2 && bad === MUTE ? passUntil(time, call) : call;

const ours = (values: readonly unknown[], value: string) =>
  values.filter((v) => v === value).length;

describe.concurrent.each(KINDS)("for the subsets of nodes that are $name", ({ harm, bad }) => {
  it("acquire", async () => {
    await using way = await openWay();
    for (const nodes of SUBSETS) {
      const [key, value] = [freshKey(), freshValue()];
      await harm(nodes, key, way);
      const { outcome } = await result(nodes, bad, way, way.lock.tryAcquire(key, value, LEASE_MS));
      await mend(nodes, way);
      expect([nodes, outcome]).toEqual([nodes, nodes.length <= 2 ? "acquired" : bad.acquire]);
      // A lock that was acquired is on a majority; of one that was not, nothing is left anywhere.
      await until(
        `the right traces after ${nodes.join()}`,
        async () => ours(await bed.values(key), value),
        (number) => (outcome === "acquired" ? number >= 3 : number === 0),
      );
    }
  });

  it("extend", async () => {
    await using way = await openWay();
    for (const nodes of SUBSETS) {
      const [key, value] = [freshKey(), freshValue()];
      await bed.all("SET", key, value, "PX", LEASE_MS);
      await harm(nodes, key, way);
      const { outcome } = await result(nodes, bad, way, way.lock.extend(key, value, LEASE_MS));
      await mend(nodes, way);
      expect([nodes, outcome]).toEqual([nodes, nodes.length <= 2 ? "renewed" : bad.extend]);
      await until(
        `the right traces after ${nodes.join()}`,
        async () => ours(await bed.values(key), value),
        (number) => (outcome === "lost" ? number === 5 - nodes.length : number >= 3),
      );
    }
  });

  it("release", async () => {
    await using way = await openWay();
    for (const nodes of SUBSETS) {
      const [key, value] = [freshKey(), freshValue()];
      await bed.all("SET", key, value, "PX", LEASE_MS);
      await harm(nodes, key, way);
      const { outcome } = await result(nodes, bad, way, way.lock.release(key, value, LEASE_MS));
      await mend(nodes, way);
      expect([nodes, outcome]).toEqual([nodes, nodes.length <= 2 ? "released" : bad.release]);
      await until(
        `nothing left after ${nodes.join()}`,
        async () => ours(await bed.values(key), value),
        (number) => number === 0,
      );
    }
  });
});
