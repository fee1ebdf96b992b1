/** The rules that find the faults of combinations accept the right books of the same day. */
import { expect, it } from "vitest";
import { stamp } from "../world/time.ts";
import type { Books } from "./books/books.ts";
import { judgeQuarter } from "./judge/index.ts";
import { minute, repairedDay, TIME } from "./sample-day.ts";
import { DAY, HOUR } from "./timetable.ts";

const finds = (books: Books, kind: string): boolean =>
  judgeQuarter(books).some((one) => one.kind === kind);

it.each([
  { from: 0, to: 0, isWrong: false },
  { from: 0, to: -2, isWrong: false },
  { from: 2, to: 2, isWrong: true },
  { from: -2, to: -2, isWrong: true },
])("a backfill moves the ends of a failed period by $from and $to hours: $isWrong", (one) => {
  const { books, failed, retry, loaded } = repairedDay();
  retry.argv =
    `backfill load --from ${stamp(TIME - 6 * HOUR)} --to ${stamp(TIME + 6 * HOUR)}`.split(" ");
  failed.work = { from: TIME - DAY, to: TIME };
  loaded.work = { from: TIME - DAY + one.from * HOUR, to: TIME + one.to * HOUR };
  expect(finds(books, "a backfill of a failed day gets other hours")).toBe(one.isWrong);
});

it.each([true, false])("a confirmation that the check recommends has to write: %s", (writes) => {
  const { books, type } = repairedDay();
  const advisedBy = type("history load --periods --check", 20, { code: 1 });
  const confirmation = type(`confirm load --run ${stamp(TIME)}`, 21, { advisedBy });
  if (!writes) delete confirmation.wroteAt;
  expect(finds(books, "a confirm that the check recommends does nothing")).toBe(!writes);
});

it.each([
  { second: "2027-02-01", isDoubled: true },
  { second: "2027-01-31", isDoubled: false },
])("a check passes after runs of 2027-02-01 and $second. Falsely: $isDoubled", (one) => {
  const { books, load, loaded, run } = repairedDay();
  load.dates = "Queue";
  Object.assign(loaded, { date: "2027-02-01", finishedAt: loaded.endedAt });
  run("load", 20, { time: TIME - HOUR, date: one.second, finishedAt: minute(21) });
  const rows = [{ time: TIME, state: "Done" }];
  books.jobs.pop();
  books.runs = books.runs.filter(({ name }) => name === "load");
  books.runs[0]!.date = "2027-02-01";
  books.reviews = [];
  books.proofs.push({ name: "load", at: minute(30), rows, passes: true });
  expect(finds(books, "the check passes over a doubled date")).toBe(one.isDoubled);
});
