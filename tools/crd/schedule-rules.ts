/**
 * The syntax of `spec.schedule` as CEL rules. Each is a regular expression that is made from the bounds of a field. Together they
 * accept what `ParseStandard` of github.com/robfig/cron v3.0.1 accepts, which the API server uses for CronJobs, with its quirks:
 * a plus sign and leading zeros before a number, empty list items (`1,,2`), `?` for `*`, and any text between `*-` and the next
 * `/`, `,` or blank. They also accept `H`, `L`, `fri#3`, and a sixth field in front for seconds.
 *
 * There is one rule per field, so that the message can name the field. A schedule of five fields is checked with
 * SECONDS_LEFT_OUT in front. A regular expression cannot see that a sum of durations overflows. The operator reports that in the
 * condition ScheduleValid.
 */
import { either, numberBetween, numberUpTo } from "./numbers.ts";
import type { ValidationRule } from "./openapi.ts";

interface Field {
  name: string;
  min: number;
  max: number;
  names?: string[];
  /** What only this field takes besides: in a message, and as a pattern that may follow one value. */
  also?: { text: string; alone?: string; afterValue?: string };
}

const MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const DAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

const FIELDS: Field[] = [
  { name: "second", min: 0, max: 59 },
  { name: "minute", min: 0, max: 59 },
  { name: "hour", min: 0, max: 23 },
  {
    name: "day of month",
    min: 1,
    max: 31,
    also: { text: "L for the last day. In place of W, set businessDays", alone: "L" },
  },
  { name: "month", min: 1, max: 12, names: MONTHS },
  {
    name: "day of week",
    min: 0,
    max: 6,
    names: DAYS,
    also: { text: "fri#3 for the third Friday", afterValue: "#[1-5]" },
  },
];

/** In place of the seconds in a schedule without them. No schedule may contain these letters. */
const SECONDS_LEFT_OUT = "TZ";

const MACROS = ["yearly", "annually", "monthly", "weekly", "daily", "midnight", "hourly"];

/** What Go's strings.Fields splits on: Unicode White_Space. Neither RE2's nor JavaScript's `\s` is that set. */
const BLANK = "\\t-\\r\u0085\\p{Z}";
const BLANKS = `[${BLANK}]+`;
const NO_BLANK = `[^${BLANK}]`;
const WORD = `${NO_BLANK}+`;
/** Another rule refuses more than six. */
const SIX_WORDS = `^[${BLANK}]*(?:${WORD}${BLANKS}){5}${NO_BLANK}`;
const ANYTHING = "[\\s\\S]*";

/** Go's strconv.Atoi takes a plus sign and leading zeros. A minus sign would be a range, or is refused. */
const NUMBER_LEAD = "\\+?0*";
const MAX_INT64 = "9223372036854775807";
/** Numbers of 19 digits can be too large. One rule checks that for all fields. */
const STEP = `/${NUMBER_LEAD}[1-9][0-9]{0,18}`;
const LONG_STEP = `/${NUMBER_LEAD}[1-9][0-9]{18}`;
const NO_STEP_TOO_LARGE = `^(?:[^/]|/${NUMBER_LEAD}${numberUpTo(MAX_INT64)}(?:[^0-9]|$))*$`;

/** How many digits fit into a Go time.Duration, by unit. */
const DURATION_DIGITS = { h: 7, m: 9, s: 10, ms: 13, us: 16, "\u00b5s": 16, "\u03bcs": 16, ns: 19 };

/** One rule refuses `TZ=…`, with the text of the API server. The other rules accept it, so that there is one message. */
const TZ_PREFIX = "(?:CRON_)?TZ=";

/** The schedule needs a maxLength. Without it, the API server estimates that the rules cost too much. */
export function scheduleRules(): ValidationRule[] {
  const six = `self.matches(${celString(SIX_WORDS)})`;
  const matches = (pattern: string): string =>
    `(${six} ? self : '${SECONDS_LEFT_OUT} ' + self).matches(${celString(pattern)})`;
  return [
    {
      rule: "!self.contains('TZ')",
      message: "cannot use TZ or CRON_TZ in schedule, use timeZone field instead",
    },
    {
      rule: `self.matches(${celString(shapePattern())})`,
      message:
        "expected exactly 5 fields (minute, hour, day of month, month, day of week), 6 with the second first, one of " +
        `${MACROS.map((macro) => `@${macro}`).join(", ")}, @every and a duration such as 1h30m, @at and a time such as 2027-01-04 06:00 or 2027-01-04T06:00:00Z, or @manual`,
    },
    ...FIELDS.map((field, i) => ({ rule: matches(fieldPattern(i)), message: fieldMessage(field) })),
    ...FIELDS.map((field, i) => ({
      // Most schedules have no range: the cheap test first.
      rule: `!self.contains('-') || !${matches(descendingPattern(i))}`,
      message: `${field.name}: beginning of range beyond end of range`,
    })),
    stepRule(),
  ];
}

