import { describe, expect, it } from "vitest";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { createAgenda } from "../../../src/controller/queue/agenda.ts";
import { createSweeper, PRIORITY } from "../../../src/controller/queue/sweeper.ts";
import { HOUR } from "../../../tools/samples/objects.ts";
import { manualTime } from "../manual-time.ts";

function aSweeper(keys: readonly string[] = []) {
  const time = manualTime();
  const agenda = createAgenda();
  const chores = createAgenda();
  const added: [string, number][] = [];
  const later: [string, number, number][] = [];
  const state = { skewMs: 0, paused: false };
  const clocks = createClocks(time.clock, () => state.skewMs);
  const options = { ...clocks, timers: time.timers, rankDelayMs: 50 };
  const sweeper = createSweeper(options, {
    agenda,
    chores,
    paused: () => state.paused,
    rank: (key) => (key === "first" ? 0 : 1),
    keys: () => keys,
    add(key, priority, waitMs = 0) {
      if (waitMs === 0) added.push([key, priority]);
      else later.push([key, waitMs, priority]);
    },
  });
  const beat = async (afterMs: number): Promise<[string, number][]> => {
    await time.pass(afterMs);
    sweeper.beat();
    return added.splice(0);
  };
  return { time, agenda, chores, sweeper, state, beat, later };
}

describe("a pulse", () => {
  it("finds what is due, and leaves the others time for what they are first in line for", async () => {
    const { time, agenda, beat, sweeper, later } = aSweeper();
    agenda.set("later", time.clock.now() + 1_000);
    agenda.set("first", time.clock.now() + 1_000);
    agenda.set("tomorrow", time.clock.now() + 24 * HOUR);
    expect(await beat(1_000)).toEqual([["first", PRIORITY.due]]);
    const waitMs = 50 + 5;
    expect(later).toEqual([["later", waitMs, PRIORITY.dueLater]]);
    expect(sweeper.dueAtOnce()).toBe(2);
    expect(sweeper.beatAt()).toBe(time.clock.now());
  });

  it("replaces a dead replica as fast beside the burst of another namespace", async () => {
    const { time, agenda, beat, sweeper, later } = aSweeper();
    for (let i = 0; i < 1_000; i++) agenda.set(`crowd/${i}`, time.clock.now() + 1_000);
    agenda.set("team/billing", time.clock.now() + 1_000);
    await beat(1_000);
    expect(later.slice(0, 2)).toEqual([
      ["crowd/0", 5_050, PRIORITY.dueLater],
      ["team/billing", 55, PRIORITY.dueLater],
    ]);
    expect(["crowd/0", "team/billing"].map(sweeper.dueAtOnce)).toEqual([1_001, 2]);
  });

  it("finds it at its time, also when a wrong clock is set right before", async () => {
    const { time, agenda, beat, state } = aSweeper();
    state.skewMs = 20_000;
    const dueAt = time.clock.now() - 20_000 + 10_000;
    agenda.set("first", dueAt);
    expect(await beat(9_000)).toEqual([]);
    time.jump(-20_000);
    state.skewMs = 0;
    // This pulse sees that the clock was set back.
    await beat(0);
    expect(await beat(1_000)).toEqual([["first", PRIORITY.due]]);
  });

  it("starts with one key of each namespace, and lets launches begin before it has added all", async () => {
    const { time, agenda, beat, later } = aSweeper();
    const burst = Array.from({ length: 1_000 }, (_, i) => `burst/${i}`);
    for (const key of [...burst, "other/last"]) agenda.set(key, time.clock.now());
    await beat(0);
    const [, second] = later;
    expect(second?.[0]).toBe("other/last");
    expect(later.length).toBeLessThan(500);
    await beat(1);
    expect(later.map(([key]) => key).sort()).toEqual([...burst, "other/last"].sort());
  });

  it("after a pause lets the watches speak first", async () => {
    const { time, agenda, beat } = aSweeper();
    agenda.set("first", time.clock.now() + 1_000);
    expect(await beat(60_000)).toEqual([]);
    expect(await beat(1_000)).toHaveLength(1);
  });
});

