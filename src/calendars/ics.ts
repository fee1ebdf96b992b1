/** iCalendar files (RFC 5545), by node-ical. It can take minutes for a hostile one, so apart.ts reads them in another thread. */
import { expandRecurringEvent, sync, type EventInstance } from "node-ical";
import { excludedTimes, type ExcludedTimes, type Period } from "../domain/schedule/index.ts";

const YEAR = 366 * 86_400_000;
/** Events count for so long. The operator reads a calendar again after a week. */
const YEARS_BACK = 2;
const YEARS_AHEAD = 10;
const MAX_TIMES = 10_000;

/**
 * An all-day event excludes its days. Any other event excludes its time.
 *
 * @param now in ms
 * @throws Error for a text that cannot be read. Its message quotes nothing
 */
export function readIcs(text: string, now: number): ExcludedTimes {
  refuseIgnored(text);
  const parts = Object.values(strictly(() => sync.parseICS(text)));
  const events = parts.flatMap((part) => {
    if (typeof part !== "object" || !("type" in part) || part.type !== "VEVENT") return [];
    // Without the series that they belong to, node-ical lists only the first of such events.
    const dates = new Set(Object.values(part.recurrences ?? {})) as Set<typeof part>;
    return part.recurrenceid === undefined ? [part] : [...dates];
  });
  if (events.length === 0) throw new Error("it has no events");
  const range = { from: new Date(now - YEARS_BACK * YEAR), to: new Date(now + YEARS_AHEAD * YEAR) };
  const found = { readings: new Array<Period>(), instants: new Array<Period>() };
  for (const event of events) {
    // The types promise a start. The file may have none.
    if (Number.isNaN(Number(event.start ?? NaN))) throw new Error("an event has no valid DTSTART");
    if ("rdate" in event) throw new Error("RDATE is not supported: write an event for each date");
    const options = { ...range, expandOngoing: true };
    for (const one of strictly(() => expandRecurringEvent(event, options))) {
      if (one.event.status !== "CANCELLED") add(found, one);
    }
    if (found.readings.length + found.instants.length > MAX_TIMES) {
      throw new Error(`it has more than ${MAX_TIMES} times`);
    }
  }
  return excludedTimes(found);
}

/** node-ical keeps only the last of several calendars, and of several entries with the same UID. It does not know RANGE. */
function refuseIgnored(text: string): void {
  const lines = text.replaceAll(/\r?\n[ \t]/g, "");
  const [begins, ends] = [/^BEGIN:VCALENDAR/gim, /^END:VCALENDAR/gim].map(
    (line) => lines.match(line)?.length,
  );
  if (begins !== 1 || ends !== 1) {
    throw new Error(
      "it must have BEGIN:VCALENDAR and END:VCALENDAR once. Write each calendar under its own key",
    );
  }
  const uids = new Set<string>();
  for (const entry of lines.split(/^BEGIN:V(?!ALARM)/im)) {
    if (/^RECURRENCE-ID[^:]*;RANGE=/im.test(entry)) {
      throw new Error(
        "RANGE is not supported: end the series, and write a new one for the later dates",
      );
    }
    const uid = /^UID(?:;[^:\r\n]*)?:(.*)/im.exec(entry)?.[1]?.trim();
    if (uid === undefined || /^RECURRENCE-ID[;:]/im.test(entry)) continue;
    if (uids.has(uid)) throw new Error("two entries have the same UID: give each a different one");
    uids.add(uid);
  }
}

/** node-ical goes on without what it does not understand, and complains. A run on a holiday would be worse. */
function strictly<T>(read: () => T): T {
  const { warn } = console;
  let isWrong = false;
  console.warn = (complaint: unknown) => {
    isWrong ||= !String(complaint).includes("Ignoring older");
  };
  try {
    const result = read();
    if (!isWrong) return result;
  } catch {
    // Its message can quote the file.
  } finally {
    console.warn = warn;
  }
  throw new Error("an event has a wrong line: check the dates, DURATION, RRULE, EXDATE and TZID");
}

/** A clock change can turn a short event round, so that it ends before it begins. In seconds. */
const MAX_TURN = 2 * 3600;

function add(found: { readings: Period[]; instants: Period[] }, event: EventInstance): void {
  const { start, end, isFullDay } = event;
  const timeZone = start.tz;
  if (timeZone !== undefined && !isTimeZone(timeZone)) {
    throw new Error("an event has an unknown time zone");
  }
  // Without a time zone it is a time on any clock, and node-ical reads it on the clock of this process.
  const isReading = isFullDay || timeZone === undefined;
  const [from, to] = [start, end].map(
    (date) => (isReading ? readingOf(date) : date.getTime()) / 1000,
  ) as [number, number];
  if (from - to > MAX_TURN) throw new Error("an event ends before it begins: correct its DTEND");
  // By RFC 5545, an event without an end takes no time. Reminders are like that.
  if (to > from) (isReading ? found.readings : found.instants).push({ from, to });
}

/** What the clock of this process shows, as if it were UTC. */
const readingOf = (date: Date): number => date.getTime() - date.getTimezoneOffset() * 60_000;

function isTimeZone(name: string): boolean {
  try {
    return new Intl.DateTimeFormat("en", { timeZone: name }).resolvedOptions().timeZone !== "";
  } catch {
    return false;
  }
}
