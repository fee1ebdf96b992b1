/** The hours of a period, on the clock that the reader has chosen. */
import { dateOf, timeOf, type OffsetAt } from "../parts/clock.ts";
import { MINUTE, type Period } from "./period.ts";

interface Mark {
  readonly at: number;
  readonly text: string;
}

const QUARTER = 15 * MINUTE;

/** Each third full hour that the clock shows, and the name of the day at midnight. A day may have 23 or 25 hours. */
export function hoursOf(clock: OffsetAt, { from, to }: Period): Mark[] {
  return quartersOf({ from, to })
    .map((at) => ({ at, text: timeOf(clock, at) }))
    .filter(({ text }) => text.endsWith(":00") && Number(text.slice(0, 2)) % 3 === 0)
    .map(({ at, text }) => ({ at, text: text === "00:00" ? dateOf(clock, at).slice(0, 3) : text }));
}

/** When the clock is changed. */
export function changesOf(clock: OffsetAt, period: Period): number[] {
  return quartersOf(period).filter((at) => clock(at) !== clock(at - QUARTER));
}

/** Clocks change, and hours begin, only at these instants. */
function quartersOf({ from, to }: Period): number[] {
  const first = Math.ceil(from / QUARTER) * QUARTER;
  return Array.from({ length: Math.ceil((to - first) / QUARTER) }, (_, i) => first + i * QUARTER);
}
