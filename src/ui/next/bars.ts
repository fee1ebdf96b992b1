/** When the runs of one LockedCronJob would take place. All times are in ms. */
import type { LockedCronJobSpec } from "../../api/types.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";
import type { Schedule } from "../../domain/schedule/index.ts";

export interface Period {
  readonly from: number;
  readonly to: number;
}

/** A run, or many short ones that follow each other closely. */
export interface Bar extends Due {
  /** Number of them that run at the same time. */
  readonly atOnce: number;
}

/** Scheduled times, jitter included. */
export interface Due extends Period {
  /** The first of them without jitter and waiting. It tells which runs of a pipeline belong together. */
  readonly time: number;
  readonly runs: number;
}

const FEW_MINUTES = 15 * 60_000;
/** A job that runs so often in a few minutes may have thousands of runs a day. Then they are not listed, but counted. */
const OFTEN = 3;
/** The steps of a pipeline follow each other only if they are listed, so that is done up to one run a minute. */
const OFTEN_IN_PIPELINE = 16;
/** To count more of them takes long. The rest of the day is then taken to be the same. */
const MANY = 10_000;

/** @param after where the chain of scheduled times continues; see Schedule */
export function duesOf(schedule: Schedule, after: number, to: number, isInPipeline = false): Due[] {
  const end = schedule.unmovedAt(to - 1) + 1;
  const dues: Due[] = [];
  let tick = schedule.next(after);
  while (tick !== null && tick < end) {
    let [last, runs] = [tick, 1];
    while (last < end) {
      const until = last + FEW_MINUTES;
      const more = schedule.countFires(last, until);
      if (more < (isInPipeline ? OFTEN_IN_PIPELINE : OFTEN)) break;
      runs += more;
      last = schedule.lastFire(last, until) ?? until;
      if (runs < MANY) continue;
      const final = schedule.lastFire(last, end) ?? last;
      runs = Math.round((runs * (final - tick)) / (last - tick));
      last = final;
      break;
    }
    dues.push({
      time: schedule.movedAt(tick),
      from: schedule.dueAt(tick),
      to: schedule.dueAt(last),
      runs,
    });
    tick = schedule.next(last);
  }
  return dues;
}

/**
 * What concurrencyPolicy makes of runs that are due while the last one is active.
 * @param length how long a run usually takes
 * @param free when the run ends that is active now
 */
export function barsOf(
  spec: LockedCronJobSpec,
  dues: readonly Due[],
  length: number,
  free = 0,
): Bar[] {
  const { concurrencyPolicy: policy = "Forbid" } = spec;
  const catchUp = catchUpOf(spec);
  const limit = spec.maxActiveRuns ?? (policy === "Allow" ? Infinity : 1);
  const bars: Bar[] = [];
  const isFull = (at: number): boolean =>
    limit < Infinity && bars.filter((bar) => at < bar.to).length + Number(at < free) >= limit;
  let end = free;
  for (const [i, { time, from, to, runs }] of dues.entries()) {
    let begin = from;
    if (from < end && runs === 1 && isFull(from)) {
      if (policy === "Skip" || catchUp === "None") continue;
      if (policy === "Replace") {
        const last = bars.pop();
        if (last !== undefined) bars.push({ ...last, to: from });
      } else {
        // Of those that wait, only the latest one starts.
        if (catchUp === "Latest" && (dues[i + 1]?.from ?? Infinity) <= end) continue;
        begin = end;
      }
    }
    end = Math.max(begin, to) + length;
    const gap = (to - from) / Math.max(1, runs - 1);
    const atOnce = runs > 1 ? Math.min(limit, Math.max(1, Math.ceil(length / gap))) : 1;
    bars.push({ time, from: begin, to: end, runs, atOnce });
  }
  return bars;
}
