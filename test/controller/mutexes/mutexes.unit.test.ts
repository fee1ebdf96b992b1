import { describe, expect, it } from "vitest";
import { Reason } from "../../../src/api/reasons.ts";
import { lockLost } from "../../../src/controller/locks/lost.ts";
import { createMutexBook } from "../../../src/controller/mutexes/holders.ts";
import { createMutexSweep } from "../../../src/controller/mutexes/sweep.ts";
import { lockMutexes } from "../../../src/controller/mutexes/take.ts";
import type { MutexRecord } from "../../../src/controller/ports/interfaces.ts";
import { holderOf } from "../../../src/domain/ledger/lock-terms.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { conflict, rejected } from "../../builders/client.ts";
import { aContext, aRecord, aStepInput } from "../../builders/context.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  aStartedRun,
} from "../../../tools/samples/objects.ts";

const KEY = "team/report";
const LOCK_VALUE = "report-29.owner-1#n";
const HOLDER = holderOf(KEY, LOCK_VALUE);
const run = (fields: Partial<Run> = {}): Run => aStartedRun({ lockValue: LOCK_VALUE, ...fields });
const waiting = { by: "me/1", since: 0, until: 9, retryMs: 1 };

const aFence = (fields: Partial<MutexRecord> = {}): MutexRecord => ({
  mutex: "team/db",
  uid: "u",
  resourceVersion: "7",
  holder: HOLDER,
  token: 3,
  ...fields,
});

function aBook(o: {
  ledger?: Ledger | "newer";
  job?: Parameters<typeof aJobView>[0];
  livePods?: boolean;
  waiting?: Ledger;
  fences?: MutexRecord[];
}) {
  const writes: { mutex: string; version: string | undefined; holder: string | undefined }[] = [];
  const released: [key: string, value: string][] = [];
  const contents = { state: "newer" as const, message: "" };
  const record =
    o.ledger === undefined
      ? undefined
      : o.ledger === "newer"
        ? aRecord(aLedger(), { contents })
        : aRecord(o.ledger);
  const all = o.fences ?? [];
  const book = createMutexBook({
    records: {
      all: () => all.map((one) => [one.mutex, one]),
      cached: (mutex) => all.find((f) => f.mutex === mutex),
      read: async (mutex) => all.find((f) => f.mutex === mutex),
      async write(mutex, old, { holder, token }) {
        writes.push({ mutex, version: old?.resourceVersion, holder });
        return aFence({ mutex, holder, token });
      },
    },
    ledgers: {
      cached: () => record,
      read: async () => record,
      inUse: () => (o.waiting ? [["team/other", o.waiting]] : []),
    },
    jobs: {
      read: async () => (o.job === undefined ? undefined : aJobView(o.job)),
      hasLivePodsNamed: async () => o.livePods ?? false,
    },
    locks: { release: async (key, value) => released.push([key, value]) },
    lockPrefix: "lockedcron:c1",
  });
  return { book, writes, released };
}

describe("the holder of a mutex", () => {
  const runId = "report-29.owner-1";
  it.each<[situation: string, world: Parameters<typeof aBook>[0], over: boolean]>([
    ["lives while its ledger has the run", { ledger: aLedger({ runs: [run()] }) }, false],
    [
      "is over when its ledger says so",
      { ledger: aLedger({ runs: [run({ ended: true })] }) },
      true,
    ],
    [
      "lives while atLeastSeconds keep it",
      { ledger: aLedger({ runs: [run({ ended: true, keptUntil: 1 })] }) },
      false,
    ],
    ["is over when its ledger has it no more", { ledger: aLedger() }, true],
    ["is over when all of it is gone", {}, true],
    ["lives while a Job of it runs, though no ledger knows it", { job: { runId } }, false],
    ["is over with its Job", { job: { runId, outcome: "Complete" } }, true],
    ["lives while a pod of it may live", { livePods: true }, false],
    ["lives in a ledger that cannot be read", { ledger: "newer" }, false],
    [
      "is not the same as a later claim of its tick",
      { ledger: aLedger({ runs: [run({ lockValue: "report-29.owner-1#other" })] }) },
      true,
    ],
  ])("%s", async (_, world, over) => {
    expect(await aBook(world).book.isOver(HOLDER)).toBe(over);
  });

  it("that no operator has written is never over", async () => {
    expect(await aBook({}).book.isOver("somebody")).toBe(false);
  });
});

