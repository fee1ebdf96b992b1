/** What the view says of all jobs together, and its times. */
import { counted } from "../../base/text.ts";
import { dayAndTime, dateOf, midnightOf, timeOf, utc, type OffsetAt } from "../parts/clock.ts";
import { busiest, HALF_HOUR, quietest, type Load } from "./load.ts";
import { MINUTE, type Period } from "./period.ts";

/** `15:00` for today, and else `tomorrow 03:00` or `Thu 24 Dec, 03:00`. */
export function whenText(at: number, clock: OffsetAt, { from: now }: Period): string {
  const [day, time] = dayAndTime(at, midnightOf(now, clock), clock);
  if (day === "today") return time;
  return day === "tomorrow" || day === "yesterday" ? `${day} ${time}` : dateOf(clock, at);
}

/** `23:00 to tomorrow 01:00`, or `tomorrow 03:00 to 03:30`. */
export function spanText({ from, to }: Period, clock: OffsetAt, period: Period): string {
  const isOneDay = midnightOf(from, clock) === midnightOf(to, clock);
  const end = isOneDay ? timeOf(clock, to) : whenText(to, clock, period);
  return `${whenText(from, clock, period)} to ${end}`;
}

/** @param zone that of the browser */
export const zoneText = (clock: OffsetAt, zone: string): string =>
  `All times are in ${clock === utc ? "UTC" : `your time zone, ${zone}`}.`;

export function windowText(
  [hit, all]: readonly [number, number],
  window: Period,
  clock: OffsetAt,
  period: Period,
): string {
  const span =
    window.from === period.from
      ? `now to ${whenText(window.to, clock, period)}`
      : spanText(window, clock, period);
  return `From ${span}: ${hit} of ${counted(all, "job")}`;
}

/** Such as `Busiest: 03:00, 14 runs at once. Longest quiet time: 05:00 to 06:30, no runs.` */
export function loadText(load: Load, clock: OffsetAt, period: Period): string {
  const top = busiest(load);
  if (top === undefined) return "No runs.";
  const at = (minute: number): number => period.from + minute * MINUTE;
  const busy = `Busiest: ${whenText(at(top.minute), clock, period)}, ${counted(top.runs, "run")} at once.`;
  const quiet = quietest(load, (HALF_HOUR - ((period.from / MINUTE) % HALF_HOUR)) % HALF_HOUR);
  // The first and the last minutes are in no whole half hour.
  if (quiet === undefined && load.mean.slice(HALF_HOUR, -HALF_HOUR).every((runs) => runs === 0))
    return busy;
  if (quiet === undefined) return `${busy} The rest of the day has an even load.`;
  const span = spanText({ from: at(quiet.from), to: at(quiet.to) }, clock, period);
  return `${busy} Longest quiet time: ${span}, ${manyText(quiet.runs)}.`;
}

function manyText(runs: number): string {
  if (runs === 0) return "no runs";
  return runs < 1 ? "few runs" : `about ${Math.round(runs)} at once`;
}

/** The chart and its busiest and quiet times lack these runs. */
export const openText = (jobs: number): string =>
  jobs === 0 ? "" : `${counted(jobs, "job")} may also run at times that are not known.`;
