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

/** Begins a line or a key whose date is that of the file, and no holiday. */
export const METADATA =
  /^\W*(?:(?:page|last|date|report|file)[-_ ]?)*(?:updated?|modified|revised|reviewed|published|generated|created|exported|printed|fetched|retrieved|issued|valid|effective|version|as[-_ ]?(?:of|at)|stand|mise? à jour|ac?tualizado|更新日)(?:at|on|date)?(?![a-z])/i;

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
export const columnsOf = (rows: readonly Row[]): string[] =>
  distinct(rows.flatMap(({ cells }) => [...cells.keys()]));
export const valuesOf = (rows: readonly Row[], column: string): string[] =>
  distinct(rows.map((row) => cellOf(row, column)));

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
