/** Calendars: dates and iCalendar files under a name, as an administrator keeps them in a ConfigMap. */
import {
  allTimes,
  DATE_FORMS,
  readDateLines,
  type CalendarResult,
  type ExcludedTimes,
} from "../domain/schedule/index.ts";
import { messageOf } from "../domain/text.ts";
import { readIcs } from "./ics.ts";

/** `data` of a ConfigMap. */
export type CalendarFiles = Readonly<Record<string, string>>;

export const isIcs = (name: string): boolean => name.toLowerCase().endsWith(".ics");

/** Plain dates are read in no time. */
export const needsThread = (files: CalendarFiles): boolean => Object.keys(files).some(isIcs);

/**
 * Messages name the file and the line, and quote nothing. Each user of the calendar can read them.
 *
 * @param now in ms
 */
export function readCalendar(files: CalendarFiles, now: number): CalendarResult {
  const times: ExcludedTimes[] = [];
  for (const [name, text] of Object.entries(files)) {
    if (isIcs(name)) {
      try {
        times.push(readIcs(text, now));
      } catch (error) {
        return { ok: false, message: `${name} is not a valid iCalendar file: ${messageOf(error)}` };
      }
      continue;
    }
    const read = readDateLines(text);
    if ("wrongLine" in read) {
      return { ok: false, message: `line ${read.wrongLine} of ${name} is not ${DATE_FORMS}` };
    }
    times.push(read);
  }
  return { ok: true, times: allTimes(times) };
}
