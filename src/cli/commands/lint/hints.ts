/** Schedules and defaults of Kubernetes that surprise people who need each run once (docs/design/packaging.md#defaults). */
import type { LockedCronJobSpec } from "../../../api/types.ts";
import { duration } from "../../../base/text.ts";
import { atOffsetMismatch, parseSpec } from "../../../domain/schedule/index.ts";
import { inWords } from "../../../client/view/schedule.ts";
import { JOB, schedulePath, type Subject } from "./rules.ts";
import type { Report } from "./schema.ts";

/** Only for a valid spec. */
export function checkHints(spec: LockedCronJobSpec, hint: Report): void {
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
  const job = spec.jobTemplate.spec;
  const { backoffLimit, backoffLimitPerIndex, podFailurePolicy } = job;
  // With retry, these two are conflicts, and get a warning.
  const hasRetry = spec.retry !== undefined;
  if (!hasRetry && (backoffLimit ?? backoffLimitPerIndex ?? podFailurePolicy) === undefined) {
    hint(
      JOB,
      "Kubernetes starts a failed pod again, up to 6 times. If the work must not be repeated, set backoffLimit: 0 and " +
        "restartPolicy: Never",
    );
  }
  if (!hasRetry && backoffLimit === 0 && job.template.spec.restartPolicy === "OnFailure") {
    hint(
      [...JOB, "template", "spec", "restartPolicy"],
      "OnFailure may start a failed container again, although backoffLimit is 0. To prevent that, set it to Never",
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

/** Says each schedule in words. */
export function explainSchedules({ key, spec }: Subject, note: Report): void {
  const parsed = parseSpec(spec, key);
  if (!parsed.ok) return;
  for (const [i, { schedule, timeZone }] of parsed.schedule.resolved.entries()) {
    note(schedulePath(spec.schedules && i), `${inWords(schedule, timeZone)} (${timeZone})`);
    const mismatch = spec.timeZone === undefined ? undefined : atOffsetMismatch(schedule, timeZone);
    if (mismatch?.isMeant === true) note(["spec", "timeZone"], mismatch.text);
  }
}

const DEADLINES = [
  ["startingDeadlineSeconds", "start"],
  ["successDeadlineSeconds", "succeed"],
] as const;
/** A longer deadline is a way to write "none", and may end beyond the calendar. */
const LONGEST_DEADLINE_SECONDS = 366 * 86_400;

/** Says each deadline as a time of day, for the first run after `now`. */
export function explainDeadlines({ key, spec }: Subject, now: number, note: Report): void {
  const parsed = parseSpec(spec, key);
  if (!parsed.ok) return;
  const { next, dueAt, timestamp } = parsed.schedule;
  for (const [field, verb] of DEADLINES) {
    const seconds = spec[field] ?? Infinity;
    const tick = seconds > LONGEST_DEADLINE_SECONDS ? null : next(now);
    if (tick === null) continue;
    const deadline = (verb === "start" ? dueAt(tick) : tick) + seconds * 1000;
    note(
      ["spec", field],
      `${duration(seconds * 1000)}, so the run of ${timestamp(tick)} must ${verb} by ${timestamp(deadline)}`,
    );
  }
}
