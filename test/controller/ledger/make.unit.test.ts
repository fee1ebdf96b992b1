import { describe, expect, it } from "vitest";
import { RESUME_ANNOTATION } from "../../../src/api/names.ts";
import { initLedger } from "../../../src/controller/ledger/make.ts";
import type { LedgerState } from "../../../src/domain/decide/types.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { aContext, aRecord } from "../../builders/context.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import { begunUpTo } from "../../builders/queue.ts";

const KEY = "team/report";
/** The clock of the context. */
const token = NOON + 1_000;
/** As it is when it was only reserved. */
const EMPTY: LedgerState = { state: "orphan", why: "empty", held: false };

function making(parts: {
  owner?: ReturnType<typeof aLockedCronJob>;
  jobs?: ReturnType<typeof aJobView>[];
  old?: Ledger;
  /** What stands in the Lease instead of a ledger. */
  contents?: LedgerState;
  leaseToken?: number;
  last?: { uid: string; ledger: Ledger };
}) {
  const written: Ledger[] = [];
  const record = aRecord(parts.old ?? aLedger(), {
    token: parts.leaseToken ?? parts.old?.token ?? 0,
    ...(parts.old === undefined ? { contents: parts.contents ?? EMPTY } : {}),
  });
  const save = async (ledger: Ledger) => {
    written.push(ledger);
    return aRecord(ledger);
  };
  const said: string[] = [];
  const missed: unknown[] = [];
  const context = aContext({
    observe: { missed: (runs) => void missed.push(runs) },
    events: { event: (_, __, reason, message) => void said.push(`${reason}: ${message}`) },
    owners: { read: async () => parts.owner ?? aLockedCronJob() },
    jobs: { list: async () => parts.jobs ?? [], livePods: async () => [] },
    locks: { release: async () => undefined },
    ledgers: {
      cached: () => record,
      read: async () => record,
      last: () => parts.last,
      write: (_, ledger) => save(ledger),
    },
  });
  return { context, written, said, missed };
}

const openTimes = { since: token };

describe("a ledger that is made", () => {
  it("begins when the LockedCronJob was made", async () => {
    const { context, written } = making({});
    await initLedger(context, KEY);
    expect(written).toEqual([aLedger({ token, openTimes })]);
  });

  it("knows of the last tick that the status tells", async () => {
    const owner = { ...aLockedCronJob(), status: { lastScheduleTime: at(NOON), token: 8 } };
    const { context, written } = making({ owner });
    await initLedger(context, KEY);
    expect(written[0]).toMatchObject({ lastTick: NOON, lastLaunched: NOON, token });
  });

  it("goes on counting failures from what the status tells", async () => {
    const status = {
      lastSuccessfulTime: at(NOON - HOUR),
      lastFailureTime: at(NOON),
      consecutiveFailures: 3,
    };
    // Who asked to resume it did so before these failures.
    const owner = aLockedCronJob({}, { annotations: { [RESUME_ANNOTATION]: "1" } });
    const { context, written } = making({ owner: { ...owner, status } });
    await initLedger(context, KEY);
    expect(written[0]).toMatchObject({
      lastSuccess: NOON - HOUR,
      lastFailure: NOON,
      consecutiveFailures: 3,
      resumes: ["1"],
    });
  });

  it("knows of the Jobs that are there: newer ones than the status tells, and what runs", async () => {
    const owner = { ...aLockedCronJob(), status: { lastScheduleTime: at(NOON - HOUR), token: 1 } };
    const jobs = [aJobView({ token: 2 }), aJobView({ ownerUid: "owner-0", tick: NOON + HOUR })];
    const { context, written } = making({ owner, jobs });
    await initLedger(context, KEY);
    expect(written[0]).toMatchObject({ lastTick: NOON, token });
    expect(written[0]?.runs.map((r) => [r.runId, r.jobUID])).toEqual([[aRun().runId, "job-1"]]);
  });

  it("counts a finished Job as a run only as long as its finalizer is to be dropped", async () => {
    const done = { outcome: "Complete" as const, finishedAt: NOON };
    const jobs = [
      aJobView({ ...done, name: "j1", runId: "j1.owner-1", hasLaunchFinalizer: true }),
      aJobView({ ...done, name: "j2", runId: "j2.owner-1", hasLaunchFinalizer: false }),
    ];
    const { context, written } = making({ jobs });
    await initLedger(context, KEY);
    expect(written[0]?.runs.map((r) => r.runId)).toEqual(["j1.owner-1"]);
  });

  it("takes over the claims of a namesake, which get no Job any more", async () => {
    const runs = [
      aRun({ runId: "open" }),
      aRun({ runId: "refused", attempts: [anAttempt({ settled: true })] }),
    ];
    const old = aLedger({ owner: "owner-0", lastTick: NOON, token: 4, runs });
    const { context, written } = making({ old, leaseToken: 5 });
    await initLedger(context, KEY);
    expect(written[0]).toMatchObject({ owner: "owner-1", token, lastTick: NOON });
    expect(written[0]?.runs).toEqual(runs.map((run) => ({ ...run, formerOwner: "owner-0" })));
  });

  it("carries out no request again that a namesake has carried out", async () => {
    const requests = { triggers: ["t1"], ...begunUpTo("b1", NOON) };
    const { context, written } = making({ old: aLedger({ owner: "owner-0", ...requests }) });
    await initLedger(context, KEY);
    expect(written[0]).toMatchObject(requests);
  });

  it("counts the times of a long gap after a namesake as missed", async () => {
    const old = aLedger({ owner: "owner-0", anchor: NOON - 5 * HOUR, lastTick: NOON - 4 * HOUR });
    const { context, missed } = making({ old });
    await initLedger(context, KEY);
    expect(missed).toEqual([{ key: KEY, reason: "Deleted", count: 3 }]);
  });

  it("remembers of which namesake a run was, through a second one", async () => {
    const old = aLedger({ owner: "owner-0", runs: [aRun({ formerOwner: "owner-00" })] });
    const { context, written } = making({ old });
    await initLedger(context, KEY);
    expect(written[0]?.runs[0]?.formerOwner).toBe("owner-00");
  });

  it("is not made when it is there after all", async () => {
    const { context, written } = making({ old: aLedger() });
    expect(await initLedger(context, KEY)).toMatchObject({ next: "decide" });
    expect(written).toEqual([]);
  });

  it("is not written over one of a newer release that the cache did not know of", async () => {
    const record = aRecord(aLedger({ owner: "owner-0" }));
    const newer = { ...record, contents: { state: "newer" as const, message: "upgrade" } };
    const context = aContext({
      owners: { read: async () => aLockedCronJob() },
      ledgers: { cached: () => record, read: async () => newer, last: () => undefined },
    });
    expect(await initLedger(context, KEY)).toMatchObject({ next: "decide" });
  });

  it("is reserved first: what it is made from is read when its Lease is there", async () => {
    const reserved: string[] = [];
    const context = aContext({
      owners: { read: async () => aLockedCronJob() },
      ledgers: {
        cached: () => undefined,
        async reserve({ metadata }) {
          reserved.push(metadata.uid);
          return aRecord(aLedger());
        },
      },
    });
    expect(await initLedger(context, KEY)).toMatchObject({ next: "decide", outcome: "reserved" });
    expect(reserved).toEqual(["owner-1"]);
  });

  it.each([
    ["the status", 2 ** 45, 7],
    ["the object", 7, 2 ** 45],
  ])("goes on above a token of %s that is ahead of the clock", async (_, told, leaseToken) => {
    const owner = { ...aLockedCronJob(), status: { token: told } };
    const { context, written } = making({ owner, leaseToken });
    await initLedger(context, KEY);
    expect(written[0]?.token).toBe(2 ** 45 + 1);
  });
});

