/** Schedules and defaults of Kubernetes that surprise people who need each run once (docs/design/packaging.md#defaults). */
import type { LockedCronJobSpec } from "../../../api/types.ts";
import { duration } from "../../../base/text.ts";
import { atOffsetMismatch, parseSpec } from "../../../domain/schedule/index.ts";
import { inWords, movesInWords } from "../../../client/text/schedule.ts";
import { JOB, parseSubject, schedulePath, type Subject } from "./rules.ts";
import type { Report } from "./schema.ts";
import { hasTime, listTimes } from "../../../domain/ledger/backlog.ts";

/** Only for a valid spec. */
export function checkHints(spec: LockedCronJobSpec, now: number, hint: Report): void {
  if (spec.jobTemplate === undefined) return;
  // Only the numbers for H depend on the name.
  const when = parseSpec(spec, "");
  if (when.ok && when.schedule.eitherDay) {
    hint(
      ["spec", spec.schedules === undefined ? "schedule" : "schedules"],
      "runs on these days of the month, and also on these weekdays, not only where both match. For the third Friday, " +
        "write * as the day of the month, and FRI#3",
    );
  }
  if (canLoseMonth(spec, now)) {
    hint(
      ["spec", "excludes"],
      "a run on an excluded day is skipped, and the next one is a month or more later. To move it instead, set " +
        "businessDays: {roll: Following}. If it may run on weekends, add weekdays: MON-SUN",
    );
  }
  const job = spec.jobTemplate.spec;
  if (job["backoffLimit"] === 0 && job.template.spec.restartPolicy === "OnFailure") {
    hint(
      [...JOB, "template", "spec", "restartPolicy"],
      "with OnFailure, Kubernetes starts a failed program again, although backoffLimit is 0. If a run that fails must not be repeated, set it to Never",
    );
  }
  const { concurrencyPolicy = "Forbid", lock } = spec;
  const blocks =
    !["Allow", "Replace"].includes(concurrencyPolicy) && spec.maxActiveRuns === undefined;
  if (blocks && (job.activeDeadlineSeconds ?? lock?.atMostSeconds) === undefined) {
    hint(
      JOB,
      `runs do not overlap (concurrencyPolicy ${concurrencyPolicy}), so a run that hangs blocks all later runs. Set ` +
        "lock.atMostSeconds to the longest time that a run may take",
    );
  }
}

const SAMPLED_MONTHS = 24;
/** February, less an hour for a clock change. */
const SHORTEST_MONTH_MS = (28 * 24 - 1) * 3_600_000;

/** A calendar can get any day. Dates and windows count only if they have a scheduled time. */
function canLoseMonth({ excludes = [], ...spec }: LockedCronJobSpec, now: number): boolean {
  if (excludes.length === 0 || (spec.businessDays ?? spec.fleet) !== undefined) return false;
  const [all, left] = [parseSpec(spec, ""), parseSpec({ ...spec, excludes }, "")];
  if (!all.ok || !left.ok || all.schedule.intervalSeconds !== null) return false;
  const ticks = listTimes(all.schedule, all.schedule.next(now), { most: SAMPLED_MONTHS });
  const isMonthly =
    ticks.length > 1 && ticks.every((tick, i) => tick - (ticks[i - 1] ?? 0) >= SHORTEST_MONTH_MS);
  return (
    isMonthly &&
    (excludes.some(({ calendar }) => calendar !== undefined) ||
      ticks.some((tick) => !hasTime(left.schedule, tick)))
  );
}

/** Says each schedule in words. */
export function explainSchedules({ key, spec }: Subject, note: Report): void {
  const parsed = parseSpec(spec, key);
  if (!parsed.ok) return;
  for (const [i, { schedule, timeZone }] of parsed.schedule.resolved.entries()) {
    note(schedulePath(spec.schedules && i), `${inWords(schedule, timeZone)} (${timeZone})`);
    const mismatch = spec.timeZone === undefined ? undefined : atOffsetMismatch(schedule, timeZone);
    if (mismatch?.isMeant === true) note(["spec", "timeZone"], mismatch.text);
  }
  if (spec.businessDays !== undefined)
    note(["spec", "businessDays"], movesInWords(spec.businessDays));
}

const DEADLINES = [
  ["startingDeadlineSeconds", "start"],
  ["successDeadlineSeconds", "succeed"],
] as const;
/** A longer deadline is a way to write "none", and may end beyond the calendar. */
const LONGEST_DEADLINE_SECONDS = 366 * 86_400;

/** Says each deadline as a time of day, for the first run after `now`. */
export function explainDeadlines(subject: Subject, now: number, note: Report): void {
  const { spec } = subject;
  const parsed = parseSubject(subject);
  if (!parsed.ok) return;
  const { next, dueAt, movedAt, unmovedAt, timestamp } = parsed.schedule;
  const named = (spec.excludes ?? []).filter(({ calendar }) => calendar !== undefined);
  const mayMove = spec.businessDays && named.length > (parsed.calendars?.length ?? 0);
  const unless = mayMove === true ? ", unless a calendar moves it" : "";
  for (const [field, verb] of DEADLINES) {
    const seconds = spec[field] ?? Infinity;
    const tick = seconds > LONGEST_DEADLINE_SECONDS ? null : next(unmovedAt(now));
    if (tick === null) continue;
    const deadline = (verb === "start" ? dueAt(tick) : movedAt(tick)) + seconds * 1000;
    note(
      ["spec", field],
      `${duration(seconds * 1000)}, so the run of ${timestamp(tick)} must ${verb} by ${timestamp(deadline)}${unless}`,
    );
  }
}
