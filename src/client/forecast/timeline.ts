/** All runs of a job from now up to a moment, if nobody acts, and each run succeeds after its usual time. All times are in ms. */
import { present } from "../../base/present.ts";
import { activeLimit } from "../../domain/ledger/ledger.ts";
import { hasHiddenMoves } from "../facts/moved.ts";
import { forecastFor, requestedForecasts, walkSchedule, type Forecast } from "./forecast.ts";
import {
  isPause,
  knownJobs,
  type ActiveRun,
  type KnownJob,
  type Prospect,
  type Room,
} from "./job.ts";
import { leftOutOf, type LeftOut, type Started } from "./left-out.ts";
import type { SeenNamed } from "../facts/coming-times.ts";
import type { Seen } from "../facts/records.ts";
import { backfillWith } from "./prospect.ts";
import { freeAt, replaces, roomOf, takeRoom } from "./room.ts";
import { isLikeNext, seriesLike, type Series } from "./series.ts";

export type Start = Forecast & { readonly at: number };

/** A run, or many that follow each other closely. */
export interface Runs {
  /** When the first one starts, and when the last one ends. */
  readonly from: number;
  readonly to: number;
  /** The number of its scheduled times. If its runs take longer than the time between them, fewer may start. */
  readonly count: number;
  readonly length: number;
  /** Number of them that are active at the same time. */
  readonly atOnce: number;
  /** The first of them that has not ended at that moment. */
  firstAt(moment: number): Start | undefined;
}

export interface Timeline {
  /** How long its runs usually take. */
  readonly usual: number | undefined;
  readonly active: readonly ActiveRun[];
  /** In the order of their starts. */
  readonly runs: readonly Runs[];
  /** It may start after the end of the timeline. */
  readonly next: Start | undefined;
  /** The first run that waits for a person. */
  readonly blocked: Forecast | undefined;
  /** Of thousands of jobs, only the few on the screen need it. */
  leftOut(): LeftOut;
  /** Nothing is known of the starts from then on. */
  readonly unknownFrom: number | undefined;
  /** From then on, it may have a run at any time: one has no known end, or no known start. */
  readonly openFrom: number | undefined;
}

export interface Question {
  now: number;
  to: number;
  named?: SeenNamed | undefined;
  /** How long the runs of a job usually take; undefined if that is not known. */
  usualOf(seen: Seen): number | undefined;
}

/** For the jobs of one namespace. Each is computed once, after those that it waits for. */
export function timelinesOf({ now, to, named, usualOf }: Question): (seen: Seen) => Timeline {
  const known = knownJobs(now, named);
  const timelines = new Map<KnownJob, Timeline>();
  function timelineOf(job: KnownJob): Timeline {
    const found = timelines.get(job);
    if (found !== undefined) return found;
    for (const before of (job.object.spec.after ?? []).flatMap(({ name }) => job.other(name) ?? []))
      timelineOf(before);
    job.room = roomOf(job, usualOf(job));
    const timeline = timelineIn(job, job.room, to);
    timelines.set(job, timeline);
    return timeline;
  }
  return (seen) => timelineOf(known(seen));
}

/** After so many runs, those of a frequent schedule are only estimated. */
const MOST_EXACT = 100;
/** The same after so many that follow each other without a gap, because the errors of the usual length add up. */
const MOST_WAITS = 10;
/** A timeline ends after so many runs and series. */
const MOST_LISTED = 400;

function timelineIn(job: KnownJob, room: Room, to: number): Timeline {
  const { forecasts, runs, started, unknownFrom } = walk(job, room, to);
  const starts = forecasts.filter(isStart).toSorted((a, b) => a.at - b.at);
  const sorted = runs.toSorted((a, b) => a.from - b.from);
  const cut = <T extends { to: number }>(run: T, index: number): T =>
    cutShort(job, run, sorted[index + activeLimit(job.object.spec)]);
  const active = room.active.map((run, i) => cut(run, i - room.active.length));
  const openFrom = Math.min(
    unknownFrom,
    starts.find(({ heldBy }) => heldBy)?.at ?? Infinity,
    active.every(({ isEndKnown }) => isEndKnown) ? Infinity : job.now,
  );
  return {
    usual: room.usual,
    active,
    runs: sorted.map(cut),
    next: starts[0],
    blocked: forecasts.find((one) => !isStart(one)),
    leftOut: () => leftOutOf(job, started, Math.min(to, unknownFrom)),
    unknownFrom: unknownFrom < to ? unknownFrom : undefined,
    openFrom: openFrom < to ? openFrom : undefined,
  };
}

