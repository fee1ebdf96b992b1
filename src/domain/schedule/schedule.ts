import { hash32 } from "../../base/hash.ts";
import { MAX_SECOND, MIN_SECOND } from "./civil.ts";
import { clockChangesOf, type ClockChange } from "./clock-changes.ts";
import { unionOf, withinWindow } from "./combine.ts";
import type { CalendarUse } from "./excludes.ts";
import type { TickSource } from "./tick-source.ts";
import { readMember, type Member, type ReadOptions, type ScheduleErrorReason } from "./member.ts";
import { formatInstant } from "./rfc3339.ts";
import { movesOf, type MoveRules, type Moves, type Skipped } from "./moves.ts";
import { remembered } from "./remembered.ts";
import { YEARS_AHEAD } from "./walk.ts";

export type ParseScheduleResult =
  /** `calendars` is absent without one that is known. */
  { ok: true; schedule: Schedule; calendars?: readonly CalendarUse[] } | ScheduleError;

export interface ScheduleError {
  ok: false;
  reason: ScheduleErrorReason;
  message: string;
  /** The spec may be right, and its calendar has not been read. */
  isUnread?: true;
  /** The mistake is in this field, and in no expression. */
  field?: "notBefore" | "notAfter" | "businessDays";
}

/** A schedule as the operator reads it. */
export interface ResolvedSchedule {
  schedule: string;
  timeZone: string;
  name?: string;
}

/** What applies to all expressions of a schedule. */
interface ScheduleLimits {
  /** There are no ticks before and after these instants, ms. */
  notBefore?: number | undefined;
  notAfter?: number | undefined;
  /** The longest delay of a tick. Replicas with the same `seed` get the same delays. */
  jitterSeconds?: number | undefined;
  seed?: string | undefined;
  /** Only with spec.businessDays. */
  moveRules?: MoveRules | undefined;
}

/**
 * When to run. Instants are milliseconds since the epoch, and ticks are whole seconds. No method throws. An instant outside of
 * the years 1 to 9999, or NaN, has no ticks.
 *
 * The ticks after an instant are the chain next(a), next(next(a)) and so on. For `@every` the chain depends on `a`. So always
 * start from a recorded instant, such as the last tick. Then all replicas find the same ticks, also after a restart.
 */
export interface Schedule {
  /** Its expressions, with a number in place of each `H`. */
  readonly resolved: readonly ResolvedSchedule[];
  /** The interval of `@every` in seconds, at least 1; null for cron expressions. */
  readonly intervalSeconds: number | null;
  /** All its ticks, if the expression lists them: one for `@at`, none for `@manual`. */
  readonly listed?: readonly number[];
  /** Its ticks come from another job, whose ledger is not known yet. More will follow. */
  readonly isIncomplete?: boolean;
  /** Its ticks come from another job, through all steps, which has this schedule now. */
  readonly origin?: Schedule | undefined;
  /** Its ticks come from another job, through all steps, whose records show that it has had none before this one. */
  readonly firstTick?: number | undefined;
  /** Its ticks come from another job, through all steps. The past time that an edit after this instant has given that job. */
  readonly addedSince?: ((instant: number) => number | undefined) | undefined;
  /** Its ticks come from another job, through all steps. The date of a tick, if that job had another zone then. */
  readonly formerDate?: ((tick: number) => string | undefined) | undefined;
  /** Its ticks come from another job. These also have the times that only a backfill of that job has had. */
  readonly withRequested?: Schedule | undefined;
  /** Whether two ticks can be in the same minute. Then the name of a Job must have the second. */
  readonly subMinute: boolean;
  /** Whether it has `L` or `n#k`, which a CronJob cannot have. */
  readonly hasLastOrNth: boolean;
  /** Whether an expression restricts both day fields, so that a day matches when one of them does. */
  readonly eitherDay: boolean;
  /**
   * First tick after an instant. Null when there is none until the end of the fifth calendar year after it, as in
   * robfig/cron. So February 31 is null, and February 29 is null in some years before 2104.
   */
  next(afterMs: number): number | null;
  /**
   * The answer of robfig/cron, to tell what a CronJob does. At some clock changes it is not after `afterMs`. There a CronJob
   * never runs again, and `next` continues.
   */
  robfigNext(afterMs: number): number | null;
  /**
   * Last tick in (fromMs, toMs] of the chain from `fromMs`, or null. With `later`, the tick that has so many others after it in
   * this range. It is fast for any range, and ends at the year 2200.
   * It is exact, except for second 59 in offsets with seconds, which ended in 1972.
   */
  lastFire(fromMs: number, toMs: number, later?: number): number | null;
  /** Number of ticks in (fromMs, toMs] of the same chain, at most `limit`. Several schedules are counted up to 10,000 only. */
  countFires(fromMs: number, toMs: number, limit?: number): number;
  /** The tick before this one, also if that is before `notBefore`; null when there is none within five years. */
  previous(tickMs: number): number | null;
  /** spec.businessDays moves its runs. So a tick may be due days before or after its time. */
  readonly isMoved: boolean;
  /** Where spec.businessDays moves a tick; without that field, the tick. */
  movedAt(tickMs: number): number;
  /** Its ticks come from another job, whose run has got this moved time, whatever the calendar says now. */
  readonly fixedMove?: (tickMs: number) => number;
  /** What ticks are compared with in place of an instant: exactly those up to the answer move to that instant or an earlier one. */
  unmovedAt(instantMs: number): number;
  /** When a tick is due: its moved time, and jitter. This is never after the next tick is due. */
  dueAt(tickMs: number): number;
  /** Last tick after `fromMs` of the same chain that is due by `nowMs`, or null. */
  lastDue(fromMs: number, nowMs: number): number | null;
  /** The clock changes in the year after an instant that skip, repeat or move a tick. */
  clockChanges(nowMs: number): readonly ClockChange[];
  /**
   * RFC 3339 time of a tick with the zone's offset, as in the annotation
   * `batch.kubernetes.io/cronjob-scheduled-timestamp`.
   */
  timestamp(tickMs: number): string;
  /** The names of the schedules in the spec that have this tick. */
  namesAt(tickMs: number): readonly string[];
}

