/** What can be read of a calendar without the libraries for iCalendar, which only the thread loads. */
import {
  choose,
  DATE_FORMS,
  readDateLines,
  type CalendarEvent,
  type CalendarResult,
} from "../domain/schedule/index.ts";
import { describe } from "./doubts.ts";
import {
  bytesIn,
  decode,
  isIcs,
  MAX_FILE_BYTES,
  type CalendarFiles,
  type Decoded,
} from "./files.ts";

export type Refusal = Extract<CalendarResult, { ok: false }>;

const isTooLarge = (file: string | Uint8Array): boolean => bytesIn(file) > MAX_FILE_BYTES;

/** Plain dates are read in no time, and a file that is too large is not read. */
export const needsThread = (files: CalendarFiles): boolean =>
  Object.keys(files).some(isIcs) && !Object.values(files).some(isTooLarge);

/** For files that need no thread. */
export const readPlain = (files: CalendarFiles): CalendarResult => readFiles(files, datesIn);

/** Messages name the file and the line, and quote nothing. Each user of the calendar can read them. */
export function readFiles(
  files: CalendarFiles,
  eventsIn: (name: string, file: Decoded) => CalendarEvent[] | Refusal,
): CalendarResult {
  const [large] = Object.entries(files).find(([, file]) => isTooLarge(file)) ?? [];
  if (large !== undefined) {
    const message = `${large} is larger than ${MAX_FILE_BYTES / 2 ** 20} MiB, the limit of a calendar file. Export fewer years, or only the holidays`;
    return { ok: false, message };
  }
  const lists: CalendarEvent[][] = [];
  for (const [name, file] of Object.entries(files)) {
    const read = eventsIn(name, decode(file));
    if (!Array.isArray(read)) return read;
    lists.push(read);
  }
  const events = lists.flat();
  return { ok: true, times: choose(events, {}).times, events };
}

/** A folded text of YAML has all lines in one. A single date may be a part of the name. */
const JOINED = /\d{4}-\d\d-\d\d (?:#|\d{4}-\d\d-\d\d)/;

/** Empty for a line that is only a mistyped date. */
function conversionHint(name: string, line: string): string {
  const [text = ""] = line.split("#");
  const formats = {
    JSON: /^\s*[[{]/.test(text),
    CSV: /\.[ct]sv$/i.test(name) || /\S[,;\t|]\S/.test(text),
    "a list in another format": /\p{L}{3}|\d[./]\d\d?[./]\d/u.test(text),
  };
  const [format] = Object.entries(formats).find(([, fits]) => fits) ?? [];
  return format === undefined
    ? ""
    : `. The file looks like ${format}, which lockedcron calendar converts`;
}

export function datesIn(name: string, { text, isGuessed }: Decoded): CalendarEvent[] | Refusal {
  const read = readDateLines(text);
  if ("wrongLine" in read) {
    const hint = /^BEGIN:VCALENDAR/i.test(read.line)
      ? ". The name of an iCalendar file must end with .ics"
      : conversionHint(name, read.line);
    const message = `line ${read.wrongLine} of ${name} is not ${DATE_FORMS}${hint}`;
    return { ok: false, message, line: read.line };
  }
  return [...read].map(([comment, times]) => ({
    ...describe({ name: comment, kinds: [], description: "" }, isGuessed),
    ...(JOINED.test(comment) && { doubt: { kind: "joined" as const, until: Infinity } }),
    times,
  }));
}
