/** An iCalendar file with these events, and with what `zones` says. */
export function ics(events: readonly (readonly string[])[], zones: readonly string[] = []): string {
  const inside = events.flatMap((lines, i) => ["BEGIN:VEVENT", `UID:${i}`, ...lines, "END:VEVENT"]);
  return ["BEGIN:VCALENDAR", "VERSION:2.0", ...zones, ...inside, "END:VCALENDAR", ""].join("\r\n");
}

const upTo = (n: number): string => Array.from({ length: n }, (_, i) => i + 1).join();
const rule = `FREQ=YEARLY;BYMONTH=${upTo(12)};BYMONTHDAY=${upTo(31)};BYHOUR=${upTo(23)};BYMINUTE=${upTo(59)}`;

/** It would take minutes to read. */
export const ENDLESS_ICS = ics([["DTSTART:20270101T000000Z", "DURATION:PT1S", `RRULE:${rule}`]]);
