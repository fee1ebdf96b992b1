/**
 * What clock changes do to a schedule, said a year ahead. Each time of day that matches should run once; what does not is
 * counted. A schedule of all hours is one of intervals: then an hour that comes twice or not at all is no surprise.
 */
import type { DstPolicy } from "../../api/types.ts";
import type { TickSource } from "./tick-source.ts";
import type { CronFields } from "./expression.ts";
import { cronTicksOf, readMember, type Member } from "./member.ts";
import { formatInstant } from "./rfc3339.ts";
import { listMatches, matchesAllHours, matchesEveryHour } from "./wall.ts";
import type { Span, Zone } from "./zone.ts";

export interface ClockChange {
  /** When clocks change, ms. */
  readonly at: number;
  readonly timeZone: string;
  /** Seconds that clocks are put forward. */
  readonly shiftSeconds: number;
  /** Scheduled times that do not run, scheduled times that run twice, and runs at other times. */
  readonly missing: number;
  readonly twice: number;
  readonly moved: number;
  /** The first time of day that is affected, such as "02:30". */
  readonly reading: string;
}

/** In seconds. robfig/cron can skip the whole day of a change, or run an hour late on the next day. */
const REACH = 26 * 3600;

/** `from` and `to` in seconds. */
export function clockChangesOf(
  members: readonly Member[],
  from: number,
  to: number,
): ClockChange[] {
  const found: ClockChange[] = [];
  for (const member of members) {
    const { fields, zone, timeZone, dstPolicy } = member;
    // Such a schedule has the same times before and after each change.
    if (fields === null || matchesEveryHour(fields)) continue;
    for (const [before, after] of changesOf(zone, from, to)) {
      const effect = effectOf({ ...member, fields }, before, after);
      if (effect === undefined) continue;
      // RunOnce runs a skipped time right after the change. That is its purpose, and no surprise.
      if (dstPolicy === "RunOnce" && effect.missing === 0 && effect.twice === 0) continue;
      const shiftSeconds = after.offset - before.offset;
      found.push({ at: before.end * 1000, timeZone, shiftSeconds, ...effect });
    }
  }
  return found.toSorted((a, b) => a.at - b.at);
}

/** The spans before and after each change of a zone's clocks. */
export function* changesOf(zone: Zone, from: number, to: number): Generator<[Span, Span]> {
  let before = zone.spanAt(from);
  while (before.end <= to) {
    const after = zone.spanAt(before.end);
    yield [before, after];
    before = after;
  }
}

/**
 * The runs that another policy adds and removes, in RFC 3339 with the offset of the zone. Only clock changes can make a
 * difference, so it looks at the days around them.
 */
export function comparePolicies(
  { schedule, timeZone }: { schedule: string; timeZone?: string | undefined },
  policies: { before: DstPolicy; after: DstPolicy },
  fromMs: number,
  toMs: number,
): { added: string[]; removed: string[] } {
  const before = readMember(schedule, { timeZone, dstPolicy: policies.before });
  const after = readMember(schedule, { timeZone, dstPolicy: policies.after });
  const added: string[] = [];
  const removed: string[] = [];
  if (!before.ok || !after.ok || before.member.fields === null) return { added, removed };
  const { zone } = before.member;
  const show = (tick: number): string => formatInstant(tick * 1000, zone.spanAt(tick).offset);
  const from = Math.ceil(fromMs / 1000);
  for (const [{ end: change }] of changesOf(zone, from, toMs / 1000)) {
    const [begin, end] = [Math.max(from, change - REACH), change + REACH];
    const old = ticksIn(before.member.ticks, begin, end);
    for (const tick of ticksIn(after.member.ticks, begin, end)) {
      if (!old.delete(tick)) added.push(show(tick));
    }
    removed.push(...Array.from(old, show));
  }
  return { added, removed };
}

type Effect = Pick<ClockChange, "missing" | "twice" | "moved" | "reading">;

function effectOf(
  { fields, zone, dstPolicy }: Member & { fields: CronFields },
  before: Span,
  after: Span,
): Effect | undefined {
  // Clocks change at whole minutes, so one second stands for all of a minute. A CronJob looks for its next run from the last one.
  const { seconds } = fields;
  const f = {
    ...fields,
    seconds: dstPolicy === "Kubernetes" ? seconds.slice(-1) : seconds.slice(0, 1),
  };
  const change = before.end;
  const begin = Math.max(before.start, change - REACH);
  const end = Math.min(after.end, change + REACH);
  const ran = ticksIn(cronTicksOf(f, zone, dstPolicy), begin, end);
  const intervals = matchesAllHours(f);
  const effect = { missing: 0, twice: 0, moved: 0 };
  let reading: number | undefined;
  for (const match of listMatches(f, begin + before.offset - 1, end + after.offset - 1)) {
    const [first, again] = [match - before.offset, match - after.offset];
    const isFirst = first >= begin && first < change;
    const isAgain = again >= change && again < end;
    // An interval runs each time that the clock shows a match. A time of day runs only the first time.
    const runs = Number(isFirst && ran.delete(first)) + Number(isAgain && ran.delete(again));
    const wanted = intervals ? Number(isFirst) + Number(isAgain) : 1;
    if (runs === wanted) continue;
    if (runs < wanted) effect.missing += (wanted - runs) * seconds.length;
    else effect.twice += seconds.length;
    reading ??= match;
  }
  effect.moved = ran.size;
  // A run at another time replaces one that is missing.
  effect.missing = Math.max(0, effect.missing - ran.size);
  const [stray] = ran;
  if (stray !== undefined) reading ??= stray + (stray < change ? before : after).offset;
  if (reading === undefined) return undefined;
  const firstSecond = reading - (f.seconds[0] ?? 0) + (seconds[0] ?? 0);
  return { ...effect, reading: timeOfDay(firstSecond) };
}

const ticksIn = (ticks: TickSource, begin: number, end: number): Set<number> =>
  new Set(ticks.firstOnes(begin, end - 1, Infinity));

export function timeOfDay(local: number): string {
  const iso = new Date(local * 1000).toISOString();
  return local % 60 === 0 ? iso.slice(11, 16) : iso.slice(11, 19);
}

/** One sentence, without a full stop. */
export function describeClockChange(change: ClockChange): string {
  const hours = Math.abs(change.shiftSeconds) / 3600;
  const way = change.shiftSeconds > 0 ? "forward" : "back";
  const at = new Date(change.at).toISOString().replace(".000Z", "Z");
  return `${at}: clocks in ${change.timeZone} go ${way} by ${Number(hours.toFixed(2))} h, ${effectText(change)}`;
}

/** Such as `02:30 does not run`. */
export function effectText({ missing, twice, moved, reading }: ClockChange): string {
  const times = (count: number): string =>
    count === 1 ? reading : `${count} scheduled times from ${reading} on`;
  const effects = [
    missing > 0 ? `${times(missing)} ${missing === 1 ? "does" : "do"} not run` : "",
    twice > 0 ? `${times(twice)} ${twice === 1 ? "runs" : "run"} twice` : "",
    moved > 0 ? `${moved === 1 ? "1 run starts" : `${moved} runs start`} at another time` : "",
  ];
  return effects.filter((effect) => effect !== "").join(", ");
}
