/** Calendars as people and programs write them: each sample, with each edit that changes it. */
import { hash } from "node:crypto";
import type { CalendarResult } from "../../../src/domain/schedule/index.ts";
import { HOLIDAYS_ICS, ics, zoneLines } from "../../../tools/samples/calendars.ts";

/** All releases read the forms at this time. */
export const NOW = Date.UTC(2026, 11, 1);

const series = (...events: string[][]): string => ics(events).replaceAll(/UID:\d/g, "UID:series");
const inZone = (name: string): string[][] => [
  [`DTSTART;TZID=${name}:20270701T080000`, `DTEND;TZID=${name}:20270701T090000`],
];

const SAMPLES: Record<string, string> = {
  holidays: HOLIDAYS_ICS,
  days: ics([["SUMMARY:Closed", "DTSTART;VALUE=DATE:20270302", "DTEND;VALUE=DATE:20270304"]]),
  weekends: ics([
    [
      "DTSTART;VALUE=DATE:20270306",
      "RRULE:FREQ=WEEKLY;BYDAY=SA,SU;COUNT=4",
      "EXDATE;VALUE=DATE:20270307",
    ],
  ]),
  yearly: ics([
    [
      "DTSTART;VALUE=DATE:20270302",
      "DURATION:P1D",
      "RRULE:FREQ=YEARLY;BYMONTH=3;BYMONTHDAY=2;UNTIL=20280302",
    ],
  ]),
  utc: ics([["DTSTART:20270301T180000Z", "DTEND:20270301T200000Z"]]),
  floating: ics([["DTSTART:20270301T180000", "DURATION:PT1H30M"]]),
  berlin: ics(inZone("Europe/Berlin")),
  nights: ics([
    [
      "DTSTART;TZID=Europe/Berlin:20270327T220000",
      "DURATION:PT1H30M",
      "RRULE:FREQ=DAILY;UNTIL=20270329T200000Z",
    ],
  ]),
  outlook: ics(inZone("W. Europe Standard Time"), zoneLines("W. Europe Standard Time")),
  custom: ics(inZone("Customized Time Zone"), zoneLines("Customized Time Zone")),
  moved: series(
    ["DTSTART:20270301T180000Z", "DURATION:PT1H", "RRULE:FREQ=DAILY;COUNT=2"],
    ["RECURRENCE-ID:20270302T180000Z", "DTSTART:20270302T200000Z", "DURATION:PT1H"],
  ),
};

const ZONES = [
  "tzone://Microsoft/Utc",
  '"tzone://Microsoft/Utc"',
  '"tzone://Microsoft/Custom"',
  "Customized Time Zone",
  "Customized Time Zone 1",
  "(no TZ description)",
  '"(UTC+01:00) Amsterdam, Berlin, Bern, Rome, Stockholm, Vienna"',
  '"(GMT+01:00) Somewhere"',
  '"(UTC+5:30) Somewhere"',
  '"(UTC) Coordinated Universal Time"',
  "Amsterdam, Belgrade, Berlin, Brussels, Budapest, Copenhagen",
  "/mozilla.org/20050126_1/Europe/Berlin",
  "/Europe/Berlin",
  "europe/berlin",
  "Europe/Berlin ",
  "US/Eastern",
  "CET",
  "EST",
  "PST",
  "UTC",
  "GMT",
  "Z",
  "Etc/GMT-2",
  "UTC+2",
  "GMT+0200",
  '"UTC+02:00"',
  "+0200",
  "+02",
  "+2",
  '"-3:30"',
  "UTC+530",
  "Mars/Olympus",
];

