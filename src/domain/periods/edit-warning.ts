/**
 * The warning about a date that an edit of the schedule repeats or drops, for a job whose template and policy do not show whether that
 * matters. edit-cure.ts stores it. This file says when it is cured, by the operator or by a person. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { hasTime } from "../ledger/backlog.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { requestsIn } from "../ledger/request-queue.ts";
import { resultsIn } from "../formats/past-run.ts";

/**
 * The stored warning while it applies; undefined once it is cured, the schedule has decided a time since the edit, or a
 * calendar has made the time of the warning a holiday.
 */
export function standingWarning(ledger: Ledger, schedule?: Schedule): Ledger["editWarning"] {
  const { editWarning: warning, lastTick, anchor, carried = [], openTimes } = ledger;
  if (warning === undefined || lastTick > anchor) return undefined;
  if (schedule !== undefined && !hasTime(schedule, warning.tick)) return undefined;
  const isCured =
    warning.reason === Reason.DateRepeated
      ? openTimes?.skips?.some(({ tick }) => tick === warning.tick)
      : lastTick === warning.tick ||
        carried.includes(warning.tick) ||
        requestsIn(ledger).some(
          ({ kind, from, to, state }) =>
            kind === "Backfill" &&
            from <= warning.tick &&
            warning.tick <= to &&
            state !== "Refused",
        );
  return isCured ? undefined : warning;
}

/**
 * Whether a backfill can make the dropped time one of the schedule. It cannot if an edit from 02:00 to 01:00 has dropped today's 02:00,
 * which waited: the schedule and its followers are past 01:00, and the next run would do that period again.
 */
export function isCurable({ lastTick, turn, past }: Ledger, tick: number): boolean {
  const isPassed = resultsIn(past).some(
    (line) => line.reason === Reason.ScheduleChanged && line.tick >= tick,
  );
  return tick > lastTick && turn === undefined && !isPassed;
}

export function editWarningText(
  ledger: Ledger,
  { reason, tick, span }: NonNullable<Ledger["editWarning"]>,
): string {
  const time = rfc3339(tick);
  if (reason === Reason.DateRepeated)
    return `after the edit of the schedule, ${span} gets a second run at ${time}, unless that is skipped`;
  const text = `after the edit of the schedule, ${span} gets no run`;
  return isCurable(ledger, tick) ? `${text}, unless ${time} is backfilled` : text;
}

/**
 * The ledger with the dropped time as a time of the schedule, if a backfill has just that time. After a backfill of the 20th, the
 * next period must begin on the 20th, or the next run would do those days again. Followers inherit the time too.
 * @param periods those of the backfill
 */
export function withDroppedTime(ledger: Ledger, periods: readonly RunPeriod[]): Ledger {
  const { reason, tick = 0 } = standingWarning(ledger) ?? {};
  const isCure = reason === Reason.DateDropped && periods.length === 1 && periods[0]?.tick === tick;
  if (!isCure || !isCurable(ledger, tick)) return ledger;
  return { ...ledger, carried: [...(ledger.carried ?? []), tick] };
}