describe("a ledger that was lost", () => {
  const last = aLedger({
    lastTick: NOON + HOUR,
    lastLaunched: NOON,
    cursor: { at: NOON + HOUR, lastTick: NOON + HOUR },
    lastSuccess: NOON + 1_000,
    anchor: NOON - MINUTE,
    token: 7,
    missed: 3,
  });

  it("is made from what this process still knows of it, when that is more than the status tells", async () => {
    const owner = { ...aLockedCronJob(), status: { lastScheduleTime: at(NOON - HOUR), token: 5 } };
    const { context, written } = making({ owner, last: { uid: "lease-0", ledger: last } });
    await initLedger(context, KEY);
    expect(written).toEqual([{ ...last, token, openTimes }]);
  });

  it("of which the status tells more is behind", async () => {
    const owner = {
      ...aLockedCronJob(),
      status: { lastScheduleTime: at(NOON + 2 * HOUR), token: 9 },
    };
    const { context, written } = making({ owner, last: { uid: "lease-0", ledger: last } });
    await initLedger(context, KEY);
    expect(written[0]).toMatchObject({ lastTick: NOON + 2 * HOUR, token, missed: 3 });
  });

  it("had not decided a tick that it had claimed and that brought no Job", async () => {
    const ledger = { ...last, lastTick: NOON, lastLaunched: NOON - HOUR, runs: [aRun()] };
    const { context, written } = making({ last: { uid: "lease-0", ledger } });
    await initLedger(context, KEY);
    expect(written[0]).toMatchObject({ lastTick: NOON - 1, lastLaunched: NOON - HOUR, runs: [] });
  });

  it("of a namesake tells nothing", async () => {
    const ledger = { ...last, owner: "owner-0" };
    const { context, written } = making({ last: { uid: "lease-0", ledger } });
    await initLedger(context, KEY);
    expect(written).toEqual([aLedger({ token, openTimes })]);
  });
});

describe("a corrupt ledger", () => {
  const corrupt = (held: boolean): LedgerState => ({ state: "orphan", why: "corrupt", held });
  const last = aLedger({ lastTick: NOON, token: 4, runs: [aRun()] });

  it("that knew of no pending POST is made anew", async () => {
    const { context, written } = making({ contents: corrupt(false) });
    await initLedger(context, KEY);
    expect(written).toEqual([aLedger({ token, openTimes })]);
  });

  it("that did is put back as it was, by whoever has read it", async () => {
    const { context, written } = making({
      contents: corrupt(true),
      leaseToken: 4,
      last: { uid: "lease-1", ledger: last },
    });
    await initLedger(context, KEY);
    expect(written).toEqual([{ ...last, token, openTimes }]);
  });

  it.each<[what: string, last: { uid: string; ledger: Ledger } | undefined]>([
    ["when nobody has", undefined],
    ["when it was another object's", { uid: "lease-0", ledger: last }],
    ["when a tick was claimed since", { uid: "lease-1", ledger: { ...last, token: 3 } }],
    ["when one was claimed ahead", { uid: "lease-1", ledger: aLedger({ token: 3 }) }],
  ])("that did is left alone %s, and says what to do", async (_, known) => {
    const { context, written, said } = making({
      contents: corrupt(true),
      leaseToken: 4,
      ...(known === undefined ? {} : { last: known }),
    });
    expect(await initLedger(context, KEY)).toMatchObject({ next: "again" });
    expect(written).toEqual([]);
    expect(said).toEqual([expect.stringMatching(/^LedgerUnreadable: .*lockedcron.io\/launch/)]);
  });
});