/** 2200-01-01. Ranges end here, so that a wrong `to` does not cost the zone tables of 7,800 years. */
const LAST_RANGE_SECOND = 7_258_118_400;
const YEAR = 366 * 86_400;
/** The clock changes are computed again after so many seconds, or when one has passed. */
const CLOCK_CHANGES_KEPT = 30 * 86_400;

/** Reads one expression as Kubernetes does. */
export function parseSchedule(expression: string, options: ReadOptions = {}): ParseScheduleResult {
  const read = readMember(expression, options);
  return read.ok ? { ok: true, schedule: scheduleOf([read.member], { seed: options.seed }) } : read;
}

/** @param members several of them must not include `@every`; spec.ts refuses it */
export function scheduleOf(members: readonly Member[], limits: ScheduleLimits): Schedule {
  const [only] = members;
  const intervalSeconds = (members.length === 1 ? only?.intervalSeconds : undefined) ?? null;
  const begin = Math.ceil((limits.notBefore ?? -Infinity) / 1000);
  const end = Math.floor((limits.notAfter ?? Infinity) / 1000);
  const always = begin === -Infinity && end === Infinity;
  const limited = (source: TickSource): TickSource =>
    always ? source : withinWindow(source, begin, end, intervalSeconds !== null);
  const unlimited = unionOf(members.map(({ ticks }) => ticks));
  const onMs = onMilliseconds(limited(unlimited));
  const { jitterSeconds = 0, seed = "", moveRules } = limits;
  const withExcluded =
    jitterSeconds > 0
      ? onMilliseconds(limited(unionOf(members.map((one) => one.withExcluded))))
      : onMs;
  const moves = moveRules
    ? movesOnMilliseconds(movesOf(limited(unlimited), moveRules), onMs)
    : UNMOVED;

  function dueAt(tickMs: number): number {
    const moved = moves.movedAt(tickMs);
    if (jitterSeconds <= 0) return moved;
    // An excluded tick counts too. So an exclusion never makes the delay longer.
    const gap = Math.max(1, (moves.movedAt(withExcluded.next(tickMs) ?? Infinity) - moved) / 1000);
    // It is less than the gap to the next tick, so that runs stay in order. It comes from a hash, so that all replicas agree.
    const delay = hash32(`${seed}|jitter|${tickMs / 1000}`) % Math.min(jitterSeconds + 1, gap);
    return moved + 1000 * delay;
  }

  const named = members.some(({ name }) => name !== undefined);
  const membersAt = (second: number): readonly Member[] =>
    members.filter(({ ticks }) => ticks.firstFrom(second) === second);

  return {
    resolved: members.map(({ resolved, timeZone, name }) => ({
      schedule: resolved,
      timeZone,
      ...(name === undefined ? {} : { name }),
    })),
    intervalSeconds,
    ...(only !== undefined && "times" in only && { listed: only.times.map((time) => time * 1000) }),
    subMinute: members.some((member) => member.subMinute),
    hasLastOrNth: members.some(
      ({ fields }) => fields !== null && (fields.lastDay || fields.nthWeekdays.length > 0),
    ),
    eitherDay: members.some(({ fields }) => fields?.eitherDay === true),
    ...onMs,
    ...moves,
    previous: (tickMs) => tickBefore(unlimited, tickMs, intervalSeconds ?? 1),
    dueAt,
    lastDue(fromMs, nowMs) {
      const last = onMs.lastFire(fromMs, moves.unmovedAt(nowMs));
      if (last === null || dueAt(last) <= nowMs) return last;
      // The one before it is due, because no delay reaches the next tick.
      return onMs.lastFire(fromMs, last - 1);
    },
    clockChanges: rememberedChanges(members, begin, end, moveRules?.skipped),
    timestamp(tickMs) {
      const second = Math.floor(tickMs / 1000);
      if (!inRange(second)) return formatInstant(tickMs);
      const own = membersAt(second)[0] ?? only;
      return formatInstant(tickMs, own?.zone.spanAt(second).offset);
    },
    namesAt(tickMs) {
      const second = Math.floor(tickMs / 1000);
      if (!named || !inRange(second)) return [];
      return membersAt(second).flatMap(({ name }) => name ?? []);
    },
  };
}

