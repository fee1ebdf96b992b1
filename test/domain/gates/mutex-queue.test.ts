import { describe, expect, it } from "vitest";
import type { Run } from "../../../src/domain/formats/run.ts";
import { holderOf } from "../../../src/domain/ledger/lock-terms.ts";
import {
  blockerOf,
  frontOf,
  waitersIn,
  type MutexState,
} from "../../../src/domain/ledger/mutex-queue.ts";
import { slotsOf } from "../../../src/domain/ledger/slots.ts";
import { awaitedRequest } from "../../../src/domain/status/overdue.ts";
import { aRun, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { OTHER_HOLDER } from "../../builders/mutex-queues.ts";
import { factsOf, stepIn, statusIn } from "./world.ts";

const on = { mutex: "team/a", reason: "MutexBusy", message: "busy" };
const waiter = (name: string, since: number, mutexes: string[], until = NOON + HOUR): Run =>
  aRun({
    lockValue: `${name}-1.uid#x`,
    attempts: [],
    lock: { mutexes: mutexes.map((mutex) => `team/${mutex}`) },
    waiting: { by: "me/1", since, until, retryMs: 1_000, on },
  });

function queuesOf(runs: Record<string, Run>, states: Record<string, Partial<MutexState>> = {}) {
  return {
    waiters: waitersIn(
      Object.entries(runs).map(([name, run]) => [`team/${name}`, { runs: [run] }]),
    ),
    states: new Map(
      Object.entries(states).map(([name, state]) => [`team/${name}`, { token: 1, ...state }]),
    ),
  };
}

function whoMayGo(
  runs: Record<string, Run>,
  states?: Record<string, Partial<MutexState>>,
): string[] {
  const queues = queuesOf(runs, states);
  return Object.keys(runs).filter(
    (name) => blockerOf(`team/${name}`, runs[name]!, queues, NOON) === undefined,
  );
}

const held = { holder: OTHER_HOLDER, run: {} };

describe("of the runs that wait for a mutex", () => {
  it("the oldest goes first, and at the same time the first by name", () => {
    expect(
      whoMayGo({ x: waiter("x", 2, ["a"]), y: waiter("y", 1, ["a"]), z: waiter("z", 3, ["b"]) }),
    ).toEqual(["y", "z"]);
    expect(whoMayGo({ y: waiter("y", 1, ["a"]), x: waiter("x", 1, ["a"]) })).toEqual(["x"]);
  });

  it("none passes an older one that waits for another mutex, too", () => {
    expect(
      whoMayGo({ x: waiter("x", 1, ["a", "b"]), y: waiter("y", 2, ["a"]) }, { b: held }),
    ).toEqual([]);
  });

  it("one that holds a mutex already goes on, or both would wait for ever", () => {
    const y = waiter("y", 2, ["a", "b"]);
    const own = { holder: holderOf("team/y", y.lockValue), run: {} };
    expect(whoMayGo({ x: waiter("x", 1, ["a", "b"]), y }, { a: own })).toEqual(["y"]);
  });

  it("one whose time is over holds up no other", () => {
    expect(whoMayGo({ x: waiter("x", 1, ["a"], NOON - 1), y: waiter("y", 2, ["a"]) })).toContain(
      "y",
    );
  });

  it("those of one job keep the order of its ledger, whatever the clocks said", () => {
    const runs = [waiter("first", 2, ["a"]), waiter("second", 1, ["a"])];
    expect(waitersIn([["team/x", { runs }]]).map(({ holder }) => holder)).toEqual(
      runs.map((run) => holderOf("team/x", run.lockValue)),
    );
  });

  it("those far back name no run, so that a hand-over does not change their status", () => {
    const runs = Object.fromEntries(
      [1, 2, 3, 4, 5, 6, 7].map((n) => [`j${n}`, waiter(`j${n}`, n, ["a"])]),
    );
    const messageOf = (name: string) =>
      blockerOf(`team/${name}`, runs[name]!, queuesOf(runs, { a: held }), NOON)?.message;
    expect(messageOf("j1")).toContain("Job other-29");
    expect(messageOf("j7")).toBe("older runs wait for mutex team/a");
  });
});

describe("a run reserves a slot only when it is next in its other queues", () => {
  /** `db` has three slots, and `api` two. The waiters are j0, j1 and so on. */
  function scene(needs: string[][], states: Record<string, Partial<MutexState>>) {
    const runs = Object.fromEntries(needs.map((names, n) => [`j${n}`, waiter(`j${n}`, n, names)]));
    const pools = new Map(
      Object.entries({ db: 3, api: 2 }).map(([name, size]) => [
        `team/${name}.*`,
        { size, slots: slotsOf({ name: `team/${name}`, slots: size }) },
      ]),
    );
    const queues = { ...queuesOf(runs, states), pools };
    const going = Object.keys(runs).filter(
      (name) => !blockerOf(`team/${name}`, runs[name]!, queues, NOON),
    );
    return { queues, going };
  }
  const times = (count: number, ...names: string[]): string[][] =>
    Array.from({ length: count }, () => names);

  it.each([
    ["a", { a: held }],
    ["api.*", { "api.1": held, "api.2": held }],
  ])("so three that wait for %s keep one slot free", (lock, states) => {
    expect(scene([...times(3, lock, "db.*"), ...times(3, "db.*")], states).going).toEqual([
      "j3",
      "j4",
    ]);
  });

  it("so the oldest keeps the last slot, and does not starve", () => {
    const [needs, busy] = [[["a", "db.*"], ["db.*"]], { "db.1": held, "db.2": held }];
    expect(scene(needs, { ...busy, a: held }).going).toEqual([]);
    expect(scene(needs, busy).going).toEqual(["j0"]);
  });

  it("and a free slot wakes the run that gets it, however many older ones reserve none", () => {
    const { queues, going } = scene([...times(30, "a", "db.*"), ["db.*"]], { a: held });
    const woken = frontOf(["team/db.*"], queues, NOON).map(({ key }) => key);
    expect(going).toEqual(["j30"]);
    expect(woken).toContain("team/j30");
    expect(woken).not.toContain("team/j29");
  });
});

describe("an older waiter that does not take its free mutexes", () => {
  const report = waiter("report", 2, ["a"]);
  const ledger = { lastTick: NOON, runs: [report] };
  const stepAfter = (ms: number, states = {}) =>
    stepIn({
      ledger,
      mutexQueues: queuesOf({ x: waiter("x", 1, ["a", "b"]), report }, states),
      askedForMs: () => ms,
    });

  it("is passed after 15 seconds", () => {
    expect(stepAfter(14_999)).toMatchObject({ do: "nothing", at: NOON + 1_001 });
    expect(stepAfter(15_000)).toMatchObject({ do: "lockMutexes" });
    expect(stepAfter(15_000)).not.toHaveProperty("queue");
  });

  it("is never passed while one of them is held", () => {
    expect(stepAfter(HOUR, { b: held }).do).toBe("nothing");
  });

  it("is itself overdue", () => {
    const awaited = (states = {}) =>
      awaitedRequest(factsOf({ ledger, mutexQueues: queuesOf({ report }, states) }));
    expect(awaited()).toContain(report.jobName);
    expect(awaited({ a: held })).toBeUndefined();
  });
});

it.each([
  ["team/db", { kind: "Mutex", name: "team/db" }],
  ["team/db.1", { kind: "Semaphore", name: "team/db" }],
])("a run that waits for %s says which kind of lock that is", (mutex, on) => {
  const busy = { mutex, reason: "MutexBusy", message: "", isExternal: true } as const;
  const run = aRun({
    attempts: [],
    waiting: { since: NOON, until: NOON + HOUR, on: busy, by: "a", retryMs: 100 },
  });
  expect(statusIn({ ledger: { lastTick: NOON, runs: [run] } }).waiting).toMatchObject([{ on }]);
});
