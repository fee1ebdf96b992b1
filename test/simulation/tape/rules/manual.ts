/** What a trigger, or a Job that a person has created, may have done of the periods. Pure. */
import type { LockedCronJobSpec } from "../../../../src/api/types.ts";
import { parseInterval, type TimeSpan } from "../../../../src/domain/formats/span.ts";
import { namesPeriod } from "../../../../src/domain/ledger/each-time.ts";
import { hasOwnRun, lastPeriod, periodAt, periodsIn, spanOfRun, type Period } from "./periods.ts";
import { beatsOf } from "./rhythm.ts";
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
function withToldRun(tape: Tape, work: TimeSpan | string, isSure: boolean): Tape {
  const periods = typeof work === "string" ? periodsOfDate(tape, work) : [];
  const spans = typeof work === "string" ? periods : [work];
  const next = spans.reduce((one, span) => record(one, span, isSure ? "Told" : "Clock"), tape);
  const isAhead = typeof work === "string" ? !periods.some(hasOwnRun) : work.to > endOf(tape);
  return isSure && isAhead ? { ...next, ahead: [...(tape.ahead ?? []), work] } : next;
}

/**
 * What a program does that is told nothing, and reads the clock. Started on Saturday at 09:00, it bills the same day as at 02:00. It counts
 * back by its schedule, so after an edit from daily to weekly it has the hours of several periods. Ask at the start of the run, because
 * an edit at 09:01 may add a cut at 08:00.
 */
export function workByClock(tape: Tape, startedAt: number): TimeSpan | undefined {
  const period = lastPeriod(tape, startedAt, () => true);
  if (period === undefined) return undefined;
  const counted = beatsOf(period.rhythm).lastIn(0, period.to - 1) ?? period.from;
  const first = periodAt(tape, counted + 1) ?? period;
  const from = Math.min(
    spanOfRun(tape, period).from,
    first.from > -Infinity ? first.from : first.to,
  );
  return { from, to: period.to };
}

export interface ManualRun {
  /** The date or the interval in its variables. */
  told: string | undefined;
  /** The answer of `workByClock` at its start. */
  byClock: TimeSpan | undefined;
  hasSucceeded: boolean;
}

/** After a run of the usual program that has finished, or may have. A program that works on a period does nothing without one. */
export function withManualRun(tape: Tape, spec: LockedCronJobSpec, run: ManualRun): Tape {
  const { told, byClock, hasSucceeded } = run;
  if (told !== undefined) return withToldRun(tape, parseInterval(told) ?? told, hasSucceeded);
  return byClock === undefined || namesPeriod(spec) ? tape : record(tape, byClock, "Clock");
}
