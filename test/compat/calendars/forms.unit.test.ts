/** A calendar that a release has read excludes the same times today. The exceptions are listed here, each with its right result. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { readCalendar } from "../../../src/calendars/read.ts";
import { warningsOf } from "../../../src/calendars/report.ts";
import { ics } from "../../../tools/samples/calendars.ts";
import { FORMS, NOW, summaryOf } from "./forms.ts";

const FOLDER = path.join(import.meta.dirname, "../stored/calendars");
const read = (name: string) => readCalendar(FORMS.get(name) ?? { missing: name }, NOW);

/** They have two meanings or none, and the release has guessed one. They are refused, with their line. */
const AMBIGUOUS = [
  /in the event "DESCRIPTION:(?:see|first\\r\\nDuration 2027)/,
  /start day|end day "(?:20270301|20270333|20270400|20271301)"|"DURATION:-P1D"|,20270230"/,
  /rule "RRULE:(?:EXRULE|FREQ=MONTHLY|.*;(?:BYEASTER=|NAME=|COUNT=0|COUNT=-1))/,
  /^weekends: (?:rule .*;COUNT=2"|weekdays "SA(?:;BYDAY=| )SU")/,
  /^(?:nights|moved): rule .*BYHOUR=24|"BYMONTHDAY=2-4"/,
];

/** A release has lost an event, a part of a rule or a zone. They mean the same as their sample. */
const AS_THE_SAMPLE = [
  /End: Vacation|end of the event|VALUE=DATE-TIME|^moved: .*UID:other|^custom: offset/,
  /rule "RRULE:\$1; \$2"|"SA, SU"|name of weekdays|^yearly: rule .*BYMONTH=(?:MAR)?"/,
  /^(?:weekends|yearly): rule .*BY(?:HOUR|MINUTE|SECOND)/,
];

const CORRECTED: Record<string, string> = {
  'weekends: frequency "FREQ=HOURLY"': "2027-03-06/2027-03-07",
  'weekends: exception "EXDATE;VALUE=DATE:20270307;20270313"':
    "2027-03-06/2027-03-07, 2027-03-14/2027-03-15",
};

function expectedOf(name: string, released: string): string | undefined {
  if (AMBIGUOUS.some((form) => form.test(name))) return undefined;
  if (!AS_THE_SAMPLE.some((form) => form.test(name))) return CORRECTED[name] ?? released;
  return summaryOf(read(name.replace(/:.*/, ": as it is")));
}

it.each(readdirSync(FOLDER))("each calendar of %s excludes the same times", (file) => {
  const byResult: Record<string, string[]> = JSON.parse(
    readFileSync(path.join(FOLDER, file), "utf8"),
  );
  const forms = Object.entries(byResult)
    .flatMap(([released, names]) => names.map((name) => ({ name, released })))
    // The releases disagree on whether 24:00 of a date is that date. The later one counts.
    .filter(({ name }) => !(file === "d0ec88d.json" && name.endsWith('date "$1T240000"')));
  expect(forms.length).toBeGreaterThan(500);
  expect(forms.filter(({ name }) => !FORMS.has(name))).toEqual([]);
  const different = forms
    .map(({ name, released }) => ({
      name,
      expected: expectedOf(name, released),
      today: summaryOf(read(name)),
    }))
    .filter(({ expected, today }) => expected !== today);
  expect(different).toEqual([]);
});

it.each([
  ['yearly: day of month "BYMONTHDAY=2,32"', 7],
  ['berlin: zone "Customized Time Zone"', 5],
  ['utc: end time "250000Z"', 6],
])("%s gets a warning with its line", (name, line) => {
  const result = read(name);
  expect(result.ok && warningsOf(result.events ?? [], {}, NOW, () => "")).toEqual([
    expect.stringMatching(new RegExp(`a mistake in their times.* line ${line}\\.`)),
  ]);
});

it.each(['weekends: weekdays "SA,SU,"', 'berlin: zone "tzone://Microsoft/Utc"'])(
  "%s needs no warning",
  (name) => {
    const result = read(name);
    expect(result.ok && warningsOf(result.events ?? [], {}, NOW, () => "")).toEqual([]);
  },
);

it.each([
  ["DTEDN;VALUE=DATE:20270108", 1],
  ["RULE:FREQ=YEARLY", 1],
  ["DTSTAMP:20260101T000000Z", 0],
  ["LAST-MODIFIED:20260101T000000Z", 0],
])("an event with the line %s gets %d warnings", (line, count) => {
  const result = readCalendar({ "a.ics": ics([["DTSTART;VALUE=DATE:20270105", line]]) }, NOW);
  expect(result.ok && warningsOf(result.events ?? [], {}, NOW, () => "")).toHaveLength(count);
});
