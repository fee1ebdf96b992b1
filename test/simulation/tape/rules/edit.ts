/**
 * Replaces the schedule of a tape: after an edit, a rename, a re-creation and a restore alike. What was due keeps its time and its period.
 * The new schedule begins after that, and each date, week or month still gets one run. Pure.
 */
import type { LockedCronJobSpec } from "../../../../src/api/types.ts";
import { hasTime } from "../../../../src/domain/ledger/backlog.ts";
import { namesDate, unitOfWork } from "../../../../src/domain/ledger/each-time.ts";
import type { Schedule } from "../../../../src/domain/schedule/index.ts";
import {
  DATE,
  localDate,
  longerUnitOf,
  unitOf,
  type Unit,
} from "../../../../src/domain/schedule/units.ts";
import { hasOwnRun, lastPeriod, type Period } from "./periods.ts";
import { rhythmOf } from "./rhythm.ts";
import { endOf, type Tape } from "./tape.ts";
import { withCuts, type Time } from "./times.ts";

export interface Edit {
  old: Schedule;
  edited: Schedule;
  now: number;
  /** When the first of its line of jobs was created. Whatever ran the program before that may have done that day. */
  created: number;
  spec: LockedCronJobSpec;
  /** The coming times that people have asked to skip. */
  skips: readonly number[];
  /** A job that gets its times from this one needs each of them. */
  isNeededAfter: boolean;
}

/** @param before has each time of the old schedule that is due */
export function withEdit(before: Tape, edit: Edit): Tape {
  const { old, edited, now, spec } = edit;
  const keepsBeat =
    edited.intervalSeconds !== null && edited.intervalSeconds === old.intervalSeconds;
  const keepsAnchor = keepsBeat || spec.onScheduleChange === "CatchUp";
  const anchor = keepsAnchor ? before.anchor : edited.unmovedAt(now);
  const tape = { ...before, anchor, seconds: undefined };
  const single = unitOf([old, edited], anchor);
  const unit = single ?? (namesDate(spec) && edited.intervalSeconds === null ? DATE : undefined);
  if (unit === undefined) return tape;
  const dropped = [longerUnitOf([old, edited], anchor) ?? [], unit]
    .flat()
    .map((one) => droppedTimes(before, edit, one, anchor))
    .findLast((times) => times.length > 0);
  const isNeeded = unitOfWork(spec) !== undefined || edit.isNeededAfter;
  // Any other nightly job waits for the next night, or a deploy at noon would start its work.
  const isWanted = isNeeded || unit !== DATE || spec.cronJobRef !== undefined;
  const isCarried = isWanted && spec.onScheduleChange !== "FromNow";
  const cured = withCuts(tape, isCarried ? (dropped ?? []) : []);
  return single && isNeeded ? { ...cured, seconds: secondTimes(cured, edit, single) } : cured;
}

/**
 * Whether a dependent job that now names another upstream job goes on with the same tape, so that this is no edit. If the old one is gone,
 * only the new one can tell which times wait.
 * @param formerNames of the new one
 */
export const isSameUpstream = (old: string, isGone: boolean, formerNames: string[] = []): boolean =>
  isGone || formerNames.includes(old);

/** A skipped 02:00 leaves its date to a run at 22:00, unless a person or a manual run has done it. */
const servesDate = (period: Period): boolean =>
  period.cell.maybe !== undefined ||
  period.cell.word === "Confirmed" ||
  (hasOwnRun(period) && period.cell.lacks !== "Early");

function lastUnit(tape: Tape, unit: Unit, matches: (period: Period) => boolean): string {
  const { date } = lastPeriod(tape, Infinity, matches) ?? {};
  return date === undefined ? "" : unit(date);
}

/** At noon, the job is moved from 02:00 to 22:00. A change of the zone can give two such times. */
function secondTimes(tape: Tape, { old, edited, skips }: Edit, unit: Unit): number[] {
  const served = lastUnit(tape, unit, servesDate);
  const first = edited.next(Math.max(tape.anchor, endOf(tape)));
  // The person who has triggered today at 00:10 was told that 02:00 repeats it. An edit to 04:00 only moves that run.
  const coming = old.next(tape.anchor) ?? 0;
  const warned = skips.includes(coming) ? undefined : localDate(old, coming);
  const isByHand = (date: string): boolean =>
    date !== warned && tape.ahead?.includes(date) === true;
  return [first, first && edited.next(first)]
    .filter((tick) => tick !== null)
    .filter((tick) => unit(localDate(edited, tick)) <= served || isByHand(localDate(edited, tick)));
}

/** On the 22nd, the job is moved from the 25th to the 20th. The old schedule had promised this month a run. */
function droppedTimes(tape: Tape, edit: Edit, unit: Unit, anchor: number): Time[] {
  const { old, edited, now, created, skips } = edit;
  const next = edited.next(Math.max(anchor, endOf(tape)));
  if (next === null) return [];
  const promised = new Set<string>();
  const nameOfNext = unit(localDate(edited, next));
  let tick = old.next(Math.max(old.unmovedAt(now), endOf(tape)));
  for (; tick !== null && unit(localDate(old, tick)) < nameOfNext; tick = old.next(tick))
    if (!skips.includes(tick)) promised.add(unit(localDate(old, tick)));
  // No edit brings a past date back that a person has skipped.
  const newest = lastUnit(tape, unit, ({ isPart, cell }) => !isPart && cell.lacks !== "Early");
  const served = lastUnit(tape, unit, servesDate);
  const [oldest = nameOfNext] = promised;
  const ticks: number[] = [];
  for (tick = edited.previous(next); tick !== null; tick = edited.previous(tick)) {
    const name = unit(localDate(edited, tick));
    if (
      name <= served ||
      name <= newest ||
      name < oldest ||
      (tape.stretches.length === 0 && tick <= created)
    )
      break;
    if (hasTime(edited, tick) && promised.delete(name)) ticks.unshift(tick);
  }
  // Friday 22:00 has run in New York, and Saturday 04:00 in Sydney lies before that. No cut goes back, so Saturday ends a second later.
  return ticks.map((one, index) => ({
    from: edited.previous(one) ?? one - 1,
    to: Math.max(one, endOf(tape) + 1000 * (index + 1)),
    rhythm: rhythmOf(edited, one),
    date: localDate(edited, one),
  }));
}
