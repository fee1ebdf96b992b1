/** What a trigger, or a Job that a person has created, may have done of the periods. Pure. */
import type { TimeSpan } from "../../../../src/domain/formats/span.ts";
import { hasOwnRun, lastPeriod, periodsIn, spanOfRun, type Period } from "./periods.ts";
import { endOf, record, type Tape } from "./tape.ts";

const DAY_MS = 86_400_000;

/** No zone is a day away from UTC. */
export function periodsOfDate(tape: Tape, date: string): Period[] {
  const midnight = Date.parse(date);
  const around = periodsIn(tape, { from: midnight - DAY_MS, to: midnight + 3 * DAY_MS });
  const all = around.filter((one) => one.date === date && one.from > -Infinity).toArray();
  return all.some(hasOwnRun) ? all.filter(hasOwnRun) : all;
}

/**
 * After a run that was told a date or a period.
 * @param isSure it has succeeded. Otherwise it may have finished
 */
export function withToldRun(tape: Tape, work: TimeSpan | string, isSure: boolean): Tape {
  const periods = typeof work === "string" ? periodsOfDate(tape, work) : [];
  const spans = typeof work === "string" ? periods : [work];
  const next = spans.reduce((one, span) => record(one, span, isSure ? "Told" : "Clock"), tape);
  const isAhead = typeof work === "string" ? !periods.some(hasOwnRun) : work.to > endOf(tape);
  return isSure && isAhead ? { ...next, ahead: [...(tape.ahead ?? []), work] } : next;
}

/** A program that is told nothing reads the clock. Started on Saturday at 09:00, it bills the same day as at 02:00. */
export function withClockRun(tape: Tape, startedAt: number): Tape {
  const period = lastPeriod(tape, startedAt, () => true);
  return period === undefined ? tape : record(tape, spanOfRun(tape, period), "Clock");
}
