/** What the advice about businessDays leads to: the intended times, and no further warning. */
import { expect, it } from "vitest";
import { readCalendar } from "../../../src/calendars/read.ts";
import { neededUpTo } from "../../../src/domain/after/needs.ts";
import { conflictsIn } from "../../../src/domain/wiring/conflicts.ts";
import { conflictText } from "../../../src/domain/conflicts/text.ts";
import type { Spec } from "../../../src/domain/conflicts/rule.ts";
import { listTimes } from "../../../src/domain/ledger/backlog.ts";
import { doubtsIn, parseSpec, type Schedule } from "../../../src/domain/schedule/index.ts";
import { factsOf } from "./examples.ts";

const START = Date.UTC(2027, 0);
const HOLIDAYS = { excludes: [{ calendar: "holidays" }] };
const QUEUE: Spec = { concurrencyPolicy: "Queue" };

function scheduleOf(spec: Spec): Schedule {
  const parsed = parseSpec(spec, "team/report", () => readCalendar({ days: "2027-06-01" }, START));
  if (!parsed.ok) throw new Error(parsed.message);
  return parsed.schedule;
}

const ticksOf = (schedule: Schedule): number[] =>
  listTimes(schedule, schedule.next(START), { to: Date.UTC(2028, 0) });

const warnings = (spec: Spec, upstream?: Spec): string[] => [
  ...conflictsIn({ ...factsOf(spec), specOf: () => upstream }).map(conflictText),
  ...doubtsIn(spec).map(({ message }) => message),
];

it.each<Spec>([
  { schedule: "0 6 * * *", businessDays: {} },
  { schedule: "0 6 * * *", businessDays: { roll: "Preceding" }, ...QUEUE, ...HOLIDAYS },
  { schedule: "@daily", businessDays: { weekdays: "SAT-WED" }, ...QUEUE },
  { schedule: "0 H 6 1-31 * ?", businessDays: { roll: "ModifiedFollowing" }, ...QUEUE },
])("%j is offered business days only, and each day", (spec) => {
  const text = warnings(spec).join();
  const { businessDays: _, ...unmoved } = spec;
  const only = { ...unmoved, schedule: /"([^"]*)" and remove businessDays/.exec(text)?.[1] ?? "" };
  const each = { ...spec, ...QUEUE, schedule: /"([^"]*0-6)"/.exec(text)?.[1] ?? "" };
  const typed = scheduleOf(spec);
  expect(ticksOf(scheduleOf(only))).toEqual(
    ticksOf(typed).filter((tick) => typed.movedAt(tick) === tick),
  );
  expect(ticksOf(scheduleOf(each))).toEqual(ticksOf(typed));
  expect([...warnings(only), ...warnings(each)]).toEqual([]);
});

/** The runs that the operator would start without the upstream's time before theirs. */
function earlyRuns(ours: Spec, theirs: Spec): number {
  const pair = { follower: scheduleOf(ours), upstream: scheduleOf(theirs), needsAll: false };
  return ticksOf(pair.follower).filter(
    (tick) => neededUpTo(pair, tick) < (pair.upstream.previous(tick) ?? 0),
  ).length;
}

const AFTER = { after: [{ name: "book" }] };
const FIRST = { schedule: "0 6 1 * *" };
const LATER = { schedule: "0 8 1 * *" };

it.each<[Spec, Spec, string, number]>([
  [LATER, { ...FIRST, businessDays: { offset: 2 } }, "each time", 12],
  [LATER, { ...FIRST, businessDays: {} }, "at times, as on 2027-05-01", 2],
  [{ schedule: "0 8 1 */3 *" }, { ...FIRST, businessDays: { offset: 1 } }, "each time", 4],
  [LATER, { schedule: "0 18 L * *", businessDays: {} }, "as on 2027-02-01", 4],
  [{ ...LATER, businessDays: { roll: "Preceding" } }, FIRST, "as on 2027-04-30", 2],
  [
    { ...LATER, businessDays: {} },
    { ...FIRST, businessDays: {}, ...HOLIDAYS },
    "calendar holidays",
    1,
  ],
])("%j after %j is early: %s", (ours, theirs, text, runs) => {
  const [warning] = warnings({ ...ours, ...AFTER }, theirs);
  expect(warning).toContain(text);
  expect(earlyRuns(ours, theirs)).toBe(runs);
  const cured = warning?.includes("the same businessDays and excludes")
    ? { ...theirs, schedule: ours.schedule ?? "" }
    : { schedule: "0 8 3 * *" };
  expect(earlyRuns(cured, theirs)).toBe(0);
  expect(warnings({ ...cured, ...AFTER }, theirs)).toEqual([]);
  expect(warnings({ ...ours, after: [{ name: "book", require: "Latest" }] }, theirs)).toEqual([]);
});

it("a follower is early if its upstream moves ahead of it in only some months", () => {
  const book = { ...FIRST, businessDays: { offset: -1 } };
  expect(warnings({ schedule: "0 5 L * *", ...AFTER }, book).join()).toContain("as on 2027-03-31");
  expect(warnings({ schedule: "0 7 L * *", ...AFTER }, book)).toEqual([]);
});
