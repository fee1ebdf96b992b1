/** `lockedcron calendar`. Each result is what the operator's reader finds in the printed ConfigMap. */
import { createMultibyteEncoder } from "@exodus/bytes/multi-byte.js";
import { createSinglebyteEncoder } from "@exodus/bytes/single-byte.js";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { readCalendar } from "../../src/calendars/read.ts";
import { periodText, warningsOf } from "../../src/calendars/report.ts";
import { itInAll } from "../harness/long.ts";
import { blocksOf, blockWith } from "../../tools/docs/blocks.ts";
import { call, NOW } from "../../tools/lab/call.ts";
import { ics } from "../../tools/samples/calendars.ts";

type File = string | Buffer;
const convert = (file: File, ...flags: string[]) =>
  call(["calendar", "-", "--name=no", ...flags], [file]);

async function daysIn(file: File, ...flags: string[]): Promise<string> {
  const { code, out, error } = await convert(file, ...flags);
  if (code !== 0) return error;
  const read = readCalendar(parse(out).data, NOW);
  return read.ok ? read.times.readings.map((one) => periodText(one, true)).join(" ") : read.message;
}

const [A, B, C] = ["2027-03-01", "2027-12-24", "2027-11-26"];
const json = JSON.stringify;
const day = (date: string, ...more: string[]) => [
  `DTSTART;VALUE=DATE:${date.replaceAll("-", "")}`,
  ...more,
];
const EARLY = ics([day(A), day(B), day(C, "SUMMARY:Fair - Early Close", "CATEGORIES:Early Close")]);

// oxfmt-ignore
it.each<[string, File]>([
  ["a title and a footnote", "Bank days\nNo;Name;Date\n1;Spring;01.03.2027\n2;Winter;24.12.2027\n* Open on 26.11.2027"],
  ["the month first", "3/1/2027\r12/24/2027"],
  ["an order that weekdays show", "01/03/27,Monday\n24/12/27,Friday"],
  ["commas in its dates", "Spring: Monday, March 1, 2027\nWinter: Friday, December 24, 2027"],
  ["other languages", "1. März 2027 Frühling\n24 de diciembre de 2027 Invierno"],
  ["the year in its title", "Holidays 2027\nMarch 1st - Spring\nDec. 24 - Winter"],
  ["a column for each year", "| Holiday | 2027 | 2028 |\n|--|--|--|\n| Spring | Monday, March 1* | — |\n| Winter | December 24 (observed) | N/A |"],
  ["the date of its last update", `name,date\nSpring,${A}\nWinter,${B}\nLast updated,${C}`],
  ["names that begin as a label does", `name,date\nValid Day,${A}\nStand Down,${B}\nValid until,${C}`],
  ["such names in plain text", `Valid Day: ${A}\nRevised Winter Holiday: ${B}\nRevised on ${C} by HR`],
  ["such names after its dates", `${A},Valid Day\n${B},Stand Down`],
  ["such names as keys", json({ country: "DE", updated: C, "Valid Day": A, metalworkers: B })],
  ["the marks of footnotes in its rows", `name,date\n*Spring,${A}\nWinter,*${B}`],
  ["bullets", `* Spring ${A}\n* Winter ${B}`],
  ["a date within a footnote", `${A} Spring\n${B} Winter\n* If December 25 is a Saturday, we close`],
  ["the span of its request", json({ start: C, requested_at: C, effective_holidays: [A, B] })],
  ["weekend days above its dates", `Saturday\nSunday\n${A}\n${B}`],
  ["the operator's format", `# ours\n${A} # Spring, early\n# more\n${B} # Winter`],
  ["prose about working days", `date,name,info\n${A},Labour,It recalls the fight for a working day of eight hours\n${B},Winter,`],
  ["a date as a name", `${A},Spring\n${B},25th December`],
  ["a yearly closing", `${A},Yearly closing of accounts\n${B},Winter`],
  ["UTF-16", Buffer.from("\uFEFF20270301\tSpring\n20271224\tWinter", "utf16le")],
  ["nested JSON", json({ updated: C, days: [A, B].map((iso) => ({ date: { iso: `${iso}T00:00:00Z` } })) })],
  ["JSON by date", json({ 2027: { [A]: "Spring", [B]: "Winter" } })],
  ["JSON by name", json({ Spring: { on: A }, Winter: { on: B } })],
])("a list with %s needs no flag", async (_, file) => {
  expect(await daysIn(file)).toBe(`${A} ${B}`);
});

