/** How tries, slots and the queue for mutexes change the ledger. */
import { describe, expect, it } from "vitest";
import { claim, waitingTimes, type Claim } from "../../../src/domain/runs/claim.ts";
import { endRun, type Ending } from "../../../src/domain/runs/end.ts";
import { grant, stillNeedsMutex } from "../../../src/domain/ledger/ledger.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import {
  aDecision,
  aLedger,
  aRun,
  aStartedRun,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { begunUpTo } from "../../builders/queue.ts";

const entry = aDecision({ decision: "Finished", at: NOON + 5 });
const waiting = { by: "me/1", since: NOON, until: NOON + HOUR, retryMs: 1_000 };
const retry = { id: "29454480-2", tick: NOON, at: NOON + 60_000 };
const ofTry = { manual: { id: retry.id, kind: "retry" } } as const;
const { runId } = aRun();

function claimOf(tick: number, more: Partial<Claim> = {}): Claim {
  const { runId: id, jobName, lockKey, lockValue, why } = aRun({ tick });
  return { tick, runId: id, jobName, lockKey, lockValue, why, by: "me/1", ...more };
}

describe("a claim", () => {
  const changed = {
    id: "t1",
    kind: "trigger",
    changes: { args: ["-v"] },
  } satisfies Claim["manual"];

  it.each<[string, Partial<Claim>, true?]>([
    ["may be tried again with spec.retry", { hasRetry: true }, true],
    ["may not without it", { hasRetry: false }],
    [
      "may not with the changes of a trigger, which no try could have",
      { hasRetry: true, manual: changed },
    ],
  ])("%s", (...[, more, mayRetry]) => {
    expect(claim(aLedger(), claimOf(NOON, more)).runs[0]?.mayRetry).toBe(mayRetry);
  });

  it("of a try takes only that try, and is no request", () => {
    const other = { id: "29454420-2", tick: NOON - HOUR, at: NOON };
    const before = aLedger({ lastTick: NOON, retries: [other, retry] });
    expect(claim(before, claimOf(NOON, ofTry))).toEqual({
      ...before,
      token: 1,
      retries: [other],
      runs: [aRun({ ...ofTry, restarts: 0 })],
    });
  });

  it("of a try that is decided already is refused", () => {
    const others = aLedger({ retries: [{ ...retry, id: "29454480-3" }] });
    expect(() => claim(others, claimOf(NOON, ofTry))).toThrow("decided already");
  });

  it("of a request is not refused because one of the other kind had its id", () => {
    const asking = (kind: "trigger" | "backfill") => claimOf(NOON, { manual: { id: "a", kind } });
    expect(claim(aLedger({ triggers: ["a"] }), asking("backfill"))).toMatchObject(
      begunUpTo("a", NOON),
    );
    expect(claim(aLedger(begunUpTo("a", NOON)), asking("trigger")).triggers).toEqual(["a"]);
  });
});

describe("the times that wait for mutexes", () => {
  const waiter = (tick: number, more: Partial<Run> = {}) =>
    aRun({ tick, attempts: [], waiting: { ...waiting, since: tick }, ...more });
  const [started, outdated] = [aStartedRun({ tick: NOON - 2 * HOUR }), waiter(NOON - HOUR)];
  const before = aLedger({ lastTick: outdated.tick, runs: [started, outdated] });
  const inPlaceOf = ({ runId: id }: Run, more: Partial<Claim> = {}) =>
    claim(before, claimOf(NOON, { outdated: { runId: id, entry }, ...more })).runs;

  it("are none of a request, of a deleted job, or that another cluster has taken over", () => {
    const others = [ofTry, { formerOwner: "owner-0" }, { overruled: true } as const].map((more) =>
      waiter(NOON, more),
    );
    expect(waitingTimes(aLedger({ runs: [...others, outdated] }))).toEqual([outdated]);
  });

  it("give their place in the queue to the next time, and other runs stay", () => {
    expect(inPlaceOf(outdated, { locks: { waiting } })).toEqual([
      started,
      waiter(NOON, { waiting: { ...waiting, since: outdated.tick }, restarts: 0 }),
    ]);
  });

  it("give way to a time that needs no mutex any more", () => {
    expect(inPlaceOf(outdated)).toEqual([started, aRun({ restarts: 0 })]);
  });

  it("are the only runs whose place a claim can take", () => {
    expect(() => inPlaceOf(started)).toThrow("does not wait for mutexes");
  });
});

describe("a run with a semaphore", () => {
  const lock = {
    semaphores: [
      { name: "team/api", slots: 1 },
      { name: "team/db", slots: 2 },
    ],
  };
  const waiter = aRun({ attempts: [], waiting, lock });
  const mutexes = ["team/api.1", "team/db.2"];
  const holder = aRun({ lock: { ...lock, mutexes } });

  it("gets its slots with its first attempt", () => {
    expect(
      grant(aLedger({ runs: [waiter] }), runId, { by: "me/1", token: 1, now: NOON, mutexes }).runs,
    ).toEqual([holder]);
  });

  it.each<[string, Run, string, boolean]>([
    ["needs any slot while it waits", waiter, "team/db.1", true],
    ["needs the slot that it has got", holder, "team/db.2", true],
    ["needs no other slot then", holder, "team/db.1", false],
    ["needs no slot when it is over", { ...holder, ended: true }, "team/db.2", false],
    ["needs a mutex that names it for as long as it is active", holder, "team/books", true],
    ["needs it then also if it has no lock settings", aRun(), "team/books", true],
  ])("%s", (_, run, mutex, isNeeded) => {
    expect(stillNeedsMutex(run, mutex)).toBe(isNeeded);
  });
});

describe("the end of a run", () => {
  const ended = (run: Run, ending: Partial<Ending>, more: Partial<Ledger> = {}) =>
    endRun(aLedger({ runs: [run], ...more }), runId, { entry, ...ending });
  const inFleet = { turn: { n: 4, is: "ours" }, handedOver: { at: NOON, count: 1 } } as const;

  it("stores the next try, and counts no failure yet", () => {
    const { retries, consecutiveFailures, lastFailure } = ended(aStartedRun(), {
      failure: NOON + 5,
      retry,
    });
    expect([retries, consecutiveFailures, lastFailure]).toEqual([[retry], undefined, NOON + 5]);
  });

  it("counts the failure before it if it is a try without a result", () => {
    expect(ended(aStartedRun(ofTry), {}, { lastFailure: NOON }).consecutiveFailures).toBe(1);
  });

  it("lets a try that a suspension has put back start from then on", () => {
    expect(ended(aStartedRun(ofTry), { later: true }).retries).toEqual([
      { ...retry, at: entry.at },
    ]);
  });

  it("has no outcome in the status if it was skipped", () => {
    const past = {
      tick: NOON,
      job: "report-1",
      outcome: "Skipped",
      reason: "Backfill",
      replica: "me",
    } as const;
    expect(ended(aStartedRun(), { past }).decisions).toEqual([{ ...entry, job: "report-1" }]);
  });

  it("gives a cluster that went last its place again only if the run had begun", () => {
    const after = (decision: "Finished" | "Missed") =>
      ended(aStartedRun(), { entry: { ...entry, decision } }, inFleet).handedOver;
    expect([after("Finished"), after("Missed")]).toEqual([undefined, inFleet.handedOver]);
  });
});