const RULE_PARTS = `
  BYHOUR=18 BYHOUR=0 BYHOUR=9,18 BYMINUTE=30 BYSECOND=30 BYHOUR=0;BYMINUTE=0;BYSECOND=0 BYHOUR=24
  INTERVAL=1 INTERVAL=01 INTERVAL=+1 INTERVAL=1.0 INTERVAL=0 INTERVAL=-1 INTERVAL= INTERVAL
  WKST=MO WKST=mo WKST=MON WKST=1 WKST= BYSETPOS= BYSETPOS=0 BYMONTH= BYMONTH=3 BYMONTH=3,13 BYMONTH=3,3
  BYMONTH=03 BYMONTH=MAR BYMONTHDAY=0 BYWEEKNO=0 BYYEARDAY=0 X-NAME=1 RSCALE=GREGORIAN SKIP=OMIT
  BYEASTER=0 NAME=Closed COUNT=0 COUNT=-1 COUNT=2 UNTIL= UNTIL=20270313 TZID=UTC`;

type Edit = readonly [from: RegExp, to: string];

/** Without its prefix, the name of an edit is what it writes. */
const editsOf = (prefix: string, from: RegExp, texts: readonly string[]): Record<string, Edit> =>
  Object.fromEntries(texts.map((to) => [`${prefix} ${JSON.stringify(to)}`, [from, to]]));
const words = (text: string): string[] => text.trim().split(/\s+/);

