import { parse } from "csv-parse/sync";
import { expect, it } from "vitest";
import { csvText } from "../../src/client/text/csv.ts";

const NOTES = ["", "a;", "a\t", "a\n", "a\r", "a\r\n", 'a,"b";', ";=1;"].flatMap((before) =>
  ["=1+1", " @SUM(A1)", "+1", "-1", '"=1+1"', "\u00a0=1", "\t=1"].map((rest) => before + rest),
);

it.each([",", ";", "\t"])("no note is a formula in a CSV that is split at %j", (delimiter) => {
  const cells = parse(csvText(NOTES.map((note) => ["Confirmed", note])), {
    delimiter,
    record_delimiter: ["\r", "\n"],
    quote: delimiter === ",",
    relax_column_count: true,
  }).flat();
  expect(cells.filter((cell) => /^[\s"]*[=+@-]/.test(cell))).toEqual([]);
});

it("numbers and other texts stay as they are", () => {
  const note = 'a=1; "b", -c\non-call@example.com';
  expect(parse(csvText([[-1, undefined, false, note]]))).toEqual([["-1", "", "false", note]]);
});
