/** What is still to run after an edit. */
import { describe, expect, it } from "vitest";
import type { ScheduleSpec } from "../../../src/api/types.ts";
import {
  anchorAt,
  backlogOf,
  carryOver,
  handOverAt,
  putBack,
  withUndecided,
} from "../../../src/domain/ledger/backlog.ts";
import { join } from "../../../src/domain/fleet/tell.ts";
import { parseLedger, serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { parseSpec, type Schedule } from "../../../src/domain/schedule/index.ts";
import { aLedger, at, HOUR, MINUTE, NOON } from "../../../tools/samples/objects.ts";

function read(spec: string | ScheduleSpec): Schedule {
  const parsed = parseSpec(typeof spec === "string" ? { schedule: spec } : spec, "team/report");
  if (!parsed.ok) throw new Error(parsed.message);
  return parsed.schedule;
}

const minute = (n: number): number => NOON + n * MINUTE;
const NOW = minute(45) + 500;
const FAR = "2099-01-01T00:00:00Z";

/** The next times to run, in minutes past noon. */
function next(ledger: Ledger, of: Schedule, count = 5): number[] {
  const { from, schedule } = backlogOf(ledger, of);
  const ticks = [from];
  while (ticks.length <= count) ticks.push(schedule.next(ticks.at(-1)!)!);
  return ticks.slice(1).map((tick) => (tick - NOON) / MINUTE);
}

describe("45 minutes after the last decided time", () => {
  const before = aLedger({ lastTick: NOON });
  const tens = "*/10 * * * *";
  it.each<[string, string, string | ScheduleSpec, number[], number?, number?]>([
    ["an edit that changes no time", tens, { schedule: tens, notAfter: FAR }, [10, 20, 30, 40, 50]],
    ["fewer times", tens, "*/20 * * * *", [20, 40, 60, 80, 100], 2, 30],
    ["more times", "*/20 * * * *", tens, [20, 40, 50, 60, 70]],
    ["other times", tens, "5 * * * *", [65, 125, 185, 245, 305], 4, 40],
    [
      "an exclusion",
      tens,
      { schedule: tens, excludes: [{ from: at(minute(15)), to: at(minute(35)) }] },
      [10, 40, 50, 60, 70],
      2,
      30,
    ],
    [
      "the same interval",
      "@every 10m",
      { schedule: "@every 10m", notAfter: FAR },
      [10, 20, 30, 40, 50],
    ],
    [
      "the same interval, with nothing due",
      "@every 1h",
      { schedule: "@every 1h", notAfter: FAR },
      [60, 120, 180, 240, 300],
    ],
    ["another interval", "@every 10m", "@every 20m", [20, 40, 65, 85, 105], 2, 30],
  ])("%s", (_, old, edited, want, count, last) => {
    const { ledger, dropped } = carryOver(before, read(old), read(edited), NOW);
    expect(next(ledger, read(edited))).toEqual(want);
    expect([dropped?.count, dropped?.newest.length, dropped?.last]).toEqual([
      count,
      count,
      last && minute(last),
    ]);
  });

  it("a second edit keeps what all three schedules have", () => {
    const [a, b, c] = [read("*/10 * * * *"), read("*/5 * * * *"), read("0,15,20,50 * * * *")];
    const { ledger, dropped } = carryOver(carryOver(before, a, b, NOW).ledger, b, c, minute(56));
    expect(next(ledger, c)).toEqual([20, 50, 60, 75, 80]);
    expect(dropped).toMatchObject({ count: 4, last: minute(55) });
  });

  it("the newest thousand stay, and the older ones are counted", () => {
    const each = read("* * * * *");
    const { ledger, dropped } = carryOver(before, each, each, minute(1_005));
    expect([ledger.carried?.length, next(ledger, each, 1)]).toEqual([1_000, [6]]);
    expect(dropped).toMatchObject({ count: 5, last: minute(5) });
  });
});

describe("carried times", () => {
  const carried = [10, 20, 40].map(minute);
  const ledger = aLedger({ lastTick: NOON, anchor: NOW, carried });
  const { from, schedule } = backlogOf(ledger, read("*/10 * * * *"));

  it("count together with the later ones", () => {
    const to = minute(61);
    expect([schedule.countFires(from, to), schedule.countFires(from, to, 4)]).toEqual([5, 4]);
    expect(schedule.countFires(minute(10), minute(39))).toBe(1);
    const fromLast = [0, 1, 2, 3, 4, 5].map((later) => schedule.lastFire(from, to, later));
    expect(fromLast).toEqual([...[60, 50, 40, 20, 10].map(minute), null]);
    expect([schedule.lastDue(from, NOW), schedule.lastDue(from, to)]).toEqual([40, 60].map(minute));
  });

  it("wait for their jitter", () => {
    const late = read({ schedule: "*/10 * * * *", jitterSeconds: 500 });
    const dueAt = late.dueAt(minute(40));
    const backlog = backlogOf(ledger, late).schedule;
    expect([dueAt - 1, dueAt].map((now) => backlog.lastDue(from, now))).toEqual(
      [20, 40].map(minute),
    );
  });

  it("run once, and not when a calendar has excluded them since", () => {
    expect(next({ ...ledger, lastTick: minute(20) }, read("*/10 * * * *"), 2)).toEqual([40, 50]);
    expect(next(ledger, read("*/20 * * * *"), 3)).toEqual([20, 40, 60]);
  });

  it("are stored until a later time is decided", () => {
    const stored = (lastTick: number) => parseLedger(serializeLedger({ ...ledger, lastTick }));
    expect(stored(minute(40))).toMatchObject({ ledger: { carried } });
    expect(stored(minute(50))).not.toHaveProperty("ledger.carried");
  });
});

it.each([
  ["0 * * * *", 0, [0, 60, 120]],
  ["@every 1h", 7, [7, 67, 127]],
])("a time of %s that is put back comes first, and the rhythm stays", (spec, past, want) => {
  const ledger = aLedger({ lastTick: minute(past), anchor: NOON - HOUR });
  const stored = parseLedger(serializeLedger(putBack(ledger, minute(past))));
  expect(stored.ok && next(stored.ledger, read(spec), 3)).toEqual(want);
});

it("a carried time that is put back keeps those behind it", () => {
  const ledger = aLedger({ lastTick: minute(20), anchor: NOW, carried: [10, 20, 40].map(minute) });
  expect(next(putBack(ledger, minute(20)), read("*/10 * * * *"), 3)).toEqual([20, 40, 50]);
});

describe("an edit", () => {
  const tens = read("*/10 * * * *");
  const before = aLedger({ lastTick: NOON });

  it("with nothing due carries nothing, and counts from now", () => {
    const edit = carryOver({ ...before, carried: [NOON] }, tens, tens, minute(5));
    expect(edit).toStrictEqual({ ledger: { ...before, anchor: minute(5) }, dropped: undefined });
  });

  it("carries a time that is due in that very millisecond", () => {
    expect(carryOver(before, tens, tens, minute(10)).ledger.carried).toEqual([minute(10)]);
  });

  it("reports a single time that it drops", () => {
    const { dropped } = carryOver(before, tens, read("*/20 * * * *"), minute(25));
    expect(dropped).toMatchObject({ last: minute(10), count: 1 });
  });

  it("of an interval to fixed times keeps those that both have", () => {
    const { ledger } = carryOver(before, read("@every 5m"), tens, minute(25));
    expect(ledger).toMatchObject({ anchor: minute(25), carried: [10, 20].map(minute) });
  });

  it("that keeps the interval keeps the rhythm of a time that was put back", () => {
    const every = read("@every 10m");
    const { ledger } = carryOver(putBack(before, NOON), every, every, minute(25));
    expect(ledger).toMatchObject({ anchor: minute(20), carried: [0, 10, 20].map(minute) });
  });

  it("that keeps the interval keeps carried times of another rhythm", () => {
    const every = read("@every 10m");
    const ledger = { ...before, anchor: minute(15), carried: [minute(10)] };
    expect(next(carryOver(ledger, every, every, minute(26)).ledger, every, 3)).toEqual([
      10, 25, 35,
    ]);
  });
});

it("a range of carried times has its last millisecond, and not the one before its first", () => {
  const ledger = aLedger({ lastTick: NOON, anchor: NOW, carried: [10, 20].map(minute) });
  const { from, schedule } = backlogOf(ledger, read("*/10 * * * *"));
  expect(from).toBe(minute(10) - 1);
  expect(schedule.countFires(minute(10), minute(20))).toBe(1);
  expect(schedule.lastFire(from, minute(20))).toBe(minute(20));
  expect(schedule.lastDue(minute(20), NOW)).toBeNull();
});

it("a time that is put back is carried once", () => {
  const ledger = aLedger({ lastTick: NOON, anchor: NOW, carried: [NOON, minute(10)] });
  expect(putBack(ledger, NOON)).toEqual({ ...ledger, lastTick: NOON - 1 });
});

it("times that are put back leave those between them decided", () => {
  const ledger = putBack(putBack(aLedger({ lastTick: minute(40) }), minute(10)), minute(30));
  expect(next(ledger, read("*/10 * * * *"), 4)).toEqual([10, 30, 50, 60]);
});

describe("a time that has started, behind one that was put back", () => {
  const tens = read("*/10 * * * *");
  const ledger = putBack(aLedger({ lastTick: minute(20), lastLaunched: minute(20) }), minute(10));

  it("stays decided after an edit by a clock that is behind", () => {
    expect(next(carryOver(ledger, tens, tens, minute(15)).ledger, tens, 2)).toEqual([10, 30]);
  });

  it("stays decided for a fleet and for a CronJob", () => {
    expect([join(undefined, ledger).shared.lastTick, handOverAt(ledger)]).toEqual([
      minute(20),
      minute(20),
    ]);
  });
});

it("a CronJob that takes over starts the time that was put back", () => {
  const ledger = putBack(aLedger({ lastTick: minute(20), lastLaunched: minute(10) }), minute(20));
  expect(handOverAt(ledger)).toBe(minute(20) - 1_000);
});

describe("the times that count after a resume with FromNow", () => {
  const ledger = aLedger({ anchor: NOON });
  it.each<[string, string | undefined, number, number]>([
    ["begin then", "*/10 * * * *", NOW, NOW],
    ["begin then also without a valid schedule", undefined, NOW, NOW],
    ["keep the rhythm of @every", "@every 10m", NOW, minute(40)],
    ["keep that rhythm before its first time, too", "@every 10m", minute(5), NOON],
  ])("%s", (_, spec, now, anchor) => {
    expect(anchorAt(ledger, spec === undefined ? spec : read(spec), now)).toBe(anchor);
  });
});

describe("a carried time", () => {
  const carrying = (...minutes: number[]) =>
    aLedger({ lastTick: minute(10), anchor: minute(45), carried: minutes.map(minute) });
  const tens = read("*/10 * * * *");

  it("comes before the times that follow from the anchor", () => {
    expect(next(carrying(20), tens, 3)).toEqual([20, 50, 60]);
    expect(next(carrying(20), read("@every 10m"), 3)).toEqual([20, 55, 65]);
  });

  it("does not change the rhythm of @every, whenever the next time is asked for", () => {
    expect(backlogOf(carrying(20), read("@every 10m")).schedule.next(minute(57))).toBe(minute(65));
  });

  it("is dropped by an edit if it must not stay", () => {
    const { ledger, dropped } = carryOver(
      carrying(20, 30),
      tens,
      tens,
      NOW,
      (tick) => tick !== minute(20),
    );
    expect([ledger.carried, dropped]).toEqual([
      [minute(30)],
      { last: minute(20), count: 1, newest: [minute(20)] },
    ]);
  });

  it("stays when @every is edited to a schedule that has it", () => {
    expect(carryOver(carrying(20), read("@every 10m"), tens, NOW).ledger.carried).toEqual([
      minute(20),
    ]);
  });

  it("is open exactly if it is known to wait, in the order of the times", () => {
    expect(next(withUndecided(carrying(20), [minute(40), minute(30)]), tens, 3)).toEqual([
      30, 40, 50,
    ]);
    expect(next(withUndecided(carrying(10, 20), []), tens, 1)).toEqual([50]);
  });

  it("that is decided stays in the list, for a run that may be put back", () => {
    expect(withUndecided(carrying(10), [])).toEqual(carrying(10));
  });

  it("that is decided is not handed to a CronJob", () => {
    expect(handOverAt(carrying(10))).toBe(minute(45));
  });
});

it("an edit after the end of the old schedule keeps the times that waited until that end", () => {
  const old = read({ schedule: "*/10 * * * *", notAfter: at(minute(25)) });
  const { ledger, dropped } = carryOver(
    aLedger({ lastTick: NOON }),
    old,
    read("*/10 * * * *"),
    NOW,
  );
  expect([ledger.carried, dropped]).toEqual([[minute(10), minute(20)], undefined]);
});
