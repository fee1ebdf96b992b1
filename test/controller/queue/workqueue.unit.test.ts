import * as fc from "fast-check";
import { describe, expect, it } from "vitest";

import { again, done, type Outcome, retry } from "../../../src/controller/queue/workqueue.ts";
import { until } from "../../../tools/until.ts";
import { manualTime, settle } from "../manual-time.ts";
import { held, immediately, setUp } from "./harness.ts";

describe("order", () => {
  it("runs equal priorities in order of arrival", async () => {
    const { queue, started } = setUp(immediately);
    for (const key of ["b", "a", "c"]) queue.add(key);
    await settle();
    expect(started).toEqual(["b", "a", "c"]);
  });

  it("runs higher priorities first", async () => {
    const { queue, started } = setUp(immediately);
    queue.add("low", -1);
    queue.add("normal");
    queue.add("high", 10);
    queue.add("high too", 10);
    await settle();
    expect(started).toEqual(["high", "high too", "normal", "low"]);
  });

  it("raises a key that is added again with a higher priority, and never lowers it", async () => {
    const { queue, started } = setUp(immediately);
    queue.add("first");
    queue.add("raised");
    queue.add("raised", 5);
    queue.add("raised", 1);
    await settle();
    expect(started).toEqual(["raised", "first"]);
  });

  it("starts none during a pause", async () => {
    let isPaused = true;
    const { queue, started } = setUp(immediately, { isPaused: () => isPaused });
    queue.add("low", 9);
    queue.add("high", 10);
    await settle();
    expect([started, queue.waiting()]).toEqual([[], 2]);
    isPaused = false;
    queue.resume();
    await settle();
    expect(started).toEqual(["high", "low"]);
  });

  it("holds a key once, however often it is added", async () => {
    const { queue, started } = setUp(immediately);
    for (let i = 0; i < 100; i++) queue.add("a");
    expect(queue.waiting()).toBe(1);
    await settle();
    expect(started).toEqual(["a"]);
  });
});

describe("turns", () => {
  it("go round the namespaces, so that a key does not wait for all keys of another namespace", async () => {
    const { queue, started } = setUp(immediately);
    for (const key of ["a/1", "a/2", "a/3", "a/4", "b/1", "b/2", "c/1"]) queue.add(key);
    await settle();
    expect(started).toEqual(["a/1", "b/1", "c/1", "a/2", "b/2", "a/3", "a/4"]);
  });

  it("are kept when a namespace gets more keys", async () => {
    const { runs, reconcile } = held();
    const { queue, started } = setUp(reconcile);
    for (const key of ["a/1", "a/2", "b/1", "b/2"]) queue.add(key);
    await settle();
    queue.add("a/3");
    queue.add("c/1");
    for (let i = 0; i < 6; i++) {
      runs[i]!.end(done());
      await settle();
    }
    expect(started).toEqual(["a/1", "b/1", "a/2", "c/1", "b/2", "a/3"]);
  });
});

it("thousands of keys with nothing to do keep no answer of a server waiting", async () => {
  const { queue, started } = setUp(immediately);
  for (let i = 0; i < 1_000; i++) queue.add(`team/${i}`);
  await settle();
  expect(started.length).toBeLessThan(100);
  await until("all have run", () => started.length === 1_000);
});

it("10,000 due runs of one namespace delay the run of another by one reconcile", async () => {
  const time = manualTime();
  const slowly = (): Promise<Outcome> =>
    new Promise((resolve) => void time.timers.after(100, () => resolve(done())));
  const { queue, started } = setUp(slowly, { concurrency: 32 }, time);
  for (let i = 0; i < 10_000; i++) queue.add(`burst/${i}`, 100);
  await time.pass(250);
  queue.add("other/report", 100);
  await time.pass(100);
  expect(started).toContain("other/report");
});

describe("a namespace that has most workers", () => {
  const due = Array.from({ length: 8 }, (_, i) => `burst/${i}`);
  const others = ["other/manual", "third/manual"];

  it("leaves the last one to the others, whatever their priority", async () => {
    const { runs, reconcile } = held();
    const { queue, started } = setUp(reconcile, { concurrency: 4 });
    for (const key of due) queue.add(key, 100);
    await settle();
    expect(started).toEqual(due.slice(0, 3));
    for (const key of others) queue.add(key, 10);
    await settle();
    expect(started).toEqual([...due.slice(0, 3), "other/manual"]);
    for (let i = 0; i < 10; i++) {
      runs[i]!.end(done());
      await settle();
    }
    expect(started.toSorted()).toEqual([...due, ...others].toSorted());
  });

  it("leaves something, also when a second one has most of what is left", async () => {
    const { reconcile } = held();
    const { queue, started } = setUp(reconcile, { concurrency: 16 });
    for (const namespace of ["a", "b"]) {
      for (let i = 0; i < 20; i++) queue.add(`${namespace}/${i}`);
      await settle();
    }
    queue.add("other/report");
    await settle();
    expect(started).toContain("other/report");
  });
});

