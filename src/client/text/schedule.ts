/** A schedule in words. */
import cronstrue from "cronstrue";
import {
  localTime,
  parseExpression,
  DEFAULT_ROLL,
  DEFAULT_WEEKDAYS,
  loadZone,
  type CronFields,
} from "../../domain/schedule/index.ts";
import { counted, duration } from "../../base/text.ts";
import type { BusinessDaysSpec } from "../../api/types.ts";

/** @param expression valid, and with a number for each H */
export function inWords(expression: string, timeZone = "UTC"): string {
  const loaded = loadZone(timeZone);
  const parsed = parseExpression(expression, "auto", loaded.ok ? loaded.zone : undefined);
  if ("times" in parsed) {
    const [time] = parsed.times;
    return time === undefined ? "Only on request" : `Once, at ${localTime(1_000 * time, timeZone)}`;
  }
  const { fields, intervalSeconds } = parsed;
  if (fields === null) return `Every ${duration(1_000 * intervalSeconds)}`;
  // The library reads some forms in another way, such as a step of 90 minutes. So it gets the values that match here.
  const plain = plainFields(fields);
  if (plain.includes("")) return "Never";
  const words = cronstrue.toString(plain.join(" "), { use24HourTimeFormat: true });
  if (/^At [\d:, and]+$/.test(words)) return `${words} each day`;
  return words.replace(/between (\S+) and \1/, "at $1");
}

const ROLLS = {
  Following: "the next business day",
  Preceding: "the business day before",
  ModifiedFollowing: "the next business day of its month, or else to the one before",
};

export function movesInWords({
  roll = DEFAULT_ROLL,
  offset = 0,
  weekdays = DEFAULT_WEEKDAYS,
}: BusinessDaysSpec): string {
  const days = counted(Math.abs(offset), "business day");
  const then =
    offset === 0 ? "" : `, and then each run moves ${days} ${offset > 0 ? "later" : "earlier"}`;
  return `A run outside ${weekdays} or on an excluded day moves to ${ROLLS[roll]}${then}`;
}

function plainFields(fields: CronFields): string[] {
  const seconds = plainField(fields.seconds, 0, 59);
  const days = [plainField(fields.daysOfMonth, 1, 31), fields.lastDay ? "L" : ""];
  const nth = fields.nthWeekdays.map(({ weekday, nth }) => `${weekday}#${nth}`);
  const weekdays = [plainField(fields.weekdays, 0, 6), ...nth];
  let [day, weekday] = [days, weekdays].map((parts) =>
    parts[0] === "*" ? "*" : parts.filter((part) => part !== "").join(","),
  ) as [string, string];
  if (fields.eitherDay && (day === "*" || weekday === "*")) [day, weekday] = ["*", "*"];
  else if (fields.eitherDay && day + weekday !== "") [day, weekday] = [day || "*", weekday || "*"];
  return [
    ...(seconds === "0" ? [] : [seconds]),
    plainField(fields.minutes, 0, 59),
    hoursOf(fields),
    day,
    plainField(fields.months, 1, 12),
    weekday,
  ];
}

/** With several runs in an hour, the library would call the hours 14,18 "at 14:00 and 18:00". Of ranges it says that they last. */
function hoursOf({ minutes, hours }: CronFields): string {
  const plain = plainField(hours, 0, 23);
  if (minutes.length < 2 || !plain.includes(",")) return plain;
  const firsts = hours.filter((hour) => !hours.includes(hour - 1));
  const lasts = hours.filter((hour) => !hours.includes(hour + 1));
  return firsts.map((first, i) => `${first}-${lasts[i]}`).join(",");
}

/** With a star only where all pauses are equal. */
function plainField(values: readonly number[], min: number, max: number): string {
  const [first = 0, second = 0] = values;
  const step = second - first;
  const size = max - min + 1;
  if (values.length === size) return "*";
  const isEven = values.length > 1 && values.every((value, i) => value === first + i * step);
  const isTime = max === 59 || max === 23;
  if (isEven && isTime && first === min && step * values.length === size) return `*/${step}`;
  if (isEven && step > 1 && values.length > 4) return `${first}-${values.at(-1)}/${step}`;
  return values
    .map((value, i) => (values[i - 1] === value - 1 && values[i + 1] === value + 1 ? "-" : value))
    .join(",")
    .replaceAll(/(?:,-)+,/g, "-");
}
