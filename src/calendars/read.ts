/** Calendars: dates and iCalendar files under a name, as an administrator keeps them in a ConfigMap. */
import type { CalendarEvent, CalendarResult } from "../domain/schedule/index.ts";
import { messageOf } from "../base/text.ts";
import { isIcs, type CalendarFiles, type Decoded } from "./files.ts";
import { readIcs } from "./ics.ts";
import { datesIn, readFiles, type Refusal } from "./plain.ts";

/** @param now in ms */
export const readCalendar = (files: CalendarFiles, now: number): CalendarResult =>
  readFiles(files, (name, file) => (isIcs(name) ? eventsIn(name, file, now) : datesIn(name, file)));

function eventsIn(name: string, file: Decoded, now: number): CalendarEvent[] | Refusal {
  try {
    return readIcs(file, now);
  } catch (error) {
    const message = `${name} is not a valid iCalendar file: ${messageOf(error)}`;
    const line = error instanceof Error ? error.cause : undefined;
    return { ok: false, message, ...(typeof line === "string" && { line }) };
  }
}
