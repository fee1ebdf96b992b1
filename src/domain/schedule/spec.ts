/** The schedule in the spec of a LockedCronJob. */
import { parseJson } from "../../base/json.ts";
import type { ScheduleSpec, LockedCronJobSpec } from "../../api/types.ts";
import { readExcludes, type CalendarOf } from "./excludes.ts";
import { MANUAL } from "./expression.ts";
import { readMember, type Member } from "./member.ts";
import { parseInstant } from "./rfc3339.ts";
import { scheduleOf, type ParseScheduleResult, type ScheduleError } from "./schedule.ts";
import { readBusinessDays } from "./business-days.ts";
import { excludedTimes, without, type ExcludedTimes } from "./excluded.ts";
import { hoursOf, skippedTicks, type MoveRules } from "./moves.ts";

/**
 * The fields that decide when a LockedCronJob runs. A change of any of them is a new schedule (`onScheduleChange`).
 * ORDER: ledgers store them in this order. Another one would look like a new schedule.
 */
const FIELDS = Object.keys({
  schedule: true,
  schedules: true,
  timeZone: true,
  dstPolicy: true,
  hashSeed: true,
  jitterSeconds: true,
  notBefore: true,
  notAfter: true,
  excludes: true,
  businessDays: true,
} satisfies Record<keyof ScheduleSpec, true>) as (keyof ScheduleSpec)[];

/**
 * @param identity `namespace/name` of the LockedCronJob, the default of `hashSeed`
 * @param calendarOf see readExclude
 * @param placeOf what a message about an entry of `schedules` begins with
 */
export function parseSpec(
  spec: ScheduleSpec,
  identity: string,
  calendarOf?: CalendarOf,
  placeOf = (index: number): string => `schedules[${index}]: `,
): ParseScheduleResult {
  const seed = spec.hashSeed ?? identity;
  const entries =
    spec.schedules ?? (spec.schedule === undefined ? [] : [{ schedule: spec.schedule }]);
  if (spec.schedule !== undefined && spec.schedules !== undefined) {
    return refused("schedule and schedules are both set; keep one of them");
  }
  if (entries.length === 0) return refused("neither schedule nor schedules is set");
  const excludes = readExcludes(spec.excludes ?? [], calendarOf);
  if (!excludes.ok) return excludes;
  const members: Member[] = [];
  for (const [i, entry] of entries.entries()) {
    const read = readMember(entry.schedule, {
      timeZone: ("timeZone" in entry ? entry.timeZone : undefined) ?? spec.timeZone,
      seconds: "auto",
      seed,
      name: "name" in entry ? entry.name : undefined,
      // With businessDays, both apply to the day to which a time moves.
      ...(spec.businessDays === undefined && {
        dstPolicy: spec.dstPolicy,
        excluded: excludes.times,
      }),
    });
    const where = spec.schedules === undefined ? "" : placeOf(i);
    if (!read.ok) return { ...read, message: `${where}${read.message}` };
    if (spec.schedules !== undefined && read.member.fields === null) {
      return refused(
        `${where}${entry.schedule.split(" ")[0]} works only in spec.schedule; write it as fields here, such as 0 */6 * * *`,
      );
    }
    members.push(read.member);
  }
  const [notBefore, notAfter] = [spec.notBefore, spec.notAfter].map((text) =>
    text === undefined ? undefined : (parseInstant(text) ?? NaN),
  );
  const field = Number.isNaN(notBefore) ? "notBefore" : Number.isNaN(notAfter) && "notAfter";
  if (field) return { ...refused(`${field} ${quote(spec[field])} is no RFC 3339 time`), field };
  const { jitterSeconds } = spec;
  const moved = withMoves(members, spec, excludes.times);
  if (!moved.ok) return { ...moved, field: "businessDays" };
  const { moveRules } = moved;
  const schedule = scheduleOf(moved.members, {
    notBefore,
    notAfter,
    jitterSeconds,
    seed,
    moveRules,
  });
  return { ok: true, schedule, ...(excludes.uses.length > 0 && { calendars: excludes.uses }) };
}