// oxfmt-ignore
it.each([
  ["an ambiguous order", "01/03/27\n24/12/27", "--date-order=DMY"],
  ["a wrong weekday", `${A},Monday\n${B},Sunday`, "--ignore-weekdays"],
  ["days that are not global", `date,global\n${A},True\n${C},False\n${B},True`, "--where=global=true"],
  ["no year", "1 March\n24 December", "--year=2027"],
  ["observed dates", `Date,Observed\n${A},${A}\n2027-12-25,${B}`, "--column=observed"],
  ["regions", json([{ date: A, states: null }, { date: B, states: ["N", "S"] }, { date: C, states: ["W"] }]), "--where=states=S"],
  ["regions without a header", `${A},Spring,N\n${A},Spring,W\n${B},Winter,N\n${C},Fair,W`, "--where=3=N"],
  ["a column for each region", `date,holidayNorth,holidaySouth\n${A},1,1\n${C},0,1\n${B},1,0`, "--where=holidayNorth=1"],
  ["a column for each code of a region", `date,BY,NW\n${A},x,x\n${C},,x\n${B},x,`, "--where=BY=x"],
  ["regions as keys", json({ north: { days: [A, B] }, west: { days: [C] } }), "--where=section=north*"],
  ["headings", `Closed\n${A}\n${B}\nShort\n${C}`, "--where=section=Closed"],
  ["make-up workdays", json([A, B, C].map((date) => ({ date, off: date !== C }))), "--where=off=true"],
  ["a closing time", `${A} Spring\n${C} Fair, until 1 p.m.\n${B} Winter`, "--except=Fair*"],
  ["a regional remark", `${A} Spring\n${C} Fair (West only)\n${B} Winter`, "--except=Fair*"],
  ["an early close", EARLY, "--except=Early Close"],
  ["a line that may be the date of the file", `Spring ${A}\nWinter ${B}\nPublished in the Gazette on ${C}`, "--skip=3"],
  ["a line that may be a footnote", `Spring ${A}\nWinter ${B}\n* Fair ${C}`, "--skip=3"],
  ["a named date beside a list", json({ Fair: C, days: [A, B] }), "--where=section=days"],
  ["its dates under a label", `Name,Effective date\nSpring,${A}\nWinter,${B}`, "--column=2"],
  ["a date as its footer", `${A},Spring\n${B},Winter\n${C}`, "--skip=3"],
  ["a period as its title", "From 1 Jan 2027 to 31 Dec 2027\nSpring 1 Mar 2027\nWinter 24 Dec 2027", "--skip=1"],
])("a list with %s is refused until it gets the flag that the message names", async (_, file, flag) => {
  expect(await convert(file)).toEqual({ code: 1, out: "", error: expect.stringContaining(flag.replace(/=.*/, "")) });
  expect(await daysIn(file, flag)).toBe(`${A} ${B}`);
});

it.each([
  "2027-02-30,Fair",
  "2570-05-03,Fair",
  "TBD,Fair",
  "2027-05-02T23:00:00Z,Fair",
  "3-5 May 2027,Fair",
  "Tuesday 3 May 2027,Fair",
  "2027-07-04,Fair (observed July 5)",
  "2027-05-03,last updated",
  "Stand Down,3-5 May 2027",
])("the row %s is refused with its line", async (row) => {
  expect(await daysIn(`date,name\n${A},Spring\n${row}\n${B},Winter`)).toMatch(/line 3: .*--skip 3/);
});

