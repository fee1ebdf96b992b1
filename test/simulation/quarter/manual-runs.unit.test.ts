/** The checker judges manual runs, questions and exit codes: each case has books that are right, and the same books with one mistake. */
import { expect, it } from "vitest";
import { stamp } from "../world/time.ts";
import type { Books, Run } from "./books/books.ts";
import { judgeQuarter } from "./judge/index.ts";
import { deedOfManualRun, type Container } from "./programs.ts";
import { minute, repairedDay, TIME } from "./sample-day.ts";
import { DAY } from "./timetable.ts";

const PERIOD = { from: TIME - DAY, to: TIME };
const ROW = { time: TIME, periodStart: PERIOD.from, state: "Done" };
const DATE = "2027-02-01";

const verdictOf = (books: Books): string[] => judgeQuarter(books).map(({ kind }) => kind);

/** The night has failed in minute 0, and the retry of minute 10 books it. */
function dayWithManualRun(at: number, more: Partial<Run>) {
  const day = repairedDay();
  const { books, type, run } = day;
  type(`${more.isOwn === false ? "create" : "trigger"} load --id hand`, at);
  const manual = run("load", at, { cause: "trigger", id: "hand", time: minute(at), ...more });
  books.entries.pop();
  const { work, endedAt, job } = manual;
  if (work) books.entries.push({ name: "load", kind: "run", job, at: endedAt, ...work });
  const check = (summary = "") =>
    books.proofs.push({ name: "load", at: minute(40), rows: [ROW], passes: true, summary });
  return { ...day, manual, check };
}

const variable = (name: string, time: number) => ({
  name: `LOCKEDCRON_${name}`,
  value: stamp(time),
});
const TOLD = [variable("PREVIOUS_TIME", PERIOD.from), variable("SCHEDULED_TIME", TIME)];

it.each<{ container: Container; namesPeriod?: boolean; deed: Partial<Run> }>([
  { container: { command: ["--version"], env: TOLD }, deed: { manual: "probe" } },
  {
    container: { args: [stamp(PERIOD.from), stamp(TIME)] },
    deed: { manual: "arguments", work: PERIOD },
  },
  { container: { env: TOLD }, deed: { manual: "variables", work: PERIOD } },
  { container: { env: TOLD.slice(1) }, namesPeriod: true, deed: { manual: "noPeriod" } },
  { container: { env: TOLD.slice(1) }, deed: { manual: "clock", work: PERIOD } },
])("a program goes by its Job: $deed.manual", ({ container, namesPeriod, deed }) => {
  const { books, load, manual } = dayWithManualRun(6, { id: "repair-1" });
  Object.assign(load, { namesPeriod });
  expect(deedOfManualRun(books, manual, container)).toEqual(deed);
});

it.each([
  { manual: "clock", isBlocked: false },
  { manual: "noPeriod", isBlocked: true },
  { manual: "probe", isBlocked: true },
] as const)("a doubt after a run of the kind $manual blocks a repair: $isBlocked", (one) => {
  const { books, type, review } = dayWithManualRun(4, { manual: one.manual });
  review("load", 7, "InDoubt");
  expect(verdictOf(books).includes("a run without work blocks a repair")).toBe(one.isBlocked);
  type("retry load --all", 8, { code: 1, rows: [{ ...ROW, state: "InDoubt" }] });
  expect(verdictOf(books).includes("a valid retry is refused")).toBe(one.isBlocked);
});

it("a run with its period in our variables may repeat it, but then no check passes", () => {
  const { books, check } = dayWithManualRun(20, {
    manual: "variables",
    isOwn: false,
    work: PERIOD,
  });
  expect(verdictOf(books)).toEqual([]);
  check("load-20");
  expect(verdictOf(books)).toEqual(["the check passes over a double"]);
});

it.each([
  { isAsked: true, isConfirmed: true, kinds: [] },
  { isAsked: false, isConfirmed: true, kinds: ["a date is booked twice"] },
  { isAsked: true, isConfirmed: false, kinds: ["the check passes over a doubled date"] },
])(
  "a trigger of a booked date gives $kinds. Asked: $isAsked. Confirmed: $isConfirmed",
  ({ isAsked, isConfirmed, kinds }) => {
    const day = dayWithManualRun(20, { manual: "variables", date: DATE, finishedAt: minute(21) });
    const { books, load, loaded, type, approve, check } = day;
    books.jobs.pop();
    books.runs = books.runs.filter(({ name }) => name === "load");
    books.reviews = [];
    load.dates = "Queue";
    Object.assign(loaded, { date: DATE, finishedAt: loaded.endedAt });
    if (isAsked) approve("trigger load --id hand", 20);
    if (isConfirmed) type(`confirm load --run ${stamp(TIME)}`, 30);
    check();
    expect(verdictOf(books)).toEqual(kinds);
  },
);

it.each([
  { manual: "probe", output: "load-4", kinds: [] },
  { manual: "probe", output: "", kinds: ["a retry asks without a reason"] },
  { manual: "noPeriod", output: "load-4", kinds: ["a retry asks without a reason"] },
] as const)("a question that names $output after $manual gives $kinds", (one) => {
  const { books, type } = dayWithManualRun(4, { manual: one.manual });
  delete type("retry load", 8, { code: 1, output: `${one.output}: add --yes` }).wroteAt;
  expect(verdictOf(books)).toEqual(one.kinds);
});

it.each([
  { line: "trigger load", code: 1, kind: "a command that asks has requested a run" },
  { line: "status load", code: 0, kind: "printed advice has --yes" },
])("the checker finds that $kind", ({ line, code, kind }) => {
  const { books, type } = repairedDay();
  type(line, 20, { code, output: code === 0 ? "lockedcron retry load -n billing --yes" : "--yes" });
  expect(verdictOf(books)).toEqual([kind]);
});

it.each([
  { after: { consecutive_failures: 1 }, kinds: [] },
  { after: { consecutive_failures: 0 }, kinds: ["a probe changes the health"] },
  {
    after: { consecutive_failures: 1, last_success_timestamp_seconds: 1 },
    kinds: ["a probe changes the health"],
  },
])("a probe that leaves the gauges $after gives $kinds", ({ after, kinds }) => {
  const { books } = dayWithManualRun(4, { manual: "probe" });
  const before = { consecutive_failures: 1 };
  books.probes.push({ name: "load", from: minute(3), to: minute(6), before, after });
  expect(verdictOf(books)).toEqual(kinds);
});

it.each([
  { flags: "", state: "InDoubt", kind: "retry --all leaves out an open time and exits with 0" },
  { flags: " --wait", state: "Waiting", kind: "retry --wait says done over a gap" },
])("the checker finds that $kind", ({ flags, state, kind }) => {
  const { books, type, mailed } = repairedDay();
  books.runs = books.runs.filter((run) => run !== mailed);
  const command = type(`retry mail --all${flags}`, 5, { rows: [{ ...ROW, state }] });
  expect(verdictOf(books)).toContain(kind);
  command.code = 1;
  expect(verdictOf(books)).not.toContain(kind);
});

it.each([
  { at: 5, kinds: [] },
  { at: 20, kinds: ["a retry that status recommends fails"] },
])("a follower's retry may fail only while it is blocked: minute $at gives $kinds", (one) => {
  const { books, type } = repairedDay();
  const advisedBy = type("status mail", one.at - 1);
  const rows = [{ ...ROW, state: "Waiting" }];
  type("retry mail --all", one.at, { code: 1, rows, advisedBy });
  expect(verdictOf(books)).toEqual(one.kinds);
});
