/** Each CSV that the commands and the page export, as in RFC 4180. */

type Cell = string | number | boolean | undefined;

/**
 * A spreadsheet that splits at semicolons or tabs ignores our quotes, because they stand inside of its cell. So the note `a;=1+1`
 * begins a formula as `=1+1` does. An apostrophe keeps both text.
 */
const FORMULA = /(?<=^|[;\t\r\n])(?:"|[^\S\t\r\n])*[=+@-]/g;

function csvCell(value: Cell = ""): string {
  if (typeof value !== "string") return String(value);
  const text = value.replaceAll(FORMULA, "'$&");
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export const csvText = (rows: readonly (readonly Cell[])[]): string =>
  rows.map((row) => `${row.map(csvCell).join(",")}\n`).join("");
