/** Which columns have the dates and the names, and which divide the rows into groups that the user must choose from. */
import { shellWord } from "../../../base/text.ts";
import { excludedTimes, labelOf, matcherOf } from "../../../domain/schedule/index.ts";
import { quote } from "../../framework/command.ts";
import { isFileLabel, mayBeFileLabel } from "./file-dates.ts";
import { findDate, weekdayOf } from "./spellings.ts";
import {
  cellOf,
  columnIn,
  columnNamed,
  columnsOf,
  distinct,
  listed,
  SECTION,
  valuesOf,
  type Row,
} from "./table.ts";

const REGION =
  /region|state|countr|count(?:y|ies)|division|jurisdiction|province|canton|land$|exchange|market$|currenc/i;
const KIND = /type|kind|status|categor|clos|open|session|hours|half/i;
const NAME = /name|title|summary|^nom|名/i;
/** These describe a holiday, and do not say for whom it is one. */
const REMARK =
  /note|remark|comment|descr|info|url|link|source|week|year|month|^(?:day|bunting|fixed)$/i;
const YES_OR_NO = /^(?:true|false|yes|no|[ynx01]|)$/i;
const EVERYWHERE = /^(?:all|national|nationwide|)$/i;

/** A cell may list several regions. In "all except A, B" they mean the opposite. */
const itemsOf = (cell: string): string[] =>
  /except|excl/i.test(cell) ? [cell] : cell.split(/ ?[,;|] ?/);

/** `holiday` of `holidayNorth` and `holiday_south`, and an empty text for a code such as `NSW` or `DE-BY`. */
const stemOf = (column: string): string | undefined =>
  /^(?:[A-Z]{2}-)?[A-Z]{2,3}$/.test(column)
    ? ""
    : /^.*?\p{Ll}{4}(?=[-_. \p{Lu}])/u.exec(column)?.[0];

/** Where each region has a column of yes and no, one of them chooses the days. A column such as `holidayHalf` still needs a choice. */
function regionColumns(rows: readonly Row[], chosen: string): string[] {
  const stem = stemOf(chosen);
  const regions = columnsOf(rows).filter(
    (column) =>
      stemOf(column) === stem &&
      !KIND.test(column) &&
      valuesOf(rows, column).every((value) => YES_OR_NO.test(value)),
  );
  return stem !== undefined && regions.includes(chosen) ? regions : [];
}

/** Several values for one column are alternatives. @returns also the columns that are decided */
export function rowsWhere(
  all: Row[],
  where: readonly string[],
  notes: string[],
): [Row[], Set<string>] {
  const byColumn = Map.groupBy(where, (text) =>
    columnNamed(all, text.split("=")[0] ?? "", "--where"),
  );
  const times = excludedTimes({ readings: [], instants: [] });
  const decided = new Set(byColumn.keys());
  let rows = all;
  for (const [column, texts] of byColumn) {
    const values = valuesOf(all, column);
    const wanted = new Set(
      texts.flatMap((text) => {
        const matches = matcherOf(text.slice(text.indexOf("=") + 1));
        const found = values.filter((name) =>
          matches({ name, times, labels: [name, ...itemsOf(name)].map(labelOf) }),
        );
        if (found.length > 0) return found;
        throw new Error(
          `--where ${quote(text)} matches no row. Choose from ${listed(distinct(values.flatMap(itemsOf)))}`,
        );
      }),
    );
    const isRegion = REGION.test(column) && !values.every((value) => YES_OR_NO.test(value));
    const { taken = [], left = [] } = Object.groupBy(rows, (row) =>
      wanted.has(cellOf(row, column)) || (isRegion && EVERYWHERE.test(cellOf(row, column)))
        ? "taken"
        : "left",
    );
    if (left.length > 0)
      notes.push(
        `left ${left.length} of ${rows.length} rows, whose ${quote(column)} is ${listed(valuesOf(left, column))}`,
      );
    // In Nager.Date's files, "global" only repeats that a row has no region.
    if (isRegion && values.includes("")) decided.add("global");
    const others = regionColumns(all, column).filter((one) => !decided.has(one));
    if (others.length > 0) notes.push(`left the columns of other regions: ${listed(others)}`);
    for (const other of others) decided.add(other);
    rows = taken;
  }
  return [rows, decided];
}