/** For one of several schedules. To save space, the message does not name the field; the condition ScheduleValid does. */
export function scheduleItemRules(): ValidationRule[] {
  // Never empty, because two blanks are not a field.
  const fields = FIELDS.map((field) => `(?:,*${itemOf(field)}(?:,+${itemOf(field)})*,*|,+)`);
  const [seconds = "", ...others] = fields;
  const words = `(?:${seconds}${BLANKS})?${others.join(BLANKS)}`;
  const macros = `@(?:${MACROS.join("|")}|every${ANYTHING})`;
  const shape = `^(?:${macros}|${TZ_PREFIX}${ANYTHING}|[${BLANK}]*${words}[${BLANK}]*)$`;
  return [
    ...scheduleRules().slice(0, 1),
    {
      rule: `self.matches(${celString(shape)})`,
      message:
        "expected 5 fields, or 6 with the second first, each *, H, or numbers and ranges within its bounds separated by " +
        "commas, with an optional /step. @at and @manual work only in spec.schedule",
    },
    {
      rule: "!self.matches('^@every')",
      message: "@every works only in spec.schedule; write it as fields here, such as 0 */6 * * *",
    },
    stepRule(),
  ];
}

/** Six fields that can only be a mistake, see src/domain/schedule/doubts.ts. */
export const MISTAKES: readonly { pattern: string; message: string }[] = [
  {
    pattern: `^${before(2)}(?:\\?${BLANKS}${WORD}${BLANKS}${WORD}|${WORD}${BLANKS}${WORD}${BLANKS}\\?)${BLANKS}\\*[${BLANK}]*$`,
    message:
      "this is the format of EventBridge, but here the first of six fields is the second. Leave out the year, and write " +
      "weekdays as names: 0 10 * * * for 0 10 * * ? *",
  },
  {
    pattern: `,${BLANKS}${NO_BLANK}|${NO_BLANK}${BLANKS},`,
    message:
      "a blank beside a comma begins a new field. Remove the blank: 0 9,17 * * * for 0 9, 17 * * *",
  },
];

const isMistake = (subject: string, pattern: string): string =>
  `${subject}.matches(${celString(pattern)}) && ${subject}.matches(${celString(SIX_WORDS)})`;

/**
 * Releases have stored such schedules, so each rule lets pass what the object has already. It does not leave that to the ratcheting of
 * the API server: older ones do not ratchet a write of the status, and none ratchets one item of a changed list.
 */
export const mistakeRules = (): ValidationRule[] =>
  MISTAKES.map(({ pattern, message }) => ({
    rule: `!(${isMistake("self", pattern)}) || (oldSelf.hasValue() && oldSelf.value() == self)`,
    optionalOldSelf: true,
    message,
  }));

/** The same for the list `schedules`, in two rules: the API server has no bound for the cost of a search in an optional list. */
export const mistakeListRules = (): ValidationRule[] =>
  MISTAKES.flatMap(({ pattern, message }) => {
    const isFine = `!(${isMistake("a.schedule", pattern)})`;
    return [
      { rule: `oldSelf.hasValue() || self.all(a, ${isFine})`, optionalOldSelf: true, message },
      { rule: `self.all(a, ${isFine} || oldSelf.exists(b, b.schedule == a.schedule))`, message },
    ];
  });

function stepRule(): ValidationRule {
  return {
    rule: `!self.matches(${celString(LONG_STEP)}) || self.matches(${celString(NO_STEP_TOO_LARGE)})`,
    message: "a step is too large",
  };
}

function fieldMessage({ name, min, max, names, also }: Field): string {
  const first = names === DAYS ? "; 0 is Sunday" : "";
  const range = `${min}-${max}${names ? ` (or ${names[0]}-${names.at(-1)}${first})` : ""}`;
  const more = also === undefined ? "" : `; or ${also.text}`;
  return `${name}: expected *, H, or numbers and ranges within ${range} separated by commas, each with an optional /step${more}`;
}

