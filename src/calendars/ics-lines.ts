/** The lines of an iCalendar file (RFC 5545), each with its number, and the parts that they form. */
import { linesOf } from "../domain/schedule/index.ts";

export interface Line {
  /** Of its beginning, if it is folded. */
  readonly number: number;
  /** In capitals. */
  readonly name: string;
  /** Such as `;VALUE=DATE`. */
  readonly parameters: string;
  readonly value: string;
  /** Set by the reader of its value: a mistake in it was passed over, which is worth a warning. */
  hasMistake?: true;
}

/** From `BEGIN:KIND` to `END:KIND`. */
export interface Part {
  readonly kind: string;
  readonly begin: Line;
  readonly lines: Line[];
  readonly parts: Part[];
}

/** The message quotes nothing, because tenants read it. The cause is the line itself, for those who have the file. */
export const wrong = ({ number, name, parameters, value }: Line, why: string): Error =>
  new Error(`line ${number}: ${why}`, { cause: `${name}${parameters}:${value}` });

export const all = (part: Part, name: string): Line[] =>
  part.lines.filter((line) => line.name === name && line.value !== "");

/** @throws Error if the part has two different ones */
export function one(part: Part, name: string): Line | undefined {
  const [first, ...more] = all(part, name);
  const other = more.find(
    ({ value, parameters }) => value !== first?.value || parameters !== first.parameters,
  );
  if (other !== undefined) throw wrong(other, `this is a second ${name}. Keep one of them`);
  return first;
}

export function parameterOf({ parameters }: Line, name: string): string | undefined {
  for (const [, key = "", quoted, plain] of parameters.matchAll(
    /;([^=;]*)=(?:"([^"]*)"|([^;]*))/g,
  )) {
    if (key.trim().toUpperCase() === name) return (quoted ?? plain)?.trim();
  }
  return undefined;
}

export const textOf = (value: string): string =>
  value.replaceAll(/\\([,;n\\])/gi, (_, letter: string) => (/n/i.test(letter) ? "\n" : letter));

/** These say when an event is. A mistake in them is never passed over. */
const TIMING = "DTSTART|DTEND|DURATION|RRULE|EXRULE|RDATE|EXDATE|RECURRENCE-ID";
const KEPT = new RegExp(
  `^(?:${TIMING}|UID|SEQUENCE|STATUS|SUMMARY|DESCRIPTION|CATEGORIES|X-APPLE-SPECIAL-DAY|TZID|TZOFFSETFROM|TZOFFSETTO)$`,
);
/** Of a line with an unknown name, such as DTEDN or RULE. It is passed over. */
const isMisspelt = ({ name, value }: Line): boolean =>
  /^(?:DT(?!STAMP$)|R[A-Z]*(?:ULE|DATE)|EX|DUR)/.test(name) &&
  /^(?:\d{8}|FREQ=|PT?\d)/i.test(value);
const WITHOUT_COLON = new RegExp(`^(?:${TIMING})[;= ].*(?:\\d{8}|FREQ=|PT?\\d)`, "i");
const INDENTED = new RegExp(
  `^\\s+(?:(?:BEGIN|END):VEVENT\\s*$|(?:${TIMING})(?:;[^:]*)?:(?:\\d{8}|FREQ=|PT?\\d))`,
  "i",
);
const ONCE =
  "it must have BEGIN:VCALENDAR and END:VCALENDAR once. Write each calendar under its own key";

/** The part that each kind belongs into. So its BEGIN ends any other part, also one whose END is misspelt. */
const PARENTS: ReadonlyMap<string, string> = new Map([
  ...["VEVENT", "VTODO", "VJOURNAL", "VFREEBUSY", "VAVAILABILITY", "VTIMEZONE"].map(
    (kind) => [kind, "VCALENDAR"] as const,
  ),
  ["STANDARD", "VTIMEZONE"],
  ["DAYLIGHT", "VTIMEZONE"],
]);
const OTHER_KINDS = /^(?:VCALENDAR|VALARM|VLOCATION|VRESOURCE|X-[\w-]+)$/;

/** What a line begins or ends. In an event, text that has lost its fold can begin with "End:" too. */
function kindOf({ name, value }: Line, inside: Part | undefined): string | undefined {
  if (name !== "BEGIN" && name !== "END") return undefined;
  const kind = value.toUpperCase();
  const isKnown = PARENTS.has(kind) || OTHER_KINDS.test(kind);
  return isKnown || (inside?.kind !== "VEVENT" && /^V[A-Z]+$/.test(kind)) ? kind : undefined;
}

