/** Changes fields in the text of a YAML or JSON manifest. All other text stays as people wrote it. */
import {
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Pair,
  type Scalar,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { isRecord } from "../../../base/is-record.ts";
import { doubleQuoted, needsDoubleQuotes, yamlOf } from "../../../client/yaml/write.ts";

/** The text from `start` to `end` gives way to `text`. */
export interface Edit {
  start: number;
  end: number;
  text: string;
}

type Parent = YAMLMap | YAMLSeq;

interface Field {
  name: string;
  start: number;
  end: number;
  value: unknown;
}

/**
 * What to write so that the node `map`, which means `before`, means `after`. Values that the map takes from elsewhere in the file, by an
 * alias or a merge key, cannot be changed here.
 */
export function editsBetween(text: string, map: unknown, before: unknown, after: unknown): Edit[] {
  if (before === after) return [];
  if (isSeq(map) && Array.isArray(before) && Array.isArray(after)) {
    return map.items.flatMap((value, i) =>
      editsOf(text, map, { name: "", start: 0, end: 0, value }, before[i], after[i]),
    );
  }
  if (!isMap(map) || !isRecord(before) || !isRecord(after)) return [];
  const fields = map.items.flatMap(fieldOf);
  // A merge key `<<` is in neither.
  const stays = ({ name }: Field) => name in after || !(name in before);
  const kept = fields.filter(stays);
  const changes = kept.flatMap((field) =>
    editsOf(text, map, field, before[field.name], after[field.name]),
  );
  const removed = fields.flatMap((field, i) =>
    stays(field) ? [] : [without(text, map, fields, i, kept[0])],
  );
  const added = Object.keys(after).filter((name) => !(name in before));
  const place = placeFor(kept);
  return [
    ...changes,
    ...(added.length === 0 ? removed.map((edit) => withLastBreak(text, edit, kept)) : removed),
    ...(place === undefined ? [] : added.map((name) => line(text, map, place, name, after[name]))),
  ];
}

function editsOf(
  text: string,
  parent: Parent,
  field: Field,
  old: unknown,
  wanted: unknown,
): Edit[] {
  if (Object.is(old, wanted)) return [];
  return typeof wanted === "object"
    ? editsBetween(text, field.value, old, wanted)
    : replaced(text, parent, field, wanted);
}

export function applyEdits(text: string, edits: readonly Edit[]): string {
  let done = 0;
  let result = "";
  // New text goes before a removal that begins at the same place.
  for (const edit of edits.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    result += text.slice(done, edit.start) + edit.text;
    done = Math.max(done, edit.end);
  }
  return result + text.slice(done);
}

function fieldOf({ key, value }: Pair): Field[] {
  if (!isScalar(key) || !key.range) return [];
  const end = endOf(value) ?? key.range[1];
  return [{ name: String(key.value), start: key.range[0], end, value }];
}

/** The range of a list or map in block style also has the comments behind it. Its last part has not. */
function endOf(node: unknown): number | undefined {
  if (isCollection(node) && node.flow !== true) {
    const last: unknown = node.items.at(-1);
    return isPair(last) ? (endOf(last.value) ?? endOf(last.key)) : endOf(last);
  }
  return isNode(node) ? node.range?.[1] : undefined;
}

function replaced(text: string, map: Parent, field: Field, value: unknown): Edit[] {
  const { value: node } = field;
  if (!isScalar(node) || !node.range) return [];
  const [start, end] = node.range;
  if (start === end) {
    // Nothing, or only a comment, stands behind the colon.
    const colon = text.indexOf(":", field.start + field.name.length) + 1;
    return [{ start: colon, end: colon, text: ` ${written(value, map)}` }];
  }
  // The range of a block has the line break behind it.
  const length = text.slice(start, end).trimEnd().length;
  const isBlock = node.type === "BLOCK_LITERAL" && typeof value === "string";
  const now = isBlock ? block(text.slice(start, end), value) : written(value, map, node.type);
  return [{ start, end: start + length, text: now }];
}

/** `value` with the first line and the indentation of the block `old`. */
function block(old: string, value: string): string {
  const [, header = "|", eol = "\n", indent = ""] = /^(.*)(\r?\n)(?: *\r?\n)*( *)/.exec(old) ?? [];
  const lines = value.trimEnd().split("\n");
  return [header, ...lines.map((each) => each && indent + each)].join(eol);
}

/** Removes field `i`, in `{a: 1, b: 2}` with one comma. */
function without(
  text: string,
  { flow }: YAMLMap,
  fields: readonly Field[],
  i: number,
  firstKept: Field | undefined,
): Edit {
  const { start = 0, end = 0 } = fields[i] ?? {};
  if (flow !== true) {
    const from = lineStart(text, start);
    // `- status: …`: the dash belongs to the next field.
    return text.slice(from, start).trim() === ""
      ? { start: from, end: nextLine(text, end), text: "" }
      : { start, end: fields[i + 1]?.start ?? end, text: "" };
  }
  return firstKept !== undefined && firstKept.start < start
    ? { start: fields[i - 1]?.end ?? start, end, text: "" }
    : { start, end: fields[i + 1]?.start ?? end, text: "" };
}

/** A text that ends without a line break still does so when its last line goes. A block before that line needs its break. */
function withLastBreak(text: string, removal: Edit, kept: readonly Field[]): Edit {
  const { start, end } = removal;
  const before = kept.at(-1)?.value;
  const isLastLine = end === text.length && !text.endsWith("\n") && text[start - 1] === "\n";
  if (!isLastLine || !isScalar(before) || before.type?.startsWith("BLOCK") === true) return removal;
  return { ...removal, start: start - eolAt(text, start).length };
}

/** New fields follow the short ones, where people see them. */
function placeFor(kept: readonly Field[]): Field | undefined {
  const firstLong = kept.findIndex(({ value }) => !isScalar(value));
  return kept[firstLong - 1] ?? kept.at(-1);
}

function line(text: string, map: YAMLMap, after: Field, name: string, value: unknown): Edit {
  const field = fieldText(map, name, value);
  if (map.flow === true) {
    // Not by the beginning of the line: JSON may have megabytes in one line.
    let from = after.start;
    while (text[from - 1] === " " || text[from - 1] === "\t") from--;
    const blank = text[from - 1] === "\n" ? eolAt(text, from) + text.slice(from, after.start) : " ";
    return { start: after.end, end: after.end, text: `,${blank}${field}` };
  }
  const from = lineStart(text, after.start);
  const indent = text.slice(from, after.start).replaceAll(/\S/g, " ");
  const start = nextLine(text, after.end);
  const isLast = text[start - 1] !== "\n";
  const eol = eolAt(text, isLast ? from : start);
  return { start, end: start, text: isLast ? eol + indent + field : indent + field + eol };
}

const fieldText = (map: Parent, name: string, value: unknown): string =>
  `${isJson(map) ? JSON.stringify(name) : name}: ${written(value, map)}`;

/** How the line ends that is before the line at `start`. */
const eolAt = (text: string, start: number): string => (text[start - 2] === "\r" ? "\r\n" : "\n");

/** @param before how the old value was written */
function written(value: unknown, map: Parent, before?: Scalar["type"]): string {
  if (isRecord(value)) {
    const fields = Object.entries(value).map(([name, inner]) => fieldText(map, name, inner));
    return `{ ${fields.join(", ")} }`;
  }
  if (typeof value !== "string") return String(value);
  const isSpecial = map.flow === true && !/^[\w./-]+$/.test(value);
  if (isSpecial || value.includes("\n") || isJson(map)) return doubleQuoted(value);
  if (before === "QUOTE_DOUBLE" || needsDoubleQuotes(value)) return doubleQuoted(value);
  return before === "QUOTE_SINGLE" ? `'${value.replaceAll("'", "''")}'` : yamlOf(value).trimEnd();
}

function isJson(map: Parent): boolean {
  const key = isMap(map) ? map.items[0]?.key : map.items[0];
  return map.flow === true && isScalar(key) && key.type === "QUOTE_DOUBLE";
}

/** A byte order mark at the beginning of the file is no part of the first line. */
const lineStart = (text: string, at: number): number =>
  text.lastIndexOf("\n", at - 1) + 1 || Number(text.startsWith("\uFEFF"));

/** Where the next line begins, or the end of the text. */
function nextLine(text: string, at: number): number {
  if (text[at - 1] === "\n") return at;
  const end = text.indexOf("\n", at);
  return end === -1 ? text.length : end + 1;
}
