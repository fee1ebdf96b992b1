/** What one LockedCronJob does in the next 24 hours. */
import { decisionsOf } from "../../api/deprecated.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";
import { stoppedUntil } from "../../domain/suspend/pause.ts";
import type { ClockChange, Schedule } from "../../domain/schedule/index.ts";
import type { Row } from "../grid/rows.ts";
import { chainStart, readSchedules } from "../runs/schedule.ts";
import { barsOf, duesOf, type Bar, type Due, type Period } from "./bars.ts";
import { behind, type Upstreams } from "./pipelines.ts";
import { waitOf } from "../../client/view/waiting.ts";
import { hasHiddenMoves, lastDueTime } from "../../client/view/moved.ts";
import { parseTime } from "../../base/text.ts";

export interface Plan {
  /** As the grid has it, so that both have the same filters. */
  readonly row: Row;
  /** Of the next run, also when it is later than these 24 hours. */
  readonly next?: number;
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
): Plan {
  const { object } = row;
  const read = readSchedules(object);
  const nothing = { row, usual, bars: [], wanted: [], excluded: 0, calendars: [] };
  if (!read.ok) return { ...nothing, error: read.message };
  const { schedule, all } = read;
  const { spec, status = {} } = object;
  const length = (usual ?? 0) * 1000;
  const stopped = stoppedUntil(object, status, now);
  const start = chainStart(object, schedule, now);
  const told = (status.nextScheduleTimes ?? []).map((time) => Date.parse(time));
  const calendars = (spec.excludes ?? []).flatMap(({ calendar }) => calendar ?? []);
  // The operator knows the calendars, and says when the next run is.
  const first = calendars.length === 0 ? 0 : (told[0] ?? 0) - 1000 * (spec.jitterSeconds ?? 0) - 1;
  const begin = Math.max(stopped ?? 0, first);
  const after =
    begin === Infinity
      ? begin
      : (schedule.lastFire(start, schedule.unmovedAt(Math.max(begin, now))) ?? start);
  const isHidden = hasHiddenMoves(object);
  const isInPipeline = upstreams !== undefined;
  const coming = isHidden
    ? told.map((time) => ({ time, from: time, to: time, runs: 1 }))
    : duesOf(schedule, after, to, isInPipeline);
  const dues = behind(
    [...waitingDue(object, now), ...lateDue(object, schedule, stopped), ...coming],
    upstreams,
  );
  const running = runningNow(object, length, now, from);
  const free = running?.to ?? 0;
  // A run that has to wait may begin later than that.
  const bars = barsOf(spec, dues, length, free).filter((bar) => bar.from < to);
  const isLess = !isHidden && (all !== schedule || begin > now);
  const wanted = isLess
    ? barsOf(
        spec,
        behind([...waitingDue(object, now), ...duesOf(all, start, to, isInPipeline)], upstreams),
        length,
        free,
      )
    : [];
  const tick = schedule.next(after);
  const due = isHidden ? (told[0] ?? null) : tick && schedule.dueAt(tick);
  const next = (spec.after && dues[0]?.from) ?? due;
  const clockChange = schedule.clockChanges(now).find(({ at }) => at < to);
  return {
    row,
    usual,
    bars: running === undefined ? bars : [running, ...bars],
    wanted,
    excluded: isLess && stopped === undefined ? countOf(wanted) - countOf(bars) : 0,
    calendars: !isHidden && bars.some((bar) => bar.to > (told.at(-1) ?? 0)) ? calendars : [],
    ...(next !== null && { next }),
    ...(stopped !== undefined && { stopped }),
    ...(clockChange !== undefined && { clockChange }),
  };
}

/** The run of a pipeline that is under way. */
function waitingDue(object: LockedCronJob, now: number): Due[] {
  const isWaiting = waitOf(object)?.reason === Reason.UpstreamPending;
  return isWaiting ? [{ time: now, from: now, to: now, runs: 1 }] : [];
}

/** When a suspension ends, the latest run that was missed starts. */
function lateDue({ metadata, spec, status }: LockedCronJob, schedule: Schedule, stopped = 0) {
  if (stopped === 0 || stopped === Infinity) return [];
  const last = Date.parse(status?.lastScheduleTime ?? metadata.creationTimestamp);
  const tick = schedule.lastFire(last, schedule.unmovedAt(stopped));
  const isWanted = spec.onResume !== "FromNow" && catchUpOf(spec) !== "None";
  const starts = tick === stopped || (tick !== null && isWanted);
  return starts ? [{ time: stopped, from: stopped, to: stopped, runs: 1 }] : [];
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