/** ORDER: each run takes its room before the next one is asked about. */
function walk(job: KnownJob, room: Room, to: number) {
  const forecasts: Forecast[] = [];
  const runs: Runs[] = [];
  const started: Started[] = [];
  let [unknownFrom, waited] = [Infinity, 0];
  function take(forecast: Forecast): forecast is Start {
    forecasts.push(forecast);
    if (!isStart(forecast) || forecast.at >= to) return false;
    takeRoom(job, room, forecast.at);
    return true;
  }
  function addRequested(one: Forecast): void {
    const policy = one.source === "Backfill" ? backfillWith(job, one.tick)?.policy : undefined;
    const at = one.at && freeAt(job, one.at, policy);
    const isLater = at !== one.at;
    const start: Forecast = {
      ...one,
      ...present({ heldBy: one.heldBy ?? room.heldBy }),
      ...(isLater && { at, waitsFor: { kind: "ActiveRun" } }),
      ...(isLater && room.usual === undefined && { isUnsure: true }),
    };
    if (take(start)) runs.push(oneRun(start, room.length));
  }
  function visit(run: Prospect): number | undefined {
    if (run.isUnsure && run.waitsFor === undefined && hasHiddenMoves(job.object)) {
      unknownFrom = forecasts.findLast(isStart)?.at ?? job.now;
      return undefined;
    }
    const start = forecastFor(job, "Schedule", run);
    // Without a retry of the job before it, this time is given up, and later ones may start.
    if (!take(start)) return run.waitsFor?.kind === "Retry" && run.at < to ? run.tick : undefined;
    waited = start.at <= (runs.at(-1)?.to ?? 0) && !isPause(run.waitsFor) ? waited + 1 : 0;
    const isRough = runs.length >= MOST_EXACT || waited > MOST_WAITS;
    const series = seriesLike(job, run, to, isRough);
    started.push({ ...series, isHeldBack: isPause(run.waitsFor) });
    if (series.count === 1) runs.push(oneRun(start, room.length));
    else {
      const lag = isLikeNext(job, run) ? start.at - job.schedule.dueAt(run.tick) : 0;
      const many = runsOf(job, isRough ? { ...start, isUnsure: true } : start, series, lag);
      runs.push(many);
      takeRoom(job, room, many.to - room.length);
    }
    return series.last;
  }
  const { first, last } = requestedForecasts(job);
  first.forEach(addRequested);
  const rest = walkSchedule(job, MOST_LISTED, visit);
  if (rest !== undefined) unknownFrom = Math.max(job.now, job.schedule.dueAt(rest));
  const requested = last(forecasts, MOST_EXACT);
  requested.forEach(addRequested);
  if (requested.length >= MOST_EXACT) unknownFrom = Math.min(unknownFrom, runs.at(-1)?.to ?? to);
  return { forecasts, runs, started, unknownFrom };
}

const isStart = (forecast: Forecast): forecast is Start => forecast.at !== undefined;

/** With Replace, a run ends when a newer one needs its place. */
const cutShort = <T extends { to: number }>({ object }: KnownJob, run: T, newer?: Runs): T =>
  replaces(object) && newer && newer.from < run.to ? { ...run, to: newer.from } : run;

function oneRun(start: Start, length: number): Runs {
  const [from, to] = [start.at, start.at + length];
  return { from, to, count: 1, length, atOnce: 1, firstAt: (at) => (at < to ? start : undefined) };
}

/** @param lag how long after it is due each later run starts. A queue may catch up, so its runs have none */
function runsOf(job: KnownJob, start: Start, { first, last, count }: Series, lag: number): Runs {
  const { schedule, object, room } = job;
  const length = room?.length ?? 0;
  const gap = (last - first) / (count - 1);
  return {
    from: start.at,
    to: Math.max(start.at, schedule.dueAt(last) + lag) + length,
    count,
    length,
    atOnce: Math.min(activeLimit(object.spec), Math.ceil(length / gap)),
    firstAt(moment) {
      if (moment < start.at + length) return start;
      const tick = schedule.next(schedule.lastDue(first, moment - lag - length) ?? first);
      if (tick === null || tick > last) return undefined;
      return { ...start, tick, at: schedule.dueAt(tick) + lag };
    },
  };
}
