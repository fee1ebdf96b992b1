/** A result takes one way into the books, and periods are chosen in one place (docs/design/launch.md#the-books). */
import { expect, it } from "vitest";
import { committedFiles } from "./files.ts";

const sources = committedFiles().filter(({ path }) => /^src\/.*\.tsx?$/.test(path));

const filesWith = (call: RegExp, outside: RegExp): string[] =>
  sources
    .filter(({ path, text }) => !outside.test(path) && call.test(text))
    .map(({ path }) => path);

it("no rule reads the text of a history line", () => {
  const formatsAndDisplay = /^src\/(domain\/(formats|migrations)|cli|ui)\//;
  expect(filesWith(/\bruns?OfLines?\b/, formatsAndDisplay)).toEqual([
    // It opens a History for the commands and the page.
    "src/client/cluster/records.ts",
    // These write the History: its logs, and its counts for each day.
    "src/controller/history/book.ts",
    "src/domain/history/history.ts",
  ]);
});

it("only the books print a line into a ledger", () => {
  expect(filesWith(/\baddPast\b/, /^src\/domain\/ledger\/results\.ts/)).toEqual([
    "src/domain/periods/books.ts",
  ]);
});

it("outside of periods/, no period is taken from a schedule", () => {
  // These look for a scheduled time near an instant.
  expect(filesWith(/\.previous\(/, /^src\/(domain|client)\/periods\//)).toEqual([
    "src/client/forecast/prospect.ts",
    "src/client/requests/backfill.ts",
    "src/domain/conflicts/moved-order.ts",
    "src/domain/schedule/units.ts",
  ]);
});
