import { describe, expect, it } from "vitest";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import type { Members } from "../../../src/controller/ports/interfaces.ts";
import { burstMs } from "../../../src/domain/replicas/election.ts";
import { createStandBy } from "../../../src/controller/runs/standby.ts";
import { anAttempt, aRun, aDecision, aLedger } from "../../../tools/samples/objects.ts";
import { manualTime } from "../manual-time.ts";
import { createWriters } from "../../../src/controller/ledger/writers.ts";

const KEY = "team/report";
const TAKE_OVER_MS = 2_000;

function setUp(state: ReturnType<Members["stateOf"]> = "alive", burst?: () => number) {
  const time = manualTime(0);
  const jobState = createJobState();
  const writers = createWriters(time.clock);
  const standBy = createStandBy({
    wroteAt: writers.wroteAt,
    jobState,
    process: "me/1",
    correctedClock: time.correctedClock,
    members: { stateOf: () => state },
    takeOverAfterMs: TAKE_OVER_MS,
    ...(burst === undefined ? {} : { burstMs: burst }),
  });
  return { time, standBy, jobState, writers };
}

const theirs = aRun({ attempts: [anAttempt({ by: "other/1" })] });

describe("a replica that has not recorded its Job", () => {
  const claim = aLedger({ runs: [theirs] });
  const decided = (fields: object) => aLedger({ decisions: [aDecision(fields)] });

  it.each([
    ["gets more time in a burst while it claims other runs", 1_000, claim, 2_500, 5_500],
    ["or records them", 1_000, decided({ replica: "other" }), 2_500, 5_500],
    [
      "but not for what a standby records",
      1_000,
      decided({ replica: "other", recordedBy: "me" }),
      2_500,
      3_000,
    ],
    ["and not without an end", 1_000, claim, 60_000, 11_000],
    ["gets no more time outside a burst", 0, claim, 1_500, 2_000],
  ])("%s", async (_, burst, ledger, afterMs, oursAt) => {
    const { time, standBy, writers } = setUp("alive", () => burst);
    standBy.oursAt(KEY, theirs, 0);
    await time.pass(afterMs);
    writers.note(ledger);
    expect(standBy.oursAt(KEY, theirs, 0)).toBe(oursAt);
  });
});

describe("what is asked for", () => {
  it("is known from when it was first looked at; something newer of its kind counts anew", async () => {
    const { time, standBy, jobState } = setUp();
    standBy.askedForMs(KEY, "trigger a");
    standBy.askedForMs(KEY, "suspend 1");
    await time.pass(500);
    expect(standBy.askedForMs(KEY, "trigger a")).toBe(500);
    expect(standBy.askedForMs(KEY, "trigger b")).toBe(0);
    await time.pass(500);
    expect(standBy.askedForMs(KEY, "suspend 1")).toBe(1_000);
    expect(standBy.askedForMs(KEY, "trigger b")).toBe(500);
    jobState.workEnded(KEY);
    expect(standBy.askedForMs(KEY, "suspend 1")).toBe(0);
  });

  it("is never new in the future, on a clock that runs", () => {
    let ms = 0;
    const clock = { now: () => ms, monotonic: () => ms++ };
    const members = { stateOf: () => "alive" as const };
    const standBy = createStandBy({
      jobState: createJobState(),
      process: "me/1",
      ...createClocks(clock),
      members,
      takeOverAfterMs: 1,
    });
    expect(standBy.askedForMs(KEY, "idle 1")).toBeGreaterThanOrEqual(0);
  });
});

