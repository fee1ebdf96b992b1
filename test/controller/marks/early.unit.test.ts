import { expect, it } from "vitest";
import { createAgenda } from "../../../src/controller/queue/agenda.ts";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { createEarlyMarks } from "../../../src/controller/marks/early.ts";
import { aMachine } from "../../builders/machine.ts";
import { settle } from "../manual-time.ts";

it.each([
  ["needs no further read", true, 10_000, 1],
  ["reads again if no majority had answered", false, 10_000, 2],
  ["reads again if it is late", true, 10_500, 2],
])("a launch whose mark was read early %s", async (_, isSure, launchAt, reads) => {
  let now = 9_000;
  const asked: string[] = [];
  const timers: (() => void)[] = [];
  const agenda = createAgenda();
  const early = createEarlyMarks({
    agenda,
    marks: { recall: async (key) => (asked.push(key), isSure) },
    ...createClocks({ now: () => now, monotonic: () => now }),
    timers: { after: (_ms, run) => (timers.push(run), () => undefined) },
    rank: (key) => (key === "of another replica" ? 1 : 0),
  });
  agenda.set("due", 10_000);
  agenda.set("later", 11_000);
  agenda.set("of another replica", 10_000);
  early.beat();
  now = 9_500;
  timers[0]!();
  await new Promise((resolve) => setImmediate(resolve));
  now = launchAt;
  await early.recall("due");
  expect(asked).toEqual(Array.from({ length: reads }, () => "due"));
  // A second try may come after a refusal that a restore has caused.
  await early.recall("due");
  expect(asked).toHaveLength(reads + 1);
  // The sweeper still finds the keys.
  expect(agenda.due(10_000)).toEqual(["due", "of another replica"]);
});

it.each([
  [0, 1],
  [10_000, 2],
])("after a suspend of %d ms, a launch has read its mark %d times", async (suspendMs, reads) => {
  const machine = aMachine(9_000);
  const asked: string[] = [];
  const agenda = createAgenda();
  const early = createEarlyMarks({
    agenda,
    marks: { recall: async (key) => (asked.push(key), true) },
    ...machine.clocks,
    timers: { after: (ms, run) => (machine.run(ms), run(), () => undefined) },
    rank: () => 0,
  });
  agenda.set("due", 10_000);
  early.beat();
  await settle();
  machine.suspend(suspendMs);
  machine.run(500);
  await early.recall("due");
  expect(asked).toHaveLength(reads);
});