describe("the queues of the mutexes", () => {
  const lock = { mutexes: ["team/db"] };
  const other = aLedger({
    runs: [aRun({ lockValue: "report-30.owner-1#x", attempts: [], lock, waiting })],
  });
  const bookOf = (ended: boolean) =>
    aBook({ ledger: aLedger({ runs: [run({ ended })] }), fences: [aFence()], waiting: other }).book;

  it("have the run of a holder only while it lives", () => {
    const holderOf = (ended: boolean) => bookOf(ended).queuesFor(other)?.states.get("team/db");
    expect(holderOf(false)).toMatchObject({ holder: HOLDER, run: { ended: false } });
    expect(holderOf(true)).toMatchObject({ holder: HOLDER, run: undefined });
  });

  it("cost nothing for a ledger without a run that waits", () => {
    expect(bookOf(false).queuesFor(aLedger({ runs: [run()] }))).toBeUndefined();
  });
});

it("a run that is over frees its own fences and no other", async () => {
  const fences = [aFence(), aFence({ mutex: "team/b", holder: holderOf("team/x", "x-1.u#n") })];
  const { book, writes, released } = aBook({ fences });
  await book.freeAllOf(KEY, run({ lock: { mutexes: ["team/b", "team/db", "team/none"] } }));
  expect(writes).toEqual([{ mutex: "team/db", version: "7", holder: undefined }]);
  expect(released).toHaveLength(3);
});

it("whoever frees the fence of a run that is over releases what it has left in Redis, by its own value", async () => {
  const { book, writes, released } = aBook({ fences: [aFence()] });
  await book.free(aFence());
  expect(writes).toHaveLength(1);
  expect(released).toEqual([["lockedcron:c1:mutex:team/db", LOCK_VALUE]]);
});

it("a run reports that the API server refuses to free a mutex", async () => {
  const c = aContext({
    mutexes: {
      records: { cached: () => aFence(), read: async () => aFence() } as never,
      isOver: async () => true,
      free: () => rejected(403, "Forbidden"),
    },
  });
  const claimed = aRun({ lock: { mutexes: ["team/db"] }, waiting });
  const decision = { do: "lockMutexes", run: claimed, reason: Reason.Due, message: "" } as const;
  await expect(lockMutexes(c, aStepInput(), decision)).rejects.toThrow("Forbidden");
});

it("a run that waited has its own lock again before its Job is created", async () => {
  const waiter = aRun({ attempts: [], waiting, lock: { mutexes: ["team/db"] } });
  const done: string[] = [];
  const context = aContext({
    locks: {
      async tryAcquire(key) {
        done.push(key);
        return { outcome: "won", isValid: () => true };
      },
    },
    mutexes: aBook({ fences: [aFence({ holder: undefined })] }).book,
    ledgers: {
      async write(_, ledger) {
        done.push("granted");
        return aRecord(ledger);
      },
    },
    attempts: { sending: () => undefined, answered: () => undefined },
    jobs: {
      async create() {
        done.push("POST");
        return aJobView();
      },
    },
  });
  const decision = { do: "lockMutexes", run: waiter, reason: Reason.Due, message: "" } as const;
  await lockMutexes(context, aStepInput(aLedger({ runs: [waiter] })), decision);
  expect(done).toEqual(["lockedcron:c1:mutex:team/db", "granted", waiter.lockKey, "POST"]);
});