describe("the next step of a run", () => {
  it("is ours at once when we made the last attempt", () => {
    const { standBy } = setUp();
    const run = aRun({ attempts: [anAttempt({ by: "other/1" }), anAttempt({ n: 2 })] });
    expect(standBy.oursAt(KEY, run, 75)).toBe(0);
  });

  it("waits as long as it is told, also after an attempt of another process", async () => {
    const { time, standBy } = setUp();
    expect(standBy.oursAt(KEY, aRun(), 75, 500)).toBe(500);
    expect(standBy.oursAt(KEY, { ...theirs, runId: "2" }, 75, 500)).toBe(TAKE_OVER_MS + 75 + 500);
    await time.pass(500);
    expect(standBy.oursAt(KEY, aRun(), 75, 500)).toBe(time.clock.now());
  });

  it.each([
    ["that lives is left to it for a while", "alive", TAKE_OVER_MS + 75],
    ["that shows no life as well: it may be slow", "silent", TAKE_OVER_MS + 75],
    ["that is dead is left only to the ranks before us", "dead", 75],
    ["that has long been dead, too", "past", 75],
  ] as const)("of a process %s", (_, state, want) => {
    expect(setUp(state).standBy.oursAt(KEY, theirs, 75)).toBe(want);
  });

  it("waits from when the run was first seen like this, however often it is asked for", async () => {
    const { time, standBy } = setUp();
    standBy.oursAt(KEY, theirs, 0);
    await time.pass(500);
    expect(standBy.oursAt(KEY, theirs, 0)).toBe(TAKE_OVER_MS);
  });

  it("does not wait longer when the wall clock is set back", async () => {
    const { time, standBy } = setUp();
    standBy.oursAt(KEY, theirs, 0);
    time.jump(-3_600_000);
    await time.pass(TAKE_OVER_MS);
    expect(standBy.oursAt(KEY, theirs, 0)).toBe(time.clock.now());
  });

  it.each([
    ["another attempt", { attempts: [...theirs.attempts, anAttempt({ n: 2, by: "other/1" })] }],
    ["an attempt by another process", { attempts: [anAttempt({ by: "third/1" })] }],
    ["its Job", { jobUID: "job-1" }],
  ])("waits anew when there is %s: it goes on", async (_, change) => {
    const { time, standBy } = setUp();
    standBy.oursAt(KEY, theirs, 0);
    await time.pass(500);
    expect(standBy.oursAt(KEY, { ...theirs, ...change }, 0)).toBe(500 + TAKE_OVER_MS);
  });

  describe("after the other process has let its time pass", () => {
    const recorded = { ...theirs, jobUID: "job-1" };

    async function stepIn() {
      const { time, standBy } = setUp();
      standBy.oursAt(KEY, theirs, 0);
      await time.pass(TAKE_OVER_MS);
      standBy.oursAt(KEY, theirs, 0);
      return { standBy, now: time.clock.now() };
    }

    it("is ours at once, also when the Job has been recorded", async () => {
      const { standBy, now } = await stepIn();
      expect(standBy.oursAt(KEY, recorded, 0)).toBeLessThanOrEqual(now);
    });

    it("waits anew for another attempt", async () => {
      const { standBy, now } = await stepIn();
      const attempts = [...theirs.attempts, anAttempt({ n: 2, by: "other/1" })];
      expect(standBy.oursAt(KEY, { ...theirs, attempts }, 0)).toBe(now + TAKE_OVER_MS);
    });

    it("still waits in full when it is told to pause", async () => {
      const { standBy, now } = await stepIn();
      expect(standBy.oursAt(KEY, recorded, 0, 500)).toBe(now + TAKE_OVER_MS + 500);
    });
  });

  it("waits anew when the Job is recorded late, but before this replica has stepped in", async () => {
    const { time, standBy } = setUp();
    standBy.oursAt(KEY, theirs, 0);
    await time.pass(2 * TAKE_OVER_MS);
    expect(standBy.oursAt(KEY, { ...theirs, jobUID: "job-1" }, 0)).toBe(3 * TAKE_OVER_MS);
  });

  it("waits longer in a burst", () => {
    expect(setUp("alive", () => 3_000).standBy.oursAt(KEY, theirs, 0)).toBe(TAKE_OVER_MS + 3_000);
    expect(setUp("dead", () => 3_000).standBy.oursAt(KEY, theirs, 0)).toBe(0);
  });
});

describe("what is over is forgotten", () => {
  const other = aRun({ runId: "r2", attempts: [anAttempt({ by: "other/1" })] });

  it.each([
    ["with its key", []],
    ["run by run", [other]],
  ])("%s", async (_, left) => {
    const { time, standBy } = setUp();
    standBy.oursAt(KEY, theirs, 0);
    standBy.oursAt(KEY, other, 0);
    await time.pass(500);
    standBy.keep(KEY, left);
    expect(standBy.oursAt(KEY, theirs, 0)).toBe(500 + TAKE_OVER_MS);
    expect(standBy.oursAt(KEY, other, 0)).toBe(
      left.length === 0 ? 500 + TAKE_OVER_MS : TAKE_OVER_MS,
    );
  });

  it("and of other keys nothing is", async () => {
    const { time, standBy } = setUp();
    standBy.oursAt(KEY, theirs, 0);
    await time.pass(500);
    standBy.keep("team/other", []);
    expect(standBy.oursAt(KEY, theirs, 0)).toBe(TAKE_OVER_MS);
  });
});

it.each([
  ["one tick is no burst", 1, 0],
  ["a thousand ticks are given ten seconds", 1_001, 10_000],
  ["and no number of them more than twenty", 1_000_000, 20_000],
])("%s", (_, dueAtOnce, want) => {
  expect(burstMs(dueAtOnce)).toBe(want);
});
