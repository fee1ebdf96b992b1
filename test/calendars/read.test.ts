import { describe, expect, it, test } from "vitest";
import { PATIENCE_MS } from "../../tools/until.ts";
import { readInWorker } from "../../src/calendars/in-worker.ts";
import { readCalendar } from "../../src/calendars/read.ts";
import { formatInstant } from "../../src/domain/schedule/index.ts";
import { ENDLESS_ICS, ics, zoneLines } from "../../tools/samples/calendars.ts";

const NOW = Date.UTC(2026, 11, 1);

/** What the calendar excludes: days and times of any clock without a zone, and instants. */
function excludedBy(text: string): string[] {
  const read = readCalendar({ "holidays.ics": text }, NOW);
  if (!read.ok) return [read.message];
  const { readings, instants } = read.times;
  const shown = (at: number): string => formatInstant(at * 1000);
  return [
    ...readings.map(({ from, to }) => `${shown(from).slice(0, 16)} ${shown(to).slice(0, 16)}`),
    ...instants.map(({ from, to }) => `${shown(from)} ${shown(to)}`),
  ];
}

const OUTLOOK = zoneLines("W. Europe Standard Time");

describe("an iCalendar file excludes", () => {
  test.each<[what: string, events: string[][], excluded: string[]]>([
    [
      "the days of an all-day event",
      [["DTSTART;VALUE=DATE:20271224", "DTEND;VALUE=DATE:20271227"]],
      ["2027-12-24T00:00 2027-12-27T00:00"],
    ],
    [
      "one day, if the event has no end or ends on the same day",
      [
        ["DTSTART;VALUE=DATE:20271003"],
        ["DTSTART;VALUE=DATE:20271101", "DTEND;VALUE=DATE:20271101"],
      ],
      ["2027-10-03T00:00 2027-10-04T00:00", "2027-11-01T00:00 2027-11-02T00:00"],
    ],
    [
      "the time of any other event",
      [
        ["DTSTART:20270301T180000Z", "DURATION:PT2H"],
        ["DTSTART;TZID=Europe/Berlin:20270601T080000", "DTEND;TZID=Europe/Berlin:20270601T090000"],
        ["DTSTART;TZID=W. Europe Standard Time:20270701T080000", "DURATION:PT1H"],
      ],
      [
        "2027-03-01T18:00:00Z 2027-03-01T20:00:00Z",
        "2027-06-01T06:00:00Z 2027-06-01T07:00:00Z",
        "2027-07-01T06:00:00Z 2027-07-01T07:00:00Z",
      ],
    ],
    [
      "events that repeat, without their exceptions",
      [
        [
          "DTSTART;TZID=Europe/Berlin:20270318T220000",
          "DURATION:PT1H",
          "RRULE:FREQ=WEEKLY;COUNT=3",
        ],
        ["DTSTART;VALUE=DATE:20270401", "EXDATE;VALUE=DATE:20270501", "RRULE:FREQ=MONTHLY;COUNT=3"],
      ],
      [
        "2027-04-01T00:00 2027-04-02T00:00",
        "2027-06-01T00:00 2027-06-02T00:00",
        "2027-03-18T21:00:00Z 2027-03-18T22:00:00Z",
        "2027-03-25T21:00:00Z 2027-03-25T22:00:00Z",
        "2027-04-01T20:00:00Z 2027-04-01T21:00:00Z",
      ],
    ],
    [
      "the days of each rule and of RDATE, without those of EXRULE",
      [
        [
          "DTSTART:20270301",
          "RRULE:FREQ=WEEKLY;COUNT=2",
          "RRULE:FREQ=WEEKLY;BYDAY=FR;UNTIL=20270305",
          "RDATE:20270320",
          "EXRULE:FREQ=MONTHLY;BYMONTHDAY=8",
        ],
      ],
      [
        "2027-03-01T00:00 2027-03-02T00:00",
        "2027-03-05T00:00 2027-03-06T00:00",
        "2027-03-20T00:00 2027-03-21T00:00",
      ],
    ],
    [
      "its first time, and the times and periods of RDATE",
      [
        [
          "DTSTART;TZID=Asia/Tokyo:20270301T100000",
          "DURATION:PT1H",
          "RDATE:20270302T120000,20270303",
          "RDATE;VALUE=PERIOD:20270304T000000Z/PT5H",
        ],
      ],
      [
        "2027-03-01T01:00:00Z 2027-03-01T02:00:00Z",
        "2027-03-02T03:00:00Z 2027-03-02T04:00:00Z",
        "2027-03-03T01:00:00Z 2027-03-03T02:00:00Z",
        "2027-03-04T00:00:00Z 2027-03-04T05:00:00Z",
      ],
    ],
    [
      "the day of an event with an empty rule, and with January 32 as its end",
      [["DTSTART:20270131", "DTEND:20270132", "RRULE:"]],
      ["2027-01-31T00:00 2027-02-01T00:00"],
    ],
    [
      "a time without a zone in the first zone of the file",
      [["DTSTART:20270801T080000", "DTEND:20270801T090000"]],
      ["2027-08-01T06:00:00Z 2027-08-01T07:00:00Z"],
    ],
    ["no cancelled event", [["DTSTART;VALUE=DATE:20271003", "STATUS:CANCELLED"]], []],
  ])("%s", (_, events, excluded) => {
    expect(excludedBy(ics(events, OUTLOOK))).toEqual(excluded);
  });

  it("a time without a zone on the clock of each schedule", () => {
    const text = ics([["DTSTART:20270801T080000", "DTEND:20270801T090000"]]);
    expect(excludedBy(text)).toEqual(["2027-08-01T08:00 2027-08-01T09:00"]);
  });

  it.each(["Mitteleuropäische Zeit", "tzone://Microsoft/Custom"])(
    "the same in the zone %s of the file as in Berlin",
    (name) => {
      const nightly = (zone: string) => [
        [`DTSTART;TZID=${zone}:20200101T023000`, "DURATION:PT1H", "RRULE:FREQ=DAILY"],
      ];
      const inBerlin = excludedBy(ics(nightly("Europe/Berlin")));
      // The clock skips 02:30 on the first of these days, and shows it twice on the second.
      expect(inBerlin).toContain("2027-03-28T01:30:00Z 2027-03-28T02:30:00Z");
      expect(inBerlin).toContain("2027-10-31T00:30:00Z 2027-10-31T01:30:00Z");
      expect(excludedBy(ics(nightly(name), zoneLines(name)))).toEqual(inBerlin);
    },
  );

  it("the time of a zone of Outlook that the file does not define", () => {
    const text = ics([["DTSTART;TZID=Tokyo Standard Time:20270301T100000", "DURATION:PT1H"]]);
    expect(excludedBy(text)).toEqual(["2027-03-01T01:00:00Z 2027-03-01T02:00:00Z"]);
  });

  it("a yearly holiday for ten years", () => {
    const days = excludedBy(ics([["DTSTART;VALUE=DATE:19900101", "RRULE:FREQ=YEARLY"]]));
    expect(days).toHaveLength(12);
    expect(days.at(-1)).toBe("2036-01-01T00:00 2036-01-02T00:00");
  });

  it("one event of a series at its new time, or not at all if it was cancelled", () => {
    const series = ["DTSTART:20270301T180000Z", "DURATION:PT1H", "RRULE:FREQ=DAILY;COUNT=3"];
    const moved = ["RECURRENCE-ID:20270302T180000Z", "DTSTART:20270302T200000Z", "DURATION:PT1H"];
    const cancelled = [
      "RECURRENCE-ID:20270303T180000Z",
      "DTSTART:20270303T180000Z",
      "STATUS:CANCELLED",
    ];
    const text = ics([series, moved, cancelled]).replaceAll(/UID:\d/g, "UID:series");
    expect(excludedBy(text)).toEqual([
      "2027-03-01T18:00:00Z 2027-03-01T19:00:00Z",
      "2027-03-02T20:00:00Z 2027-03-02T21:00:00Z",
    ]);
  });

  it("no time of a reminder, which has no end", () => {
    const events = ics([["DTSTART:20271003T100000Z"], ["DTSTART;VALUE=DATE:20271004"]]);
    expect(excludedBy(events)).toEqual(["2027-10-04T00:00 2027-10-05T00:00"]);
  });

  it("events of a series that is not in the file", () => {
    const days = ["20271224", "20271231"].map((day) => [
      `RECURRENCE-ID;VALUE=DATE:${day}`,
      `DTSTART;VALUE=DATE:${day}`,
    ]);
    expect(excludedBy(ics(days).replaceAll(/UID:\d/g, "UID:series"))).toEqual([
      "2027-12-24T00:00 2027-12-25T00:00",
      "2027-12-31T00:00 2028-01-01T00:00",
    ]);
  });
});

