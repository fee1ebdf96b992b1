/** The table that CSV, JSON and plain text all become. */
import { labelOf } from "../../../domain/schedule/index.ts";
import { quote } from "../../framework/command.ts";

export interface Row {
  /** `line 3`, or `entry 3` in JSON. */
  place: string;
  /** By header, or by number in a file without one. */
  cells: ReadonlyMap<string, string>;
  /** From a heading, for dates that have none. */
  year?: string | undefined;
}

/** The column for the heading above a row, or for the JSON keys that lead to it. */
export const SECTION = "section";

/** On one line, and without the characters that YAML or a terminal would not take as text. */
export const tidy = (text: string): string =>
  text
    .toWellFormed()
    .normalize("NFKC")
    .replaceAll(/[\p{Cf}\uFFFE\uFFFF]/gu, "")
    .replaceAll(/[\s\p{Cc}]+/gu, " ")
    .trim();

export const cellOf = (row: Row, column: string): string => row.cells.get(column) ?? "";
export const distinct = <T>(values: readonly T[]): T[] => [...new Set(values)];

interface Column {
  /** The rows that have a text in it. */
  filled: Row[];
  /** How many rows have each value, in the order of the file. A row without the column has an empty text. */
  counts: Map<string, number>;
}

/** In JSON each row may have a key of its own, so no question about a column may visit all rows. */
const indexes = new WeakMap<readonly Row[], ReadonlyMap<string, Column>>();

function indexOf(rows: readonly Row[]): ReadonlyMap<string, Column> {
  const known = indexes.get(rows);
  if (known !== undefined) return known;
  const columns = new Map<string, Column>();
  for (const row of rows)
    for (const [name, text] of row.cells) {
      const column: Column = columns.get(name) ?? { filled: [], counts: new Map() };
      columns.set(name, column);
      column.counts.set(text, (column.counts.get(text) ?? 0) + 1);
      if (text !== "") column.filled.push(row);
    }
  for (const { filled, counts } of columns.values())
    if (filled.length < rows.length) counts.set("", rows.length - filled.length);
  indexes.set(rows, columns);
  return columns;
}

export const columnIn = (rows: readonly Row[], name: string): Column =>
  indexOf(rows).get(name) ?? { filled: [], counts: new Map([["", rows.length]]) };
export const columnsOf = (rows: readonly Row[]): string[] => [...indexOf(rows).keys()];
export const valuesOf = (rows: readonly Row[], column: string): string[] => [
  ...columnIn(rows, column).counts.keys(),
];
export const cellsIn = (row: Row, columns: ReadonlySet<string>): string[] =>
  [...row.cells].filter(([name]) => columns.has(name)).map(([, text]) => text);

export const listed = (texts: readonly string[], most = 20): string =>
  texts.slice(0, most).map(quote).join(", ") +
  (texts.length > most ? ` and ${texts.length - most} more` : "");

export function columnNamed(rows: readonly Row[], name: string, flag: string): string {
  const columns = columnsOf(rows);
  const found = columns.find((one) => labelOf(one) === labelOf(name)) ?? columns[Number(name) - 1];
  if (found !== undefined) return found;
  throw new Error(`${flag}: it has no column ${quote(name)}. Choose from ${listed(columns)}`);
}

export const wrongRow = (place: string, text: string, why: string): Error =>
  new Error(
    `${place}: ${quote(text)} ${why}, or leave it out with --skip ${place.replace(/\D+/, "")}`,
  );
