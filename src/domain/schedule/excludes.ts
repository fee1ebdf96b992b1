/** `spec.excludes`: the times at which a LockedCronJob has no runs. */
import type { ExcludeSpec } from "../../api/types.ts";
import { DATE_FORMS, readDates } from "./dates.ts";
import { choose, whyNoneIsChosen, type CalendarEvent, type Chosen } from "./events.ts";
import { allTimes, excludedTimes, type ExcludedTimes, type Period } from "./excluded.ts";
import { parseInstant } from "./rfc3339.ts";

/** A calendar that an administrator has written, or why it cannot be used. */
export type CalendarResult =
  /** `events` is absent from what stands in for a calendar that is not known. */
  | { ok: true; times: ExcludedTimes; events?: readonly CalendarEvent[] }
  /** `line` is the text of the wrong line. Only administrators may see it. `isUnread`: the calendar exists. */
  | { ok: false; message: string; line?: string; isUnread?: true };

/** What one entry of `spec.excludes` takes from its calendar. */
export interface CalendarUse extends Chosen {
  readonly name: string;
}

/** Finds a calendar by its name. */
export type CalendarOf = (name: string) => CalendarResult;

interface Refusal {
  ok: false;
  reason: "UnparseableSchedule" | "CalendarUnavailable";
  message: string;
  isUnread?: true;
}

type ExcludeResult =
  | { ok: true; times: ExcludedTimes; use?: CalendarUse }
  /** `path` leads to the wrong field of the entry. */
  | (Refusal & { path: readonly (string | number)[] });

/** All of `spec.excludes`. A message begins with the field. */
export function readExcludes(
  excludes: readonly ExcludeSpec[],
  calendarOf?: CalendarOf,
): { ok: true; times: ExcludedTimes[]; uses: CalendarUse[] } | Refusal {
  const own: ExcludedTimes[] = [];
  // Many schedules share a calendar. So it is not copied into each.
  const calendars: ExcludedTimes[] = [];
  const uses: CalendarUse[] = [];
  for (const [i, exclude] of excludes.entries()) {
    const read = readExclude(exclude, calendarOf);
    if (!read.ok) {
      const steps = read.path.map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`));
      const message = `excludes[${i}]${steps.join("")}: ${read.message}`;
      return { ok: false, reason: read.reason, message, ...(read.isUnread && { isUnread: true }) };
    }
    (exclude.calendar === undefined ? own : calendars).push(read.times);
    if (read.use !== undefined) uses.push(read.use);
  }
  return { ok: true, times: own.length === 0 ? calendars : [allTimes(own), ...calendars], uses };
}

const TIME_FORM = "a time such as 2026-12-24T18:00:00Z";

const nothing = excludedTimes({ readings: [], instants: [] });

/** @param calendarOf by default, calendars exclude nothing: the command line cannot read them */
export function readExclude(
  exclude: ExcludeSpec,
  calendarOf: CalendarOf = () => ({ ok: true, times: nothing }),
): ExcludeResult {
  const { dates, from, to, calendar } = exclude;
  const kinds = [dates, from, calendar].filter((kind) => kind !== undefined);
  if (kinds.length !== 1 || (from === undefined) !== (to === undefined)) {
    return refused([], "needs exactly one of dates, calendar, and from with to");
  }
  if (calendar !== undefined) return readChoice(calendar, calendarOf(calendar), exclude);
  if (exclude.only !== undefined || exclude.except !== undefined) {
    return refused([], "only and except need calendar");
  }
  return dates === undefined ? readWindow(from ?? "", to ?? "") : readAllDates(dates);
}

function readChoice(name: string, found: CalendarResult, choice: ExcludeSpec): ExcludeResult {
  const reason = "CalendarUnavailable";
  if (!found.ok) {
    const { message, isUnread } = found;
    return { ok: false, reason, path: ["calendar"], message, ...(isUnread && { isUnread }) };
  }
  if (found.events === undefined) return found;
  const message = whyNoneIsChosen(found.events, choice, `calendar ${name}, so no run starts`);
  if (message !== undefined) return { ok: false, reason, path: ["only"], message };
  const chosen = choose(found.events, choice);
  return { ok: true, times: chosen.times, use: { ...chosen, name } };
}

function readWindow(from: string, to: string): ExcludeResult {
  const begin = parseInstant(from);
  const end = parseInstant(to);
  if (begin === null) return refused(["from"], `${JSON.stringify(from)} is not ${TIME_FORM}`);
  if (end === null) return refused(["to"], `${JSON.stringify(to)} is not ${TIME_FORM}`);
  if (end <= begin) return refused(["to"], "must be later than from");
  const instants = [{ from: Math.ceil(begin / 1000), to: Math.ceil(end / 1000) }];
  return { ok: true, times: excludedTimes({ readings: [], instants }) };
}

function readAllDates(dates: readonly string[]): ExcludeResult {
  const readings: Period[] = [];
  for (const [i, text] of dates.entries()) {
    const period = readDates(text);
    if (period === undefined) {
      const isReversed = readDates(text.split("/").toReversed().join("/")) !== undefined;
      const why = isReversed ? "has its last day before the first" : `is not ${DATE_FORMS}`;
      return refused(["dates", i], `${JSON.stringify(text)} ${why}`);
    }
    readings.push(period);
  }
  return { ok: true, times: excludedTimes({ readings, instants: [] }) };
}

function refused(path: readonly (string | number)[], message: string): ExcludeResult {
  return { ok: false, reason: "UnparseableSchedule", path, message };
}