/** The status needs them at each change, and they differ only a few times a year. */
function rememberedChanges(
  members: readonly Member[],
  begin: number,
  end: number,
  skipped: readonly Skipped[] = [],
): (nowMs: number) => readonly ClockChange[] {
  let from = 0;
  let until = -Infinity;
  let known: readonly ClockChange[] = [];
  return (nowMs) => {
    const now = Math.floor(nowMs / 1000);
    if (!inRange(now)) return [];
    if (now < from || now >= until) {
      const [first, last] = [Math.max(now, begin), Math.min(now + YEAR, end)];
      const ofMoves = skipped
        .map(({ change }) => change)
        .filter(({ at }) => first * 1000 < at && at <= last * 1000);
      known = [...clockChangesOf(members, first, last), ...ofMoves];
      from = now;
      until = Math.min(
        now + CLOCK_CHANGES_KEPT,
        ...members.map(({ zone }) => zone.spanAt(now).end),
      );
    }
    return known;
  };
}

/** From milliseconds and ranges without their start to whole seconds and closed ranges. */
function onMilliseconds(
  ticks: TickSource,
): Pick<Schedule, "next" | "robfigNext" | "lastFire" | "countFires"> {
  return {
    next: remembered((afterMs) => {
      const from = secondAfter(afterMs);
      return inRange(from) ? toMilliseconds(ticks.firstFrom(from)) : null;
    }),
    robfigNext(afterMs) {
      const from = secondAfter(afterMs);
      const first = ticks.robfigFrom ?? ticks.firstFrom;
      return inRange(from) ? toMilliseconds(first(from)) : null;
    },
    lastFire(fromMs, toMs, later = 0) {
      const from = secondAfter(fromMs);
      const to = Math.min(LAST_RANGE_SECOND, Math.floor(toMs / 1000));
      if (!inRange(from) || !(from <= to)) return null;
      return toMilliseconds(ticks.lastOnes(from, to, later + 1)[later] ?? null);
    },
    countFires(fromMs, toMs, limit = Infinity) {
      const from = secondAfter(fromMs);
      const to = Math.min(LAST_RANGE_SECOND, Math.floor(toMs / 1000));
      if (!inRange(from) || !(from <= to) || !(limit > 0)) return 0;
      return ticks.countBetween(from, to, limit);
    },
  };
}

type MovesOnMs = Pick<Schedule, "isMoved" | "movedAt" | "unmovedAt">;

const UNMOVED: MovesOnMs = { isMoved: false, movedAt: (ms) => ms, unmovedAt: (ms) => ms };

function movesOnMilliseconds(moves: Moves, { lastFire }: Pick<Schedule, "lastFire">): MovesOnMs {
  return {
    isMoved: true,
    movedAt: (ms) => (inRange(ms / 1000) ? 1000 * moves.movedAt(Math.floor(ms / 1000)) : ms),
    // Of all right answers, the one that is nearest to the instant.
    unmovedAt(ms) {
      if (!inRange(ms / 1000)) return ms;
      const end =
        1000 * (moves.firstAfter(Math.floor(ms / 1000)) ?? ms / 1000 + YEARS_AHEAD * YEAR) - 1;
      return lastFire(ms, end) ?? Math.min(ms, end);
    },
  };
}

/** Some sources search from the start of a range, so it tries a short one first. Seconds. */
const LOOK_BACK = [3_600, 32 * 86_400, YEARS_AHEAD * YEAR];

/** @param step the chain of `@every` has to begin a whole number of intervals before the tick */
function tickBefore(ticks: TickSource, tickMs: number, step: number): number | null {
  const second = Math.ceil(tickMs / 1000);
  for (const span of LOOK_BACK) {
    const from = second - (Math.ceil(span / step) + 1) * step + 1;
    const [found] = inRange(from) && inRange(second) ? ticks.lastOnes(from, second - 1, 1) : [];
    if (found !== undefined) return found * 1000;
  }
  return null;
}

/** The first whole second strictly after an instant. */
function secondAfter(ms: number): number {
  return Math.floor(ms / 1000) + 1;
}

function inRange(second: number): boolean {
  return second > MIN_SECOND && second <= MAX_SECOND;
}

function toMilliseconds(second: number | null): number | null {
  return second === null || second > MAX_SECOND ? null : second * 1000;
}

/** A schedule that is never due. */
export const NO_TIMES: Schedule = scheduleOf([], {});
