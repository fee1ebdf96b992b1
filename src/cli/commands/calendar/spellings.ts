/** Dates as holiday lists spell them. */
import { readDates } from "../../../domain/schedule/dates.ts";

const LANGUAGES = "en en-GB de de-AT fr es pt it nl sv da nb pl ru tr id ja zh ko".split(" ");

/** Each name of a month or a weekday, with its number from 0. */
function namesOf(
  part: "month" | "weekday",
  style: "long" | "short",
  languages: string[],
): [string, number][] {
  return languages.flatMap((language) => {
    const format = new Intl.DateTimeFormat(language, {
      [part]: style,
      day: "numeric",
      timeZone: "UTC",
    });
    return Array.from({ length: part === "month" ? 12 : 7 }, (_, i): [string, number] => {
      // 2023 began on a Sunday.
      const parts = format.formatToParts(
        part === "month" ? Date.UTC(2023, i) : Date.UTC(2023, 0, i + 1),
      );
      return [keyOf(parts.find(({ type }) => type === part)?.value ?? ""), i];
    }).filter(([name]) => /^\D+$/.test(name));
  });
}

const keyOf = (name: string): string => name.toLowerCase().replace(/\.$/, "");
const MONTHS = new Map([
  ...namesOf("month", "long", LANGUAGES),
  ...namesOf("month", "short", LANGUAGES),
]);
/** The short weekdays of other languages collide with months and regions. */
const WEEKDAYS = new Map([
  ...namesOf("weekday", "long", LANGUAGES),
  ...namesOf("weekday", "short", ["en", "ja"]),
]);
export const weekdayOf = (text: string): number | undefined => WEEKDAYS.get(keyOf(text));

const MONTH = `(?<m>${[...MONTHS.keys()].join("|")})(?!\\p{L})\\.?`;
const WEEKDAY = `(?:${[...WEEKDAYS.keys()].join("|")})(?![\\p{L}])`;
const DAY = String.raw`(?<d>\d\d?)(?:st|nd|rd|th|er|o|\.)?`;
const YEAR = String.raw`(?:(?:, ?| de |[-/ ])?(?<!\d)(?<y>\d{4}|(?<=[-/]\w+[-/])\d\d))?`;
/** Only the order of the file tells what `a`, `b` and `c` are. */
const FORMS = [
  String.raw`(?<y>\d{4}) ?[-/.年년] ?(?<m>\d\d?) ?[-/.月월] ?(?<d>\d\d?)[日일]?`,
  String.raw`(?<y>(?:19|20)\d\d)(?<m>[01]\d)(?<d>[0-3]\d)`,
  String.raw`(?<a>\d\d?)(?:[-/]|\. ?)(?<b>\d\d?)(?:[-/]|\. ?)(?<c>\d{4}|\d\d)`,
  String.raw`(?<y>\d{4})[-/ ]${MONTH}[-/ ]${DAY}`,
  `${DAY}(?: de | of |[-/ ])?${MONTH}${YEAR}`,
  `${MONTH}[- ]${DAY}${YEAR}`,
  String.raw`(?<m>\d\d?)[月월] ?(?<d>\d\d?)[日일]`,
].map(
  (form) =>
    new RegExp(
      String.raw`(?<![\p{L}\d])(?:(?<w>${WEEKDAY})\.?,? )?${form}(?!\d)` +
        String.raw`(?:[T ](?:0?0:00(?::00)?(?:\.0+)?(?![:\d])|12:00(?::00)? ?AM)(?:Z| UTC| GMT| ?[-+]\d\d:?\d\d)?)?` +
        String.raw`(?: ?\((?<v>${WEEKDAY})\.?\))?`,
      "iu",
    ),
);

export interface Spelled {
  before: string;
  text: string;
  after: string;
  hasYear: boolean;
  /** `y`, `m` and `d`, or `a`, `b` and `c`. `w` is a weekday before the date, and `v` one after it. */
  parts: Partial<Record<string, string>>;
}

/** The first date in a text, with its weekday and a time of midnight. */
export function findDate(whole: string): Spelled | undefined {
  if (!/\d/.test(whole)) return undefined;
  const [found] = FORMS.map((form) => form.exec(whole))
    .filter((one) => one !== null)
    .toSorted((a, b) => a.index - b.index);
  if (found === undefined) return undefined;
  const { 0: text, index, groups: parts = {} } = found;
  const hasYear = (parts.y ?? parts.c) !== undefined;
  return {
    before: whole.slice(0, index),
    text,
    after: whole.slice(index + text.length),
    hasYear,
    parts,
  };
}

export const beginsWithDate = (text: string): boolean => findDate(text)?.before === "";

/** The last day of a range, in the text after its first day. */
export function rangeEnd({ after }: Spelled): Spelled | undefined {
  const last = findDate(after);
  return /^ ?(?:[-–—/~]|\.\.|to|bis|au) ?$/.test(last?.before ?? "") ? last : undefined;
}

/** The start of the day in seconds; undefined if the date does not exist in this order. */
export function dayOf({ parts }: Spelled, order: string, givenYear?: string): number | undefined {
  const at = (letter: string): string | undefined =>
    [parts.a, parts.b, parts.c][order.indexOf(letter)];
  const { y = at("Y") ?? givenYear ?? "", m = at("M") ?? "", d = at("D") ?? "" } = parts;
  const year = y.length === 2 ? `${y < "69" ? 20 : 19}${y}` : y;
  // Hijri and Buddhist years would be valid dates, some centuries away.
  if (/^(?:1[0-7]|2[4-6])/.test(year)) return undefined;
  const month = String((MONTHS.get(keyOf(m)) ?? Number(m) - 1) + 1);
  return readDates(`${year}-${month.padStart(2, "0")}-${d.padStart(2, "0")}`)?.from;
}
