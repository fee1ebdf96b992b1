/**
 * What it costs to read a calendar: `make bench-calendars`. Ten times the input may take twelve times the CPU time and the
 * memory. An event with a time zone may take twice as long as an all-day event.
 *
 * Each measure has its own process, and is the best of several batches. So the results are ratios that other load hardly changes.
 */
import { execFileSync } from "node:child_process";
import type { CalendarFiles } from "../src/calendars/files.ts";
import { readCalendar } from "../src/calendars/read.ts";
import { ics, zoneLines } from "../tools/samples/calendars.ts";

const NOW = Date.UTC(2026, 11, 1);
const BATCHES = 6;
const BATCH_MS = 300;

const date = (n: number): string => new Date(NOW + n * 86_400_000).toISOString().slice(0, 10);
const times = <T>(count: number, make: (n: number) => T): T[] =>
  Array.from({ length: count }, (_, n) => make(n));
const stamp = (n: number): string => date(n).replaceAll("-", "");
const file = (events: string[][], zones?: string[]): CalendarFiles => ({
  "a.ics": ics(events, zones),
});
const daily = (start: string, zones?: string[]): CalendarFiles =>
  file([[start, "DURATION:PT1H", "RRULE:FREQ=DAILY"]], zones);

/** By their size. 10 is close to the limit of a file, or to the limit of times. */
const GROWING: Readonly<Record<string, (size: number) => CalendarFiles>> = {
  "dates with names": (size) => ({
    days: times(size * 15_000, (n) => `${date(2 * n)} # Holiday ${n}`).join("\n"),
  }),
  events: (size) =>
    file(
      times(size * 990, (n) => [
        `DTSTART;VALUE=DATE:${stamp(n % 3000)}`,
        `SUMMARY:Holiday ${n}`,
        `DESCRIPTION:${"Public holiday ".repeat(18)}`,
      ]),
    ),
  "yearly rules": (size) =>
    file(times(size * 80, (n) => [`DTSTART:${stamp(n)}`, "RRULE:FREQ=YEARLY"])),
  "one line of dates": (size) =>
    file([["DTSTART:20270101", `RDATE:${times(size * 990, stamp).join()}`]]),
  "one folded line": (size) =>
    file([["DTSTART:20270101", `DESCRIPTION:${`${"x".repeat(74)}\r\n `.repeat(size * 5_000)}`]]),
};

const ALL_DAY = "a daily all-day event";
const DAILY: Readonly<Record<string, () => CalendarFiles>> = {
  [ALL_DAY]: () => file([["DTSTART;VALUE=DATE:20240101", "RRULE:FREQ=DAILY"]]),
  "with TZID": () => daily("DTSTART;TZID=Europe/Berlin:20240101T100000"),
  "with a zone of Outlook": () => daily("DTSTART;TZID=W. Europe Standard Time:20240101T100000"),
  "with a zone of the file": () => daily("DTSTART;TZID=Home:20240101T100000", zoneLines("Home")),
};

interface Cost {
  /** CPU time of the thread. */
  ms: number;
  /** The file, and all that a read allocates. So it is more than the read needs at any moment. */
  megabytes: number;
}

function measure(files: CalendarFiles): Cost {
  const read = (): void => {
    const result = readCalendar(files, NOW);
    if (!result.ok) throw new Error(result.message);
  };
  // The kernel counts CPU time in steps of some milliseconds. So short reads are measured together.
  const batch = (): number => {
    const before = process.threadCpuUsage();
    for (let reads = 1; ; reads++) {
      read();
      const { user, system } = process.threadCpuUsage(before);
      if (user + system >= BATCH_MS * 1000) return (user + system) / 1000 / reads;
    }
  };
  const ms = Math.min(...times(BATCHES, batch));
  const bytes = Object.values(files).reduce((sum, text) => sum + text.length, 0);
  globalThis.gc?.();
  const heap = process.memoryUsage().heapUsed;
  read();
  return { ms, megabytes: (process.memoryUsage().heapUsed - heap + bytes) / 2 ** 20 };
}

/** The young generation is so large that no read is interrupted to collect it. */
const NO_COLLECTION = ["--expose-gc", "--min-semi-space-size=512", "--max-semi-space-size=512"];

function apart(name: string, size = 1, flags: readonly string[] = []): Cost {
  const argv = [...flags, import.meta.filename, name, String(size)];
  return JSON.parse(execFileSync(process.execPath, argv, { encoding: "utf8" })) as Cost;
}

function compare(what: string, small: number, large: number, limit: number): void {
  const ratio = large / small;
  if (ratio > limit) process.exitCode = 1;
  console.log(
    `${what.padEnd(36)}${[small, large, ratio].map((n) => n.toFixed(1).padStart(9)).join("")}  at most ${limit}`,
  );
}

const [asked, size] = process.argv.slice(2);
if (asked === undefined) {
  for (const name of Object.keys(GROWING)) {
    const [small, large] = [apart(name), apart(name, 10)];
    compare(`${name}, ms`, small.ms, large.ms, 12);
    const megabytes = (size: number): number => apart(name, size, NO_COLLECTION).megabytes;
    compare(`${name}, MB`, megabytes(1), megabytes(10), 12);
  }
  const allDay = apart(ALL_DAY);
  for (const name of Object.keys(DAILY).slice(1))
    compare(`all-day and ${name}, ms`, allDay.ms, apart(name).ms, 2);
} else {
  console.log(JSON.stringify(measure((GROWING[asked] ?? DAILY[asked])?.(Number(size)) ?? {})));
}
