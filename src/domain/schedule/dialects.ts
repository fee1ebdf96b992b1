/**
 * Expressions of other systems, and what to write for them here. EventBridge has the minute first and the year last. Quartz has the
 * second first, and may have the year last. Both count Sunday as 1, and need `?` in one of the day fields.
 */
import { DAY_OF_WEEK, parseExpression, Refused, splitFields } from "./expression.ts";

/** How an expression differs from ours. */
export interface Dialect {
  /** Begins a sentence about it. */
  cause: string;
  /** The same times in our syntax; undefined: there is no such expression. */
  ours: string | undefined;
}

const RATE = /^rate\((\d+) (minute|hour|day)s?\)$/;
const SECONDS = { minute: 60, hour: 3_600, day: 86_400 } as const;

/** undefined: nothing in it points to another system, or to a blank in a list. */
export function dialectOf(expression: string): Dialect | undefined {
  const words = splitFields(expression);
  const text = words.join(" ");
  const [, count, unit] = RATE.exec(text) ?? [];
  if (unit !== undefined) {
    const seconds = Number(count) * SECONDS[unit as keyof typeof SECONDS];
    return { cause: "this is a rate of EventBridge", ours: ifValid(every(seconds)) };
  }
  const wrapped = /^cron\((.*)\)$/.exec(text)?.[1];
  if (wrapped !== undefined) return eventBridge(splitFields(wrapped));
  if (words.length > 5 && /, | ,/.test(text)) {
    const cause = "a blank beside a comma begins a new field";
    return { cause, ours: ifValid(text.replaceAll(/ ?, ?/g, ",")) };
  }
  const hasYear = /^(\*|[12]\d{3}.*)$/.test(words.at(-1) ?? "");
  if (words.length === 6 && hasYear && (words[2] === "?" || words[4] === "?")) {
    return eventBridge(words);
  }
  if (words.length !== 7 || !hasYear || (words[3] !== "?" && words[5] !== "?")) return undefined;
  const cause = "this is the format of Quartz, whose last field is the year";
  return { cause, ours: withoutYear(words) };
}

const eventBridge = (words: readonly string[]): Dialect => ({
  cause: "this is the format of EventBridge, whose last field is the year",
  ours: words.length === 6 ? withoutYear(words) : undefined,
});

const withoutYear = (words: readonly string[]): string | undefined =>
  words.at(-1) === "*" ? fromSundayAsOne(words.slice(0, -1)) : undefined;

/** The expression for fields that count Sunday as 1. */
export function fromSundayAsOne(words: readonly string[]): string | undefined {
  const fields = words.with(-1, withNames(words.at(-1) ?? "", 1));
  return ifValid(fields.map((field) => (field === "?" ? "*" : field)).join(" "));
}

/** @param sunday the number that stands for Sunday in `weekdays` */
export const withNames = (weekdays: string, sunday: number): string =>
  weekdays.replaceAll(
    /(?<![/#\d])\d+/g,
    (day) => DAY_OF_WEEK.names[Number(day) - sunday]?.toUpperCase() ?? "?!",
  );

export function every(seconds: number): string {
  if (seconds % 3_600 === 0) return `@every ${seconds / 3_600}h`;
  return seconds % 60 === 0 ? `@every ${seconds / 60}m` : `@every ${seconds}s`;
}

/** The cause, and the way out. */
export function dialectText({ cause, ours }: Dialect): string {
  return ours === undefined
    ? `${cause}. Write minute, hour, day of month, month and day of week. For years, use notBefore and notAfter`
    : `${cause}. Write ${JSON.stringify(ours)}`;
}

/** What to add to the refusal of an expression; empty if nothing is known. */
export function adviceFor(expression: string): string {
  const dialect = dialectOf(expression);
  if (dialect !== undefined) return `: ${dialectText(dialect)}`;
  const words = splitFields(expression);
  // Who turns this 7 into 0 moves the run by a day.
  const isSaturday = words.at(-3) === "?" && /(?<![/#\d])7/.test(words.at(-1) ?? "");
  const ours = isSaturday ? fromSundayAsOne(words) : undefined;
  return ours === undefined
    ? ""
    : `. In Quartz and EventBridge, 7 is Saturday. For their days, write "${ours}"`;
}

function ifValid(expression: string): string | undefined {
  try {
    // Any number is as good as the one that H stands for.
    parseExpression(expression.replaceAll(/\bH\b(\([^)]*\))?/g, "1"), "auto");
    return expression;
  } catch (error) {
    if (error instanceof Refused) return undefined;
    throw error;
  }
}