describe("one key at a time", () => {
  it("keeps the priority of what was added while the key ran", async () => {
    const { runs, reconcile } = held();
    const { queue, started } = setUp(reconcile);
    queue.add("a");
    await settle();
    queue.add("b", 2);
    queue.add("a", 3);
    runs[0]!.end(done());
    await settle();
    expect(started).toEqual(["a", "a"]);
  });

  it("locks a key while it runs, and runs it once more when it was added meanwhile", async () => {
    const { runs, reconcile } = held();
    const { queue, started } = setUp(reconcile, { concurrency: 4 });
    queue.add("a");
    await settle();
    queue.add("a");
    queue.add("a", 3);
    await settle();
    expect(started).toEqual(["a"]);
    runs[0]!.end(done());
    await settle();
    expect(started).toEqual(["a", "a"]);
    runs[1]!.end(done());
    await settle();
    expect(started).toEqual(["a", "a"]);
  });

  it("runs other keys beside it up to the concurrency", async () => {
    const { runs, reconcile } = held();
    const { queue, started } = setUp(reconcile, { concurrency: 2 });
    for (const key of ["a", "b", "c"]) queue.add(key);
    await settle();
    expect(started).toEqual(["a", "b"]);
    runs[1]!.end(done());
    await settle();
    expect(started).toEqual(["a", "b", "c"]);
  });

  it("holds for any mix of adds and endings: never two at once, and no add is lost", async () => {
    const steps = fc.array(
      fc.record({ key: fc.constantFrom("a", "b", "c", "d"), end: fc.boolean() }),
      { maxLength: 60 },
    );
    await fc.assert(
      fc.property(steps, fc.integer({ min: 1, max: 3 }), async (script, concurrency) => {
        const inFlight = new Map<string, () => void>();
        const addedAt = new Map<string, number>();
        const startedAt = new Map<string, number>();
        let step = 0;
        let most = 0;
        const { queue } = setUp(
          (key) => {
            expect(inFlight.has(key)).toBe(false);
            startedAt.set(key, step);
            const { promise, resolve } = Promise.withResolvers<Outcome>();
            inFlight.set(key, () => {
              inFlight.delete(key);
              resolve(done());
            });
            most = Math.max(most, inFlight.size);
            return promise;
          },
          { concurrency },
        );
        for (const { key, end } of script) {
          step++;
          if (end) inFlight.get(key)?.();
          else {
            addedAt.set(key, step);
            queue.add(key);
          }
          await settle();
        }
        while (inFlight.size > 0) {
          step++;
          for (const finish of inFlight.values()) finish();
          await settle();
        }
        expect(most).toBeLessThanOrEqual(concurrency);
        for (const [key, at] of addedAt) expect(startedAt.get(key)).toBeGreaterThanOrEqual(at);
      }),
      { numRuns: 200, seed: 20_261_130 },
    );
  });
});

