import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { ExcludeSpec, ScheduleSpec } from "../../../src/api/types.ts";
import {
  excludedTimes,
  formatInstant,
  parseSpec,
  readDateLines,
  type CalendarOf,
  type Schedule,
} from "../../../src/domain/schedule/index.ts";
import { randomCron } from "./random-cron.ts";

const NOON = Date.UTC(2026, 9, 20, 12);
const DAY = 86_400_000;

/** Each has one time, on any clock. */
const calendars: Record<string, [from: number, to: number]> = {
  holidays: [Date.UTC(2027, 4, 1), Date.UTC(2027, 4, 2)],
  night: [Date.UTC(2026, 9, 25, 2), Date.UTC(2026, 9, 25, 2, 30)],
};
const calendarOf: CalendarOf = (name) => {
  const [from, to] = calendars[name] ?? [];
  if (from === undefined || to === undefined) return { ok: false, message: `no calendar ${name}` };
  const readings = [{ from: from / 1000, to: to / 1000 }];
  return { ok: true, times: excludedTimes({ readings, instants: [] }) };
};

function must(spec: ScheduleSpec): Schedule {
  const parsed = parseSpec(spec, "team/report", calendarOf);
  if (!parsed.ok) throw new Error(`${parsed.reason}: ${parsed.message}`);
  return parsed.schedule;
}

function chain(schedule: Schedule, from: number, to: number): number[] {
  const ticks: number[] = [];
  for (let at = schedule.next(from); at !== null && at <= to; at = schedule.next(at))
    ticks.push(at);
  return ticks;
}

describe("an excluded time", () => {
  it("is no scheduled time: what is left is as if the schedule had no other times", async () => {
    // Clocks change in this time.
    const day = fc
      .integer({ min: 0, max: 20 })
      .map((n) => new Date(NOON + n * DAY).toISOString().slice(0, 10));
    const dates = fc.oneof(
      day,
      fc.tuple(day, day).map((pair) => pair.toSorted().join("/")),
    );
    const instant = fc.integer({ min: NOON, max: NOON + 20 * DAY });
    const exclude: fc.Arbitrary<ExcludeSpec> = fc.oneof(
      fc.array(dates, { minLength: 1, maxLength: 4 }).map((list) => ({ dates: list })),
      fc.tuple(instant, fc.integer({ min: 1, max: 5 * DAY })).map(([from, length]) => ({
        from: new Date(from).toISOString(),
        to: new Date(from + length).toISOString(),
      })),
    );
    await fc.assert(
      fc.property(
        fc.oneof(
          randomCron.map((cron) => cron.text),
          fc.integer({ min: 600, max: 90_000 }).map((n) => `@every ${n}s`),
        ),
        fc.constantFrom(
          "UTC",
          "Europe/Berlin",
          "America/New_York",
          "Australia/Lord_Howe",
          "Asia/Beirut",
        ),
        fc.array(exclude, { minLength: 1, maxLength: 3 }),
        instant,
        instant,
        (schedule, timeZone, excludes, from, to) => {
          const all = must({ schedule, timeZone });
          const isLeft = (tick: number): boolean =>
            excludes.every((one) => {
              const date = all.timestamp(tick).slice(0, 10);
              const isIn = (text: string): boolean => {
                const [first = "", last = first] = text.split("/");
                return first <= date && date <= last;
              };
              if (one.dates !== undefined) return !one.dates.some(isIn);
              return tick < Date.parse(one.from ?? "") || tick >= Date.parse(one.to ?? "");
            });
          const want = chain(all, from, to).filter(isLeft);
          const left = must({ schedule, timeZone, excludes });
          expect(chain(left, from, to)).toEqual(want);
          expect(left.lastFire(from, to)).toBe(want.at(-1) ?? null);
          expect(left.lastFire(from, to, 1)).toBe(want.at(-2) ?? null);
          expect(left.countFires(from, to)).toBe(want.length);
        },
      ),
      { numRuns: 400, seed: 20_261_224 },
    );
  });

  it("is a date in the time zone of each schedule", () => {
    const schedules = ["Asia/Tokyo", "America/New_York"].map((timeZone) => ({
      schedule: "0 1 * * *",
      timeZone,
      name: timeZone.slice(0, 4).toLowerCase(),
    }));
    const schedule = must({ schedules, excludes: [{ dates: ["2026-12-24"] }] });
    const from = Date.UTC(2026, 11, 23);
    const ticks = chain(schedule, from, from + 3 * DAY).map(
      (tick) => `${schedule.timestamp(tick)} ${schedule.namesAt(tick).join()}`,
    );
    expect(ticks).toEqual([
      "2026-12-23T01:00:00-05:00 amer",
      "2026-12-25T01:00:00+09:00 asia",
      "2026-12-25T01:00:00-05:00 amer",
      "2026-12-26T01:00:00+09:00 asia",
    ]);
  });

  it("can come from a calendar", () => {
    const schedule = must({ schedule: "@daily", excludes: [{ calendar: "holidays" }] });
    expect(schedule.next(Date.UTC(2027, 3, 30))).toBe(Date.UTC(2027, 4, 2));
  });

  it("counts each time that the clock shows it", () => {
    const schedule = must({
      schedule: "*/10 * * * *",
      timeZone: "Europe/Berlin",
      excludes: [{ calendar: "night" }],
    });
    const [from, to] = [Date.UTC(2026, 9, 25), Date.UTC(2026, 9, 25, 2)];
    const left = chain(schedule, from, to).map((tick) => schedule.timestamp(tick).slice(11, 16));
    expect(left).toEqual(["02:30", "02:40", "02:50", "02:30", "02:40", "02:50", "03:00"]);
    expect(schedule.countFires(from, to)).toBe(left.length);
  });

  it("leaves the jitter of the run before it as it is", () => {
    const spec: ScheduleSpec = { schedule: "*/10 * * * *", jitterSeconds: 3_600 };
    const last = Date.UTC(2026, 11, 23, 23, 50);
    const schedule = must({ ...spec, excludes: [{ dates: ["2026-12-24"] }] });
    expect(schedule.dueAt(last)).toBe(must(spec).dueAt(last));
  });

  it("costs little, however long it is", () => {
    const excludes = [{ from: "2026-01-01T00:00:00Z", to: "9999-01-01T00:00:00Z" }];
    for (const schedule of ["* * * * * *", "@every 1s"]) {
      const never = must({ schedule, excludes });
      expect(never.next(NOON)).toBeNull();
      expect(never.countFires(NOON, NOON + 3650 * DAY)).toBe(0);
    }
  });

  it("costs little, however many calendars a schedule has", () => {
    const instants = Array.from({ length: 50 }, (_, i) => {
      const from = (NOON + i * DAY) / 1000;
      return { from, to: from + 3_600 };
    });
    let looks = 0;
    const times = {
      readings: [],
      get instants() {
        looks += 1;
        return instants;
      },
    };
    const excludes = Array.from({ length: 4 }, () => ({ calendar: "hours" }));
    const parsed = parseSpec({ schedule: "@every 1h", excludes }, "", () => ({ ok: true, times }));
    if (!parsed.ok) throw new Error(parsed.message);
    const { countFires, lastDue } = parsed.schedule;
    const to = NOON + 365 * DAY;
    expect(countFires(NOON - 1_000, to)).toBe(365 * 24 - 50);
    expect(lastDue(NOON - 1_000, to)).toBe(to - 1_000);
    expect(looks).toBeLessThan(1_000);
  });
});

