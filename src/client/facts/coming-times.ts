/** The scheduled times that the operator has still to decide, as far as a client can know them. All times are in ms. */
import type { WaitingStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { MAX_UPSTREAM } from "../../domain/after/graph.ts";
import { timesFrom } from "../../domain/schedule/spec.ts";
import { backlogOf, listTimes, withListed, type Backlog } from "../../domain/ledger/backlog.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { NO_TIMES, specText, type Schedule } from "../../domain/schedule/index.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { isStopped, stoppedUntil } from "../../domain/suspend/pause.ts";
import { isHidden } from "./due.ts";
import { hasHiddenMoves, isMoved, movedTimeOf } from "./moved.ts";
import { knownLedger } from "./requests.ts";
import { writtenTimes } from "./schedule.ts";
import type { Seen } from "./records.ts";

/** Finds a job of the same namespace. */
export type SeenNamed = (name: string) => Seen | undefined;

export interface KnownTimes extends Backlog {
  /** The name of the job that has the schedule, or of the last one on the way there that is known. */
  origin: string;
  /** That job's schedule, also for past times, and without its calendars. */
  written: Schedule;
  /** False if a calendar, which only the operator reads, may exclude or move the time. */
  isSure(tick: number): boolean;
  /** By `lockedcron skip`, in this job or in one that it has its times from. */
  isSkipped(tick: number): boolean;
}

export interface ComingTime {
  tick: number;
  isSkipped: boolean;
  isSure: boolean;
}

/** The scheduled times of a span, with both its ends, that are not due yet. Those within a suspension are among them. */
export function comingTimes(
  { from, schedule, isSkipped, isSure }: KnownTimes,
  span: { from: number; to: number },
  now: number,
  most: number,
): ComingTime[] {
  const due = schedule.lastDue(from, now) ?? from;
  const first = schedule.next(schedule.lastFire(due, span.from - 1) ?? due);
  return listTimes(schedule, first, { to: span.to, most }).map((tick) => ({
    tick,
    isSkipped: isSkipped(tick),
    isSure: isSure(tick),
  }));
}

/** The wait of the scheduled time that is due and not claimed. */
export const scheduledWait = ({ status }: LockedCronJob): WaitingStatus | undefined =>
  status?.waiting?.find(({ source, job }) => source === "Schedule" && job === undefined);

export const skipsOf = ({ object, ledger }: Seen): number[] =>
  ledger === undefined
    ? (object.status?.skips ?? []).map(({ scheduledTime }) => parseTime(scheduledTime))
    : (ledger.openTimes?.skips ?? []).map(({ tick }) => tick);

export function knownTimes(seen: Seen, now: number, named?: SeenNamed): KnownTimes {
  const { object, ledger } = seen;
  const chain = chainOf(seen, named);
  const origin = (chain.at(-1) ?? seen).object;
  const written = writtenTimes(origin) ?? NO_TIMES;
  const skips = new Set(chain.flatMap(skipsOf));
  const shared = {
    origin: origin.metadata.name,
    written,
    isSure: () => true,
    isSkipped: (tick: number) => skips.has(tick),
  };
  if (conditionOf(origin, "ScheduleValid")?.status === "False")
    return { ...shared, from: now, schedule: NO_TIMES };
  if (!isHidden(object) && ledger?.schedule === specText(object.spec))
    return { ...shared, ...backlogOf(ledger, written) };
  const told = toldTimes(object, written, ticksFrom(knownLedger(chain.at(-1) ?? seen)));
  const from = decidedUpTo(seen, written, [...told.keys()][0], now);
  if (!isHidden(object)) return { ...shared, from, schedule: written };
  const schedule = withTold(object, { from, schedule: written }, told, now);
  return { ...shared, from, schedule, isSure: (tick) => told.has(tick) || !isHidden(origin) };
}

/** The job, the one that it has its times from, and so on. */
export function chainOf(seen: Seen, named: SeenNamed | undefined): Seen[] {
  const chain = [seen];
  for (const { object } of chain) {
    const name = timesFrom(object.spec);
    const before = name === undefined ? undefined : named?.(name);
    if (before !== undefined && chain.length <= MAX_UPSTREAM) chain.push(before);
  }
  return chain;
}

/** The time that waits and the next ones of the status, each with the moment at which it is due. */
function toldTimes(object: LockedCronJob, written: Schedule, decided: number): Map<number, number> {
  const { nextScheduleTime, movedTimes } = object.status ?? {};
  const next = object.status?.nextScheduleTimes ?? [nextScheduleTime ?? []].flat();
  const told = new Map<number, number>();
  const waiting = parseTime(scheduledWait(object)?.scheduledTime);
  if (waiting > 0)
    told.set(waiting, parseTime(movedTimeOf(object, waiting)) || written.dueAt(waiting));
  for (const [i, due] of next.map((time) => parseTime(time)).entries()) {
    const unmoved = parseTime(movedTimes?.at(i - next.length)?.scheduledTime);
    const tick = written.lastDue(decided, due) ?? due;
    // An edit gives `@every` a rhythm that the last run does not show.
    const fits = written.intervalSeconds === null || written.dueAt(tick) === due;
    told.set(unmoved || (fits ? tick : due), due);
  }
  return told;
}

/** By the status: a time that is due and does not wait there is decided. @param first of the times in the status */
function decidedUpTo(
  seen: Seen,
  written: Schedule,
  first: number | undefined,
  now: number,
): number {
  const { object, ledger } = seen;
  const step = 1000 * (written.intervalSeconds ?? 0);
  const recorded = ticksFrom(knownLedger(seen));
  const least = ledger?.lastTick ?? parseTime(object.status?.lastScheduleTime);
  if (first !== undefined && step > 0)
    return Math.max(least, first - step * Math.max(1, Math.ceil((first - now) / step)));
  // A time that has passed may have moved into a suspension, and then the status does not have it.
  const mayBeOpen = hasHiddenMoves(object) && isStopped(object, object.status, now);
  const due = (mayBeOpen ? null : written.lastDue(recorded, now)) ?? recorded;
  return Math.max(least, Math.min(due, (first ?? Infinity) - 1));
}

/** One more than can wait in a queue. */
const MOST_UNTOLD = 1_001;

/** The status lacks the times behind the one that waits, those within a suspension, and the later ones. These are taken as written. */
function withTold(
  object: LockedCronJob,
  { from, schedule }: Backlog,
  told: ReadonlyMap<number, number>,
  now: number,
): Schedule {
  const stopped = stoppedUntil(object, object.status, now);
  const last = Math.max(from, ...told.keys());
  // With businessDays, a calendar takes no time away. So each one before the next ones is due by the end of the suspension.
  const isWhole = stopped === Infinity || isMoved(object);
  const end = isWhole ? last : (schedule.lastDue(from, stopped ?? now) ?? from);
  const hasGap = stopped !== undefined || scheduledWait(object) !== undefined;
  const oldest = schedule.lastFire(from, end, MOST_UNTOLD) ?? schedule.next(from);
  const untold = hasGap ? listTimes(schedule, oldest, { to: end }) : [];
  const list = [...new Set([...told.keys(), ...untold])].toSorted((a, b) => a - b);
  return withListed(list, Math.max(last, end), {
    ...schedule,
    isMoved: isMoved(object),
    dueAt: (tick) =>
      told.get(tick) ??
      Math.min(schedule.dueAt(tick), tick <= end ? (stopped ?? now) - 1 : Infinity),
  });
}
