/** Valid expressions that hardly mean what their author thinks. Each text names a way to write the same times without a doubt. */
import type { ScheduleSpec } from "../../api/types.ts";
import { atMistake, atOffsetMismatch } from "./at-advice.ts";
import { forTheseTimes, missingDay, monthDayStep, weekdayStep, written } from "./day-doubts.ts";
import {
  dialectOf,
  dialectText,
  every,
  fromSundayAsOne,
  problemOf,
  withNames,
} from "./dialects.ts";
import { layoutOf, splitFields, type Bounds } from "./expression.ts";

interface ExpressionDoubt {
  /** It can only be a mistake. The CRD refuses it, unless the object has it already. A CronJob never accepts it. */
  isMistake: boolean;
  message: string;
}

/** One for each doubtful schedule of a spec. */
interface SpecDoubt extends ExpressionDoubt {
  /** Its place in `schedules`; undefined for `schedule`. */
  index: number | undefined;
}

/** Only for a spec whose expressions are valid. */
export function doubtsIn({ schedule, schedules, timeZone }: ScheduleSpec): SpecDoubt[] {
  const entries = schedules ?? [{ schedule: schedule ?? "" }];
  return entries.flatMap((entry, i) => {
    const doubt = doubtOf(entry.schedule, timeZone);
    return doubt === undefined ? [] : [{ ...doubt, index: schedules && i }];
  });
}

/** Only for a valid expression. */
export function doubtOf(expression: string, timeZone = "UTC"): ExpressionDoubt | undefined {
  if (expression.startsWith("@")) return atDoubt(expression, timeZone);
  const words = splitFields(expression);
  const quoted = JSON.stringify(words.join(" "));
  const dialect = dialectOf(expression);
  if (dialect !== undefined) {
    const message = `${quoted} has six fields, so the first counts as the second. But ${dialectText(dialect)}`;
    return { isMistake: true, message };
  }
  const layout = layoutOf(words, "auto");
  const text =
    strayComma(words) ??
    weekdayNumbers(words) ??
    bothDayFields(words) ??
    weekdayStep(words) ??
    layout.map((bounds, i) => longStep(words, i, bounds)).find((one) => one !== undefined) ??
    openFirstField(words, layout) ??
    monthDayStep(words) ??
    missingDay(words);
  return text === undefined ? undefined : { isMistake: false, message: `${quoted} ${text}` };
}

function atDoubt(expression: string, timeZone: string): ExpressionDoubt | undefined {
  const mistake = atMistake(expression, timeZone);
  if (mistake !== undefined) return { isMistake: true, message: mistake };
  const mismatch = atOffsetMismatch(expression, timeZone);
  return mismatch?.isMeant === false ? { isMistake: false, message: mismatch.text } : undefined;
}

function strayComma(words: readonly string[]): string | undefined {
  return /, | ,/.test(words.join(" "))
    ? "has a blank beside a comma, which begins a new field. Remove the blank or the comma"
    : undefined;
}

/** Spring writes `?` too, and counts as we do. */
function weekdayNumbers(words: readonly string[]): string | undefined {
  const weekdays = words.at(-1) ?? "";
  const names = withNames(weekdays, 0);
  if (words.at(-3) !== "?" || names === weekdays) return undefined;
  const theirs = fromSundayAsOne(words);
  if (problemOf(theirs) !== undefined) return undefined;
  return `runs on ${names}, because Sunday is 0. In Quartz and EventBridge it is 1. For their days, write "${theirs}". Else write ${names}`;
}

/** In Spring, whose expressions have six fields, and in Jenkins, which has H, both must match. A week of days with one weekday means that in any system. */
function bothDayFields(words: readonly string[]): string | undefined {
  const [days = "", month = "", weekday = ""] = words.slice(-3);
  if ([days, weekday].some((word) => /^[*?](\/1)?$/.test(word))) return undefined;
  const weeks = days.split(",").map((week) => ["1-7", "8-14", "15-21", "22-28"].indexOf(week) + 1);
  const isNth = !weeks.includes(0) && /^\w+$/.test(weekday);
  const isJenkins = words.some((word) => /(?:^|,)H(?![A-Z])/i.test(word));
  if (!isNth && !isJenkins && words.length < 6) return undefined;
  const both = isNth
    ? `write ${written([...words.slice(0, -3), "*", month, weeks.map((nth) => `${weekday}#${nth}`).join(",")])}`
    : `as in ${isJenkins ? "Jenkins" : "Spring"}, let the job check one of them`;
  return `runs on the days ${days} of the month, and also on each weekday ${weekday}. To run only where both match, ${both}. For these times, make two schedules`;
}

/** By the label of the field: what it is a part of, and its length in seconds. */
const UNITS: Readonly<Record<string, readonly [whole: string, seconds?: number]>> = {
  second: ["minute", 1],
  minute: ["hour", 60],
  hour: ["day", 3_600],
  "day of month": ["month", 86_400],
  month: ["year"],
  "day of week": ["week", 86_400],
};

/** A step begins again when its field does. With more than half of the field, the pauses are far from the step. */
function longStep(words: readonly string[], i: number, bounds: Bounds): string | undefined {
  const { label, min, max } = bounds;
  const [, start = "", digits] = /^([*?]|\d+)\/(\d+)$/.exec(words[i] ?? "") ?? [];
  const [step, size] = [Number(digits), max - min + 1];
  if (!(2 * step > size) || step === size) return undefined;
  const first = Number(start) || min;
  const values = [first, first + step].filter((value) => value <= max);
  const [whole, seconds] = UNITS[label] ?? [];
  const isAlone = words.every(
    (word, at) => at === i || (at < i ? word === "0" : /^[*?]$/.test(word)),
  );
  const but = isAlone ? "" : ", which has no place for the other fields";
  const interval =
    seconds === undefined ? "" : `For a fixed pause, write "${every(step * seconds)}"${but}. `;
  const same = forTheseTimes(words.with(i, values.join(",")));
  return `runs only at ${label} ${values.join(" and ")} of each ${whole}, because a step begins again there. ${interval}${same}`;
}

/** Single values or steps. A range, such as 9-17, is a period in which people do want each minute. */
const MOMENTS = /^(?:[\w,#]+|[*\w]+\/\d+)$/;

/** Such as `* 2 * * *`. */
function openFirstField(words: readonly string[], layout: readonly Bounds[]): string | undefined {
  const given = words.findIndex((word) => word !== "*" && word !== "?");
  const text = words[given] ?? "";
  // A list of days or months is a period, too.
  const isPeriod = given >= words.length - 3 && text.includes(",");
  if (given < 1 || !MOMENTS.test(text) || isPeriod) return undefined;
  const once = words.map((word, i) => (i < Math.min(given, words.length - 3) ? "0" : word));
  return `runs each ${layout[0]?.label} while ${layout[given]?.label} matches ${text}. To run once, write ${written(once)}. For these times, write ${written(words.with(0, "0-59"))}`;
}
