import { describe, expect, it } from "vitest";
import type { LockSpec } from "../../../src/api/types.ts";
import { parseLedger } from "../../../src/domain/formats/ledger-json.ts";
import { endRun, releaseKept } from "../../../src/domain/runs/end.ts";
import {
  activeRuns,
  findRun,
  grant,
  isOver,
  keepWaiting,
} from "../../../src/domain/ledger/ledger.ts";
import { claim } from "../../../src/domain/runs/claim.ts";
import {
  holderOf,
  holderText,
  leaseMsOf,
  locksOf,
  mutexesOf,
  parseHolder,
} from "../../../src/domain/ledger/lock-terms.ts";
import {
  aDecision,
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  NOON,
} from "../../../tools/samples/objects.ts";

const BY = { lastStart: Infinity, now: NOON + 1_000, by: "me/1" };
const withLock = (lock: LockSpec, more = {}) => aLockedCronJob({ lock, ...more });

describe("mutexes", () => {
  const named = (mutexes: string[], shared: string[] = []) =>
    mutexesOf(withLock({ mutexes }), shared);

  it.each<[situation: string, given: string[], shared: string[], want: string[]]>([
    ["without a namespace are of the own one", ["db"], [], ["team/db"]],
    ["of the own namespace may say so", ["team/db"], [], ["team/db"]],
    ["are the same with and without it", ["db", "team/db"], [], ["team/db"]],
    [
      "are in the one order that all keep",
      ["b", "pool/z", "a"],
      ["pool"],
      ["pool/z", "team/a", "team/b"],
    ],
  ])("%s", (_, given, shared, want) => {
    expect(named(given, shared)).toEqual({ ok: true, mutexes: want });
  });

  it("of a namespace that is not shared are refused by name, with the way out", () => {
    expect(named(["db", "pool/z"], ["other"])).toEqual({
      ok: false,
      reason: "MutexNotAllowed",
      message: expect.stringMatching(/pool\/z .*--shared-mutex-namespaces=pool/),
    });
  });

  it("name their holder by its claim", () => {
    const text = holderOf("team/report", "report-29.owner-1#n0nce");
    expect(parseHolder(text)).toEqual({
      key: "team/report",
      lockValue: "report-29.owner-1#n0nce",
      runId: "report-29.owner-1",
      jobName: "report-29",
    });
    expect(holderText(text)).toBe("Job report-29 of team/report");
  });

  it.each(["", "somebody", "a/b", "a/b/c", "a/b/c-1.u#n/d"])(
    "held by %j are nobody's of ours",
    (text) => {
      expect(parseHolder(text)).toBeUndefined();
      expect(holderText(text)).toBe(text);
    },
  );
});

describe("the locks of a run", () => {
  it("say nothing of what is at its default", () => {
    const lock = {
      leaseSeconds: 30,
      waitSeconds: 0,
      atLeastSeconds: 0,
      onLost: "Continue",
    } as const;
    expect(locksOf(withLock(lock), [], BY)).toEqual({});
  });

  it("are those of the spec when the tick was claimed", () => {
    const lock = {
      leaseSeconds: 60,
      atLeastSeconds: 5,
      atMostSeconds: 90,
      onLost: "Delete",
    } as const;
    expect(locksOf(withLock(lock), [], BY)).toEqual({ lock, lockedAt: BY.now });
    expect(leaseMsOf(lock)).toBe(60_000);
  });

  it.each<[situation: string, lock: LockSpec, more: object, until: number]>([
    ["for a day", {}, {}, BY.now + 86_400_000],
    ["not at all with waitSeconds 0", { waitSeconds: 0 }, {}, BY.now],
    ["for waitSeconds", { waitSeconds: 60 }, {}, BY.now + 60_000],
    [
      "until the last start at most",
      { waitSeconds: 60 },
      { lastStart: NOON + 20_000 },
      NOON + 20_000,
    ],
  ])("wait for mutexes %s", (_, lock, more, until) => {
    const { waiting } = locksOf(withLock(lock), ["team/db"], { ...BY, ...more });
    expect(waiting).toEqual({ by: "me/1", since: BY.now, until, retryMs: 1_000 });
  });
});

