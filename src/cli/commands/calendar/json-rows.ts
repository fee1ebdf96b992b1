/** The rows of a JSON file: lists of records or of dates at any depth, and objects by date or by name. */
import { isRecord } from "../../../base/is-record.ts";
import { messageOf } from "../../../base/text.ts";
import { quote } from "../../framework/command.ts";
import { isFileLabel, isStampKey } from "./file-dates.ts";
import { MAX_JSON_DEPTH } from "./limits.ts";
import { beginsWithDate } from "./spellings.ts";
import { SECTION, tidy, type Row } from "./table.ts";

type Cells = [column: string, text: string][];

const META = /^_?meta(?:data|info)?(?![a-z])/;

const isNested = (value: unknown): value is object => typeof value === "object" && value !== null;
const textOf = (value: unknown): string =>
  tidy(typeof value === "string" ? value : value === null ? "" : JSON.stringify(value));
const isDate = (value: unknown): boolean => !isNested(value) && beginsWithDate(textOf(value));
const hasDate = (value: unknown): boolean =>
  isNested(value) ? Object.entries(value).flat().some(hasDate) : isDate(value);
const hasList = (value: unknown): boolean =>
  Array.isArray(value)
    ? value.length > 0 && value.filter(hasDate).length > value.length / 2
    : isRecord(value) && (Object.keys(value).some(isDate) || Object.values(value).some(hasList));

/** Nested keys are joined with dots, and the values of a list with commas. */
function cellsOf(value: unknown, key: string): Cells {
  if (isRecord(value))
    return Object.entries(value).flatMap(([name, inner]) =>
      cellsOf(inner, key === "" ? name : `${key}.${name}`),
    );
  if (!Array.isArray(value)) return [[key || "name", textOf(value)]];
  const byKey = Map.groupBy(
    value.flatMap((inner) => cellsOf(inner, key)),
    ([name]) => name,
  );
  return [...byKey].map(([name, cells]) => [name, cells.map(([, text]) => text).join(", ")]);
}

function recordsOf(value: unknown, path: readonly string[], notes: string[]): Cells[] {
  const record = (cells: Cells, keys = path): Cells[] => [
    [[SECTION, keys.filter((key) => !/^\d{4}$/.test(key)).join(".")], ...cells],
  ];
  if (!isNested(value)) return record([["date", textOf(value)]]);
  if (Array.isArray(value)) {
    return value.flatMap((item: unknown) => {
      if (!isNested(item)) return recordsOf(item, path, notes);
      if (!hasList(item)) return record(cellsOf({ ...item }, ""));
      const titles = Object.values(item).filter((one) => !isNested(one) && !isDate(one));
      return recordsOf(item, [...path, ...titles.map(textOf)], notes);
    });
  }
  const isByDate = Object.keys(value).some(isDate);
  const isByName = Object.values(value).every(isDate);
  return Object.entries(value).flatMap(([key, inner]: [string, unknown]) => {
    if (isByDate && /\d/.test(key)) return record([["date", tidy(key)], ...cellsOf(inner, "")]);
    if (!hasDate(inner)) return [];
    const isStamp = !isNested(inner) && !isByName && isStampKey(key);
    if (isFileLabel(key) || META.test(key) || isStamp) {
      notes.push(`left the key ${quote(key)}: ${quote(inner)}`);
      return [];
    }
    const values = isRecord(inner) ? Object.values(inner) : [inner];
    const isOneDay =
      !hasList(inner) && values.some(isDate) && !(values.length > 2 && values.every(isDate));
    if (!isOneDay) return recordsOf(inner, [...path, key], notes);
    return record([["name", tidy(key)], ...cellsOf(inner, isNested(inner) ? "" : "date")]);
  });
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(
      /^\s*\{.*\}\s*\n\{/.test(text) ? `[${text.trim().replaceAll(/\n\s*/g, ",")}]` : text,
    );
  } catch (error) {
    throw new Error(`it is not valid JSON: ${tidy(messageOf(error))}. Correct it`, {
      cause: error,
    });
  }
}

function requireShallow(value: unknown): void {
  let level = [value].filter(isNested);
  for (let depth = 1; level.length > 0; depth++) {
    if (depth > MAX_JSON_DEPTH)
      throw new Error(`its JSON has over ${MAX_JSON_DEPTH} levels. Export only the list of days`);
    level = level.flatMap((one) => Object.values(one).filter(isNested));
  }
}

export function jsonRows(text: string, skip: readonly string[], notes: string[]): Row[] {
  const value = parsed(text);
  requireShallow(value);
  return recordsOf(value, [], notes).flatMap((cells, i) => {
    const place = `entry ${i + 1}`;
    if (!skip.includes(String(i + 1))) return { place, cells: new Map(cells) };
    notes.push(`left ${place}: ${quote(tidy(cells.map(([, cell]) => cell).join(" ")))}`);
    return [];
  });
}
