/**
 * The merge patch from the status that exists to the one that is wanted. Fields and conditions of other programs stay as they are.
 */
import { isDeepStrictEqual } from "node:util";
import { ConditionType } from "../../api/reasons.ts";
import type { OpenTimesStatus } from "../../api/status.ts";
import type { Condition, LockedCronJobStatus, LockStatus } from "../../api/types.ts";
import { isRecord } from "../../base/is-record.ts";

interface Fields {
  readonly [name: string]: true | Fields;
}

const LOCK = {
  key: true,
  holder: true,
  mutexes: true,
  renewedBy: true,
} satisfies Record<keyof LockStatus, true>;

/** All that the operator writes. */
const FIELDS = {
  observedGeneration: true,
  conditions: true,
  active: true,
  activeCount: true,
  waiting: true,
  lastScheduleTime: true,
  lastSuccessfulTime: true,
  lastFailureTime: true,
  consecutiveFailures: true,
  lastResult: true,
  usualRunSeconds: true,
  successDeadline: true,
  lastCluster: true,
  fleet: {
    cluster: true,
    drained: true,
    turn: true,
    active: true,
    inactive: true,
    passedOn: true,
    standsBack: true,
  },
  nextScheduleTime: true,
  nextScheduleTimes: true,
  movedTimes: true,
  lastEarlyTime: true,
  resolvedSchedules: true,
  token: true,
  lock: LOCK,
  lastTrigger: true,
  requests: true,
  openTimes: {
    since: true,
    count: true,
    oldest: true,
    ranges: true,
    unknown: true,
    repeated: true,
    unknownSpan: true,
  } satisfies Record<keyof OpenTimesStatus, true>,
  skips: true,
  pauses: true,
  backfill: { id: true, cursor: true },
  restore: { time: true, problem: true, mayHaveRun: true },
  cronJob: {
    name: true,
    generation: true,
    schedule: true,
    timeZone: true,
    concurrencyPolicy: true,
    startingDeadlineSeconds: true,
    suspend: true,
    images: true,
  },
  decisions: true,
  tzdata: true,
} satisfies Record<keyof LockedCronJobStatus, true | Fields>;

const KNOWN_CONDITIONS: ReadonlySet<string> = new Set(Object.values(ConditionType));

/** A merge patch from one status to the other; undefined when there is nothing to write. */
export function difference(
  old: LockedCronJobStatus,
  wanted: LockedCronJobStatus,
): Record<string, unknown> | undefined {
  const { conditions } = wanted;
  const whole =
    conditions === undefined
      ? wanted
      : { ...wanted, conditions: withForeign(old.conditions ?? [], conditions) };
  return patchOf({ ...old }, { ...whole }, FIELDS);
}

/** A merge patch also merges nested objects, so a field that is gone has to be set to null. */
function patchOf(
  old: Record<string, unknown>,
  wanted: Record<string, unknown>,
  fields: Fields,
): Record<string, unknown> | undefined {
  const patch: Record<string, unknown> = {};
  for (const field in fields) {
    const a = old[field];
    const b = wanted[field];
    const inner = fields[field];
    if (typeof inner === "object" && isRecord(a) && isRecord(b)) {
      const change = patchOf(a, b, inner);
      if (change !== undefined) patch[field] = change;
    } else if (!isDeepStrictEqual(a, b)) {
      patch[field] = b ?? null;
    }
  }
  return Object.keys(patch).length === 0 ? undefined : patch;
}

/** The list is replaced as a whole: in its old order, and with the types of other programs. */
function withForeign(old: readonly Condition[], wanted: readonly Condition[]): Condition[] {
  const fresh = new Map(wanted.map((condition) => [condition.type, condition]));
  const kept = old.flatMap((condition) => {
    const now = fresh.get(condition.type);
    if (now !== undefined) return [now];
    return KNOWN_CONDITIONS.has(condition.type) ? [] : [condition];
  });
  const told = new Set(old.map(({ type }) => type));
  return [...kept, ...wanted.filter(({ type }) => !told.has(type))];
}