const EDITS: Record<string, Edit> = {
  "as it is": [/^/, ""],
  ...editsOf("line end", /\r\n/g, ["\n", "\r", "\r\r\n", "\r\n\r\n", " \r\n"]),
  ...editsOf("start", /^/, ["\uFEFF\r\n", "\uFEFF", "Holidays\r\n", "# holidays\r\n"]),
  ...editsOf("end", /\r\n$/, ["", "\r\n\u001a", "\r\n\0", "\r\n<!-- 2 ms -->", "x", ";"]),
  ...editsOf("after the calendar", /$/, [
    "END:VEVENT\r\n",
    "BEGIN:VEVENT\r\nUID:late\r\nDTSTART;VALUE=DATE:20270501\r\nEND:VEVENT\r\n",
  ]),
  ...editsOf("in the calendar", /(?<=VERSION:2.0\r\n)/, [
    "DTSTART:20270101T000000Z\r\n",
    "DTSTART;VALUE=DATE:20270101\r\nDTEND;VALUE=DATE:20280101\r\n",
    "BEGIN:VTODO\r\nUID:todo\r\nDTSTART:20270101T000000Z\r\nEND:VTODO\r\n",
    "BEGIN:VVENUE\r\nUID:place\r\nEND:VVENUE\r\n",
    "BEGIN:VTIMEZONE\r\nTZID:Empty\r\nEND:VTIMEZONE\r\n",
    "BEGIN:VTIMEZONE\r\nTZID:Europe/Berlin\r\nDTSTART:19700101T000000\r\nEND:VTIMEZONE\r\n",
  ]),
  ...editsOf("in the event", /(?=END:VEVENT)/, [
    "STATUS:CANCELLED\r\n",
    "STATUS:TENTATIVE\r\n",
    "RRULE:\r\n",
    "EXDATE:\r\n",
    "DURATION:P1D\r\n",
    "DURATION:PT0S\r\n",
    "UID:other\r\n",
    "SEQUENCE:x\r\n",
    "DESCRIPTION:first\r\nsecond\r\n",
    "DESCRIPTION:see\r\n  DTSTART:20270101\r\n",
    "DESCRIPTION:first\r\nDuration 20270101\r\n",
    "DESCRIPTION:first\r\nDuration: 2 hours\r\n",
    "DESCRIPTION:first\r\nEnd: Vacation\r\n",
    "DESCRIPTION:first\r\nBegin: Vacation\r\n",
    "BEGIN:VALARM\r\nTRIGGER:-PT15M\r\nDURATION:PT5M\r\nEND:VALARM\r\n",
  ]),
  ...editsOf("end of the event", /END:VEVENT/g, ["END:VEVNT", "END:EVENT", "END:vevent", "END:"]),
  ...editsOf("end of a zone", /END:(?:STANDARD|DAYLIGHT)/g, ["END:VTIMEZONE", "END:X"]),
  ...editsOf("UID", /UID:\d\r\n/g, ["", "UID:\r\n"]),
  ...editsOf("date", /(?<=(?:DTSTART|DTEND|EXDATE);VALUE=DATE:)(\d{8})/g, [
    ...words("$1Z $1z $1T $1T00 $1T0000 $1T000000 $1T000000Z $1T235959 $1T240000 $1T250000"),
    ...words("$1T00:00:00 $1T000000.000Z $1T000000+0100 $1+0100 $1; $1, $1. $1000000 $1\\n"),
    "$1 # closed",
  ]),
  ...editsOf("kind of date", /;VALUE=DATE:/g, [
    ...words(': ;VALUE=date: ;VALUE="DATE": ;VALUE=DATE;VALUE=DATE: ;VALUE=DATE-TIME:'),
    ...words(";TZID=Europe/Berlin;VALUE=DATE: ;TZID=Mars;VALUE=DATE: ;TZID=Mars:"),
  ]),
  ...editsOf(
    "first year",
    /(?<=DTSTART;VALUE=DATE:)2027(?=.*\r\nDURATION)/,
    words("1601 1900 0001"),
  ),
  ...editsOf("without an end", /20270306(\r\nRRULE:.*);COUNT=4/, words("19000106$1 16010106$1")),
  ...editsOf("start day", /(?<=DTSTART;VALUE=DATE:)20270302/, ["20270230", "20270300"]),
  ...editsOf("end day", /(?<=DTEND;VALUE=DATE:)20270304/, [
    ...words("20270302 20270301 20270332 20270333 20270400 20271301"),
    "",
  ]),
  ...editsOf("end of days", /DTEND;VALUE=DATE:20270304/, [
    ...words("DTEND:20270303T235959 DTEND:20270303T235959Z DTEND:20270302T235959"),
    ...words("DTEND:20270304T000000Z DURATION:PT48H DURATION:PT36H DURATION:PT1H DURATION:-P1D"),
  ]),
  ...editsOf("end time", /(?<=DTEND:20270301T)200000Z/, words("240000Z 250000Z 196000Z 200000")),
  ...editsOf("duration", /PT1H30M/, [
    ...words("PT90M pt90m +PT90M PT30M1H PT1HT30M P0DT1H30M0S PT1H30MT P1DT P1W1D P1D1W"),
    ...words('PT1H1H PT1D PT1H1D "PT90M" PT1.5H -PT1H'),
  ]),
  ...editsOf("zone", /(?<=TZID=)Europe\/Berlin/g, ZONES),
  ...editsOf("zone of UTC", /:(?=\d{8}T\d{6}Z\r)/g, [";TZID=Europe/Berlin:", ";TZID=Mars:"]),
  ...editsOf("offset", /\+0([12])00/g, words("+0$1:00 +0$10000 +0$1 0$100 +$100")),
  ...editsOf("start of a zone", /DTSTART:16010101(T\d{6})\r\n/g, [
    "",
    "DTSTART:16010101\r\n",
    "DTSTART:00000000$1\r\n",
    "DTSTART:19700101$1Z\r\n",
  ]),
  ...editsOf("first offset", /TZOFFSETFROM:.*\r\n/g, [""]),
  ...editsOf("rule", /RRULE:(FREQ=\w+);(?!BYDAY=-1SU)(.*)/, [
    ...words("RRULE:$1;$2; RRULE:$1;;$2 RRULE:$2;$1 RRULE:RRULE:$1;$2 RRULE:$1;$2, RRULE:$1;$1;$2"),
    ...words('RRULE;VALUE=RECUR:$1;$2 RRULE:$1,;$2 RRULE:"$1;$2" RRULE:$1\\;$2 RRULE:$1;$2\\n'),
    ...words("RRULE:DTSTART=20270101;$1;$2 RRULE:EXRULE:$1;$2 RRULE:FREQ=MONTHLY;$1;$2 RRULE:$2"),
    "RRULE:$1; $2",
    "RRULE:$1;$2\r\nRRULE:$1;$2",
    ...words(RULE_PARTS).map((part) => `RRULE:$1;$2;${part}`),
  ]),
  ...editsOf("weekdays", /SA,SU/, [
    ...words("SA,SU, ,SA,SU SA,,SU sa,su SAT,SUN SATURDAY,SUNDAY SA\\,SU 0SA,0SU +1SA,+1SU"),
    ...words("SA,SU,XX SA;BYDAY=SU SA-SU"),
    "SA, SU",
    "SA SU",
  ]),
  ...editsOf("name of weekdays", /BYDAY=SA/, ["BYWEEKDAY=SA"]),
  ...editsOf("day of month", /BYMONTHDAY=2/, [
    ...words("BYMONTHDAY=2, BYMONTHDAY=+2 BYMONTHDAY=02 BYMONTHDAY=2nd BYMONTHDAY=2.0"),
    ...words("BYMONTHDAY=2,32 BYMONTHDAY=0,2 BYMONTHDAY=2-4"),
  ]),
  ...editsOf("count", /COUNT=4/, words("COUNT=04 COUNT=+4 COUNT=4.0 COUNT=4x COUNT=4,5")),
  ...editsOf("until", /UNTIL=20280302/, [
    ...words("UNTIL=20280302Z UNTIL=20280302T UNTIL=20280302T000000Z UNTIL=20280302T235959"),
    ...words("UNTIL=20280301T230000Z UNTIL=2028-03-02 UNTIL=20280431 UNTIL=20280302T0000Z"),
    ...words("UNTIL=20280302T000000.000Z UNTIL=20280302T240000Z UNTIL=20280302T000000ZZ"),
  ]),
  ...editsOf("last time", /UNTIL=20270329T200000Z/, [
    ...words("UNTIL=20270329 UNTIL=20270329Z UNTIL=20270329T220000 UNTIL=20270329T2000Z"),
    ...words("UNTIL=2027-03-29T20:00:00Z UNTIL=20270329T220000+0200"),
  ]),
  ...editsOf("frequency", /FREQ=WEEKLY/, words("FREQ=weekly FREQ=HOURLY;INTERVAL=24 FREQ=HOURLY")),
  ...editsOf("exception", /EXDATE;VALUE=DATE:20270307/, [
    ...words("EXDATE:20270307, EXDATE:20270307T000000Z EXDATE:20270307T120000 EXDATE:,"),
    ...words("EXDATE;VALUE=DATE:20270307,20270230 EXDATE;VALUE=DATE:20270307;20270313"),
  ]),
};

