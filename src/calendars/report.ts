/** What `lint` and `next` say of a calendar. They have its files, so they may quote them. */
import type { EventChoice } from "../api/types.ts";
import { RUNS_OUT_MS, runsOutText } from "../domain/status/calendar-health.ts";
import {
  choose,
  doubtedUntil,
  DOUBTS,
  formatInstant,
  matcherOf,
  REPAIRS,
  SECONDS_PER_DAY,
  type CalendarEvent,
  type Doubt,
  type Period,
} from "../domain/schedule/index.ts";

const MAX_QUOTED = 80;
const MAX_EXAMPLES = 3;
const MAX_DAYS = 40;
const YEAR_SECONDS = 365 * SECONDS_PER_DAY;

/** On one line. The command line escapes what a terminal would obey. */
function quoted(text: string): string {
  const short = text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED).toWellFormed()}…` : text;
  return JSON.stringify(short);
}

export const refusalText = ({ message, line }: { message: string; line?: string }): string =>
  line === undefined ? message : `${message}. The line is ${quoted(line)}`;

/**
 * Each is the end of a sentence that begins with the calendar.
 *
 * @param now in ms
 * @param wayOut says how to leave out the events that these texts, each in quotes, match
 */
export function warningsOf(
  all: readonly CalendarEvent[],
  choice: EventChoice,
  now: number,
  wayOut: (texts: readonly string[]) => string,
): string[] {
  const { events, doubts } = choose(all, choice);
  const unmatched = [...(choice.only ?? []), ...(choice.except ?? [])]
    .filter((text) => !all.some(matcherOf(text)))
    .map(
      (text) =>
        `has no event that ${quoted(text)} matches. Write a whole name or category, or use * for a part of it`,
    );
  const doubtText = (kind: Doubt): string => {
    const found = events.filter((event) => event.doubt?.kind === kind && doubtedUntil(event) > now);
    const examples = firstOnes(found.map(({ name }) => name));
    const texts = firstOnes(found.map(({ doubt }) => doubt?.text ?? ""));
    const such = examples.length === 0 ? "" : `, such as ${examples.join(", ")}`;
    const advice = REPAIRS[kind] ?? `No run starts during them. ${wayOut(texts)}`;
    const line = found[0]?.doubt?.line;
    const where = line === undefined ? "" : `. The first is in line ${line}`;
    return `has events that ${DOUBTS[kind]}${such}${where}. ${advice}`;
  };
  return [
    ...unmatched,
    ...[...doubts].flatMap(([kind, until]) => (until > now ? doubtText(kind) : [])),
  ];
}

const firstOnes = (texts: readonly string[]): string[] =>
  [...new Set(texts)]
    .filter((text) => text !== "")
    .slice(0, MAX_EXAMPLES)
    .map(quoted);

/** The end of the same sentence; undefined while the calendar has days after `until`, or for 30 days. Times are in ms. */
export function runsOut(endsAt: number, now: number, until = Infinity): string | undefined {
  return endsAt - RUNS_OUT_MS > now || endsAt > until ? undefined : runsOutText(endsAt);
}

/** What the events exclude in the year from `now`, in ms: a heading, and then one line for each time. */
export function daysOf(events: readonly CalendarEvent[], now: number): string[] {
  const [from, to] = [now / 1000, now / 1000 + YEAR_SECONDS];
  const found = events
    .flatMap(({ name, times: { readings, instants } }) => [
      ...readings.map((period) => ({ period, name, isReading: true })),
      ...instants.map((period) => ({ period, name, isReading: false })),
    ])
    .filter(({ period }) => period.to > from && period.from < to)
    .toSorted((a, b) => a.period.from - b.period.from);
  const days = new Set<number>();
  let done = Math.floor(from / SECONDS_PER_DAY);
  for (const { period } of found) {
    const end = Math.min(period.to, to) / SECONDS_PER_DAY;
    for (done = Math.max(done, Math.floor(period.from / SECONDS_PER_DAY)); done < end; done++)
      days.add(done);
  }
  const lines = found
    .slice(0, MAX_DAYS)
    .map(
      ({ period, name, isReading }) =>
        `${periodText(period, isReading)}${name === "" ? "" : ` ${quoted(name)}`}`,
    );
  const more = found.length > MAX_DAYS ? [`and ${found.length - MAX_DAYS} more`] : [];
  return [
    `excludes times on ${days.size} ${days.size === 1 ? "day" : "days"} of the next year`,
    ...lines,
    ...more,
  ];
}

/** Whole days as spec.excludes has them, with both ends. */
export function periodText({ from, to }: Period, isReading: boolean): string {
  const shown = (at: number, length: number): string => formatInstant(at * 1000).slice(0, length);
  if (!isReading) return `${shown(from, 20)}/${shown(to, 20)}`;
  if (from % SECONDS_PER_DAY !== 0 || to % SECONDS_PER_DAY !== 0)
    return `${shown(from, 19)}/${shown(to, 19)}`;
  return [...new Set([shown(from, 10), shown(to - 1, 10)])].join("/");
}
