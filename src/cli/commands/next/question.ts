/** One question of `lockedcron next`, from its flags or from a line of JSON, and its answer. */
import { present } from "../../../base/present.ts";
import {
  doubtOf,
  DST_POLICIES,
  parseInstant,
  parseSchedule,
  parseSpec,
  type ExcludedTimes,
  type Schedule,
  type ScheduleSpec,
} from "../../../domain/schedule/index.ts";
import { quote } from "../../framework/command.ts";

export const DEFAULT_COUNT = 5;
const MAX_COUNT = 10_000;
export const COUNT_FORM = `a whole number from 1 to ${MAX_COUNT}`;

export type DayFields = Pick<ScheduleSpec, "businessDays" | "excludes">;

export interface Question {
  schedule: Schedule;
  /** Milliseconds. */
  after: number;
  count: number;
}

export interface Checked {
  /** Absent without a schedule that can be read. */
  question?: Question;
  /** Everything that is wrong. */
  problems: string[];
}

/** When the runs start. With dstPolicy Kubernetes as a CronJob has them, so not always in order: see `robfigNext`. */
export function nextTimes({ schedule, after, count }: Question): number[] {
  const times: number[] = [];
  let at: number | null = schedule.unmovedAt(after);
  while (times.length < count) {
    at = schedule.robfigNext(at);
    if (at === null) break;
    times.push(schedule.movedAt(at));
  }
  return times;
}

/** Fills in defaults. Null counts as absent. */
export function check(
  given: Record<string, unknown>,
  now: number,
  nameOf: (field: string) => string,
  { calendar, ...days }: DayFields & { calendar?: ExcludedTimes | undefined } = {},
): Checked {
  const problems: string[] = [];
  const take = <T>(
    field: string,
    read: (value: unknown) => T | null | undefined,
    want: string,
  ): T | undefined => {
    const value = given[field] ?? undefined;
    if (value === undefined) return undefined;
    const taken = read(value) ?? undefined;
    if (taken === undefined) problems.push(`${nameOf(field)}: ${quote(value)} is not ${want}`);
    return taken;
  };
  const text = (value: unknown) => (typeof value === "string" ? value : undefined);
  const instant = (value: unknown) => parseInstant(text(value) ?? "");
  const truth = (value: unknown) => (typeof value === "boolean" ? value : undefined);
  const policy = (value: unknown) => DST_POLICIES.find((each) => each === value);

  const expression = take("schedule", text, "a string");
  if (expression === undefined && problems.length === 0) {
    problems.push(`${nameOf("schedule")} is missing`);
  }
  const timeZone = take("timeZone", text, "a string");
  const after = take("after", instant, "a time such as 2026-11-30T12:00:00Z") ?? now;
  const count = take("count", readCount, COUNT_FORM) ?? DEFAULT_COUNT;
  const seconds = take("seconds", truth, "true or false");
  // No CronJob has these fields.
  const isOwn = (days.businessDays ?? days.excludes) !== undefined;
  const written = take("dstPolicy", policy, `one of ${DST_POLICIES.join(", ")}`);
  const dstPolicy = written ?? (days.businessDays && "RunOnce") ?? "Kubernetes";
  const seed = take("hashSeed", text, "a string");
  if (expression === undefined) return { problems };
  const how = { seconds, dstPolicy, seed, excluded: calendar && [calendar] };
  const parsed = parseSchedule(expression, { timeZone, ...how });
  if (parsed.ok && isOwn) {
    const spec = present({ schedule: expression, timeZone, dstPolicy, ...days });
    const own = calendar
      ? parseSpec({ ...spec, excludes: [{ calendar: "" }] }, seed ?? "", () => ({
          ok: true,
          times: calendar,
        }))
      : parseSpec(spec, seed ?? "", () => ({
          ok: false,
          message: "only the operator can read a calendar. List its days as dates",
        }));
    return own.ok
      ? { question: { schedule: own.schedule, after, count }, problems }
      : { problems: [...problems, own.message] };
  }
  if (parsed.ok && parsed.schedule.hasLastOrNth && dstPolicy === "Kubernetes") {
    problems.push(
      `${nameOf("schedule")}: a CronJob has neither L nor #. For a LockedCronJob, set ${nameOf("dstPolicy")} to RunOnce`,
    );
    return { problems };
  }
  if (parsed.ok) return { question: { schedule: parsed.schedule, after, count }, problems };
  // An unknown zone is found first. It must not hide a mistake in the expression.
  const alone = timeZone === undefined ? parsed : parseSchedule(expression, how);
  if (!alone.ok) {
    const isMeant =
      seconds !== true &&
      parseSchedule(expression, { ...how, seconds: true }).ok &&
      doubtOf(expression)?.isMistake !== true;
    const hint = isMeant ? `. For a schedule with seconds, set ${nameOf("seconds")}` : "";
    problems.push(`${nameOf("schedule")}: ${alone.message}${hint}`);
  }
  if (parsed.reason === "UnknownTimeZone") {
    problems.push(`${nameOf("timeZone")}: ${parsed.message}`);
  }
  return { problems };
}

/** A number in JSON, its digits on the command line. */
export function readCount(value: unknown): number | undefined {
  const count = typeof value === "string" && /^\d+$/.test(value) ? Number(value) : value;
  const fits =
    typeof count === "number" && Number.isInteger(count) && count >= 1 && count <= MAX_COUNT;
  return fits ? count : undefined;
}