const DATES = [
  "2027-03-02",
  "2027-03-02\r\n2027-03-04/2027-03-05 # closed\r\n",
  "\uFEFF2027-03-02",
];

/** The files of each form, by its name. */
export const FORMS: ReadonlyMap<string, Record<string, string>> = new Map([
  ...Object.entries(SAMPLES).flatMap(([sample, text]) =>
    Object.entries(EDITS)
      .filter(([, [from]]) => text.search(from) >= 0)
      .map(([edit, [from, to]]) => [`${sample}: ${edit}`, { "a.ics": text.replace(from, to) }]),
  ),
  ...DATES.map((dates) => [`dates: ${JSON.stringify(dates)}`, { dates }]),
] as [string, Record<string, string>][]);

/** What a calendar excludes, in one short line; undefined if it is refused. */
export function summaryOf(read: CalendarResult): string | undefined {
  if (!read.ok) return undefined;
  const shown = (at: number): string =>
    new Date(at * 1000).toISOString().replace(/(?:T00:00)?(?::00)?\.000Z/, "");
  const periods = [
    ...read.times.readings.map(({ from, to }) => `${shown(from)}/${shown(to)}`),
    ...read.times.instants.map(({ from, to }) => `${shown(from)}/${shown(to)} UTC`),
  ];
  const all = periods.join(", ");
  return periods.length <= 4 ? all : `${periods.length} periods: ${hash("sha1", all).slice(0, 8)}`;
}
