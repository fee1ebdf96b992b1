/** A job may have thousands of runs a day. Those that follow each other closely are counted, not listed. All times are in ms. */
import { ON_TIME_MS } from "../../domain/gates/lateness.ts";
import type { Schedule } from "../../domain/schedule/index.ts";
import { pausesOf } from "../../domain/suspend/suspension.ts";
import { skipsOf } from "../facts/coming-times.ts";
import type { KnownJob, Prospect } from "./job.ts";
import { scheduledProspect } from "./prospect.ts";

/** Scheduled times that follow each other. */
export interface Series {
  readonly first: number;
  readonly last: number;
  readonly count: number;
}

const FEW_MINUTES = 15 * 60_000;
/** A series goes on while it has so many times in a few minutes. */
const OFTEN = 3;
/** To count more of them takes long. The rest is then taken to be the same. */
const MANY = 10_000;

export const isFrequent = (schedule: Schedule, tick: number): boolean =>
  (schedule.next(tick) ?? Infinity) <= tick + FEW_MINUTES / 2 &&
  schedule.countFires(tick, tick + FEW_MINUTES, OFTEN) === OFTEN;

/** @param end no time of the series is later */
export function seriesFrom(schedule: Schedule, first: number, end: number): Series {
  let [last, count] = [first, 1];
  while (last < end) {
    const more = schedule.countFires(last, last + FEW_MINUTES);
    if (more < OFTEN) break;
    const until = Math.min(end, last + FEW_MINUTES);
    count += until < end ? more : schedule.countFires(last, end);
    last = schedule.lastFire(last, until) ?? last;
    if (until === end) break;
    if (count < MANY) continue;
    const final = schedule.lastFire(last, end) ?? last;
    return { first, last: final, count: Math.round((count * (final - first)) / (last - first)) };
  }
  return { first, last, count };
}

/**
 * The runs from this one on that start as it does, up to `to`.
 * @param isRough they need not be alike, because too many have been listed
 */
export function seriesLike(job: KnownJob, run: Prospect, to: number, isRough: boolean): Series {
  const { schedule, room } = job;
  const { tick } = run;
  const alone = { first: tick, last: tick, count: 1 };
  if (!isFrequent(schedule, tick) || !isRegular(job, run)) return alone;
  if (!isRough && !isLikeNext(job, run)) return alone;
  const changes = withJobsBefore(job).flatMap((one) => [
    nextChange(one, tick),
    isRough ? Infinity : nextOddTime(one, job, tick),
  ]);
  // The last runs before a pause may be late enough to come into it.
  const end = Math.min(to, Math.min(...changes) - (room?.length ?? 0) - ON_TIME_MS);
  return seriesFrom(schedule, tick, schedule.lastDue(tick, end - lagOf(job, run) - 1) ?? tick);
}

const lagOf = ({ schedule }: KnownJob, { tick, at }: Prospect): number => at - schedule.dueAt(tick);

/** A run that has waited for a resume says nothing of the next one. */
export function isLikeNext(job: KnownJob, run: Prospect): boolean {
  const next = scheduledProspect(job, job.schedule.next(run.tick) ?? run.tick);
  const isAsSure = Boolean(next.isUnsure) === Boolean(run.isUnsure);
  return isRegular(job, next) && isAsSure && lagOf(job, next) === lagOf(job, run);
}

const isRegular = (job: KnownJob, run: Prospect): boolean =>
  run.is === "starts" && !run.needsPerson && run.givesUpAt === undefined && lagOf(job, run) >= 0;

function withJobsBefore(job: KnownJob): KnownJob[] {
  const all = new Set([job]);
  // A Set also visits what is added during the loop.
  for (const { object, other } of all)
    for (const { name } of object.spec.after ?? []) all.add(other(name) ?? job);
  return [...all];
}

/** The first pause, skip or requested time after `tick`. */
const nextChange = (job: KnownJob, tick: number): number =>
  Math.min(
    ...[
      ...pausesOf(job.object, job.now, job.ledger).map(({ from }) => from),
      ...skipsOf(job),
      ...job.requested(),
    ].filter((at) => at > tick),
  );

/** The next time of `one`, if the runs of `job` from there on may differ from that of `tick`. */
function nextOddTime(one: KnownJob, job: KnownJob, tick: number): number {
  const { schedule, from, room } = one;
  const next = schedule.next(schedule.lastFire(from, tick) ?? from);
  if (next === null) return Infinity;
  // With a calendar, only the few times in the status are sure.
  if (one.isSure(next) && !one.isSure(Infinity)) return next;
  if (one.origin === job.origin) return Infinity;
  // A report every 5 minutes waits from 02:00 to 04:00 for a nightly load of two hours.
  const run = scheduledProspect(one, next);
  const isQuick = isRegular(one, run) && lagOf(one, run) + (room?.length ?? 0) <= ON_TIME_MS;
  return isQuick ? Infinity : next;
}
