/** Each change of the ledger, with all that it changes and nothing else. */
import { describe, expect, it } from "vitest";
import { claim, remember } from "../../../src/domain/runs/claim.ts";
import { endRun, nameTaken, releaseKept } from "../../../src/domain/runs/end.ts";
import {
  grant,
  keepWaiting,
  tokenFromClock,
  mustStay,
  recordStarted,
  skipTo,
  stopRun,
  withEntry,
} from "../../../src/domain/ledger/ledger.ts";
import { newLedger, type Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run, Manual } from "../../../src/domain/formats/run.ts";
import {
  aDecision,
  aLedger,
  anAttempt,
  aRun,
  aStartedRun,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { reachedBy } from "../../../src/domain/ledger/request-queue.ts";
import { begunUpTo } from "../../builders/queue.ts";
import { booked } from "../booked.ts";

const { runId } = aRun();
const entry = aDecision({ at: NOON + 5 });
const other = aStartedRun({ tick: NOON - HOUR });
/** The run of noon, beside one that no change touches. */
const having = (run: Run | undefined, more: Partial<Ledger> = {}): Ledger =>
  aLedger({ lastTick: NOON, token: 1, missed: 2, runs: run ? [other, run] : [other], ...more });
const trigger: Manual = { id: "t1", kind: "trigger" };
const secret = { manual: { ...trigger, changes: { args: ["secret"] } } };
const waiting = { by: "me/1", since: NOON, until: NOON + HOUR, retryMs: 1_000 };

it("a new ledger has decided nothing", () => {
  const init = { owner: "owner-1", schedule: "s", anchor: 5 };
  expect(newLedger(init)).toEqual({
    ...init,
    version: 8,
    lastTick: 0,
    token: 0,
    runs: [],
    decisions: [],
    missed: 0,
  });
});

it("a ledger keeps 10 decisions, and 20 requests of each kind", () => {
  const numbers = Array.from({ length: 20 }, (_, i) => i);
  expect(remember(numbers, 20)).toEqual([...numbers.slice(1), 20]);
  const decisions = numbers.map((at) => aDecision({ at }));
  expect(withEntry(aLedger({ decisions }), entry).decisions).toEqual([
    ...decisions.slice(11),
    entry,
  ]);
});

it.each([
  ["asked", true],
  ["ours", true],
  ["ended", true],
  ["over", false],
] as const)("a ledger whose turn is %s must stay: %s", (is, stays) => {
  expect(mustStay(aLedger({ turn: { n: 1, is } }))).toBe(stays);
});

describe("times that ran elsewhere", () => {
  const year = 366 * 24 * HOUR;
  it.each([
    ["open the times between them and the creation", NOON, NOON - HOUR, NOON - HOUR],
    ["open at most 366 days", NOON, NOON - 2 * year, NOON - year],
    ["leave the anchor when they are later", NOON, NOON + HOUR, NOON],
    ["leave the anchor of an edit", NOON + 1, NOON - HOUR, NOON + 1],
  ])("%s", (_, anchor, tick, want) => {
    expect(skipTo(aLedger({ anchor }), tick, NOON)).toEqual(
      aLedger({ anchor: want, lastTick: tick }),
    );
  });

  it("change nothing when they are decided", () => {
    const ledger = aLedger({ lastTick: NOON - HOUR, anchor: NOON });
    expect(skipTo(ledger, NOON - HOUR, NOON)).toEqual(ledger);
  });
});

describe("a claim", () => {
  const { token: _, attempts: __, ...names } = aRun();
  const claimed = (ledger: Ledger, manual: Manual, tick = NOON) =>
    claim(ledger, { ...names, tick, by: "me/1", manual });
  const backfill = (id: string): Manual => ({ id, kind: "backfill" });

  it("with mutexes has its terms and no attempt", () => {
    const locks = { lock: { mutexes: ["team/db"] }, waiting };
    expect(claim(aLedger(), { ...names, by: "me/1", locks }).runs).toEqual([
      aRun({ ...locks, attempts: [], restarts: 0 }),
    ]);
  });

  it("of a trigger is made once, and decides no scheduled time", () => {
    const after = claimed(aLedger({ triggers: ["t0"] }), trigger);
    expect(after).toEqual(
      aLedger({ token: 1, triggers: ["t0", "t1"], runs: [aRun({ manual: trigger, restarts: 0 })] }),
    );
    expect(() => claimed(after, trigger)).toThrow("carried out already");
  });

  it("of a backfill moves its progress, and only forward", () => {
    const after = claimed(aLedger(begunUpTo("b1", NOON - HOUR)), backfill("b1"));
    expect(after).toMatchObject(begunUpTo("b1", NOON));
    expect(() => claimed(after, backfill("b1"))).toThrow("started already");
    expect(reachedBy(claimed(aLedger(), backfill("b1"), 0), "b1")).toBe(0);
  });
});

describe("a run that waits for mutexes", () => {
  const run = aRun({ attempts: [], waiting, token: 3 });
  const by = (token: number) => ({ by: "you/1", token, now: NOON + 9 });
  const attempts = [anAttempt({ by: "you/1" })];
  const on = { mutex: "team/db", reason: "MutexBusy", message: "held" };

  it("gets its first attempt and the token of the mutexes", () => {
    expect(grant(having(run), runId, by(7))).toEqual(
      having(aRun({ attempts, token: 7 }), { token: 7 }),
    );
  });

  it("may keep its token, and a newer one of the ledger stays", () => {
    const before = having({ ...run, token: 1 }, { token: 9 });
    expect(grant(before, runId, by(1))).toEqual(having(aRun({ attempts }), { token: 9 }));
  });

  it("counts lock.atLeastSeconds from then on", () => {
    expect(grant(having({ ...run, lockedAt: NOON }), runId, by(3)).runs[1]?.lockedAt).toBe(
      NOON + 9,
    );
  });

  it.each<[string, Run | undefined, number]>([
    ["with an older token", run, 2],
    ["without a token", { ...run, token: 0 }, 0],
    ["twice", aRun(), 7],
    ["after its end", undefined, 7],
  ])("does not get them %s", (_, one, token) => {
    expect(() => grant(having(one), runId, by(token))).toThrow("does not wait for mutexes");
  });

  it("notes which one is busy, unless it waits no longer", () => {
    const told = { decisions: [entry] };
    expect(keepWaiting(having(run), runId, on, entry)).toEqual(
      having({ ...run, waiting: { ...waiting, on } }, told),
    );
    expect(keepWaiting(having(aRun()), runId, on, entry)).toEqual(having(aRun(), told));
  });
});

describe("a run", () => {
  it("that is manual loses its changes to the Job, and is not the last scheduled run", () => {
    expect(recordStarted(having(aRun(secret)), runId, "job-1", 1, entry)).toEqual(
      having(aStartedRun({ manual: trigger }), { decisions: [{ ...entry, job: aRun().jobName }] }),
    );
  });

  it("whose name a placeholder has loses its changes, and keeps its open attempt", () => {
    expect(nameTaken(having(aRun(secret)), runId, "p1")).toEqual(
      having(aRun({ manual: trigger, jobUID: "p1" })),
    );
    expect(nameTaken(having(aRun()), runId, "p1")).toEqual(having(aRun({ jobUID: "p1" })));
  });

  it("that is stopped has the reason", () => {
    const stop = { reason: "Replaced", message: "replaced" } as const;
    expect(stopRun(having(aRun()), runId, stop)).toEqual(having(aRun({ stop })));
  });
});

describe("the end of a run", () => {
  const before = having(aStartedRun());
  const after = (more: Partial<Ledger> = {}, run?: Run) =>
    having(run, { decisions: [entry], ...more });

  it("that another cluster starts opens its time again, and is counted", () => {
    const again = { entry, again: true } as const;
    const turn = { n: 1, is: "ours" } as const;
    const left = (count: number) =>
      after({
        lastTick: NOON - 1,
        anchor: NOON,
        carried: [NOON],
        handedOver: { at: entry.at, count },
        turn: { ...turn, left: NOON },
      });
    expect(endRun({ ...before, turn }, runId, again)).toEqual(left(1));
    const twice = { ...before, turn, handedOver: { at: 1, count: 2 } };
    expect(endRun(twice, runId, again)).toEqual(left(3));
  });

  it("ends the count of runs that were left to other clusters, unless its pods never started", () => {
    const last = {
      ...before,
      turn: { n: 1, is: "ours" },
      handedOver: { at: 1, count: 2 },
    } as const;
    const countAfter = (reason: string) =>
      endRun(last, runId, { entry: { ...entry, decision: "Finished", reason } }).handedOver?.count;
    expect([countAfter("JobFinished"), countAfter("NeverStarted")]).toEqual([undefined, 3]);
  });

  it("ends the turn of its cluster, if it was the last one", () => {
    const turn = { n: 1, is: "ours" } as const;
    const turnAfter = (ledger: Ledger) => endRun({ ...ledger, turn }, runId, { entry }).turn?.is;
    expect([turnAfter(aLedger({ runs: [aStartedRun()] })), turnAfter(before)]).toEqual([
      "ended",
      "ours",
    ]);
  });

  it("in a suspension carries its time", () => {
    expect(endRun(before, runId, { entry, later: true })).toEqual(
      after({ lastTick: NOON - 1, anchor: NOON, carried: [NOON] }),
    );
  });

  it("that is not in the ledger opens no time", () => {
    expect(endRun(having(undefined), runId, { entry, again: true, later: true })).toEqual(after());
  });

  it("is the first failure, or the first success", () => {
    expect(endRun(before, runId, { entry, failure: 7 })).toEqual(
      after({ lastFailure: 7, consecutiveFailures: 1 }),
    );
    expect(endRun(before, runId, { entry, success: 7 })).toEqual(
      after({ lastSuccess: 7, succeeded: { tick: NOON, at: 7 }, consecutiveFailures: 0 }),
    );
  });

  it("adds a line to the past", () => {
    const past = { tick: NOON, outcome: "Failed", reason: "Error", replica: "me" } as const;
    const stored = { ...before, past: { count: 4, lines: ["old"] } };
    const ended = booked(stored, endRun(stored, runId, { entry, past }));
    expect(ended.past).toEqual({
      count: 5,
      lines: ["old", expect.stringContaining("Failed,Error")],
    });
  });

  it("keeps it for lock.atLeastSeconds, and then only while a POST may arrive", () => {
    const kept = { ended: true, keptUntil: NOON + HOUR };
    expect(endRun(before, runId, { entry, keptUntil: kept.keptUntil })).toEqual(
      after({}, aStartedRun(kept)),
    );
    expect(releaseKept(having(aStartedRun(kept)), runId)).toEqual(having(undefined));
    expect(releaseKept(having(aRun(kept)), runId)).toEqual(having(aRun({ ended: true })));
    expect(releaseKept(having(undefined), runId)).toEqual(having(undefined));
  });
});

it("a token that has to be above all lost ones is the clock, or the next token if that is higher", () => {
  expect([tokenFromClock(7, NOON + 0.5), tokenFromClock(NOON + 9, NOON)]).toEqual([
    NOON,
    NOON + 10,
  ]);
});
