/** Which events of a calendar count, and when a calendar is doubtful or runs out. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { EventChoice, ScheduleSpec } from "../../src/api/types.ts";
import { readCalendar } from "../../src/calendars/read.ts";
import { calendarHealth, RUNS_OUT_MS } from "../../src/domain/status/calendar-health.ts";
import { allTimes, matcherOf, parseSpec } from "../../src/domain/schedule/index.ts";
import { HOLIDAYS_ICS, ics } from "../../tools/samples/calendars.ts";

const NOW = Date.UTC(2026, 11, 1);
const march = (day: number): number => Date.UTC(2027, 2, day);

function parsed(choice: EventChoice, text = HOLIDAYS_ICS, more: ScheduleSpec = {}) {
  const calendar = readCalendar({ "a.ics": text }, NOW);
  const spec = { schedule: "@daily", excludes: [{ calendar: "days", ...choice }], ...more };
  return parseSpec(spec, "team/report", () => calendar);
}

test.each<[EventChoice, number[]]>([
  [{}, [2, 3, 4, 6]],
  [{ only: ["public  HOLIDAY"] }, [2]],
  [{ only: ["Public holiday", "*Bavaria*"] }, [2, 3]],
  [{ only: ["founder's day"] }, [2]],
  [{ only: ["Festivals"] }, [4]],
  [{ except: ["Observance", "*(班)"] }, [2, 3]],
  [{ only: ["Public*"], except: ["Harvest Day"] }, [2]],
])("the choice %j has no runs on the days %j", (choice, days) => {
  const result = parsed(choice);
  const hasRun = (day: number) => result.ok && result.schedule.next(march(day) - 1) === march(day);
  expect([1, 2, 3, 4, 5, 6, 7].filter((day) => !hasRun(day))).toEqual(days);
});

test("no run starts if only chooses nothing", () => {
  expect(parsed({ only: ["Public"] })).toMatchObject({
    reason: "CalendarUnavailable",
    message: expect.stringContaining('excludes[0].only: ["Public"] chooses no event'),
  });
});

test("only and except need a calendar", () => {
  const excludes = [{ dates: ["2027-01-01"], except: ["a"] }];
  expect(parseSpec({ schedule: "@daily", excludes }, "a/b")).toMatchObject({
    message: "excludes[0]: only and except need calendar",
  });
});

test("a star stands for any characters, and nothing else is special", async () => {
  const text = (...letters: string[]) =>
    fc.string({ unit: fc.constantFrom(...letters), maxLength: 6 });
  const property = fc.property(text("a", ".", "*"), text("a", "."), (pattern, label) => {
    const same = new RegExp(`^${pattern.replaceAll(".", "\\.").replaceAll("*", ".*")}$`);
    expect(matcherOf(pattern)({ name: "", labels: [label], times: allTimes([]) })).toBe(
      same.test(label),
    );
  });
  await fc.assert(property, { seed: 46, numRuns: 2_000 });
});

test.each<[line: string, doubt: string | undefined]>([
  ["DESCRIPTION:Observance", "observance"],
  ["DESCRIPTION:Gedenktag\\nAusblenden: Google Kalender > Feiertage", "observance"],
  ["CATEGORIES:Holidays,Observances", "observance"],
  ["SUMMARY:Tulip Day (Not a Public Holiday)", "observance"],
  ["DESCRIPTION:State Observance - in Ohio", "observance"],
  ["DESCRIPTION:State Legal Holiday - in Ohio", "regional"],
  ["DESCRIPTION:Federal Holiday - no state holiday", undefined],
  ["DESCRIPTION:Public holiday in Ohio", "regional"],
  ["SUMMARY:春节 补班 第1天", "workday"],
  ["SUMMARY:春节（班）", "workday"],
  ["X-APPLE-SPECIAL-DAY:ALTERNATE-WORKDAY", "workday"],
  ["SUMMARY:Make-up working day", "workday"],
  ["SUMMARY:Рабочий день (перенос)", "workday"],
  ["SUMMARY:Non-working day", undefined],
  ["SUMMARY:Day of Rest (observed)", undefined],
  ["SUMMARY:春节（休）", undefined],
  ["DESCRIPTION:周六上班", undefined],
])("an event with %s has the doubt %s, and its advice leaves it out", (line, kind) => {
  const read = readCalendar({ "a.ics": ics([["DTSTART:20270101", line]]) }, NOW);
  const [event] = (read.ok && read.events) || [];
  expect(event?.doubt?.kind).toBe(kind);
  expect(event && matcherOf(event.doubt?.text ?? "*")(event)).toBe(true);
});

test("a calendar is doubtful until its doubtful events are left out, over, or chosen", () => {
  const health = (choice: EventChoice) => calendarHealth(parsed(choice), NOW);
  expect(health({})).toMatchObject({ ok: false, reason: "CalendarDoubtful" });
  expect(health({})?.message).not.toMatch(/Pancake|Harvest|班/);
  expect(health({ except: ["Observance"] })?.message).not.toContain("observances");
  expect(health({ except: ["Observance", "*班*", "* in *"] })?.ok).toBe(true);
  expect(health({ only: ["*"] })?.ok).toBe(true);
  const old = ics([["DTSTART:20260101", "DESCRIPTION:Observance"], ["DTSTART:20280101"]]);
  expect(calendarHealth(parsed({}, old), NOW)?.ok).toBe(true);
});

test("a calendar runs out 30 days before the last of the chosen events is over", () => {
  const result = parsed({ only: ["Public holiday"] });
  const changesAt = march(3) - RUNS_OUT_MS;
  expect(calendarHealth(result, changesAt - 1)).toMatchObject({ ok: true, changesAt });
  for (const now of [changesAt, march(400)]) {
    expect(calendarHealth(result, now)).toMatchObject({
      reason: "CalendarRunsOut",
      message: expect.stringContaining("calendar days has no day after 2027-03-02"),
    });
  }
});

test.each<[what: string, event: string[], more: ScheduleSpec]>([
  ["repeats without an end", ["DTSTART:20000101", "RRULE:FREQ=YEARLY"], {}],
  ["has a day far ahead", ["DTSTART:29990101"], {}],
  ["outlives the schedule", ["DTSTART:20261224"], { notAfter: "2026-12-20T00:00:00Z" }],
])("a calendar does not run out if it %s", (_, event, more) => {
  expect(calendarHealth(parsed({}, ics([event]), more), NOW)?.ok).toBe(true);
});
