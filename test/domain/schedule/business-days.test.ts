/** What numpy has no answer to. test/cli/next-business-days.test.ts has its vectors. */
import { expect, it } from "vitest";
import { listTimes } from "../../../src/domain/ledger/backlog.ts";
import { parseSpec, type Schedule, type ScheduleSpec } from "../../../src/domain/schedule/index.ts";
import { diceOf } from "../../simulation/plan.ts";

function read(spec: ScheduleSpec): Schedule {
  const parsed = parseSpec({ businessDays: {}, ...spec }, "team/bill");
  if (!parsed.ok) throw new Error(parsed.message);
  return parsed.schedule;
}

/** Of the scheduled times after a day of 2027. */
function starts(spec: ScheduleSpec, after: string, most: number): string[] {
  const schedule = read(spec);
  const ticks = listTimes(schedule, schedule.next(Date.parse(`2027-${after}`)), { most });
  return ticks.map((tick) => schedule.timestamp(schedule.dueAt(tick)).slice(5, 16));
}

it("runs keep their order when several times of day move to one day", () => {
  expect(starts({ schedule: "0 6,18 30,31 * *" }, "01-01", 6)).toEqual([
    "02-01T06:00",
    "02-01T18:00",
    "02-01T18:00",
    "02-01T18:00",
    "03-30T06:00",
    "03-30T18:00",
  ]);
});

it("a window closes a day only if it has the time of the run", () => {
  const within = (from: string, to: string) =>
    starts(
      {
        schedule: "0 6 1 * *",
        excludes: [{ from: `2027-02-${from}:00:00Z`, to: `2027-02-${to}:00:00Z` }],
      },
      "01-15",
      1,
    );
  expect(within("01T05", "01T06")).toEqual(["02-01T06:00"]);
  expect(within("01T06", "02T07")).toEqual(["02-03T06:00"]);
});

it.each([
  ["RunOnce", "03-28T03:00", 0],
  ["WallClock", "04-27T02:30", 1],
] as const)("%s applies on the new day, and not on the old one", (dstPolicy, start, changes) => {
  const berlin = { timeZone: "Europe/Berlin", dstPolicy };
  const onto = { ...berlin, schedule: "30 2 27 * *", businessDays: { weekdays: "SUN-THU" } };
  expect(starts(onto, "03-01", 1)).toEqual([start]);
  expect(read(onto).clockChanges(Date.UTC(2027, 0))).toHaveLength(changes);
  expect(starts({ ...berlin, schedule: "30 2 28 * *" }, "03-01", 1)).toEqual(["03-29T02:30"]);
  expect(starts({ ...berlin, schedule: "30 2 31 * *" }, "10-01", 2)).toEqual([
    "11-01T02:30",
    "12-31T02:30",
  ]);
});

it.each([
  ["2027-01-01/2027-12-31", true],
  ["2027-01-01/2028-01-01", false],
])("a closure of %s leaves a business day within the bound: %s", (dates, ok) => {
  const spec = {
    schedule: "@daily",
    businessDays: { weekdays: "MON-SUN" },
    excludes: [{ dates: [dates] }],
  };
  expect(parseSpec(spec, "team/bill").ok).toBe(ok);
});

it("the ticks that are due are always the first ones, also with jitter and at clock changes", () => {
  for (let seed = 1; seed <= 150; seed++) {
    const { pick, between } = diceOf(seed);
    const spec = {
      schedules: [
        { schedule: pick("30 * * * *", "0,30 0-3,23 * * *", "0 2 * * 6") },
        { schedule: pick("15 1 * * 0", "0 12 L * *") },
      ],
      timeZone: pick("Europe/Berlin", "America/Nuuk", "Asia/Beirut"),
      dstPolicy: pick("RunOnce", "WallClock"),
      jitterSeconds: pick(0, 7_200),
      businessDays: {
        roll: pick("Following", "Preceding", "ModifiedFollowing"),
        offset: between(-2, 2),
        weekdays: pick("MON-FRI", "SUN-THU", "MON-SUN"),
      },
    } as const;
    const schedule = read(spec);
    const change = Date.parse(pick("2027-03-28", "2027-10-31"));
    const [from, to] = [change - 9 * 86_400_000, change + 9 * 86_400_000];
    const ticks = listTimes(schedule, schedule.next(from), { to });
    const dues = ticks.map((tick) => schedule.dueAt(tick));
    expect(dues, `seed ${seed}`).toEqual(dues.toSorted((a, b) => a - b));
    const nows = Array.from(
      { length: 40 },
      () => change + 900_000 * pick(between(-12, 12), between(-200, 200)),
    );
    expect(
      nows.map((now) => schedule.lastDue(from, now)),
      `seed ${seed}`,
    ).toEqual(nows.map((now) => ticks.findLast((_, i) => dues[i]! <= now) ?? null));
  }
});
