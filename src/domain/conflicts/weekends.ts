/** spec.businessDays with a schedule of every day. Its author may expect it to drop the runs of a weekend, but it moves them. */
import { fieldOf, withDates, written } from "../schedule/day-doubts.ts";
import { splitFields } from "../schedule/expression.ts";
import { parseSpec } from "../schedule/index.ts";
import type { NamedSpec } from "./rule.ts";
import { SAMPLE_START } from "./times.ts";

const DAY_MS = 86_400_000;
const WEEK_DAYS = 7;
/** January and February, so that no list of dates passes for every day. */
const SAMPLED_DAYS = 59;

export interface MovedWeekend {
  /** The times of so many days are due on one day. */
  days: number;
  /** The expression for business days only, quoted. */
  only: string;
  /** The same times with the weekdays written out, quoted. */
  each: string;
}

/** Of the first such expression. Who writes out the weekdays, as in 0-6, has thought of the weekend. */
export function movedWeekend({ key, spec }: NamedSpec): MovedWeekend | undefined {
  const { businessDays, schedule = "", schedules = [{ schedule }] } = spec;
  if (businessDays === undefined) return undefined;
  for (const entry of schedules) {
    const words = wordsOf(entry.schedule);
    if (!/^[*?](\/1)?$/.test(words.at(-1) ?? "")) continue;
    // One time a day, so that a frequent schedule costs no more.
    const parsed = parseSpec({ schedule: `0 0 ${words.at(-3)} * *`, businessDays }, key);
    const [from, to] = [SAMPLE_START, SAMPLE_START + SAMPLED_DAYS * DAY_MS];
    if (!parsed.ok || parsed.schedule.countFires(from, to) < SAMPLED_DAYS) continue;
    const due = Array.from({ length: WEEK_DAYS }, (_, day) =>
      new Date(parsed.schedule.movedAt(from + day * DAY_MS)).getUTCDay(),
    );
    const days = Math.max(...due.map((day) => due.filter((other) => other === day).length));
    const on = (weekdays: string): string => written(withDates(words, { days: "*", weekdays }));
    const open = [...new Set(due)].toSorted((a, b) => a - b);
    if (days > 1) return { days, only: on(fieldOf(open)), each: on("0-6") };
  }
  return undefined;
}

function wordsOf(expression: string): string[] {
  if (expression === "@hourly") return splitFields("0 * * * *");
  return splitFields(["@daily", "@midnight"].includes(expression) ? "0 0 * * *" : expression);
}
