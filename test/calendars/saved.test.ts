/** Each way to save a calendar gives the same result. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { filesOf } from "../../src/calendars/files.ts";
import { readCalendar } from "../../src/calendars/read.ts";
import { choose, excludedTimes } from "../../src/domain/schedule/index.ts";
import { ics, zoneLines } from "../../tools/samples/calendars.ts";

const NOW = Date.UTC(2026, 11, 1);
const RUNS = { seed: 46, numRuns: 200 };
const DAY = 86_400;
const ZONE = "Mitteleuropäische Zeit";

const day = fc.integer({ min: 0, max: 900 }).map((n) => NOW / 1000 + n * DAY);
const iso = (at: number): string => new Date(at * 1000).toISOString().slice(0, 10);
const stamp = (at: number): string => iso(at).replaceAll("-", "");
const name = fc.constantFrom(
  "New Year’s Day",
  "Fête: du travail",
  "春节（班）",
  "Пасха 🥚",
  "Büro",
);

const event = fc.tuple(day, name, fc.nat(4)).map(([at, summary, kind]) => [
  `SUMMARY:${summary}`,
  "DESCRIPTION:Observance\\nsecond line",
  ...([
    [`DTSTART;VALUE=DATE:${stamp(at)}`, `DTEND;VALUE=DATE:${stamp(at + 2 * DAY)}`],
    [`DTSTART:${stamp(at)}`, `RDATE;VALUE=DATE:${stamp(at + 9 * DAY)},${stamp(at + 20 * DAY)}`],
    [`DTSTART:${stamp(at)}T100000Z`, "DURATION:PT2H", "RRULE:FREQ=WEEKLY;BYDAY=MO,FR;COUNT=4"],
    [`DTSTART;TZID=${ZONE}:${stamp(at)}T100000`, `DTEND;TZID=${ZONE}:${stamp(at)}T120000`],
    [`DTSTART:${stamp(at)}`, "RRULE:FREQ=DAILY;COUNT=3", `EXDATE:${stamp(at + DAY)}`],
  ][kind] ?? []),
]);

const ENCODINGS: Record<string, (text: string) => string | Buffer> = {
  text: (text) => text,
  utf8: (text) => Buffer.from(text),
  utf16le: (text) => Buffer.from(text, "utf16le"),
  utf16be: (text) => Buffer.from(text, "utf16le").swap16(),
};

const saving = fc.record({
  end: fc.constantFrom("\r\n", "\n", "\r", "\r\r\n"),
  hasLastEnd: fc.boolean(),
  hasMark: fc.boolean(),
  hasEmptyLines: fc.boolean(),
  blanks: fc.constantFrom("", " ", "\t "),
  encoding: fc.constantFrom(...Object.keys(ENCODINGS)),
});
type Saving = typeof saving extends fc.Arbitrary<infer T> ? T : never;

/** As the operator gets it: bytes are in `binaryData`. */
function read(key: string, file: string | Buffer) {
  const configMap =
    typeof file === "string"
      ? { data: { [key]: file } }
      : { binaryData: { [key]: file.toString("base64") } };
  return readCalendar(filesOf(configMap), NOW);
}

function saved(lines: readonly string[], how: Saving): string | Buffer {
  const text = lines.join(how.end.repeat(how.hasEmptyLines ? 2 : 1));
  const whole = `${how.hasMark ? "\uFEFF" : ""}${text}${how.hasLastEnd ? how.end : ""}`;
  return ENCODINGS[how.encoding]?.(whole) ?? "";
}

const folded = (line: string, width: number, blank: string): string[] =>
  (line.match(new RegExp(`.{1,${width}}`, "gu")) ?? []).map(
    (part, i) => (i > 0 ? blank : "") + part,
  );

/** Texts of people and names of zones keep their case. */
const lowered = (line: string): string =>
  /^(?:SUMMARY|DESCRIPTION|TZID)|TZID=/.test(line)
    ? line.replace(/^[^:=]*/, (key) => key.toLowerCase())
    : line.toLowerCase();

