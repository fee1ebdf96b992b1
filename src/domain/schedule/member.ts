/** One cron expression in one time zone. A schedule has one or several of them. */
import type { DstPolicy } from "../../api/types.ts";
import { atMistake } from "./at-advice.ts";
import { cronTicks } from "./cron.ts";
import { withAdvice } from "./dialects.ts";
import type { TickSource } from "./tick-source.ts";
import { everyTicks } from "./every.ts";
import { without, type ExcludedTimes } from "./excluded.ts";
import {
  Refused,
  parseExpression,
  type CronFields,
  type Expression,
  type SecondsField,
} from "./expression.ts";
import { resolveHashed } from "./hashed.ts";
import { listedTicks } from "./listed.ts";
import { readingTicks } from "./readings.ts";
import { loadZone, type Zone } from "./zone.ts";

/** What can happen when clocks change. Kubernetes is what a CronJob does; readings.ts explains the others. */
export const DST_POLICIES = Object.keys({
  Kubernetes: true,
  WallClock: true,
  RunOnce: true,
} satisfies Record<DstPolicy, true>) as readonly DstPolicy[];

/** A CronJob has the same event reasons for the first two. */
export type ScheduleErrorReason =
  | "UnparseableSchedule"
  | "UnknownTimeZone"
  | "CalendarUnavailable"
  | "NoBusinessDay"
  | "CronJobNotFound"
  | "CronJobInUse"
  | "CronJobNotHeld";

export interface ReadOptions {
  /** A name of the tz database in its exact spelling. Default: UTC. */
  timeZone?: string | undefined;
  /** Default: false. */
  seconds?: SecondsField | undefined;
  /** Default: RunOnce. */
  dstPolicy?: DstPolicy | undefined;
  /** The text to hash for `H`. Without it, `H` is refused. */
  seed?: string | undefined;
  name?: string | undefined;
  /** Times without ticks. */
  excluded?: readonly ExcludedTimes[] | undefined;
}

export type Member = Expression & {
  /** schedules[].name of the spec. */
  readonly name?: string | undefined;
  /** The expression, with a number in place of each `H`. */
  readonly resolved: string;
  readonly timeZone: string;
  readonly zone: Zone;
  readonly dstPolicy: DstPolicy;
  readonly ticks: TickSource;
  /** `ticks` as if nothing was excluded. */
  readonly withExcluded: TickSource;
};

type MemberResult =
  | { ok: true; member: Member }
  | { ok: false; reason: ScheduleErrorReason; message: string };

export function readMember(expression: string, options: ReadOptions): MemberResult {
  const {
    timeZone = "UTC",
    seconds = false,
    dstPolicy = "RunOnce",
    seed,
    name,
    excluded = [],
  } = options;
  // A CronJob reports the zone first, too.
  const loaded = loadZone(timeZone);
  if (!loaded.ok) return { ok: false, reason: "UnknownTimeZone", message: loaded.message };
  const { zone } = loaded;
  try {
    const resolved = resolveHashed(expression, seed, seconds);
    const parsed = parseExpression(resolved, seconds, zone);
    const withExcluded = ticksOf(parsed, zone, dstPolicy);
    const isChained = parsed.intervalSeconds !== null;
    const ticks =
      excluded.length === 0 ? withExcluded : without(withExcluded, excluded, zone, isChained);
    const member = { ...parsed, name, resolved, timeZone, zone, dstPolicy, ticks, withExcluded };
    return { ok: true, member };
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    const message = atMistake(expression, timeZone) ?? withAdvice(expression, error.message);
    return { ok: false, reason: "UnparseableSchedule", message };
  }
}

function ticksOf(parsed: Expression, zone: Zone, dstPolicy: DstPolicy): TickSource {
  if ("times" in parsed) return listedTicks(parsed.times);
  return parsed.fields === null
    ? everyTicks(parsed.intervalSeconds)
    : cronTicksOf(parsed.fields, zone, dstPolicy);
}

export function cronTicksOf(fields: CronFields, zone: Zone, dstPolicy: DstPolicy): TickSource {
  return dstPolicy === "Kubernetes"
    ? cronTicks(fields, zone)
    : readingTicks(fields, zone, dstPolicy);
}
