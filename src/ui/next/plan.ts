/** What one LockedCronJob does in the next 24 hours. */
import { decisionsOf } from "../../api/decisions.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { backlogRuleOf } from "../../domain/gates/lateness.ts";
import { dueAfter } from "../../domain/ledger/backlog.ts";
import { stoppedUntil } from "../../domain/suspend/pause.ts";
import type { ClockChange } from "../../domain/schedule/index.ts";
import type { Row } from "../grid/rows.ts";
import { chainStart, dueAtOf, readSchedules } from "../runs/schedule.ts";
import { barsOf, duesOf, type Bar, type Due, type Period } from "./bars.ts";
import { behind, type Upstreams } from "./pipelines.ts";
import { skipsOf } from "../../client/facts/coming-times.ts";
import {
  forecastsOf,
  isOnSchedule,
  type Forecast,
  type Surroundings,
} from "../../client/forecast/forecast.ts";
import { hasCalendar } from "../../client/facts/schedule.ts";
import { hasHiddenMoves, isMoved, lastDueTime } from "../../client/facts/moved.ts";
import { parseTime } from "../../base/text.ts";

export interface Plan {
  /** As the grid has it, so that both have the same filters. */
  readonly row: Row;
  /** Of the next run, also when it is later than these 24 hours. */
  readonly next?: number;
  /** The run that waits for a person. It has no bar. */
  readonly blocked?: Forecast;
  /** How long a run usually takes, seconds. */
  readonly usual: number | undefined;
  readonly bars: readonly Bar[];
  /** The bars that it would have if nothing was excluded or suspended. Empty if that makes no difference. */
  readonly wanted: readonly Bar[];
  /** Number of runs that are excluded. */
  readonly excluded: number;
  /** Calendars that may exclude some of `bars`. Only the operator can read them. */
  readonly calendars: readonly string[];
  /** No scheduled run starts before. Infinity: until a person resumes it. */
  readonly stopped?: number;
  readonly clockChange?: ClockChange;
  /** Why its schedule cannot be read. */
  readonly error?: string;
}

/** @param usual how long its runs usually take, seconds */
export function planOf(
  row: Row,
  usual: number | undefined,
  now: number,
  { from, to }: Period,
  upstreams?: Upstreams,
  around: Surroundings = {},
): Plan {
  const { object } = row;
  const read = readSchedules(object);
  const nothing = { row, usual, bars: [], wanted: [], excluded: 0, calendars: [] };
  if (!read.ok) return { ...nothing, error: read.message };
  const { schedule, all } = read;
  const { spec, status = {} } = object;
  const stopped = stoppedUntil(object, status, now);
  const start = chainStart(object, schedule, now);
  const told = (status.nextScheduleTimes ?? []).map((time) => Date.parse(time));
  const calendars = (spec.excludes ?? []).flatMap(({ calendar }) => calendar ?? []);
  const isHidden = hasHiddenMoves(object);
  const isInPipeline = upstreams !== undefined;
  const runs = firstRuns(object, around, now, () => schedule.countFires(start, to, MOST_FORESEEN));
  // Runs that have waited are due together, and need a length to follow each other.
  const length = 1000 * Math.max(usual ?? 0, runs === undefined ? 0 : 1);
  const last = runs?.findLast(({ source }) => source === "Schedule");
  const after =
    runs === undefined ? start : last?.at && (schedule.lastDue(last.tick, last.at) ?? last.tick);
  const first = (runs ?? []).flatMap((run) => dueOf(object, run, isHidden));
  const later = after === undefined || isHidden ? [] : duesOf(schedule, after, to, isInPipeline);
  const dues = behind([...first, ...later], upstreams);
  const running = runningNow(object, length, now, from);
  const free = running?.to ?? 0;
  // A run that has to wait may begin later than that.
  const bars = barsOf(spec, dues, length, free).filter((bar) => bar.from < to);
  const isLess =
    !isHidden && (all !== schedule || stopped !== undefined || skipsOf({ object }).length > 0);
  const differsUntil = all === schedule ? Math.min(to, stopped ?? to) : to;
  const waiting = first.filter(({ time }) => time <= now);
  const wanted = isLess
    ? barsOf(
        spec,
        behind([...waiting, ...duesOf(all, start, differsUntil, isInPipeline)], upstreams),
        length,
        free,
      )
    : [];
  const next = dues[0]?.from ?? (runs === undefined ? dueAfter(schedule, start) : undefined);
  const blocked = stopped === undefined ? runs?.find(({ at }) => at === undefined) : undefined;
  const clockChange = schedule.clockChanges(now).find(({ at }) => at < to);
  return {
    row,
    usual,
    bars: running === undefined ? bars : [running, ...bars],
    wanted,
    excluded: isLess && stopped === undefined ? countOf(wanted) - countOf(bars) : 0,
    calendars: !isHidden && bars.some((bar) => bar.to > (told.at(-1) ?? 0)) ? calendars : [],
    ...present({ next, blocked }),
    ...(stopped !== undefined && { stopped }),
    ...(clockChange !== undefined && { clockChange }),
  };
}

/** Beyond so many runs, the timeline shows the times of the schedule. */
const MOST_FORESEEN = 100;

/** undefined if the schedule alone tells. @param countTimes its times in these 24 hours */
function firstRuns(
  object: LockedCronJob,
  { ledger, named }: Surroundings,
  now: number,
  countTimes: () => number,
): Forecast[] | undefined {
  const seen = { object, ledger };
  const { spec, status } = object;
  const isPlain = isOnSchedule(seen, now) && !hasCalendar(object) && !hasHiddenMoves(object);
  if (isPlain) return undefined;
  const count = countTimes();
  const waiting =
    (status?.waiting ?? spec.suspendUntil) === undefined ? 1 : backlogRuleOf(spec).limit;
  return forecastsOf(
    seen,
    now,
    Math.min(MOST_FORESEEN, waiting + (count < MOST_FORESEEN ? count : 1)),
    named,
  );
}

/** @param isHidden a calendar moves its runs, so only those of the status can be placed */
function dueOf(
  object: LockedCronJob,
  { tick, at, isUnsure, waitsFor }: Forecast,
  isHidden: boolean,
): Due[] {
  if (at === undefined || (isHidden && isUnsure && waitsFor === undefined)) return [];
  return [{ time: isMoved(object) ? dueAtOf(object, tick) : tick, from: at, to: at, runs: 1 }];
}

const countOf = (bars: readonly Bar[]): number => bars.reduce((sum, { runs }) => sum + runs, 0);

function runningNow(
  object: LockedCronJob,
  length: number,
  now: number,
  from: number,
): Bar | undefined {
  const { activeCount = 0 } = object.status ?? {};
  if (activeCount === 0) return undefined;
  const time = parseTime(lastDueTime(object)) || from;
  // A step of a pipeline starts long after its scheduled time.
  const launched = decisionsOf(object.status).findLast(({ decision }) => decision === "Launched");
  const end = (parseTime(launched?.time) || time) + length;
  return { time, from, to: Math.max(end, now), runs: activeCount, atOnce: activeCount };
}
