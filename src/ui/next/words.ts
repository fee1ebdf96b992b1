/** What the timeline shows, for people who read or hear it. */
import { upstreamNames } from "../../domain/after/graph.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import { effectText } from "../../domain/schedule/index.ts";
import { duration } from "../../base/text.ts";
import { goesOnElsewhere, standsBack } from "../../client/advice/fleet.ts";
import { forecastText } from "../../client/forecast/forecast.ts";
import { dateOf, timeOf, type OffsetAt } from "../parts/clock.ts";
import type { Bar, Period } from "./bars.ts";
import { busiest, DAY, HALF_HOUR, MINUTE, quietest, type Load } from "./load.ts";
import type { Plan } from "./plan.ts";

/** Number of runs that are named. */
const MAX_NAMED = 8;

const counted = (count: number, one: string): string => `${count} ${one}${count === 1 ? "" : "s"}`;

/** Such as `Busiest: 03:00, 14 runs at once. Longest quiet time: 05:00 to 06:30, no runs.` */
export function loadText(load: Load, clock: OffsetAt, { from }: Period): string {
  const top = busiest(load);
  if (top === undefined) return "No runs.";
  const time = (minute: number): string => timeOf(clock, from + minute * MINUTE);
  const busy = `Busiest: ${time(top.minute)}, ${counted(top.runs, "run")} at once.`;
  const quiet = quietest(load, (HALF_HOUR - ((from / MINUTE) % HALF_HOUR)) % HALF_HOUR);
  // The first and the last minutes are in no whole half hour.
  if (quiet === undefined && load.mean.slice(HALF_HOUR, -HALF_HOUR).every((runs) => runs === 0))
    return busy;
  if (quiet === undefined) return `${busy} The rest of the day has an even load.`;
  return `${busy} Longest quiet time: ${time(quiet.from)} to ${time(quiet.to)}, ${manyText(quiet.runs)}.`;
}

function manyText(runs: number): string {
  if (runs === 0) return "no runs";
  return runs < 1 ? "few runs" : `about ${Math.round(runs)} at once`;
}

/** All that is special about these 24 hours, the most important first. */
export function notesOf(plan: Plan, clock: OffsetAt, period: Period): string[] {
  const { row, stopped, excluded, calendars, clockChange, error, blocked } = plan;
  if (error !== undefined) return [`Wrong schedule: ${error}`];
  const off = goesOnElsewhere(row.object) ? "Suspended here" : "Suspended";
  const what = isPaused(row.object.spec, row.object.status) ? "Paused after failures" : off;
  const back = standsBack(row.object);
  return [
    ...(back === undefined ? [] : [`Not in this cluster: ${back}`]),
    ...(stopped === undefined
      ? []
      : [stopped === Infinity ? what : `${what} until ${whenText(stopped, clock, period)}`]),
    ...(blocked === undefined ? [] : [`A run starts only ${forecastText(blocked, period.from)}`]),
    ...(excluded > 0
      ? [`${counted(excluded, "run")} ${row.object.status?.skips ? "left out" : "excluded"}`]
      : []),
    ...(calendars.length === 0 ? [] : [`Calendar ${calendars.join(", ")} unknown`]),
    ...(clockChange === undefined ? [] : [`${effectText(clockChange)}: clocks change`]),
  ];
}

/** The day is left out if it is within these 24 hours. */
const whenText = (at: number, clock: OffsetAt, { to }: Period): string =>
  at < to ? timeOf(clock, at) : dateOf(clock, at);

/** When the next run is, and how long it takes if it is within these 24 hours. */
export function nextText({ row, next, usual }: Plan, clock: OffsetAt, period: Period): string {
  if (next === undefined) return "No next run";
  const takes =
    usual === undefined || next >= period.to ? "" : `, takes ${duration(1_000 * usual)}`;
  const names = upstreamNames(row.object.spec).join(", ");
  return `${whenText(next, clock, period)}${takes}${names && `, after ${names}`}`;
}

export function barsText(bars: readonly Bar[], clock: OffsetAt): string {
  if (bars.length === 0) return "No runs";
  const named = bars.slice(0, MAX_NAMED).map(({ from, to, runs }) => {
    const day = to - from < DAY - MINUTE ? "" : " tomorrow";
    const time = `${timeOf(clock, from)} to ${timeOf(clock, to)}${day}`;
    return runs === 1 ? time : `${runs} runs from ${time}`;
  });
  const more = bars.length - named.length;
  return [...named, ...(more > 0 ? [`${more} more`] : [])].join(", ");
}