it("a replica that comes second for a run leaves the mutexes of that run in Redis", async () => {
  const lock = { mutexes: ["team/db", "team/file"] };
  const waiter = aRun({ attempts: [], waiting, lock, lockValue: LOCK_VALUE });
  const released: string[] = [];
  let db = aFence({ holder: undefined });
  const records = {
    all: () => [],
    cached: (mutex: string) => (mutex === "team/db" ? db : undefined),
    read: async () => undefined,
    write() {
      db = aFence();
      return conflict();
    },
  };
  const context = aContext({
    locks: {
      tryAcquire: async () => ({ outcome: "won", isValid: () => true }),
      release: async (key) => released.push(key),
    },
    mutexes: { records, lockKey: (mutex) => mutex },
  });
  const decision = { do: "lockMutexes", run: waiter, reason: Reason.Due, message: "" } as const;
  await lockMutexes(context, aStepInput(aLedger({ runs: [waiter] })), decision);
  expect(released).toEqual(["team/file"]);
});

describe("the sweep", () => {
  const sweepOf = (over: boolean, members: string[]) => {
    const freed: string[] = [];
    const sweep = createMutexSweep({
      records: { all: () => [["team/db", aFence()]] },
      mutexes: {
        livesByCache: () => false,
        isOver: async () => over,
        free: async (fence) => {
          freed.push(fence.resourceVersion);
          return fence;
        },
      },
      members: { live: () => members },
      replica: "a",
      timers: { after: () => () => undefined },
    });
    return { sweep, freed };
  };

  it("frees a fence whose run is over", async () => {
    const { sweep, freed } = sweepOf(true, ["a"]);
    await sweep.round();
    expect(freed).toEqual(["7"]);
  });

  it("leaves one whose run may live", async () => {
    const { sweep, freed } = sweepOf(false, ["a"]);
    await sweep.round();
    expect(freed).toEqual([]);
  });

  it("leaves a round to each replica that ranks before it", async () => {
    const others = ["b", "c", "d", "e", "f", "g"];
    const { sweep, freed } = sweepOf(true, ["a", ...others]);
    let rounds = 0;
    while (freed.length === 0 && rounds++ < 10) await sweep.round();
    expect(rounds).toBeGreaterThan(1);
  });
});

describe("a lock that somebody else has taken", () => {
  const lostWith = async (onLost?: "Suspend" | "Delete", fields: Partial<Run> = {}) => {
    const said: string[] = [];
    const done: string[] = [];
    const context = aContext({
      owners: { cached: () => aLockedCronJob() },
      jobs: {
        cached: () => [],
        read: async () => aJobView(),
        suspend: async ({ name }) => void done.push(`suspend ${name}`),
        delete: async ({ name }) => void done.push(`delete ${name}`),
      },
      events: { event: (_, __, reason, message) => said.push(`${reason}: ${message}`) },
    });
    const held = aRun({ ...(onLost === undefined ? {} : { lock: { onLost } }), ...fields });
    await lockLost(context, KEY, held, held.lockKey);
    return { said: said.join(), done };
  };

  it("is told, and the run goes on", async () => {
    const { said, done } = await lostWith();
    expect(said).toMatch(/^LockLost: .*The Job continues/);
    expect(done).toEqual([]);
  });

  it.each(["Suspend", "Delete"] as const)("ends the run as onLost says: %s", async (onLost) => {
    const { said, done } = await lostWith(onLost);
    expect(said).toContain("as lock.onLost says");
    expect(done).toEqual([`${onLost.toLowerCase()} ${aJobView().name}`]);
  });

  it("ends no Job of another run, and none that has ended", async () => {
    expect((await lostWith("Delete", { runId: "another" })).done).toEqual([]);
    expect(await lostWith("Delete", { ended: true })).toMatchObject({
      said: expect.stringContaining("The Job has ended"),
      done: [],
    });
  });
});
