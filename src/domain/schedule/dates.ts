/** Dates as people write them into spec.excludes and into a calendar. */
import { SECONDS_PER_DAY } from "./civil.ts";
import { excludedTimes, type ExcludedTimes, type Period } from "./excluded.ts";

/** What a date may look like, for messages. */
export const DATE_FORMS = "a date such as 2026-12-24, or a range such as 2026-12-24/2027-01-01";

/** `2026-12-24`, or `2026-12-24/2027-01-01` with both days; undefined for another text. */
export function readDates(text: string): Period | undefined {
  const [first, last, ...more] = text.split("/").map(readDate);
  const end = last ?? first;
  if (first === undefined || end === undefined || more.length > 0) return undefined;
  if (text.includes("/") && last === undefined) return undefined;
  return end < first ? undefined : { from: first, to: end + SECONDS_PER_DAY };
}

function readDate(text: string): number | undefined {
  const at = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : NaN;
  // Date.parse accepts February 30 and reads it as a day of March.
  const isDate = !Number.isNaN(at) && new Date(at).toISOString().startsWith(text);
  return isDate ? at / 1000 : undefined;
}

/** With the line ends of any system. A file that was converted twice has two carriage returns in each. */
export const linesOf = (text: string): string[] => text.split(/\r{0,2}\n|\r/);

/** The dates of a text, one in a line, by their names. What follows a # is the name. @returns the first wrong line otherwise */
export function readDateLines(
  text: string,
): Map<string, ExcludedTimes> | { wrongLine: number; line: string } {
  const byName = new Map<string, Period[]>();
  for (const [i, line] of linesOf(text).entries()) {
    const mark = line.includes("#") ? line.indexOf("#") : line.length;
    const date = line.slice(0, mark).trim();
    if (date === "") continue;
    const period = readDates(date);
    if (period === undefined) return { wrongLine: i + 1, line };
    const name = line.slice(mark + 1).trim();
    const periods = byName.get(name) ?? [];
    periods.push(period);
    byName.set(name, periods);
  }
  return new Map(
    [...byName].map(([name, readings]) => [name, excludedTimes({ readings, instants: [] })]),
  );
}
