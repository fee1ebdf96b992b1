/** The days of a table. One order of day and month must fit all its dates, and their weekdays. */
import { describe, HALF_DAY } from "../../../calendars/doubts.ts";
import { periodText } from "../../../calendars/report.ts";
import {
  excludedTimes,
  SECONDS_PER_DAY,
  type CalendarEvent,
  type Period,
} from "../../../domain/schedule/index.ts";
import { quote, type Call } from "../../framework/command.ts";
import {
  dateColumns,
  fileDateColumns,
  requireOneGroup,
  rowsWhere,
  textColumns,
} from "./columns.ts";
import { isFileLabel } from "./file-dates.ts";
import { dayOf, findDate, rangeEnd, weekdayOf } from "./spellings.ts";
import {
  cellOf,
  cellsIn,
  columnNamed,
  columnsOf,
  distinct,
  listed,
  SECTION,
  wrongRow,
  type Row,
} from "./table.ts";

/** A cell with a date or a range. */
interface Entry {
  row: Row;
  text: string;
  year: string | undefined;
  weekday: number | undefined;
}

/** @returns otherwise what is wrong, and the cure */
function periodOf({ text, year, weekday }: Entry, order: string): Period | string {
  const first = findDate(text);
  if (first?.before !== "") return "is not a date. Write it as 2027-12-24";
  const last = rangeEnd(first) ?? first;
  if (/\d/.test(last.after) || first.hasYear !== last.hasYear)
    return "has a time or further days. Write it as 2027-12-24 or 2027-12-24/2027-12-26";
  if (!first.hasYear && year === undefined) return "has no year. Add --year";
  const [from, end] = [dayOf(first, order, year), dayOf(last, order, year)];
  if (from === undefined || end === undefined || end < from)
    return `is not a valid date${first.parts.a === undefined ? "" : ` in the order ${order}`}. Correct it`;
  if (end - from > 31 * SECONDS_PER_DAY && !/^[\d-]+\/[\d-]+$/.test(text))
    return "is longer than a month. If all are days off, write it as 2027-07-01/2027-08-31";
  if (weekday !== undefined && weekday !== new Date(from * 1000).getUTCDay())
    return "is not on the weekday that its row names. Correct it, add --ignore-weekdays";
  return { from, to: end + SECONDS_PER_DAY };
}

/** The order that fits the most dates. The dates that it does not fit are refused later. */
function orderOf(all: readonly Entry[]): string {
  const entries = all.filter(({ text }) => findDate(text)?.parts.a !== undefined);
  const readings = ["DMY", "MDY", "YMD"].map((order) => {
    const days = entries
      .map((entry) => periodOf(entry, order))
      .map((one) => (typeof one === "string" ? "" : periodText(one, true)));
    return { order, days, misfits: days.filter((day) => day === "").length };
  });
  const fitting = readings.filter(({ misfits }) => misfits === 0);
  const at = entries.findIndex((_, i) => distinct(fitting.map(({ days }) => days[i])).length > 1);
  const entry = entries[at];
  if (entry === undefined) return readings.reduce((a, b) => (b.misfits < a.misfits ? b : a)).order;
  const choices = fitting.map(({ order, days }) => `--date-order ${order} for ${days[at]}`);
  throw new Error(
    `${entry.row.place}: ${quote(entry.text)} is ambiguous. Add ${choices.join(", or ")}`,
  );
}

/** Each is one column, or the two ends of a range. */
function chosenColumns(rows: Row[], dates: string[], given: readonly string[]): string[][] {
  if (given.length > 0)
    return given.map((text) => text.split("..").map((name) => columnNamed(rows, name, "--column")));
  const doubtful = dates.length === 0 ? fileDateColumns(rows) : [];
  if (doubtful.length > 0)
    throw new Error(
      `its only dates are in ${listed(doubtful)}, which may say when a row was written. If they are the days off, add --column COLUMN`,
    );
  if (dates.length === 0)
    throw new Error(
      "it has no dates that can be read. Write them as 2027-12-24, and not as the serial numbers of a spreadsheet",
    );
  const odd = rows.find((row) => distinct(dates.map((column) => cellOf(row, column))).length > 1);
  if (odd === undefined) return [dates.slice(0, 1)];
  throw new Error(
    `the columns ${listed(dates)} have different dates, as in ${odd.place}. Name the days off with --column COLUMN, or ranges with --column FIRST..LAST`,
  );
}

interface Layout {
  rows: Row[];
  /** All columns with dates, of which `chosen` has the days off. */
  dates: string[];
  chosen: string[][];
  name: string;
  /** The other columns that `--only` and `--except` match. */
  labels: ReadonlySet<string>;
}

function layoutOf(all: Row[], lists: Call["lists"], notes: string[]): Layout {
  const [rows, decided] = rowsWhere(all, lists.where ?? [], notes);
  if (rows.length === 0 && all.length > 0)
    throw new Error("no row matches each --where. Remove one");
  if (!decided.has(SECTION)) requireOneGroup(rows, SECTION, "", "");
  const dates = dateColumns(rows);
  const chosen = chosenColumns(rows, dates, lists.column ?? []);
  const [name, ...others] = textColumns(rows, new Set([...dates, ...chosen.flat()]));
  for (const column of [...others, name].filter((one) => !decided.has(one)))
    requireOneGroup(rows, column, name, chosen[0]?.[0] ?? "");
  const labels = others.filter((column) => column !== SECTION && !decided.has(column));
  return { rows, dates, chosen, name, labels: new Set(labels) };
}

