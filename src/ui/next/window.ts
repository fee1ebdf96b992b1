/** The window that a person asks about. The address has its ends in UTC, so that it means the same in another time zone. */
import { readWindow } from "../../client/time/window.ts";
import { timeOf, type OffsetAt } from "../parts/clock.ts";
import { DAY, MINUTE, type Period } from "./period.ts";

/** Two times of day such as 22:00. One that is not chosen yet is empty. */
export type Ends = Readonly<Record<"from" | "to", string>>;

/** When the clock first shows a time such as 22:00; undefined if it does not, or for another text. */
function instantOf(text: string, clock: OffsetAt, { from, to }: Period): number | undefined {
  if (text === "") return undefined;
  for (let at = from; at < to; at += MINUTE) if (timeOf(clock, at) === text) return at;
  return undefined;
}

/** As for a pause, a window that has begun is meant, and not that of tomorrow. Then `from` has passed. */
function instantsOf(ends: Ends, clock: OffsetAt, period: Period) {
  const ahead = { from: period.from + MINUTE, to: period.to + MINUTE };
  const [from, to] = [ends.from, ends.to].map((text) => instantOf(text, clock, ahead));
  if (from === undefined || to === undefined) return { from, to };
  const wall = { timeZone: "UTC", now: period.from + clock(period.from) };
  const hasBegun = readWindow({ from: ends.from, until: ends.to }, wall).from === undefined;
  const before = { from: ahead.from - DAY, to: ahead.from };
  return { from: hasBegun ? instantOf(ends.from, clock, before) : from, to };
}

/** What is left of it; undefined unless both ends are given. */
export function windowOf(ends: Ends, clock: OffsetAt, period: Period): Period | undefined {
  const { from, to } = instantsOf(ends, clock, period);
  if (from === undefined || to === undefined) return undefined;
  return { from: Math.max(from, period.from), to };
}

/** The same window on another clock. */
export function endsOn(other: OffsetAt, ends: Ends, clock: OffsetAt, period: Period): Ends {
  const { from, to } = instantsOf(ends, clock, period);
  const text = (at: number | undefined): string => (at === undefined ? "" : timeOf(other, at));
  return { from: text(from), to: text(to) };
}