const DAY = "DTSTART;VALUE=DATE:20271003";
const TWO = ics([[DAY], ["DTSTART;VALUE=DATE:20271004"]]);
/** The first of these lines is line 5. */
const event = (...lines: string[]): string => ics([lines]);

it.each<[message: string, text: string]>([
  ["it must have BEGIN:VCALENDAR and END:VCALENDAR once", "<html>"],
  ["it ends before END:VCALENDAR", event(DAY).slice(0, -30)],
  ["line 8: it must have BEGIN:VCALENDAR and END:VCALENDAR once", event(DAY).repeat(2)],
  ["it has no events", ics([])],
  ["line 8: the event of line 3 has the same UID", TWO.replace("UID:1", "UID:0")],
  ["line 5: this BEGIN has no END", event("BEGIN:VALARM", "TRIGGER:-PT15M", DAY)],
  ["line 5: this event has no BEGIN:VEVENT", TWO.replace("BEGIN:VEVENT\r\n", "")],
  ["line 5: DTSTART is in no event", TWO.replaceAll("VEVENT", "VEVNT")],
  ["line 3: this event has no DTSTART", event("SUMMARY:secret")],
  ["line 5: RANGE is not supported", event("RECURRENCE-ID;RANGE=THISANDFUTURE:20271003", DAY)],
  [
    "line 6: the event ends before it begins",
    event("DTSTART:20271003T100000Z", "DTEND:20271002T100000Z"),
  ],
  ["line 6: the event ends before it begins", event("DTSTART:20271224", "DTEND:20270102")],
  ["line 6: this is a second DTSTART", event(DAY, "DTSTART:20271004")],
  ["line 5: its time zone is unknown", event("DTSTART;TZID=secret:20270301T180000")],
  ["line 5: DTSTART has a date that does not exist", event("DTSTART:20272512")],
  ["line 7: DTSTART has a date that does not exist", event("SUMMARY:a", " b", "DTSTART:20270229")],
  ["line 5: DTSTART has a time that does not exist", event("DTSTART:20270101T250000Z")],
  ["line 5: DTSTART needs a date such as", event("DTSTART:secret")],
  ["line 6: DTEND has a date that does not exist", event("DTSTART:20270201", "DTEND:20270230")],
  ["line 6: EXDATE has a date that does not exist", event(DAY, "EXDATE:20271003,20271131")],
  ["line 6: RRULE has a date that does not exist", event(DAY, "RRULE:FREQ=DAILY;UNTIL=20273112")],
  ["line 6: DURATION needs a length", event(DAY, "DURATION:2 days")],
  ["line 6: FREQ of RRULE needs a word", event(DAY, "RRULE:FREQ=secret")],
  [
    "line 6: BYMONTH of RRULE needs numbers from 1 to 12",
    event(DAY, "RRULE:FREQ=YEARLY;BYMONTH=13"),
  ],
  ["line 6: RRULE has an unknown part", event(DAY, "RRULE:FREQ=DAILY;secret=20280101")],
  ["line 6: RRULE repeats too often", event("DTSTART:20270101T000000Z", "RRULE:FREQ=MINUTELY")],
  ["line 6: it needs a colon", event(DAY, "RRULE FREQ=YEARLY")],
  ["line 7: it begins with a blank", event(DAY, "SUMMARY:secret", "  RRULE:FREQ=YEARLY")],
  [
    "line 15: with this event, it has more than 10000 times",
    ics(
      [6, 7, 8].map((hour) => [
        `DTSTART:20250101T0${hour}0000Z`,
        "DURATION:PT1M",
        "RRULE:FREQ=DAILY",
      ]),
    ),
  ],
])("a wrong file is named, and not quoted: %s", (message, text) => {
  const [said] = excludedBy(text);
  expect(said).toContain(`holidays.ics is not a valid iCalendar file: ${message}`);
  expect(said).not.toMatch(/secret/i);
});

