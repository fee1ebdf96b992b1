import { describe, expect, it } from "vitest";
import type { HistoryObject } from "../../../src/api/types.ts";
import { createHistoryBook } from "../../../src/controller/history/book.ts";
import { serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { lineOf } from "../../../src/domain/formats/past-run.ts";
import { historyIn } from "../../../src/kube/history.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { ObjectKey } from "../../../src/kube/resources.ts";
import type { LogRequest } from "../../../src/kube/verbs.ts";
import { aClient, conflict, notFound, rejected } from "../../builders/client.ts";
import { aContext } from "../../builders/context.ts";
import { failedTries } from "../../builders/tries.ts";
import { aLedger, aLockedCronJob } from "../../../tools/samples/objects.ts";
import { until } from "../../../tools/until.ts";
import { manualTime } from "../manual-time.ts";

const exit = { pod: "report-1-x", container: "main", exitCode: 1, exitReason: "Error" };
const failed = { job: "report-1", jobUid: "uid", exit, isCutOff: false };
const past = { count: 1, lines: ["2026-01-01T12:00:00Z,Failed,,,,,,,,,,"] };

/** A book whose operator keeps so many logs. */
function aBook(
  keepFailedLogs: number,
  logOf: (pod: ObjectKey) => Promise<string>,
  beforeWrite = async (): Promise<void> => undefined,
) {
  const time = manualTime();
  const written: HistoryObject[] = [];
  const troubles: unknown[] = [];
  const api = { ledger: undefined as Ledger | undefined, isAway: false };
  const client = aClient({
    raw: async () => ({ status: { allowed: false } }),
    watch: () => new Promise(() => undefined),
    log: async (pod: ObjectKey, { onLines }: LogRequest) => onLines([await logOf(pod)]),
    async get(resource: unknown) {
      if (api.isAway) return rejected(503, "ServiceUnavailable");
      if (resource !== resources.ledgers || api.ledger === undefined) return notFound();
      return { spec: { contents: serializeLedger(api.ledger) } };
    },
    async create(_: unknown, object: HistoryObject) {
      await beforeWrite();
      written.push(object);
      return object;
    },
  });
  const options = {
    ...aContext({}),
    ...time,
    client,
    keepFailedLogs,
    watchNamespaces: [],
    hooks: {
      historyFailed: () => undefined,
      logFailed: (_: string, error: unknown) => troubles.push(error),
    },
  };
  const owners = { cached: () => aLockedCronJob(), read: notFound };
  const book = createHistoryBook(options, owners, () => false);
  return { book, time, written, troubles, api };
}

it("the end of the log of a failed run is written with the runs, in one write", async () => {
  const { book, time, written } = aBook(3, async () => "no disk\n");
  book.add("team/report", aLedger({ past }));
  book.addFailed("team/report", aLedger({ past }), failed);
  await time.pass(10_000);
  const object = await until("the history", () => written[0]);
  const { runs, logs } = await historyIn(object);
  expect([runs, logs]).toEqual([
    past.lines,
    [{ job: "report-1", container: "main", text: "no disk" }],
  ]);
  await time.pass(10_000);
  expect(written).toHaveLength(1);
});

it("without the right to read the log, the runs are written, and the operator says so", async () => {
  const { book, time, written, troubles } = aBook(3, () => rejected(403, "Forbidden"));
  book.addFailed("team/report", aLedger({ past }), failed);
  await time.pass(10_000);
  await until("the history", () => written[0]);
  expect(troubles).toMatchObject([{ reason: "Forbidden" }]);
});

it.each([
  ["wrote nothing", async () => ""],
  ["had removed the log", notFound],
  ["had removed the log", async () => "unable to retrieve container logs for containerd://1"],
  ["lacks permission", () => rejected(403, "Forbidden")],
  ["could not read the log", () => rejected(500, "InternalError")],
])("the history says why a run has no log: %s", async (why, logOf) => {
  const { book, time, written } = aBook(3, logOf);
  book.addFailed("team/report", aLedger({ past }), failed);
  await time.pass(10_000);
  const { logs } = await historyIn(await until("the history", () => written[0]));
  expect(logs.map(({ container }) => container)).toEqual([""]);
  expect(logs[0]?.text).toContain(why);
});

it("reads only the logs that it keeps, however many runs failed before it could write", async () => {
  const pods: string[] = [];
  const { book, time, written } = aBook(3, async ({ name }) => {
    pods.push(name);
    return "no disk\n";
  });
  for (let n = 0; n < 50; n++) {
    book.addFailed("team/report", aLedger({ past }), {
      ...failed,
      job: `report-${n}`,
      exit: { ...exit, pod: `pod-${n}` },
    });
  }
  await time.pass(10_000);
  await until("the history", () => written[0]);
  expect(pods).toEqual(["pod-47", "pod-48", "pod-49"]);
});

it("keeps the log of each try of the newest failure, beyond its limit", async () => {
  const { book, time, written } = aBook(1, async () => "no disk\n");
  const runs = [...failedTries(2, 0), ...failedTries(3)];
  for (const [i, { job }] of runs.entries()) {
    const lines = runs.slice(0, i + 1).map(lineOf);
    book.addFailed("team/report", aLedger({ past: { count: i + 1, lines } }), { ...failed, job });
  }
  await time.pass(10_000);
  const { logs } = await historyIn(await until("the history", () => written[0]));
  expect(logs.map(({ job }) => job)).toEqual(runs.slice(2).map(({ job }) => job));
});

it("the log is read once, also when another replica was first to write the history", async () => {
  const logs = ["no disk\n"];
  const writes = [conflict];
  const { book, time, written } = aBook(
    3,
    async () => logs.pop() ?? notFound(),
    async () => writes.pop()?.(),
  );
  book.addFailed("team/report", aLedger({ past }), failed);
  const object = await until("the history", async () => {
    await time.pass(10_000);
    return written[0];
  });
  expect((await historyIn(object)).logs).toMatchObject([{ text: "no disk" }]);
});

it("a failed run causes no work unless the settings say so", () => {
  const { book, time } = aBook(0, notFound);
  const timers = time.pendingTimers();
  book.addFailed("team/report", aLedger({ past }), failed);
  expect(time.pendingTimers()).toBe(timers);
});

describe("runs that wait for their write while the API server is away", () => {
  const first = "2026-01-01T00:00:00Z,Succeeded,,,,,,,,,,";
  const second = "2026-01-01T01:00:00Z,Succeeded,,,,,,,,,,";
  const skipped = "2026-01-01T01:00:00Z,Skipped,Restored,,,,,,,,,";
  const newest = aLedger({ past: { count: 2, lines: [first, second] } });
  const restored = aLedger({ past: { count: 1, lines: [first] } });
  const moved = aLedger({ past: { count: 2, lines: [first, skipped] }, restore: { at: 1 } });

  it.each([
    ["are written when it is back", newest, undefined, [first, second]],
    ["are left out when the ledger has lost them", restored, undefined, []],
    ["are left out when another replica has moved it forward", moved, undefined, []],
    ["make way for the lines of the restored ledger", moved, moved, [first, skipped]],
  ])("%s", async (_, stored, next, runs) => {
    const { book, time, written, api } = aBook(1, async () => "log");
    api.isAway = true;
    book.addFailed("team/report", newest, failed);
    await time.pass(10_000);
    Object.assign(api, { ledger: stored, isAway: false });
    if (next !== undefined) book.add("team/report", next);
    const object = await until("the history", () => time.pass(10_000).then(() => written[0]));
    expect((await historyIn(object)).runs).toEqual(runs);
  });

  it("are left out after a suspend of the machine, which the monotonic clock does not count", async () => {
    const { book, time, written, api } = aBook(1, async () => "log");
    book.addFailed("team/report", newest, failed);
    time.jump(600_000);
    api.ledger = restored;
    const object = await until("the history", () => time.pass(1_000).then(() => written[0]));
    expect((await historyIn(object)).runs).toEqual([]);
  });

  it("stay if they are from before the snapshot, though the ledger has no room for them", async () => {
    const oldest = "2025-12-31T23:00:00Z,Succeeded,,,,,,,,,,";
    const { book, time, written, api } = aBook(1, async () => "log");
    book.add("team/report", aLedger({ past: { count: 1, lines: [oldest] } }));
    book.add("team/report", newest);
    book.add("team/report", (api.ledger = moved));
    const object = await until("the history", () => time.pass(10_000).then(() => written[0]));
    expect((await historyIn(object)).runs).toEqual([oldest, first, skipped]);
  });
});
