/** The recipe of docs/schedules.md#every-other-friday. Its ten years include 2032, which has 53 weeks. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { readCalendar } from "../../../src/calendars/read.ts";
import { listTimes } from "../../../src/domain/ledger/backlog.ts";
import { parseSpec } from "../../../src/domain/schedule/index.ts";
import { calendarHealth } from "../../../src/domain/status/calendar-health.ts";
import { blocksOf } from "../../../tools/docs/blocks.ts";

const recipe = blocksOf("docs/schedules.md").find(({ text }) => text.includes("weeks.ics"))!;
const OFF_WEEKS: string = parse(recipe.text).data["weeks.ics"];
const THURSDAYS = `BEGIN:VEVENT
DTSTART;VALUE=DATE:20261224
RRULE:FREQ=WEEKLY
EXDATE;VALUE=DATE:20271223,20280413
END:VEVENT
`;
const HOLIDAYS = ["2027-12-24", "2028-04-14"];

const dateOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);
/** From the Friday on which the first period begins. */
const FRIDAYS = Array.from({ length: 262 }, (_, i) => dateOf(Date.UTC(2026, 11, 25 + 14 * i)));

const periodsBetween = (dates: string[]): string[] =>
  dates.slice(1).map((date, i) => `${dates[i]}T06:00 ${date}T06:00`);

/** In local time. The calendar is read anew for each year, as the operator does at least that often. */
function periodsOf(days: string, timeZone: string, ics: string, dates: string[] = []): string[] {
  const spec = {
    schedule: `0 6 * * ${days}`,
    timeZone,
    excludes: [{ calendar: "off-weeks" }, { dates }],
  };
  return Array.from({ length: 10 }, (_, i) => 2027 + i).flatMap((year) => {
    const now = Date.UTC(year, 0);
    const parsed = parseSpec(spec, "team/pay", () => readCalendar({ "weeks.ics": ics }, now));
    if (!parsed.ok) throw new Error(parsed.message);
    expect(calendarHealth(parsed, now)).toMatchObject({ ok: true });
    const { schedule } = parsed;
    const local = (tick: number | null): string => schedule.timestamp(tick ?? 0).slice(0, 16);
    const ticks = listTimes(schedule, schedule.next(now), { to: Date.UTC(year + 1, 0) });
    return ticks.map((tick) => `${local(schedule.previous(tick))} ${local(tick)}`);
  });
}

// Cairo changes its clocks on a Friday, and in Auckland the runs are on Thursday in UTC.
test.each(["America/New_York", "Africa/Cairo", "Pacific/Auckland"])(
  "in %s, each period of ten years has 14 days and ends on a Friday at 06:00",
  (timeZone) => {
    expect(periodsOf("FRI", timeZone, OFF_WEEKS)).toEqual(periodsBetween(FRIDAYS));
  },
);

test("a holiday leaves its period to the next run, and the weeks stay the same", () => {
  const dates = FRIDAYS.filter((date) => !HOLIDAYS.includes(date));
  expect(dates).toHaveLength(FRIDAYS.length - HOLIDAYS.length);
  expect(periodsOf("FRI", "Europe/Berlin", OFF_WEEKS, HOLIDAYS)).toEqual(periodsBetween(dates));
});

test("a Thursday in EXDATE takes the place of a holiday", () => {
  const ics = OFF_WEEKS.replace("END:VCALENDAR", `${THURSDAYS}END:VCALENDAR`);
  const dates = FRIDAYS.map((date) =>
    HOLIDAYS.includes(date) ? dateOf(Date.parse(date) - 1) : date,
  );
  expect(periodsOf("THU,FRI", "Europe/Berlin", ics, HOLIDAYS)).toEqual(periodsBetween(dates));
});