it.each([
  ["2026-12-24\n24.12.2027", /^line 2 of dates is not a date such as 2026-12-24, or a range/],
  [TWO, /^line 1 of dates .* must end with \.ics$/],
])("a wrong list of dates is named: %#", (dates, message) => {
  expect(readCalendar({ dates }, NOW)).toMatchObject({ message: expect.stringMatching(message) });
});

describe("apart", () => {
  it("reads the same", async () => {
    const files = { "a.ics": ics([["DTSTART;VALUE=DATE:20271003"]]), dates: "2027-01-01" };
    expect(await readInWorker(files, NOW, PATIENCE_MS / 1000)).toEqual(readCalendar(files, NOW));
  });

  it("refuses a rule that would otherwise be ignored", async () => {
    const wrong = ics([["DTSTART;VALUE=DATE:20271003", "RRULE:FREQ=SOMETIMES"]]);
    const right = ics([["DTSTART;VALUE=DATE:20271003"]]);
    const read = await readInWorker({ "0.ics": right, "a.ics": wrong }, NOW, PATIENCE_MS / 1000);
    expect(read).toMatchObject({ ok: false, message: expect.stringMatching(/^a.ics .* line 6/) });
  });

  it("gives up on a file that would take minutes", async () => {
    const read = await readInWorker({ "a.ics": ENDLESS_ICS }, NOW, 1);
    const message = "it takes longer than 1 seconds to read";
    expect(read).toEqual({ ok: false, message, unfinished: true });
  });

  it("ends its thread when it is told to", async () => {
    const stop = new AbortController();
    const read = readInWorker(
      { "a.ics": ics([["DTSTART:20270101T000000Z"]]) },
      NOW,
      600,
      stop.signal,
    );
    stop.abort();
    expect(await read).toMatchObject({ ok: false, unfinished: true });
  });

  it("does not reject when its thread cannot start", async () => {
    // A function cannot be sent to a thread.
    const read = await readInWorker({ "a.ics": (() => "") as never }, NOW);
    const message = expect.stringContaining("the thread that reads it cannot start");
    expect(read).toEqual({ ok: false, message, unfinished: true });
  });
});
