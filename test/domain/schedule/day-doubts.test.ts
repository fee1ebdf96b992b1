/** Expressions whose days are not those that they seem to name, and what each advice leads to. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { listTimes } from "../../../src/domain/ledger/backlog.ts";
import { doubtOf, parseSpec, type ScheduleSpec } from "../../../src/domain/schedule/index.ts";

/** From 2027 to the end of the leap year after it. */
function dueTimes(spec: ScheduleSpec): number[] {
  const parsed = parseSpec(spec, "team/report");
  if (!parsed.ok) throw new Error(parsed.message);
  const { schedule } = parsed;
  const ticks = listTimes(schedule, schedule.next(Date.UTC(2027, 0)), { to: Date.UTC(2029, 0) });
  return ticks.map((tick) => schedule.movedAt(tick));
}

const said = (expression: string): string => doubtOf(expression)?.message ?? "";
const offers = (expression: string): string[] =>
  [...said(expression).matchAll(/write "(.*?)"/g)].map(([, offer = ""]) => offer);

test.each([
  ["0 18 31 * *", "no run in 5 months", "0 18 L * *", 24],
  ["0 H 18 30 * ?", "no run in 1 month ", "0 H 18 L * ?", 24],
  ["0 18 29-31 * *", "lack of day 29", "0 18 L * *", 24],
  ["0 18 31 3,6,9,12 *", "no run in 2 months", "0 18 L 3,6,9,12 *", 8],
  ["0 18 15,30 * *", "loses a run in 1 month ", "0 18 15,L * *", 48],
  ["0 6 */7 * *", "2 to 7 days apart", "0 6 * * MON", 104],
  ["0 6 */15 * *", "1 to 15 days apart", "0 6 1,16 * *", 48],
  ["0 6 1-7,15-21 * FRI", "also on each weekday", "0 6 * * FRI#1,FRI#3", 48],
])("%j says %j, and offers %j with %i runs in two years", (expression, text, cure, runs) => {
  expect(said(expression)).toContain(text);
  expect(offers(expression)[0]).toBe(cure);
  expect(said(cure)).toBe("");
  expect(dueTimes({ schedule: cure })).toHaveLength(runs);
});

test.each(["* * FRI/2", "* * 5/2", "* * 5-5/2", "* * mon/2", "* * 1,5/4", "*/14 * *", "5/14 * *"])(
  "the days %j lead to the recipe for every other week",
  (days) => {
    expect(said(`0 6 ${days}`)).toContain('"Every other Friday"');
  },
);

test("the advice for FRI#5 runs on the last Friday of each month", () => {
  const [, schedule = "", fields = ""] =
    /write "(.*?)" and set (.*?})/.exec(said("0 6 * * FRI#5")) ?? [];
  const lastFridays = dueTimes({ schedule: "0 6 * * FRI" }).filter(
    (time) => new Date(time + 7 * 86_400_000).getUTCDate() <= 7,
  );
  expect(dueTimes({ schedule, ...(parse(fields) as ScheduleSpec) })).toEqual(lastFridays);
  expect(said(schedule)).toBe("");
});

test.each([
  "31 * *",
  "29 * *",
  "15,31 * *",
  "31 */3 *",
  "* * 5#5",
  "* * MON/2",
  "*/14 * *",
  "16/14 * *",
  "10/20 * *",
])("the days %j have a form with the same times and no doubt", (days) => {
  const same = offers(`0 6 ${days}`).at(-1) ?? "";
  expect(dueTimes({ schedule: same })).toEqual(dueTimes({ schedule: `0 6 ${days}` }));
  expect(said(same)).toBe("");
});

test.each([
  "31 12 *",
  "29 2 *",
  "28-31 * *",
  "1 */3 *",
  "30 3,6,9,12 *",
  "30,L * *",
  "31 * MON",
  "*/3 * *",
  "5/10 * *",
  "1-28/7 * *",
  "H/14 * *",
  "* * 1-5/2",
  "* * */2",
  "* * 0/1",
  "* * 5#1,5#3,5#5",
])("the days %j leave no doubt", (days) => {
  expect(said(`0 6 ${days}`)).toBe("");
});