function withMoves(
  members: readonly Member[],
  { businessDays, dstPolicy = "RunOnce" }: ScheduleSpec,
  excluded: readonly ExcludedTimes[],
): { ok: true; members: readonly Member[]; moveRules?: MoveRules } | ScheduleError {
  if (businessDays === undefined || members[0] === undefined) return { ok: true, members };
  const { zone, timeZone, resolved } = members[0];
  const fields = members.flatMap((one) => one.fields ?? []);
  if (fields.length === 0)
    return refused(
      `businessDays cannot move ${quote(resolved)}. Write cron fields, such as 0 6 1 * *`,
    );
  const read = readBusinessDays(businessDays, { excluded, zone, hours: hoursOf(fields) });
  if (!read.ok) return read;
  const moveRules = { days: read.days, zone, fields };
  const skipped =
    dstPolicy === "RunOnce"
      ? []
      : members.flatMap(({ ticks }) => skippedTicks(ticks, moveRules, timeZone));
  if (skipped.length === 0) return { ok: true, members, moveRules };
  const dropped = [
    excludedTimes({ readings: [], instants: skipped.flatMap(({ periods }) => periods) }),
  ];
  const rest = members.map((one) => ({ ...one, ticks: without(one.ticks, dropped, zone, false) }));
  return { ok: true, members: rest, moveRules: { ...moveRules, skipped } };
}

/** Its times may be moved, by its own spec.businessDays or by that of the job which it has them from. */
export const mayBeMoved = (spec: ScheduleSpec): boolean =>
  spec.businessDays !== undefined || hasInheritedTimes(spec);

export const isManual = ({ schedule }: ScheduleSpec): boolean => schedule === MANUAL;

const refused = (message: string) =>
  ({ ok: false, reason: "UnparseableSchedule", message }) as const;

function quote(text: string | undefined): string {
  return JSON.stringify(text);
}

/**
 * What the ledger remembers of a spec. One expression and its zone have a short form. Ledgers with this form exist, and must not
 * look as if the spec had changed.
 */
export function specText(spec: ScheduleSpec): string {
  const name = timesFrom(spec);
  if (name !== undefined) return JSON.stringify({ after: [{ name }] });
  const plain = FIELDS.every(
    (field) => field === "schedule" || field === "timeZone" || spec[field] === undefined,
  );
  if (plain) return JSON.stringify([spec.schedule, spec.timeZone ?? null]);
  // A new name is not a new schedule.
  const schedules = spec.schedules?.map((one) => {
    const { name: _, ...rest } = one;
    return rest;
  });
  const fields: Record<string, unknown> = {};
  for (const field of FIELDS) {
    if (spec[field] !== undefined) fields[field] = field === "schedules" ? schedules : spec[field];
  }
  return JSON.stringify(fields);
}

/** The spec from a text of `specText`; undefined for another text. */
export function specOfText(text: string): ScheduleSpec | undefined {
  const value = parseJson(text);
  if (!Array.isArray(value)) {
    return typeof value === "object" && value !== null ? value : undefined;
  }
  const [schedule, timeZone] = value as [string | null, string | null];
  // Of a reference whose CronJob was missing.
  if (schedule === null) return {};
  return { schedule, ...(timeZone === null ? {} : { timeZone }) };
}

/** The fields that say where the times of a job come from. */
export type TimesSpec = Pick<LockedCronJobSpec, "schedule" | "schedules" | "cronJobRef" | "after">;

/** The job whose scheduled times it has; undefined when it has its own. */
export const timesFrom = (spec: TimesSpec): string | undefined =>
  (spec.schedule ?? spec.schedules ?? spec.cronJobRef) === undefined
    ? spec.after?.[0]?.name
    : undefined;

export const hasInheritedTimes = (spec: TimesSpec): boolean => timesFrom(spec) !== undefined;