it.each<[exclude: ExcludeSpec, refusal: string]>([
  [
    { dates: ["2026-12-24", "2026-02-30"] },
    'UnparseableSchedule: excludes[0].dates[1]: "2026-02-30" is not a date such as 2026-12-24, or a range such as 2026-12-24/2027-01-01',
  ],
  [
    { dates: ["2026-12-24/2026-12-23"] },
    'UnparseableSchedule: excludes[0].dates[0]: "2026-12-24/2026-12-23" has its last day before the first',
  ],
  [{ from: "2026-12-24T18:00:00Z" }, "UnparseableSchedule: excludes[0]: needs exactly one of"],
  [
    { from: "2026-12-24T18:00:00Z", to: "2026-12-24T18:00:00Z" },
    "UnparseableSchedule: excludes[0].to: must be later than from",
  ],
  [{}, "UnparseableSchedule: excludes[0]: needs exactly one of dates, calendar, and from with to"],
  [
    { dates: ["2026-12-24"], calendar: "holidays" },
    "UnparseableSchedule: excludes[0]: needs exactly one of",
  ],
  [{ calendar: "none" }, "CalendarUnavailable: excludes[0].calendar: no calendar none"],
])("a wrong exclusion is refused: %j", (exclude, refusal) => {
  expect(() => must({ schedule: "@daily", excludes: [exclude] })).toThrow(refusal);
});

it("a text of dates has one in a line, with comments", () => {
  const times = readDateLines("# 2026\n2026-12-24/2026-12-26 # Christmas\r\n\n  2027-01-01");
  const shown =
    times instanceof Map
      ? [...times.values()]
          .flatMap(({ readings }) => readings)
          .map(({ from, to }) => [formatInstant(from * 1000), formatInstant(to * 1000)])
      : times;
  expect(shown).toEqual([
    ["2026-12-24T00:00:00Z", "2026-12-27T00:00:00Z"],
    ["2027-01-01T00:00:00Z", "2027-01-02T00:00:00Z"],
  ]);
  expect(readDateLines("2026-12-24\n24.12.2027")).toEqual({ wrongLine: 2, line: "24.12.2027" });
});