/** Names such as "1 May" and opening times count only where no column has whole dates. */
function withDates(rows: readonly Row[], columns: readonly string[]): string[] {
  const found = (isStrict: boolean): string[] =>
    columns.filter((column) => {
      const dates = valuesOf(rows, column)
        .filter((cell) => /[\p{L}\d]/u.test(cell))
        .map(findDate);
      const leading = dates.filter(
        (date) => date?.before === "" && !(isStrict && /^[T ]\d/.test(date.after)),
      );
      return leading.some((date) => date?.hasYear) || leading.length > dates.length / 2;
    });
  const strict = found(true);
  return strict.length > 0 ? strict : found(false);
}

export function dateColumns(rows: readonly Row[]): string[] {
  return withDates(
    rows,
    columnsOf(rows).filter((column) => column !== SECTION && !isFileLabel(column)),
  );
}

/** Columns such as "Updated" and "Effective date", which have the days off only if the user says so. */
export const fileDateColumns = (rows: readonly Row[]): string[] =>
  withDates(rows, columnsOf(rows).filter(isFileLabel));

/** The columns that may say more of a day than its date does, the one with its name first. */
export function textColumns(
  rows: readonly Row[],
  dates: ReadonlySet<string>,
): [string, ...string[]] {
  const columns = columnsOf(rows).filter(
    (column) =>
      (!dates.has(column) &&
        !mayBeFileLabel(column) &&
        !valuesOf(rows, column).every(
          (cell) => cell === "" || /^\d{4}$/.test(cell) || weekdayOf(cell) !== undefined,
        )) ||
      column === SECTION,
  );
  const count = (column: string): number =>
    valuesOf(rows, column).filter((cell) => /\p{L}{2}/u.test(cell) && !YES_OR_NO.test(cell)).length;
  const names = columns
    .filter(
      (column) =>
        column !== SECTION && !REGION.test(column) && !KIND.test(column) && count(column) > 0,
    )
    .toSorted((a, b) => count(b) - count(a));
  const name = names.find((column) => NAME.test(column)) ?? names[0] ?? "";
  return [name, ...columns.filter((column) => column !== name)];
}

/** Many dates have several values in the column, as when each region has its own row for New Year. */
function dividesDates(rows: readonly Row[], column: string, date: string): boolean {
  const { counts } = columnIn(rows, date);
  let further = 0;
  for (const [day, filled] of Map.groupBy(columnIn(rows, column).filled, (row) =>
    cellOf(row, date),
  )) {
    const hasEmpty = filled.length !== counts.get(day);
    further += distinct(filled.map((row) => cellOf(row, column))).length + Number(hasEmpty) - 1;
  }
  return further > counts.size / 4;
}

/** Refuses a column of regions or of kinds of days. Under an unknown header, values that repeat show it. */
export function requireOneGroup(
  rows: readonly Row[],
  column: string,
  name: string,
  date: string,
): void {
  const values = valuesOf(rows, column);
  if (distinct(values.map(labelOf)).length < 2) return;
  const isText = column === name || NAME.test(column) || REMARK.test(column);
  const isGroup =
    column === SECTION ||
    REGION.test(column) ||
    KIND.test(column) ||
    (isText
      ? column === name && values.length <= rows.length / 2 && dividesDates(rows, column, date)
      : values.every((value) => YES_OR_NO.test(value)) ||
        values.length < 0.75 * (name === "" ? rows.length : columnIn(rows, name).counts.size) ||
        (values.length < rows.length && dividesDates(rows, column, date)));
  if (!isGroup) return;
  const items = column === SECTION ? values : distinct(values.flatMap(itemsOf));
  throw new Error(
    `its rows differ in the column ${quote(column)}: ${listed(items)}. Choose your days off with --where ${shellWord(`${column}=VALUE`)}, or take all with --where ${shellWord(`${column}=*`)}`,
  );
}