it.each([
  ["24/12/2027\n12/25/2027", "in the order DMY"],
  ["Holidays 2027\n24 December\n1 January", "different years"],
  ["1 March 2027 Spring\n24-26 December 2027 Winter", "line 2"],
  [`${A},"Spring\n${B},Winter"`, "quotes"],
  [`// ours\n${json([A, B])}`, "not valid JSON"],
  ["PK\x03\x04\0", "Save its table as CSV"],
  ["", "no dates"],
])("%j is refused: %s", async (file, cause) => {
  expect(await daysIn(file)).toContain(cause);
});

it.each(["--where=name=Sprung", "--except=Sprung", "--column=Sprung", "--encoding=Sprung"])(
  "the typo in %s is refused",
  async (flag) => {
    expect(await daysIn(`date,name\n${A},Spring`, flag)).toContain('Sprung"');
  },
);

it("a range has both of its ends", async () => {
  expect(await daysIn("26.11.2027 - 24.12.2027 Fair")).toBe(`${C}/${B}`);
  expect(await daysIn(`from,to\n${C},${B}`, "--column=from..to")).toBe(`${C}/${B}`);
});

it("a two-digit year of the last century gets a warning", async () => {
  expect((await convert("24/12/70")).error).toMatch(/took 1970-12-24\nwarning: the years 69/);
});

it("timed events keep their times", async () => {
  expect(await daysIn(ics([["DTSTART:20270301T100000", "DURATION:PT1H"]]))).toBe(
    `${A}T10:00:00/${A}T11:00:00`,
  );
});

const saved = (text: string, encoding: string): Buffer =>
  Buffer.from(
    (encoding.startsWith("windows") ? createSinglebyteEncoder : createMultibyteEncoder)(encoding)(
      text,
    ),
  );

// oxfmt-ignore
it.each([
  ["windows-1252", "Datum;Name\r\n1. März 2027;Frühlingsfest für alle\r\n24. Dezember 2027;Heiligabend"],
  ["windows-1250", "1 marca 2027;Święto wiosny\r\n24 grudnia 2027;Wigilia Bożego Narodzenia"],
  ["windows-1251", "1 марта 2027;Праздник весны\r\n24 декабря 2027;Сочельник"],
  ["windows-1254", "1 Mart 2027;Bahar Bayramı\r\n24 Aralık 2027;Şirketin kuruluş günü"],
  ["shift_jis", "令和9年の休日\r\n月日,名称\r\n2027年3月1日,㈱髙島 創立記念日\r\n2027/12/24,休日"],
  ["euc-kr", "2027년 3월 1일,삼일절\r\n2027년 12월 24일,성탄절 전날"],
  ["gbk", "2027年3月1日,公司假期\r\n2027年12月24日,平安夜"],
  ["big5", "2027年3月1日,和平紀念日補假\r\n2027年12月24日,行憲紀念日補假"],
])("a list that Excel has saved in %s gives the days and names of the one in UTF-8", async (encoding, text) => {
  const { out, error } = await convert(saved(text, encoding));
  expect(await daysIn(text)).toBe(`${A} ${B}`);
  expect(out).toBe((await convert(text)).out);
  expect(error).toContain("If the names look wrong, add --encoding");
});

it.each(["Jour de l’an", "Lundi de Pâques", "פסח", "a+AOQ-b"])(
  "the one name %s in Unicode is not taken for another encoding",
  async (name) => {
    const text = `${A},${name}\r\n`;
    const marked = Buffer.from(`\uFEFF${text}`, "utf16le");
    for (const file of [text, `\uFEFF${text}`, marked, Buffer.from(marked).swap16()])
      expect((await convert(file)).error).toMatch(
        new RegExp(`^took ${A} # ${name.replace("+", "\\+")}\n(?!read as)`),
      );
  },
);

it("a half day in Big5 is refused, as it is in UTF-8", async () => {
  expect(await daysIn(saved(`${A},聖誕節\n${B},半日市`, "big5"))).toContain("working days");
});

it("a date that a wrong guess has garbled is refused, and does not pass for a header", async () => {
  const file = saved(
    "15 août 2027;Assomption\r\n1 novembre 2027;Toussaint\r\n11 novembre 2027;Armistice\r\n",
    "windows-1252",
  );
  expect(await daysIn(file)).toMatch(/line 1: .*\nThe file was read as .* add --encoding/);
  expect(await daysIn(file, "--encoding=windows-1252")).toBe("2027-08-15 2027-11-01 2027-11-11");
});