/** RFC 3339 in whole seconds, or a local time. The operator finds a day that its month lacks. */
const INSTANT =
  "[0-9]{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12][0-9]|3[01])" +
  "(?:T(?:[01][0-9]|2[0-3])(?::[0-5][0-9]){2}(?:Z|[+-](?:[01][0-9]|2[0-3]):[0-5][0-9])|[T ](?:[01][0-9]|2[0-3])(?::[0-5][0-9]){1,2})";

/** A macro, `@every` with a Go duration, `@at` with a time, or five words. */
export function shapePattern(): string {
  const amounts = Object.entries(DURATION_DIGITS).map(
    ([unit, digits]) => `(?:0*[0-9]{1,${digits}}(?:\\.[0-9]*)?|\\.[0-9]+)${unit}`,
  );
  const duration = `[+-]?(?:0|(?:${amounts.join("|")})+)`;
  // Text that begins with @ is a macro, but not after a blank.
  const firstWord = `(?:[^@${BLANK}]${NO_BLANK}*|${BLANKS}${WORD})`;
  const words = `${firstWord}(?:${BLANKS}${WORD}){4,5}[${BLANK}]*`;
  return `^(?:${TZ_PREFIX}${ANYTHING}|@(?:${MACROS.join("|")}|every ${duration}|at ${INSTANT}|manual)|${words})$`;
}

/** Matches when the field is valid, and when it is absent, which `shapePattern` checks. */
export function fieldPattern(index: number): string {
  const field = FIELDS[index]!;
  const item = itemOf(field);
  // The pattern has the item only once, to save space. An item ends with a comma or with the field.
  const rest = `[${BLANK}]${ANYTHING}`;
  const list = `(?:,|${item}(?:,|${rest}|$))+(?:${rest})?$`;
  const fewerFields = `[${BLANK}]*(?:${WORD}(?:${BLANKS}|$)){0,${index}}$`;
  const leftOut = index === 0 ? `${SECONDS_LEFT_OUT} |` : "";
  return `^(?:${leftOut}${SECONDS_LEFT_OUT} @|(?:${SECONDS_LEFT_OUT} )?${TZ_PREFIX}|${fewerFields}|${before(index)}${list})`;
}

/** A part between two commas. */
function itemOf(field: Field): string {
  const value = valueBetween(field, field.min, field.max);
  const hashed = `H(?:\\(${value}-${value}\\))?`;
  const any = `[*?](?:-[^,/${BLANK}]*)?|${hashed}`;
  const step = `(?:${STEP})?`;
  const { alone, afterValue } = field.also ?? {};
  // The CRD has little room, and a value of names is long. So it stands here as rarely as possible.
  if (afterValue !== undefined) {
    return `(?:(?:${any})${step}|${value}(?:${afterValue}|(?:-${value})?${step}))`;
  }
  const item = `(?:${any}|${value}(?:-${value})?)${step}`;
  return alone === undefined ? item : `(?:${item}|${alone})`;
}

/** Matches when a range of the field ends before it begins. For fields that `fieldPattern` accepts. */
export function descendingPattern(index: number): string {
  const field = FIELDS[index]!;
  const pairs = [];
  for (let low = field.min + 1; low <= field.max; low++)
    pairs.push(`${valueBetween(field, low, low)}-${valueBetween(field, field.min, low - 1)}`);
  return `^${before(index)}(?:${NO_BLANK}*,)?${either(pairs)}(?:[,/${BLANK}]|$)`;
}

function before(index: number): string {
  return `[${BLANK}]*${index === 0 ? "" : `(?:${WORD}${BLANKS}){${index}}`}`;
}

/** A number from low to high, or its name in any case. */
function valueBetween(field: Field, low: number, high: number): string {
  const digits = `${NUMBER_LEAD}${numberBetween(low, high)}`;
  const names = (field.names ?? []).slice(low - field.min, high - field.min + 1).map(anyCase);
  return either([digits, ...names]);
}

function anyCase(name: string): string {
  // Go's ToLower makes an i of the Turkish capital I with dot, too.
  return name.replace(/./g, (c) => `[${c.toUpperCase()}${c}${c === "i" ? "\u0130" : ""}]`);
}

/** A CEL string literal in plain ASCII. */
export function celString(text: string): string {
  const escaped = text
    .replace(/[\\']/g, "\\$&")
    .replace(/[^ -~]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`);
  return `'${escaped}'`;
}
