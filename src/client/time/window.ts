/** The beginning and the end of a pause, as people type them. */
import { quote } from "../../base/text.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { localTime } from "../../domain/schedule/at-advice.ts";
import { endOfTyped, looksLikeTime, readTypedTime, type ZonedNow } from "./read.ts";
import { isTimeOfDay } from "./time-of-day.ts";

export interface PauseWindow {
  /** ms; absent: at once. */
  from?: number;
  /** ms; Infinity: until a person resumes. */
  until: number;
}

export interface WindowTexts {
  from?: string | undefined;
  until?: string | undefined;
}

const DAY_MS = 86_400_000;
const UNIT_MS: Readonly<Record<string, number>> = { m: 60_000, h: 3_600_000, d: DAY_MS };

/** The first such time of day after `after`. */
function nextTimeOfDay(field: string, text: string, clock: ZonedNow, after: number): number {
  const [hour = 0, ...rest] = text.split(":").map(Number);
  if (hour > 23 || Math.max(...rest) > 59)
    throw new Refusal(`${field}: ${quote(text)} is no time of day. Write it like 02:30`);
  const time = [hour, ...rest].map((part) => String(part).padStart(2, "0")).join(":");
  const local = localTime(after, clock.timeZone ?? "UTC");
  const isOver = time.padEnd(8, ":00") <= local.slice(11, 19);
  const day = new Date(Date.parse(local.slice(0, 10)) + (isOver ? DAY_MS : 0));
  return readTypedTime(field, `${day.toISOString().slice(0, 10)}T${time}`, clock).from;
}

/** @param after a duration and a time of day count from here */
function readEnd(
  field: string,
  text: string,
  clock: ZonedNow,
  { after, isBeginning }: { after: number; isBeginning: boolean },
): number {
  const [, count, unit = ""] = /^(\d{1,4})([mhd])$/.exec(text) ?? [];
  if (count !== undefined) return after + Number(count) * (UNIT_MS[unit] ?? 0);
  if (isTimeOfDay(text)) return nextTimeOfDay(field, text, clock, after);
  if (!looksLikeTime(text))
    throw new Refusal(
      `${field}: ${quote(text)} is not a time such as 06:00 or 2027-01-04T06:00, nor one number with m, h or d, such as 90m`,
    );
  const span = readTypedTime(field, text, clock);
  return isBeginning ? span.from : endOfTyped(span);
}

const FLAGS = { from: "--from", until: "--until" };

/** A window that has begun holds at once: at 01:10, `01:00` to `02:30` does not mean tomorrow. @throws Refusal */
export function readWindow(texts: WindowTexts, clock: ZonedNow, fields = FLAGS): PauseWindow {
  const { now } = clock;
  const endAfter = (after: number): number =>
    texts.until === undefined
      ? Infinity
      : readEnd(fields.until, texts.until, clock, { after, isBeginning: false });
  const from =
    texts.from === undefined
      ? now
      : readEnd(fields.from, texts.from, clock, { after: now, isBeginning: true });
  const isDaily = isTimeOfDay(texts.from ?? "") && texts.until !== undefined;
  const endOfLast = isDaily ? endAfter(from - DAY_MS) : 0;
  if (endOfLast > now && endOfLast <= from) return { until: endOfLast };
  const until = endAfter(from);
  if (until <= now) throw new Refusal(`${fields.until}: ${quote(texts.until)} has passed`);
  if (until <= from)
    throw new Refusal(`${fields.until}: ${quote(texts.until)} is not after ${quote(texts.from)}`);
  return from > now ? { from, until } : { until };
}

/**
 * A database is upgraded at one moment, so `--from 01:00` must not mean another one for a job in Tokyo.
 * @throws Refusal
 */
export function refuseSeveralWindows(
  texts: WindowTexts,
  clocks: readonly ZonedNow[],
  fields = FLAGS,
): void {
  if (texts.from === undefined && !isTimeOfDay(texts.until ?? "")) return;
  const zones = [...new Map(clocks.map((clock) => [clock.timeZone, clock])).values()];
  const windows = zones.map((clock) => JSON.stringify(readWindow(texts, clock, fields)));
  if (new Set(windows).size < 2) return;
  throw new Refusal(
    `these jobs are in several time zones (${zones.map(({ timeZone }) => timeZone).join(", ")}). Write the times with a day and an offset, such as 2027-01-04T01:00+01:00`,
  );
}
