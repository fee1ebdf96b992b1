/**
 * A rhythm names the cuts inside a stretch, and gives them their dates. It is a schedule without its calendars, limits and seeds, so
 * nothing that a person edits later changes what it says. Pure.
 */
import { parseSpec, type Schedule } from "../../../../src/domain/schedule/index.ts";
import { localDate } from "../../../../src/domain/schedule/units.ts";

/** As JSON: where the intervals of `@every` begin, and each expression with its zone. */
export type Rhythm = string;

export interface Beats {
  /** The first time after this instant; Infinity if there is none. */
  after(instant: number): number;
  /** The last time in (from, to]. */
  lastIn(from: number, to: number): number | undefined;
  dateOf(tick: number): string;
}

/** @param tick a time of the schedule */
export function rhythmOf({ resolved, intervalSeconds }: Schedule, tick: number): Rhythm {
  const phase = intervalSeconds === null ? 0 : tick % (1000 * intervalSeconds);
  return JSON.stringify([phase, resolved.map(({ schedule, timeZone }) => [schedule, timeZone])]);
}

const known = new Map<Rhythm, Beats>();

export const beatsOf = (rhythm: Rhythm): Beats => known.getOrInsertComputed(rhythm, parse);

export const isBeat = (rhythm: Rhythm, tick: number): boolean =>
  beatsOf(rhythm).after(tick - 1) === tick;

function parse(rhythm: Rhythm): Beats {
  const [phase, pairs] = JSON.parse(rhythm) as [number, [string, string][]];
  const schedules = pairs.map(([schedule, timeZone]) => ({ schedule, timeZone }));
  const parsed = parseSpec(schedules.length === 1 ? { ...schedules[0] } : { schedules }, "");
  if (!parsed.ok) throw new Error(`the rhythm ${rhythm} cannot be read: ${parsed.message}`);
  const { schedule } = parsed;
  const stepMs = 1000 * (schedule.intervalSeconds ?? 0);
  const inPhase = (instant: number): number =>
    stepMs === 0 ? instant : instant - ((instant - phase) % stepMs);
  return {
    after: (instant) => schedule.next(inPhase(instant)) ?? Infinity,
    lastIn: (from, to) => schedule.lastFire(inPhase(from), to) ?? undefined,
    dateOf: (tick) => localDate(schedule, tick),
  };
}