describe("in the ledger", () => {
  const waiting = { by: "me/1", since: NOON, until: NOON + 60_000, retryMs: 1_000 };
  const lock = { mutexes: ["team/db"] };
  const waits = aRun({ attempts: [], waiting, lock });
  const id = waits.runId;

  it("a run with mutexes is claimed without an attempt", () => {
    const claimed = claim(aLedger(), {
      tick: NOON,
      runId: id,
      jobName: "report-1",
      lockKey: "k",
      lockValue: "v",
      by: "me/1",
      why: "Due",
      locks: { lock, waiting },
    });
    expect(findRun(claimed, id)).toMatchObject({ attempts: [], lock, waiting });
  });

  it("a run that is granted has its first attempt and the token of its fences", () => {
    const granted = grant(aLedger({ token: 3, runs: [waits] }), id, {
      by: "you/1",
      token: 9,
      now: NOON,
    });
    expect(granted.token).toBe(9);
    expect(findRun(granted, id)).toMatchObject({
      token: 9,
      attempts: [anAttempt({ by: "you/1" })],
    });
    expect(findRun(granted, id)?.waiting).toBeUndefined();
  });

  it("lock.atLeastSeconds count from when a run has its mutexes", () => {
    const ledger = aLedger({ runs: [{ ...waits, lockedAt: NOON }] });
    const granted = grant(ledger, id, { by: "me/1", token: 9, now: NOON + 600_000 });
    expect(findRun(granted, id)?.lockedAt).toBe(NOON + 600_000);
  });

  it("a run that waits for nothing, or whose token would go back, is not granted", () => {
    const by = (token: number) => ({ by: "me/1", token, now: NOON });
    expect(() => grant(aLedger({ runs: [aRun()] }), id, by(9))).toThrow("does not wait");
    expect(() => grant(aLedger({ runs: [{ ...waits, token: 5 }] }), id, by(4))).toThrow("go back");
  });

  it("a run says what it waits for, and in decisions since when", () => {
    const on = { mutex: "team/db", reason: "MutexBusy", message: "busy" };
    const kept = keepWaiting(
      aLedger({ runs: [waits] }),
      id,
      on,
      aDecision({ decision: "Waiting" }),
    );
    expect(findRun(kept, id)?.waiting).toEqual({ ...waiting, on });
    expect(kept.decisions.map((d) => d.decision)).toEqual(["Waiting"]);
  });

  it.each([
    ["waits with an attempt", { attempts: [anAttempt()] }],
    ["has neither an attempt nor a reason to wait", { waiting: undefined }],
    ["waits for no one knows how long", { waiting: { ...waiting, until: "soon" } }],
    ["has terms that make no sense", { lock: { mutexes: "team/db" } }],
  ])("a run that %s is corrupt", (_, fields) => {
    const text = JSON.stringify(aLedger({ runs: [{ ...waits, ...fields } as never] }));
    expect(parseLedger(text)).toMatchObject({ ok: false, reason: "corrupt" });
  });

  it("atLeastSeconds keep a run that has ended, and it excludes others until then", () => {
    const run = aRun({ attempts: [anAttempt({ settled: true })], jobUID: "j" });
    const ended = endRun(aLedger({ runs: [run] }), run.runId, {
      entry: aDecision({ decision: "Finished" }),
      success: NOON,
      keptUntil: NOON + 5_000,
    });
    expect(ended.lastSuccess).toBe(NOON);
    expect(activeRuns(ended).map((r) => [r.ended, isOver(r)])).toEqual([[true, false]]);
    expect(releaseKept(ended, run.runId).runs).toEqual([]);
  });

  it("and its attempts keep it after that", () => {
    const run = aRun({ ended: true, keptUntil: NOON, jobUID: "j" });
    const [left] = releaseKept(aLedger({ runs: [run] }), run.runId).runs;
    expect(left).toMatchObject({ ended: true });
    expect(left !== undefined && isOver(left)).toBe(true);
  });
});