it("the chores of another replica wait for all work of this one", async () => {
  const { time, chores, beat } = aSweeper();
  for (const key of ["first", "second"]) chores.set(key, time.clock.now());
  const priorities = Object.fromEntries(await beat(0));
  expect(priorities.first).toBeGreaterThan(PRIORITY.watch);
  expect(priorities.second).toBeLessThan(PRIORITY.watch);
});

describe("a burst of 1,000", () => {
  async function afterBurst() {
    const parts = aSweeper();
    for (let i = 0; i < 1_000; i++) parts.agenda.set(`burst/${i}`, parts.time.clock.now());
    await parts.beat(0);
    return parts;
  }

  it("goes on beside a job that is due each second, until its launches should be over", async () => {
    const { time, agenda, beat, sweeper } = await afterBurst();
    const sizes = [];
    for (let second = 1; second <= 10; second++) {
      agenda.set("first", time.clock.now());
      await beat(1_000);
      sizes.push(sweeper.dueAtOnce());
    }
    expect(sizes).toEqual([...Array(9).fill(1_000), 1]);
  });

  it("counts while its runs end, but not for the rest of the hour", async () => {
    const { time, sweeper } = await afterBurst();
    await time.pass(240_000);
    expect(sweeper.dueAtOnce()).toBe(1_000);
    await time.pass(60_000);
    expect(sweeper.dueAtOnce()).toBe(1);
  });
});

it("a process that was paused catches up from when it wakes until its second pulse", async () => {
  const { time, beat, sweeper } = aSweeper();
  await beat(5_000);
  expect(sweeper.isCatchingUp()).toBe(false);
  await time.pass(5_001);
  expect(sweeper.isCatchingUp()).toBe(true);
  await beat(0);
  expect(sweeper.isCatchingUp()).toBe(true);
  await beat(1_000);
  expect(sweeper.isCatchingUp()).toBe(false);
});

it("after a pause of the cluster, every key is looked at, as if all were due at once", async () => {
  const { state, beat, later, sweeper } = aSweeper(["first", "second"]);
  state.paused = true;
  expect(await beat(1_000)).toEqual([]);
  state.paused = false;
  expect(await beat(1_000)).toEqual([["first", PRIORITY.due]]);
  expect(later.map(([key]) => key)).toEqual(["second"]);
  expect(sweeper.dueAtOnce()).toBe(2);
  // This one begins and ends between two pulses.
  sweeper.pauseSeen();
  expect(await beat(1_000)).toEqual([["first", PRIORITY.due]]);
  expect(await beat(1_000)).toEqual([]);
});

it("a pause of the cluster, and each change of it, reaches the status of every job", async () => {
  const { state, sweeper, beat } = aSweeper(["first", "second"]);
  state.paused = true;
  for (let changes = 0; changes < 2; changes++) {
    sweeper.pauseSeen();
    expect(await beat(1_000)).toEqual([
      ["first", PRIORITY.watch],
      ["second", PRIORITY.standBy],
    ]);
    expect(await beat(1_000)).toEqual([]);
  }
});

describe("instants that were noted by a wrong clock are noted anew", () => {
  it("when the clock agrees with the API server's again", async () => {
    const { time, agenda, state, beat } = aSweeper(["a", "b"]);
    time.jump(24 * HOUR);
    state.skewMs = 24 * HOUR;
    await beat(1_000);
    agenda.set("a", time.clock.now() + HOUR);
    expect(await beat(1_000)).toEqual([]);
    state.skewMs = 0;
    expect(await beat(1_000)).toEqual([
      ["a", PRIORITY.dueLater],
      ["b", PRIORITY.dueLater],
    ]);
    expect(await beat(1_000)).toEqual([]);
  });

  it("when the clock is set back", async () => {
    const { time, beat } = aSweeper(["a"]);
    await beat(1_000);
    time.jump(-20_000);
    expect(await beat(1_000)).toEqual([["a", PRIORITY.dueLater]]);
  });
});