describe("outcomes", () => {
  it("done: not run again", async () => {
    const { queue, started, time } = setUp(immediately);
    queue.add("a");
    await time.pass(10_000_000);
    expect(started).toEqual(["a"]);
    expect(time.pendingTimers()).toBe(0);
  });

  it("again: run at that moment of the wall clock, not before", async () => {
    const time = manualTime();
    const at = time.clock.now() + 90_000;
    let first = true;
    const { queue, started } = setUp(
      () => {
        const outcome = first ? again(at) : done();
        first = false;
        return Promise.resolve(outcome);
      },
      {},
      time,
    );
    queue.add("a");
    await time.pass(89_999);
    expect(started).toEqual(["a"]);
    await time.pass(1);
    expect(started).toEqual(["a", "a"]);
  });

  it("retry: backs off exponentially to the maximum, and starts anew after a success", async () => {
    const time = manualTime();
    const ends: Outcome[] = [
      ...Array.from({ length: 12 }, () => retry(new Error("no"))),
      done(),
      retry(new Error("no")),
      done(),
    ];
    const at: number[] = [];
    const { queue } = setUp(
      () => {
        at.push(time.clock.monotonic());
        return Promise.resolve(ends.shift()!);
      },
      {},
      time,
    );
    queue.add("a");
    await time.pass(400_000);
    const pauses = at.slice(1).map((ms, i) => ms - at[i]!);
    const doubled = [100, 200, 400, 800, 1_600, 3_200, 6_400, 12_800, 25_600, 51_200];
    expect(pauses).toEqual([...doubled, 60_000, 60_000]);
    queue.add("a");
    await time.pass(1000);
    expect(at.slice(13)).toEqual([400_000, 400_100]);
  });

  it("retry: takes a random part of half the delay off, so that failing keys spread", async () => {
    const time = manualTime();
    const at: number[] = [];
    const { queue } = setUp(
      () => {
        at.push(time.clock.monotonic());
        return Promise.resolve(at.length < 3 ? retry(new Error("no")) : done());
      },
      { random: () => 0 },
      time,
    );
    queue.add("a");
    await time.pass(1000);
    expect(at).toEqual([0, 50, 150]);
  });

  it("retry: the back-off does not follow a jump of the wall clock", async () => {
    const time = manualTime();
    let runs = 0;
    const { queue } = setUp(
      () => Promise.resolve(++runs === 1 ? retry(new Error("no")) : done()),
      {},
      time,
    );
    queue.add("a");
    await settle();
    time.jump(3_600_000);
    await time.pass(99);
    expect(runs).toBe(1);
    time.jump(-7_200_000);
    await time.pass(1);
    expect(runs).toBe(2);
  });

  it.each([
    ["rejects", () => Promise.reject(new Error("bug"))],
    [
      "throws at once",
      () => {
        throw new Error("bug");
      },
    ],
  ] as const)("a reconcile that %s counts as a retry", async (_how, bug) => {
    const outcomes: Outcome[] = [];
    let runs = 0;
    const { queue, time } = setUp(() => (++runs === 1 ? bug() : Promise.resolve(done())), {
      hooks: { onOutcome: (_key, outcome) => void outcomes.push(outcome) },
    });
    queue.add("a");
    await time.pass(1000);
    expect(outcomes).toEqual([{ kind: "retry", error: new Error("bug") }, { kind: "done" }]);
  });

  it("tells of each key that is added, also while it waits", async () => {
    let adds = 0;
    const { queue } = setUp(() => Promise.resolve(done()), { hooks: { onAdd: () => void adds++ } });
    for (const key of ["a", "a", "b"]) queue.add(key);
    expect(adds).toBe(3);
    await queue.drain(1_000);
    queue.add("c");
    expect(adds).toBe(3);
  });

  it("reports how long a key ran", async () => {
    const time = manualTime();
    const { runs, reconcile } = held();
    const times: unknown[] = [];
    const { queue } = setUp(
      reconcile,
      { hooks: { onOutcome: (key, _outcome, spent) => void times.push([key, spent]) } },
      time,
    );
    queue.add("a");
    queue.add("b");
    await time.pass(30);
    runs[0]!.end(done());
    await time.pass(5);
    runs[1]!.end(done());
    await settle();
    expect(times).toEqual([
      ["a", 30],
      ["b", 5],
    ]);
  });

  it("goes on when a hook throws", async () => {
    const { queue, started } = setUp(immediately, {
      hooks: {
        onOutcome() {
          throw new Error("broken hook");
        },
      },
    });
    const warnings: string[] = [];
    const hear = ({ message }: Error): void => void warnings.push(message);
    process.on("warning", hear);
    queue.add("a");
    queue.add("b");
    await until("the warning", () => warnings.includes("broken hook"));
    process.off("warning", hear);
    expect(started).toEqual(["a", "b"]);
  });
});

describe("a reconcile that never ends", () => {
  it("is reported again and again, and delays no other key", async () => {
    const time = manualTime();
    const stuck: [string, number][] = [];
    const { queue, started } = setUp(
      (key) => (key === "stuck" ? new Promise(() => {}) : Promise.resolve(done())),
      {
        concurrency: 2,
        hooks: { onStuck: (key, runMs) => void stuck.push([key, runMs]) },
      },
      time,
    );
    queue.add("stuck");
    queue.add("other");
    await time.pass(150_000);
    expect(started).toEqual(["stuck", "other"]);
    expect(stuck).toEqual([
      ["stuck", 60_000],
      ["stuck", 120_000],
    ]);
  });
});

describe("drain", () => {
  it("finishes what runs, starts nothing more and leaves no timer", async () => {
    const { runs, reconcile } = held();
    const { queue, started, time } = setUp(reconcile);
    queue.add("a");
    queue.add("b");
    queue.addAfter("c", 10);
    await settle();
    const drained = queue.drain(5000);
    queue.add("d");
    queue.addAfter("e", 1);
    await time.pass(100);
    runs[0]!.end(again(0));
    expect(await drained).toEqual([]);
    await time.pass(10_000);
    expect(started).toEqual(["a"]);
    expect(time.pendingTimers()).toBe(0);
  });

  it("names what did not finish in time", async () => {
    const { runs, reconcile } = held();
    const { queue, time } = setUp(reconcile, { concurrency: 2 });
    queue.add("a");
    queue.add("b");
    await settle();
    const drained = queue.drain(5000);
    runs[0]!.end(done());
    await time.pass(5000);
    expect(await drained).toEqual(["b"]);
  });

  it("is at once when nothing runs", async () => {
    const { queue } = setUp(immediately);
    queue.add("a");
    expect(await queue.drain(5000)).toEqual([]);
  });
});