it("a Western list in capitals keeps its names", async () => {
  const rows = ["2027-01-01;AÑO NUEVO", "2027-08-15;ASUNCIÓN", "2027-10-12;DÍA DE ESPAÑA"];
  const { out } = await convert(saved(rows.join("\r\n"), "windows-1252"));
  for (const row of rows) expect(out).toContain(row.replace(";", " # "));
});

it("an --encoding that does not fit the bytes is refused", async () => {
  expect(await daysIn(saved(`${A},Büro`, "windows-1252"), "--encoding=utf-8")).toContain(
    "cannot read it",
  );
});

it("an iCalendar file may be folded inside a character", async () => {
  const bytes = Buffer.from(ics([day(A, "SUMMARY:Büro")])).toString("latin1");
  const { out } = await convert(Buffer.from(bytes.replace("\xBC", "\r\n \xBC"), "latin1"));
  expect(out).toContain(`${A} # Büro`);
});

it("names stay text in the YAML that kubectl reads", async () => {
  const { out } = await convert(json([{ date: A, name: "one\n---\u2028kind: x\x1b" }]));
  expect(parse(out, { version: "1.1" })).toEqual({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name: "no",
      namespace: "lockedcron-system",
      labels: { "lockedcron.io/calendar": "true" },
    },
    data: { dates: `${A} # one --- kind: x\n` },
  });
  expect(await call(["lint", "--strict", "-"], out)).toMatchObject({ code: 0 });
});

it("the manual's example prints what the manual says", async () => {
  const page = "docs/calendars.md";
  const block = blocksOf(page).find(({ text }) => text.startsWith("lockedcron calendar"))!;
  const { error } = await call(
    ["calendar", "-", ...block.text.split(" ").slice(3, -1)],
    blockWith(page, "Holiday;Date"),
  );
  expect(error).toBe(block.output);
});

it("the operator's reader doubts an early close, and suggests its category", () => {
  const read = readCalendar({ "a.ics": EARLY }, NOW);
  expect(read.ok && warningsOf(read.events ?? [], {}, NOW, String)).toEqual([
    expect.stringMatching(/working days.*\. "Early Close"$/),
  ]);
});

it.each([
  ["CSV", "date,name"],
  ["JSON", json([A])],
])("the operator's reader names %s and the command", (format, days) => {
  expect(readCalendar({ days }, NOW)).toMatchObject({
    message: expect.stringContaining(`${format}, which lockedcron calendar converts`),
  });
});

it.each(["holidayHalf", "off"])(
  "the choice of a region does not decide the column %s",
  async (column) => {
    const file = `date,holidayNorth,${column}\n${A},1,1\n${B},1,0`;
    expect(await daysIn(file, "--where=holidayNorth=1")).toContain(
      `differ in the column "${column}"`,
    );
  },
);

it.each([
  ["[", "]"],
  ['{"a":', "}"],
])("JSON may have 1000 levels of %s, and no more", async (open, close) => {
  const nested = (depth: number) => open.repeat(depth - 1) + json([A]) + close.repeat(depth - 1);
  expect(await daysIn(nested(1000))).toBe(A);
  expect(await daysIn(nested(1001))).toContain("over 1000 levels");
});

it("blank lines count in the number of a line", async () => {
  expect(await daysIn(`${A},Spring\n\n,\n \nTBD,Fair\n${B},Winter`)).toContain("--skip 5");
});

itInAll("a million blank lines, 20,000 different keys and 100,001 rows are read", async () => {
  for (const end of "\n\r") expect(await daysIn(`${A},Spring${end.repeat(1e6)}`)).toBe(A);
  const rows = Array.from({ length: 20_000 }, (_, i) => ({ date: A, [`note${i}`]: "-" }));
  expect(await daysIn(json(rows))).toBe(A);
  expect(await daysIn(`${A}\n`.repeat(100_001))).toBe(A);
});