/** The parts of the one calendar in a text. Events that were appended to the file belong to it. @throws Error */
export function partsOf(text: string): Part[] {
  let calendar: Part | undefined;
  const open: Part[] = [];
  for (const line of unfolded(text)) {
    const inside = open.at(-1);
    const kind = kindOf(line, inside);
    if (kind === undefined) {
      if (KEPT.test(line.name)) inside?.lines.push(line);
      else if (isMisspelt(line)) inside?.lines.push({ ...line, hasMistake: true });
    } else if (line.name === "BEGIN") {
      const part: Part = { kind, begin: line, lines: [], parts: [] };
      if ((kind === "VCALENDAR") === (calendar !== undefined)) throw wrong(line, ONCE);
      const parent = open.findLastIndex((outer) => outer.kind === PARENTS.get(kind));
      if (parent >= 0) open.length = parent + 1;
      (open.at(-1) ?? calendar)?.parts.push(part);
      calendar ??= part;
      open.push(part);
    } else if (inside?.kind === kind) open.pop();
    else if (kind === "VEVENT" && inside?.kind === "VCALENDAR") {
      throw wrong(line, "this event has no BEGIN:VEVENT. Add it");
    } else if (kind === "VEVENT" && inside !== undefined) {
      throw wrong(inside.begin, `this BEGIN has no END before line ${line.number}. Add it`);
    } else if (kind === "VCALENDAR") open.length = 0;
    else if (open.length > 1) open.pop();
  }
  if (calendar === undefined) throw new Error(ONCE);
  if (open.length > 0) throw new Error("it ends before END:VCALENDAR. Save the whole file again");
  // Some programs give the calendar itself the first and the last day of their export.
  const hasEventLines = all(calendar, "SUMMARY").length > 0;
  const unknown = calendar.parts.filter(({ kind }) => !PARENTS.has(kind) && !kind.startsWith("X-"));
  const stray = [...(hasEventLines ? [calendar] : []), ...unknown]
    .flatMap((part) => all(part, "DTSTART"))
    .at(0);
  if (stray)
    throw wrong(stray, "DTSTART is in no event. Put it between BEGIN:VEVENT and END:VEVENT");
  return calendar.parts;
}

function* unfolded(text: string): Generator<Line> {
  let [number, first, pending] = [0, 0, ""];
  for (const raw of linesOf(text)) {
    number += 1;
    if (raw === "") continue;
    if (pending !== "" && (raw[0] === " " || raw[0] === "\t")) {
      const line = INDENTED.test(raw) ? split(raw, number) : undefined;
      if (line)
        throw wrong(
          line,
          "it begins with a blank, so it continues the line before. Remove the blank",
        );
      pending += raw.slice(1);
      continue;
    }
    const line = split(pending, first);
    if (line !== undefined) yield line;
    [first, pending] = [number, raw.trimStart()];
  }
  const line = split(pending, first);
  if (line !== undefined) yield line;
}

/** undefined for text without a name. Real files have that, from descriptions with line breaks. */
function split(text: string, number: number): Line | undefined {
  let [colon, semicolon, isQuoted] = [-1, -1, false];
  for (let i = 0; i < text.length && colon < 0; i++) {
    if (text[i] === '"') isQuoted = !isQuoted;
    else if (text[i] === ";" && semicolon < 0) semicolon = i;
    else if (text[i] === ":" && !isQuoted) colon = i;
  }
  if (colon < 0) {
    // Outlook can close the quotes of a zone behind the time.
    if (/^DT\w+;TZID="[^"]*:\d{8}T\d{6}"\s*$/i.test(text))
      return split(text.replaceAll('"', ""), number);
    if (!WITHOUT_COLON.test(text)) return undefined;
    throw new Error(`line ${number}: it needs a colon before its value`, { cause: text });
  }
  const end = semicolon < 0 ? colon : semicolon;
  const name = text.slice(0, end).trim().toUpperCase();
  // Outlook has colons in the names of zones, without quotes. A date has none.
  if (semicolon >= 0 && /^(?:DT|RDATE|EXDATE|RECURRENCE)/.test(name)) {
    const last = text.lastIndexOf(":");
    if (/^:\s*\d{8}/.test(text.slice(last))) colon = last;
  }
  return { number, name, parameters: text.slice(end, colon), value: text.slice(colon + 1).trim() };
}