export function eventsOf(
  all: Row[],
  { values, lists, switches }: Call,
  notes: string[],
): CalendarEvent[] {
  const { rows, dates, chosen, name, labels } = layoutOf(all, lists, notes);
  const columns = columnsOf(rows);
  const years = columns.find((column) => /^year$/i.test(column)) ?? "";
  // Beside several dates, a weekday may be that of any.
  const weekdays = new Set(
    dates.length === 1 ? columns.filter((column) => column !== name && column !== SECTION) : [],
  );
  const entriesOf = (row: Row): Entry[] => {
    const texts = chosen
      .map((ends) =>
        distinct(ends.map((column) => cellOf(row, column)))
          .filter(Boolean)
          .join(" - "),
      )
      .filter(Boolean);
    const year = cellOf(row, years) || (row.year ?? values.year);
    return texts.map((text) => {
      const { w = "", v = "" } = findDate(text)?.parts ?? {};
      const words = switches.has("ignore-weekdays") ? [] : [w, v, ...cellsIn(row, weekdays)];
      return { row, text, year, weekday: words.map(weekdayOf).find((day) => day !== undefined) };
    });
  };
  const empty = rows.find((row) => entriesOf(row).length === 0);
  // Columns without names are separate lists, which differ in length.
  if (empty !== undefined && name === "" && dates.length > 1)
    notes.push(`left the rows without a date in ${listed(chosen.flat())}, from ${empty.place}`);
  else if (empty !== undefined)
    throw wrongRow(
      empty.place,
      [...empty.cells.values()].join(" ").trim(),
      `has no date in the column ${listed(chosen.flat())}. Add another --column`,
    );
  const order = values["date-order"] ?? orderOf(all.flatMap(entriesOf));
  const latest = new Map<string, number>();
  return rows.flatMap(entriesOf).map((entry) => {
    const { row, text, year } = entry;
    const [period, date] = [periodOf(entry, order), findDate(text)];
    if (typeof period === "string") throw wrongRow(row.place, text, period);
    const fullYear = periodText(period, true).slice(0, 4);
    if (fullYear < "2000" && date?.hasYear && !text.includes(fullYear))
      notes.push(
        "warning: the years 69 to 99 were read as 1969 to 1999. For others, write four digits",
      );
    const list = `${year} ${cellOf(row, SECTION)}`;
    // The list of a year may begin with 31 December, or end with 1 January.
    if (!date?.hasYear && period.from < (latest.get(list) ?? -Infinity) - 180 * SECONDS_PER_DAY)
      throw wrongRow(
        row.place,
        text,
        "follows a later date, so they may be in different years. Write both years",
      );
    if (!date?.hasYear) latest.set(list, period.from);
    const remark = (date && (rangeEnd(date) ?? date).after) ?? "";
    const kinds = cellsIn(row, labels);
    const title = `${cellOf(row, name)} ${remark.trim()}`.trim();
    const odd = [
      title,
      ...kinds.filter((cell) => /observed/i.test(cell) && cell.length <= MAX_LABEL),
    ].find((cell) => isFileLabel(cell) || namesOtherDay(cell, period, order));
    if (odd !== undefined && !lists.only?.length)
      throw wrongRow(
        row.place,
        odd,
        `suggests that ${text} is not the day off. Correct the row, keep it with --only '*'`,
      );
    return eventOf(title, kinds, period);
  });
}

function namesOtherDay(text: string, { from }: Period, order: string): boolean {
  const date = findDate(text);
  // A holiday named "2nd January" keeps its name when it moves.
  if (date?.text === text && !date.hasYear) return false;
  return (
    date !== undefined &&
    dayOf(date, order, String(new Date(from * 1000).getUTCFullYear())) !== from
  );
}

/** A longer cell is prose, in which words such as "working day" say nothing of its own day. */
const MAX_LABEL = 40;
const OPENING_HOURS = /\b(?!0?0:00)(?<!:)\d\d?(?::\d\d| ?[ap]\.?m\b)|\bopen$/i;

function eventOf(name: string, cells: readonly string[], period: Period): CalendarEvent {
  const kinds = cells.filter(
    (cell) =>
      cell.length <= MAX_LABEL || HALF_DAY.test(cell.toLowerCase()) || OPENING_HOURS.test(cell),
  );
  const hours = [name, ...kinds].find((cell) => OPENING_HOURS.test(cell));
  const region = [name, ...kinds].find((cell) => /\bonly\b/i.test(cell));
  return {
    ...(region !== undefined && { doubt: { kind: "regional" as const, text: region } }),
    ...(hours !== undefined && { doubt: { kind: "workday" as const, text: hours } }),
    ...describe({ name, kinds, description: "" }, false),
    times: excludedTimes({ readings: [period], instants: [] }),
  };
}
