/** Where the scheduled times of a job come from, and how far apart they are. */
import { keyOf, splitKey, type Key } from "../../api/names.ts";
import { present } from "../../base/present.ts";
import { MAX_UPSTREAM } from "../after/graph.ts";
import { timesFrom } from "../schedule/spec.ts";
import { parseSpec, type Schedule } from "../schedule/index.ts";
import type { ConflictFacts, NamedSpec, Spec } from "./rule.ts";

export const siblingOf = (key: Key, name: string): Key => keyOf(splitKey(key).namespace, name);

/** The job whose schedule gives `key` its times; undefined with an unknown job or a cycle on the way. */
export function scheduleOwner(facts: ConflictFacts, key = facts.key): NamedSpec | undefined {
  let current = key;
  for (let steps = 0; steps <= MAX_UPSTREAM; steps++) {
    const spec = current === facts.key ? facts.spec : facts.specOf(current);
    const first = spec && timesFrom(spec);
    if (first === undefined) return spec && { key: current, spec };
    current = siblingOf(current, first);
  }
  return undefined;
}

/** The times of its expressions, without exclusions and windows; undefined unless they repeat. */
export function recurringTimes(
  { key, spec }: NamedSpec,
  timeZone = spec.timeZone,
): Schedule | undefined {
  const { schedule, schedules, hashSeed } = spec;
  const parsed = parseSpec(present({ schedule, schedules, hashSeed, timeZone }), key);
  return parsed.ok && parsed.schedule.listed === undefined ? parsed.schedule : undefined;
}

/** A fixed instant, so that the answer changes only with the spec. */
export const SAMPLE_START = Date.UTC(2027, 0, 1);
const CONSECUTIVE_SAMPLES = 64;
/** A day, an hour, a minute and a second. The samples of a year then meet each value of each cron field. */
const STRIDE_MS = 90_061_000;
const SPREAD_SAMPLES = 366;

/** Seconds between neighboring times: the first ones for the short intervals, then a year for the long ones. */
function* sampledIntervals(schedule: Schedule): Generator<number> {
  let tick = schedule.next(SAMPLE_START);
  for (let sample = -CONSECUTIVE_SAMPLES; sample < SPREAD_SAMPLES && tick !== null; sample++) {
    const next = schedule.next(tick);
    if (next === null) return;
    yield (next - tick) / 1000;
    if (sample >= 0 && next > SAMPLE_START + SPREAD_SAMPLES * STRIDE_MS) return;
    tick = schedule.lastFire(next, SAMPLE_START + sample * STRIDE_MS) ?? next;
  }
}

/**
 * The range of the intervals between its scheduled times, in seconds, if `holds` for each of them. The first exception ends the
 * search, so a spec without a conflict usually costs one interval.
 */
export function intervalsIfAll(
  facts: ConflictFacts,
  holds: (seconds: number) => boolean,
): { shortest: number; longest: number } | undefined {
  const owner = scheduleOwner(facts);
  // In UTC, because the one day with 25 hours must not hide a conflict.
  const hasZones = owner?.spec.schedules?.some(({ timeZone }) => timeZone !== undefined);
  const schedule = owner && recurringTimes(owner, hasZones ? undefined : "UTC");
  if (schedule === undefined) return undefined;
  const { intervalSeconds } = schedule;
  let [shortest, longest] = [Infinity, 0];
  for (const seconds of intervalSeconds === null ? sampledIntervals(schedule) : [intervalSeconds]) {
    if (!holds(seconds)) return undefined;
    [shortest, longest] = [Math.min(shortest, seconds), Math.max(longest, seconds)];
  }
  return longest === 0 ? undefined : { shortest, longest };
}

export const jitterOf = (facts: ConflictFacts): number =>
  scheduleOwner(facts)?.spec.jitterSeconds ?? 0;

/** The longest time from one due run to the next, in seconds; undefined if it can exceed `limit`. */
export function nextDueWithin(facts: ConflictFacts, limit: number): number | undefined {
  const jitter = jitterOf(facts);
  const withJitter = (seconds: number): number => seconds + Math.min(jitter, seconds);
  const intervals = intervalsIfAll(facts, (seconds) => withJitter(seconds) <= limit);
  return intervals && withJitter(intervals.longest);
}

const HOUR_MS = 3_600_000;
const YEAR_MS = 366 * 24 * HOUR_MS;
/** Less than the week by which Europe and America differ in autumn. The samples meet each hour and each weekday. */
const TICK_STRIDE_MS = 97 * HOUR_MS;

/** At most 91 times of a year, however often the schedule runs. */
export function sampledTicks(schedule: Schedule, from: number): number[] {
  const ticks: number[] = [];
  for (let instant = from; instant < from + YEAR_MS; instant += TICK_STRIDE_MS) {
    if (instant < (ticks.at(-1) ?? 0)) continue;
    const tick = schedule.next(instant);
    if (tick === null) break;
    ticks.push(tick);
  }
  return ticks;
}

/** Cron times with their moves; calendars exclude nothing. */
export function movedTimes(
  { key, spec }: NamedSpec,
  holidays: string[] = [],
): Schedule | undefined {
  const { schedule, schedules, hashSeed, timeZone, businessDays } = spec;
  const excludes = [...(spec.excludes ?? []), { dates: holidays }];
  const parsed = parseSpec(
    present({ schedule, schedules, hashSeed, timeZone, businessDays, excludes }),
    key,
  );
  return parsed.ok && parsed.schedule.intervalSeconds === null ? parsed.schedule : undefined;
}

export const calendarsOf = ({ excludes = [] }: Spec): string[] =>
  excludes.flatMap(({ calendar }) => calendar ?? []);

export const dueDate = (schedule: Schedule, tick: number): string =>
  schedule.timestamp(schedule.movedAt(tick)).slice(0, 10);
