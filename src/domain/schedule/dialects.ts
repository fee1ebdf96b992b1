/**
 * Expressions of other systems, and what to write for them here. EventBridge has the minute first and the year last. Quartz has the
 * second first, and may have the year last. Both count Sunday as 1, and need `?` in one of the day fields. A crontab and Spring take 7
 * for Sunday.
 */
import {
  DAY_OF_WEEK,
  layoutOf,
  MANUAL,
  parseExpression,
  Refused,
  splitFields,
} from "./expression.ts";

/** How an expression differs from ours. */
export interface Dialect {
  cause: string;
  /** The same times in our syntax, which may still be invalid. */
  ours: string;
  /** What `ours` lacks. */
  years?: string;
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
    return { cause: "this is a rate of EventBridge", ours: every(seconds) };
  }
  const wrapped = /^cron\((.*)\)$/.exec(text)?.[1];
  if (wrapped !== undefined) return withYear("EventBridge", splitFields(wrapped));
  if (words.length > 5 && /, | ,/.test(text)) {
    const cause = "a blank beside a comma begins a new field";
    return { cause, ours: text.replaceAll(/ ?, ?/g, ",") };
  }
  if (!/^(\*|[12]\d{3}.*)$/.test(words.at(-1) ?? "")) return undefined;
  if (words.at(-4) !== "?" && words.at(-2) !== "?") return undefined;
  if (words.length === 6) return withYear("EventBridge", words);
  return words.length === 7 ? withYear("Quartz", words) : undefined;
}

function withYear(system: string, words: readonly string[]): Dialect {
  const years = words.at(-1) ?? "*";
  return {
    cause: `this is the format of ${system}, whose last field is the year`,
    ours: fromSundayAsOne(words.slice(0, -1)),
    ...(years !== "*" && { years }),
  };
}

/** The expression for fields that count Sunday as 1. There, `L` alone is the last day of the week. */
export function fromSundayAsOne(words: readonly string[]): string {
  const last = words.at(-1) ?? "";
  const fields = [...words.slice(0, -1), withNames(last === "L" ? "7" : last, 1)];
  return unwrapped(fields.map((field) => (field === "?" ? "*" : field))).join(" ");
}

/** @param sunday the number that stands for Sunday in `weekdays` */
export const withNames = (weekdays: string, sunday: number): string =>
  weekdays.replaceAll(
    /(?<![/#\d])\d+/g,
    (day) => DAY_OF_WEEK.names[Number(day) - sunday]?.toUpperCase() ?? `no-day-${day}`,
  );

/** Each range that goes round the end of its field, such as the hours 22-2, as two ranges. */
function unwrapped(words: readonly string[]): string[] {
  return words.map((word, i) => {
    const { min, max, names } = layoutOf(words, "auto")[i] ?? DAY_OF_WEEK;
    const valueOf = (text: string): number =>
      names.includes(text.toLowerCase()) ? names.indexOf(text.toLowerCase()) + min : Number(text);
    const range = (from: number, to: number): string =>
      [...new Set([from, to])].map((one) => names[one - min]?.toUpperCase() ?? one).join("-");
    const items = word.split(",").map((item) => {
      const [from = 0, to = 0] = /^(\w+)-(\w+)$/.exec(item)?.slice(1).map(valueOf) ?? [];
      return from > to && from <= max ? `${range(from, max)},${range(min, to)}` : item;
    });
    return items.join(",");
  });
}

export function every(seconds: number): string {
  if (seconds % 3_600 === 0) return `@every ${seconds / 3_600}h`;
  return seconds % 60 === 0 ? `@every ${seconds / 60}m` : `@every ${seconds}s`;
}

/** The cause, and the way out. */
export function dialectText({ cause, ours, years }: Dialect): string {
  const problem = problemOf(ours);
  if (problem !== undefined) return `${cause}. Without that, it is still wrong: ${problem}`;
  const limit = years === undefined ? "" : ". For its years, set notBefore and notAfter";
  return `${cause}. Write ${JSON.stringify(ours)}${limit}`;
}

/** @param refusal what the parser says of the expression */
export function withAdvice(expression: string, refusal: string): string {
  const words = splitFields(expression);
  // No other system has more, and each repair reads it again.
  if (words.length > 20 || expression.length > 512) return refusal;
  const dialect = dialectOf(expression);
  if (dialect !== undefined) return `${JSON.stringify(words.join(" "))}: ${dialectText(dialect)}`;
  if (problemOf(words.join(" ")) === undefined) return refusal;
  const [advice, ours] = repairsOf(words).find(([, text]) => problemOf(text) === undefined) ?? [];
  return ours === undefined ? refusal : `${refusal}. ${advice} ${JSON.stringify(ours)}`;
}

const ON_REQUEST = /^@(?:manual(?:ly)?|never|none|on[- ]?demand)$/;

/** What a person may have meant, the likeliest first. */
function repairsOf(words: readonly string[]): [advice: string, expression: string][] {
  const last = words.at(-1) ?? "";
  const sunday = last.replace(/\b0-7\b/, "0-6").replaceAll(/(?<![/#\d])7\b/g, "0");
  const descriptor = words.join(" ").toLowerCase().replace(/^@? ?/, "@");
  const repairs: [string, string][] = [
    ON_REQUEST.test(descriptor)
      ? ["To run only on a trigger, write", MANUAL]
      : ["Write", descriptor],
    [
      sunday === last ? "To go round the end, write" : "Write",
      unwrapped([...words.slice(0, -1), sunday]).join(" "),
    ],
    ["A blank begins a new field. Write", words.join(" ").replaceAll(/ ?([-/]) ?/g, "$1")],
  ];
  if (/^[./a-z]/.test(words[5] ?? "") && problemOf(words.slice(0, 6).join(" ")) !== undefined) {
    const isCommand = words.length > 6 || /[./]/.test(last);
    if (isCommand)
      repairs.unshift(["A command belongs into jobTemplate. Write", words.slice(0, 5).join(" ")]);
  }
  // Who turns this 7 into 0 moves the run by a day.
  if (words.at(-3) === "?" && /(?<![/#\d])7|^L$/.test(last)) {
    const advice = "In Quartz and EventBridge, 7 and L are Saturday. For their days, write";
    repairs.unshift([advice, fromSundayAsOne(words)]);
  }
  return repairs;
}

/** undefined: it is valid. */
export function problemOf(expression: string): string | undefined {
  try {
    // Any number is as good as the one that H stands for.
    parseExpression(expression.replaceAll(/\bH\b(\([^)]*\))?/g, "1"), "auto");
    return undefined;
  } catch (error) {
    if (error instanceof Refused) return error.message;
    throw error;
  }
}
