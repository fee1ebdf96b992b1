/**
 * Times that get no Job, and that the status of the CronJob has to pass (docs/design/extensions.md#takeovers). While only the admission
 * policy refuses the CronJob controller, it keeps trying the newest time after lastScheduleTime. A person skips Saturday 02:00, and a
 * deploy deletes the reference at 09:00. The controller would then start Saturday, whose hours Sunday's run gets too. Pure.
 */
import type { CronJob } from "../../api/cron-job.ts";
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import { backlogOf, handOverAt, type Backlog } from "../ledger/backlog.ts";
import { activeRuns } from "../ledger/ledger.ts";
import { parseSpec } from "../schedule/index.ts";
import type { TakeoverFacts } from "./facts.ts";
import { countsFrom, holdOf, LEAD_MS, scheduleOf } from "./hold.ts";
import { specWith } from "./reference.ts";

/** The times that the operator has still to decide; undefined if the schedule is not valid. */
export function ownBacklog(
  { calendarOf }: TakeoverFacts,
  { metadata, spec }: LockedCronJob,
  cronJob: CronJob,
  ledger: Ledger,
): Backlog | undefined {
  const key = keyOf(metadata.namespace, metadata.name);
  const own = parseSpec(specWith(spec, cronJob.spec), key, calendarOf);
  return own.ok ? backlogOf(ledger, own.schedule) : undefined;
}

/** The time that the CronJob controller would start, and that is not to run, ms; 0 if there is none. */
export function passedTime(
  f: TakeoverFacts,
  owner: LockedCronJob,
  cronJob: CronJob,
  ledger: Ledger,
): number {
  const hold = holdOf(owner, cronJob);
  // An early hold has each time already.
  if (hold?.byPolicy !== true) return 0;
  // A new ledger begins at its creation, until it follows the CronJob. The times before that may then still start.
  if (ledger.lastTick < Math.max(hold.after, parseTime(cronJob.metadata.creationTimestamp)))
    return 0;

  function isPassed(time: number): boolean {
    // The controller writes the time of its own Job, together with status.active. Our write would make that one fail.
    if (time <= (f.lastStarted ?? 0)) return false;
    // With fallback, the controller may start a claimed time whose Job the API server refuses.
    const isClaimed = activeRuns(ledger).some(
      ({ manual, tick }) => manual === undefined && tick >= time,
    );
    if (isClaimed) return false;
    if (time <= handOverAt(ledger)) return true;
    // Only the controller has the second 02:30 when the clocks go back.
    const backlog = ownBacklog(f, owner, cronJob, ledger);
    return backlog?.schedule.lastFire(backlog.from, time) === null;
  }

  // It starts only its newest time, and none after its deadline. Alerts on a late CronJob still see such a time.
  const { startingDeadlineSeconds: seconds = Infinity } = cronJob.spec;
  const from = Math.max(countsFrom(cronJob), f.now - seconds * 1000);
  // Nothing wakes a replica at a time that its own schedule lacks, except the look before it.
  const times = [f.now + LEAD_MS, f.now].flatMap(
    (to) => scheduleOf(cronJob)?.lastFire(from, to) ?? [],
  );
  return times.find(isPassed) ?? 0;
}