const calendar = fc
  .array(event, { minLength: 1, maxLength: 5 })
  .map((all) => ics(all, zoneLines(ZONE)));

test("each way to save an iCalendar file gives the same events", async () => {
  const writing = fc.record({
    width: fc.integer({ min: 3, max: 90 }),
    fold: fc.constantFrom(" ", "\t"),
    isLower: fc.boolean(),
    hasQuotes: fc.boolean(),
    colon: fc.constantFrom(":", ": ", " : "),
  });
  const property = fc.property(calendar, saving, writing, (text, how, style) => {
    const lines = text
      .trim()
      .split("\r\n")
      .map((line) => (style.hasQuotes ? line.replace(`=${ZONE}`, `="${ZONE}"`) : line))
      .map((line) => (style.isLower ? lowered(line) : line).replace(":", style.colon) + how.blanks)
      .flatMap((line) => folded(line, style.width, style.fold));
    const clean = read("a.ics", text);
    expect(clean.ok).toBe(true);
    expect(read("a.ics", saved(lines, how))).toEqual(clean);
  });
  await fc.assert(property, RUNS);
});

test("a line may be folded inside a character", async () => {
  const property = fc.property(calendar, fc.integer({ min: 8, max: 30 }), (text, width) => {
    const lines = Buffer.from(text).toString("latin1").split("\r\n");
    const bytes = Buffer.from(
      lines.flatMap((line) => folded(line, width, " ")).join("\r\n"),
      "latin1",
    );
    expect(read("a.ics", bytes)).toEqual(read("a.ics", text));
  });
  await fc.assert(property, { ...RUNS, numRuns: 50 });
});

test("each way to save a list of dates gives its days and their names", async () => {
  const property = fc.property(
    fc.array(fc.tuple(day, name), { minLength: 1 }),
    saving,
    (days, how) => {
      const lines = days.map(([at, text]) => [how.blanks, iso(at), "#", text, ""].join(how.blanks));
      const found = read("days", saved(["# closed", ...lines], how));
      const readings = days.map(([from]) => ({ from, to: from + DAY }));
      expect(found).toMatchObject({
        times: excludedTimes({ readings, instants: [] }),
        events: [...new Set(days.map(([, text]) => text))].map((text) => ({ name: text })),
      });
    },
  );
  await fc.assert(property, RUNS);
});

test("a file of an old Windows has the right days, and a doubt about its names", () => {
  const text = ics([["DTSTART:20270101", "SUMMARY:Büro"]]);
  const clean = read("a.ics", text);
  expect(read("a.ics", Buffer.from(text, "latin1"))).toMatchObject({
    times: clean.ok && clean.times,
    events: [{ name: "Büro", doubt: { kind: "encoding" } }],
  });
});

// oxfmt-ignore
test.each<[string, (text: string) => Buffer]>([
  ["windows-1252", (text) => Buffer.from(text.replace("’", "\x92"), "latin1")],
  ["UTF-16LE without a mark", (text) => Buffer.from(text, "utf16le")],
  ["UTF-16BE without a mark", (text) => Buffer.from(text, "utf16le").swap16()],
])("only and except find the names of a stored calendar in %s, however short it is", (_, encode) => {
  // In so short a file, a detector may take these for names in another encoding.
  for (const name of ["Mariä Himmelfahrt", "Año Nuevo", "Nytårsdag Skærtorsdag", "New Year’s Day"]) {
    const files = {
      days: `2027-01-01 # ${name}\n2027-01-02`,
      "a.ics": ics([["DTSTART:20270101", `SUMMARY:${name}`], ["DTSTART:20270102"]]),
    };
    for (const [key, text] of Object.entries(files)) {
      const found = read(key, encode(text));
      const days = (choice: "only" | "except") =>
        choose((found.ok && found.events) || [], { [choice]: [name] }).times.readings.map(({ from, to }) => `${iso(from)}/${iso(to)}`);
      expect([days("only"), days("except")]).toEqual([["2027-01-01/2027-01-02"], ["2027-01-02/2027-01-03"]]);
    }
  }
});
