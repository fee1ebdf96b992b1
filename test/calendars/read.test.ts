import { describe, expect, it, test } from "vitest";
import { readApart } from "../../src/calendars/apart.ts";
import { readCalendar } from "../../src/calendars/read.ts";
import { formatInstant } from "../../src/domain/schedule/index.ts";
import { ENDLESS_ICS, ics } from "./files.ts";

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

const OUTLOOK = [
  "BEGIN:VTIMEZONE",
  "TZID:W. Europe Standard Time",
  "BEGIN:STANDARD",
  "DTSTART:16010101T030000",
  "TZOFFSETFROM:+0200",
  "TZOFFSETTO:+0100",
  "RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=10",
  "END:STANDARD",
  "BEGIN:DAYLIGHT",
  "DTSTART:16010101T020000",
  "TZOFFSETFROM:+0100",
  "TZOFFSETTO:+0200",
  "RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=3",
  "END:DAYLIGHT",
  "END:VTIMEZONE",
];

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
    ["no cancelled event", [["DTSTART;VALUE=DATE:20271003", "STATUS:CANCELLED"]], []],
  ])("%s", (_, events, excluded) => {
    expect(excludedBy(ics(events, OUTLOOK))).toEqual(excluded);
  });

  it("a time without a zone on the clock of each schedule", () => {
    const text = ics([["DTSTART:20270801T080000", "DTEND:20270801T090000"]]);
    expect(excludedBy(text)).toEqual(["2027-08-01T08:00 2027-08-01T09:00"]);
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

const WHOLE =
  "a.ics is not a valid iCalendar file: it must have BEGIN:VCALENDAR and END:VCALENDAR once. Write each calendar under its own key";
const SAME_UID =
  "a.ics is not a valid iCalendar file: two entries have the same UID: give each a different one";
const WRONG_LINE =
  "a.ics is not a valid iCalendar file: an event has a wrong line: check the dates, DURATION, RRULE, EXDATE and TZID";

it.each<[file: string, text: string, message: string | RegExp]>([
  [
    "dates",
    "2026-12-24\n24.12.2027",
    "line 2 of dates is not a date such as 2026-12-24, or a range such as 2026-12-24/2027-01-01",
  ],
  ["a.ics", ics([["DTSTART:20270301T180000Z"]]).slice(0, -20), WHOLE],
  ["a.ics", ics([["DTSTART;VALUE=DATE:20271003"]]).repeat(2), WHOLE],
  [
    "a.ics",
    ics([["DTSTART;VALUE=DATE:20271003"], ["DTSTART;VALUE=DATE:20271004"]]).replace(
      "UID:1",
      "UID:0",
    ),
    SAME_UID,
  ],
  [
    "a.ics",
    ics([["DTSTART;VALUE=DATE:20271003"]], ["BEGIN:VTODO", "UID:0", "END:VTODO"]),
    SAME_UID,
  ],
  [
    "a.ics",
    ics([["RECURRENCE-ID;RANGE=THISANDFUTURE:20271003T100000Z", "DTSTART:20271003T110000Z"]]),
    "a.ics is not a valid iCalendar file: RANGE is not supported: end the series, and write a new one for the later dates",
  ],
  [
    "a.ics",
    ics([["DTSTART:20271003T100000Z", "DTEND:20271002T100000Z"]]),
    "a.ics is not a valid iCalendar file: an event ends before it begins: correct its DTEND",
  ],
  ["a.ics", ics([["DTSTART:20271003T100000Z", "DTSTART:20271004T100000Z"]]), WRONG_LINE],
  ["a.ics", ics([]), "a.ics is not a valid iCalendar file: it has no events"],
  [
    "a.ics",
    ics([["SUMMARY:x"]]),
    "a.ics is not a valid iCalendar file: an event has no valid DTSTART",
  ],
  [
    "a.ics",
    ics([["DTSTART;TZID=Mars:20270301T180000", "DURATION:PT1H"]]),
    "a.ics is not a valid iCalendar file: an event has an unknown time zone",
  ],
  [
    "a.ics",
    ics([["DTSTART;VALUE=DATE:20270326", "RDATE;VALUE=DATE:20280414"]]),
    "a.ics is not a valid iCalendar file: RDATE is not supported: write an event for each date",
  ],
  [
    "a.ics",
    ics(
      [6, 7, 8].map((hour) => [
        `DTSTART:20250101T0${hour}0000Z`,
        "DURATION:PT1M",
        "RRULE:FREQ=DAILY",
      ]),
    ),
    "a.ics is not a valid iCalendar file: it has more than 10000 times",
  ],
])("a wrong file is named: %s", (file, text, message) => {
  const read = readCalendar({ [file]: text }, NOW);
  expect(read).toEqual({
    ok: false,
    message: typeof message === "string" ? message : expect.stringMatching(message),
  });
});

describe("apart", () => {
  it("reads the same", async () => {
    const files = { "a.ics": ics([["DTSTART;VALUE=DATE:20271003"]]), dates: "2027-01-01" };
    expect(await readApart(files, NOW)).toEqual(readCalendar(files, NOW));
  });

  it("refuses a rule that would otherwise be ignored", async () => {
    const wrong = ics([["DTSTART;VALUE=DATE:20271003", "RRULE:FREQ=SOMETIMES"]]);
    const right = ics([["DTSTART;VALUE=DATE:20271003"]]);
    const read = await readApart({ "0.ics": right, "a.ics": wrong }, NOW);
    expect(read).toEqual({ ok: false, message: WRONG_LINE });
  });

  it("gives up on a file that would take minutes", async () => {
    const read = await readApart({ "a.ics": ENDLESS_ICS }, NOW, 1);
    const message = "it takes longer than 1 seconds to read";
    expect(read).toEqual({ ok: false, message, unfinished: true });
  });

  it("ends its thread when it is told to", async () => {
    const stop = new AbortController();
    const read = readApart({ "a.ics": ics([["DTSTART:20270101T000000Z"]]) }, NOW, 600, stop.signal);
    stop.abort();
    expect(await read).toMatchObject({ ok: false, unfinished: true });
  });

  it("does not reject when its thread cannot start", async () => {
    // A function cannot be sent to a thread.
    const read = await readApart({ "a.ics": (() => "") as never }, NOW);
    const message = expect.stringContaining("the thread that reads it cannot start");
    expect(read).toEqual({ ok: false, message, unfinished: true });
  });
});
