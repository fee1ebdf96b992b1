import { describe, expect, it } from "vitest";
import { API_VERSION, LAUNCH_FINALIZER, LEDGER_KIND } from "../../../src/api/names.ts";
import type { ObjectMeta, StoredRecord } from "../../../src/api/types.ts";
import { keptOfLedger } from "../../../src/controller/caches/kept.ts";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { createLedgerStore, type LedgerStore } from "../../../src/controller/ledger/store.ts";
import { withAttemptsOf } from "../../../src/controller/wiring/caches.ts";
import type { LedgerRecord } from "../../../src/controller/ports/interfaces.ts";
import { serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { aClient, notFound } from "../../builders/client.ts";
import {
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  aStartedRun,
  at,
  NOON,
} from "../../../tools/samples/objects.ts";

const KEY = "team/report";
const deletionTimestamp = at(NOON);

function anObject(
  ledger: Ledger | string = aLedger(),
  metadata: Partial<ObjectMeta> = {},
): StoredRecord {
  const contents = typeof ledger === "string" ? ledger : serializeLedger(ledger);
  return {
    apiVersion: API_VERSION,
    kind: LEDGER_KIND,
    metadata: {
      name: "report",
      namespace: "team",
      uid: "ledger-1",
      resourceVersion: "1",
      creationTimestamp: at(NOON),
      ...metadata,
    },
    spec: { token: typeof ledger === "string" ? 9 : ledger.token, contents },
  };
}

interface Rig {
  store: LedgerStore;
  /** Every body that was sent. */
  sent: StoredRecord[];
  changed: string[];
  gone: Ledger[];
}

/** A store whose writes succeed with the next resourceVersion. */
function aStore(calls: Parameters<typeof aClient>[0] = {}, skewMs = 0): Rig {
  const sent: StoredRecord[] = [];
  const changed: string[] = [];
  const gone: Ledger[] = [];
  const write = async (_: unknown, body: StoredRecord): Promise<StoredRecord> => {
    sent.push(body);
    const resourceVersion = String(Number(body.metadata.resourceVersion ?? 100) + 1);
    return { ...body, metadata: { ...body.metadata, resourceVersion } };
  };
  const store = createLedgerStore({
    client: aClient({ create: write, update: write, ...calls }),
    ...createClocks({ now: () => NOON + skewMs, monotonic: () => 0 }, () => skewMs),
    onChange: (key) => void changed.push(key),
    onDeleted: (_, last) => void gone.push(last),
  });
  return { store, sent, changed, gone };
}

function known(store: LedgerStore): LedgerRecord {
  const record = store.cached(KEY);
  if (record === undefined) throw new Error("the store does not know the ledger");
  return record;
}

it("a write asks the server to keep no account of fields, whatever it has kept so far", async () => {
  const { store, sent } = aStore();
  const tracked = { managedFields: [{ manager: "x" }] };
  store.observe(anObject(aLedger(), tracked as Partial<ObjectMeta>));
  await store.write(known(store), aLedger({ token: 1 }));
  expect(sent).toMatchObject([{ metadata: { managedFields: [{}] } }]);
});

describe("the watch", () => {
  it("tells of ledgers", () => {
    const { store, changed } = aStore();
    store.observe(anObject(aLedger({ token: 3 })));
    expect(store.cached(KEY)).toMatchObject({
      uid: "ledger-1",
      token: 3,
      contents: { state: "present", ledger: aLedger({ token: 3 }) },
    });
    expect(changed).toEqual([KEY]);
  });

  it("is not believed when it is behind", () => {
    const { store } = aStore();
    store.observe(anObject(aLedger({ token: 2 }), { resourceVersion: "10" }));
    store.observe(anObject(aLedger({ token: 1 }), { resourceVersion: "9" }));
    expect(known(store).token).toBe(2);
  });

  it("ends what is gone, and hands on what it said last", () => {
    const { store, gone } = aStore();
    store.observe(anObject());
    store.observeDeleted(anObject(aLedger({ token: 5 }), { resourceVersion: "2" }));
    expect(store.cached(KEY)).toBeUndefined();
    expect(gone).toEqual([aLedger({ token: 5 })]);
  });

  it("hands it on as well when a new list shows the deletion, which has no contents", () => {
    const { store, gone } = aStore();
    store.observe(anObject(aLedger({ token: 5 })));
    store.observeDeleted(keptOfLedger(anObject()));
    expect(gone).toEqual([aLedger({ token: 5 })]);
  });

  it("does not end a ledger that was made anew since", () => {
    const { store } = aStore();
    store.observe(anObject(aLedger(), { uid: "ledger-2", resourceVersion: "5" }));
    store.observeDeleted(anObject(aLedger(), { resourceVersion: "4" }));
    expect(known(store).uid).toBe("ledger-2");
  });
});

describe("contents that cannot be read", () => {
  it("tell by their finalizer that they knew of a pending POST; what was read before is kept", () => {
    const { store } = aStore();
    const before = aLedger({ token: 9 });
    store.observe(anObject(before));
    store.observe(anObject("{", { resourceVersion: "2", finalizers: [LAUNCH_FINALIZER] }));
    expect(known(store).contents).toMatchObject({ state: "orphan", why: "corrupt", held: true });
    expect(store.last(KEY)).toMatchObject({ uid: "ledger-1", ledger: before });
    store.observeDeleted(anObject("{", { resourceVersion: "3" }));
    expect(store.last(KEY)?.ledger).toEqual(before);
    store.forget(KEY);
    expect(store.last(KEY)).toBeUndefined();
  });

  it("know of no POST in this cluster when they come from a backup", () => {
    const { store } = aStore();
    store.observe(anObject("{", { generation: 1, finalizers: [LAUNCH_FINALIZER] }));
    expect(known(store)).toMatchObject({ isCopy: true, contents: { why: "corrupt", held: false } });
  });

  it.each([
    [
      "nonsense is to be made anew",
      "{",
      { state: "orphan", why: "corrupt", held: false, problem: "the ledger is not JSON" },
    ],
    ["nothing is to be filled", "", { state: "orphan", why: "empty", held: false }],
    [
      "what a newer release has written is left alone",
      JSON.stringify({ version: 99 }),
      expect.objectContaining({ state: "newer" }),
    ],
  ])("%s; the token is known all the same", (_, text, want) => {
    const { store } = aStore();
    store.observe(anObject(text));
    expect(known(store)).toMatchObject({ contents: want, token: 9 });
  });
});

it("leaves a mark of a ledger that it forgets before the watch has told of its deletion", () => {
  const tokens: number[] = [];
  const store = createLedgerStore({
    client: aClient({}),
    ...createClocks({ now: () => NOON, monotonic: () => 0 }),
    onChange: () => undefined,
    marks: {
      replaced: () => undefined,
      deleted: (_, { ledger }) => void tokens.push(ledger.token),
    },
  });
  store.observe(anObject(aLedger({ token: 9 })));
  store.forget(KEY);
  expect(tokens).toEqual([9]);
});

describe("open runs", () => {
  it("are found, and those with attempts of one process", () => {
    const { store } = aStore();
    store.observe(anObject(aLedger({ runs: [aRun({ attempts: [anAttempt({ by: "me/1" })] })] })));
    expect(Array.from(store.inUse(), ([key]) => key)).toEqual([KEY]);
    expect(withAttemptsOf(store, (by) => by === "me/1")).toEqual([KEY]);
    expect(withAttemptsOf(store, (by) => by === "me/2")).toEqual([]);
    const settled = aLedger({ runs: [aStartedRun({ attempts: [anAttempt({ settled: true })] })] });
    store.observe(anObject(settled, { resourceVersion: "2" }));
    expect(Array.from(store.inUse(), ([key]) => key)).toEqual([KEY]);
    expect(withAttemptsOf(store, (by) => by === "me/1")).toEqual([]);
    store.observe(anObject(aLedger(), { resourceVersion: "3" }));
    expect([...store.inUse()]).toEqual([]);
  });
});

describe("a read", () => {
  it("teaches the cache what it finds", async () => {
    const { store } = aStore({ get: async () => anObject(aLedger({ token: 4 })) });
    expect(await store.read(KEY)).toMatchObject({ token: 4 });
    expect(known(store).token).toBe(4);
  });

  it("teaches it of nothing as well", async () => {
    const { store } = aStore({ get: notFound });
    store.observe(anObject());
    expect(await store.read(KEY)).toBeUndefined();
    expect(store.cached(KEY)).toBeUndefined();
  });

  it("that the watch has overtaken with the ledger's end does not bring it back", async () => {
    const { store } = aStore({
      async get() {
        store.observeDeleted(anObject());
        return anObject();
      },
    });
    await store.read(KEY);
    expect(store.cached(KEY)).toBeUndefined();
  });
});

describe("a ledger that is made", () => {
  it("has the name of its LockedCronJob, and is owned by it", async () => {
    const { store, sent } = aStore();
    await store.reserve(aLockedCronJob());
    expect(sent).toMatchObject([
      {
        metadata: {
          name: "report",
          namespace: "team",
          ownerReferences: [{ kind: "LockedCronJob", uid: "owner-1", controller: true }],
        },
        spec: { token: 0 },
      },
    ]);
    expect(known(store).contents).toMatchObject({ state: "orphan", why: "empty" });
  });
});

describe("a write", () => {
  async function writing(ledger: Ledger, metadata: Partial<ObjectMeta> = {}) {
    const rig = aStore();
    rig.store.observe(anObject(aLedger(), metadata));
    const written = await rig.store.write(known(rig.store), ledger);
    return { ...rig, written, body: rig.sent[0] as StoredRecord };
  }

  it("insists on the version that was read, and on the very object", async () => {
    const { body } = await writing(aLedger({ token: 1 }), { resourceVersion: "7" });
    expect(body.metadata).toMatchObject({ uid: "ledger-1", resourceVersion: "7" });
  });

  it("is known at once, with its version", async () => {
    const { store, written } = await writing(aLedger({ token: 1 }));
    expect(written.resourceVersion).toBe("2");
    expect(store.cached(KEY)).toEqual(written);
  });

  it("shows people the newest run, its token, and since when it is there", async () => {
    const run = aRun({ runId: "newest" });
    const { body } = await writing(aLedger({ token: 6, runs: [aRun(), run] }));
    expect(body.spec).toMatchObject({
      holder: "newest",
      token: 6,
      since: "2026-01-01T12:00:00.000Z",
    });
  });

  it("leaves what others have put on it", async () => {
    const labels = { team: "a" };
    const finalizers = ["example.com/x"];
    const { body } = await writing(aLedger(), { labels, finalizers });
    expect(body.metadata.labels).toEqual(labels);
    expect(body.metadata.finalizers).toEqual(finalizers);
  });

  it("changes its owner when it was a namesake's", async () => {
    const { store, sent } = aStore();
    store.observe(anObject(aLedger(), { ownerReferences: [] }));
    await store.write(known(store), aLedger(), aLockedCronJob({}, { uid: "owner-2" }));
    expect(sent[0]?.metadata.ownerReferences).toMatchObject([{ uid: "owner-2" }]);
  });

  it.each<[situation: string, ledger: Ledger, metadata: Partial<ObjectMeta>, held: boolean]>([
    ["puts it on while a POST may still arrive", aLedger({ runs: [aRun()] }), {}, true],
    [
      "takes it off when all is settled",
      aLedger({ runs: [aStartedRun()] }),
      { finalizers: [LAUNCH_FINALIZER] },
      false,
    ],
    [
      "keeps it on one that is being deleted, whatever is settled: its ticks are told nowhere else",
      aLedger(),
      { finalizers: [LAUNCH_FINALIZER], deletionTimestamp },
      true,
    ],
    [
      "cannot put it on one that others keep in deletion, and need not",
      aLedger(),
      { finalizers: ["foregroundDeletion"], deletionTimestamp },
      false,
    ],
  ])("of the finalizer: %s", async (_, ledger, metadata, held) => {
    const { body } = await writing(ledger, metadata);
    expect(body.metadata.finalizers?.includes(LAUNCH_FINALIZER)).toBe(held);
  });

  it("does not take the place of what the watch told meanwhile", async () => {
    const { store } = aStore({
      async update(_: unknown, body: StoredRecord) {
        const metadata = { ...body.metadata, resourceVersion: "2" };
        store.observe(anObject(aLedger({ token: 8 }), { resourceVersion: "3" }));
        return { ...body, metadata };
      },
    });
    store.observe(anObject());
    await store.write(known(store), aLedger({ token: 7 }));
    expect(known(store)).toMatchObject({ resourceVersion: "3", token: 8 });
  });
});

describe("a ledger that is held in deletion", () => {
  const metadata = { finalizers: [LAUNCH_FINALIZER], deletionTimestamp };

  it("says so", () => {
    const { store } = aStore();
    store.observe(anObject(aLedger(), metadata));
    expect(known(store).contents).toMatchObject({ heldInDeletion: true });
  });

  it("is forgotten when it is let go: with the finalizer goes the object", async () => {
    const { store, sent } = aStore();
    store.observe(anObject(aLedger(), metadata));
    await store.release(known(store));
    expect(sent).toMatchObject([{ metadata: { finalizers: [], resourceVersion: "1" } }]);
    expect(store.cached(KEY)).toBeUndefined();
  });

  it("is not forgotten while somebody else's finalizer keeps it", async () => {
    const { store } = aStore();
    store.observe(anObject(aLedger(), { ...metadata, finalizers: [LAUNCH_FINALIZER, "other/x"] }));
    await store.release(known(store));
    expect(known(store)).toMatchObject({
      resourceVersion: "2",
      contents: { leaving: ["other/x"] },
    });
  });
});

it("a ledger is held since a time of the API server, also if the local clock is ahead", async () => {
  const { store, sent } = aStore({}, 25_000);
  await store.write(await store.reserve(aLockedCronJob()), aLedger({ runs: [aRun()] }));
  expect(sent.at(-1)?.spec.since).toBe(new Date(NOON).toISOString());
});

it("a late answer to a write gives the written version, so that the next write cannot undo a newer one", async () => {
  const { store, sent } = aStore();
  store.observe(anObject());
  const writing = store.write(store.cached(KEY)!, aLedger({ token: 1 }));
  store.observe(anObject(aLedger({ token: 7 }), { resourceVersion: "9" }));
  const written = await writing;
  expect(store.cached(KEY)).toMatchObject({ resourceVersion: "9", token: 7 });
  await store.write(written, aLedger({ token: 2 }));
  expect(sent.map(({ metadata }) => metadata.resourceVersion)).toEqual(["1", "2"]);
});
