/** What a job has recorded of its scheduled times, for the jobs that come after it (docs/design/launch.md#after). Pure. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { withConfirmation } from "../history/doubt.ts";
import { runsOfLines, type PastRun, endsPeriod } from "../history/past-run.ts";
import { withListed, hasTime } from "../ledger/backlog.ts";
import { ticksFrom, type Ledger } from "../ledger/ledger.ts";
import { isOfTrigger, jobsOfTriggers } from "../ledger/retries.ts";
import { manualKindOf } from "../manual/manual.ts";
import { pendingBackfills, timesLeft } from "../requests/open.ts";
import { isManual, NO_TIMES, specText, type Schedule } from "../schedule/index.ts";
import { previousTime } from "../ledger/period.ts";
import { timesFrom } from "./graph.ts";

export interface Results {
  owner: LockedCronJob;
  /** undefined while it has none, or its older results are being read. */
  ledger: Ledger | undefined;
  /** undefined while it is not valid, or the ledger belongs to another one. */
  schedule: Schedule | undefined;
  /** For each time that is over, the line that counts. */
  lines: ReadonlyMap<number, PastRun>;
  /** The lines of the schedule itself, which no backfill or try replaces. */
  scheduled: ReadonlyMap<number, PastRun>;
  /** The times that have had a success, even if a later run has failed. */
  succeeded: ReadonlySet<number>;
  /** The times that have a line or a claim, or that wait. Oldest first. */
  known: readonly number[];
  /** The times that it has had, whatever its schedule was then, and those that it will have. */
  times: Schedule;
  /** The schedule of a job that has its times from this one. It lacks those that only a request has had. */
  inherited: Schedule;
}

/** A triggered run has the time of its claim. That is a time of the job only if it has no others. */
export const counts = ({ spec }: LockedCronJob, isTriggered: boolean): boolean =>
  !isTriggered || isManual(spec);

const BY_POLICY: readonly string[] = [
  Reason.JobAlreadyActive,
  Reason.Superseded,
  Reason.ScheduleChanged,
  Reason.Suspended,
  Reason.UpstreamSkipped,
];

/** The job has left this time out on purpose, so no repair is to be expected. A missed request has a `job`, and was wanted. */
export const isLeftOut = ({ reason, job }: PastRun): boolean =>
  reason === Reason.Replaced ||
  (BY_POLICY.includes(reason) && (job === undefined || reason === Reason.UpstreamSkipped));

/** @param past of its history and its ledger, oldest first */
export function resultsOf(
  owner: LockedCronJob,
  ledger: Ledger | undefined,
  own: Schedule | undefined,
  past: readonly string[],
): Results {
  const lines = new Map<number, PastRun>();
  const scheduled = new Map<number, PastRun>();
  const succeeded = new Set<number>();
  const recorded = runsOfLines(past);
  const uncounted = jobsOfTriggers(owner.metadata.name, isManual(owner.spec) ? [] : recorded);
  for (const run of recorded.map((one) => withConfirmation(owner, one))) {
    const kind = manualKindOf(owner.metadata.name, run.job ?? "");
    if (kind === undefined) scheduled.set(run.tick, run);
    const before = lines.get(run.tick);
    // Without the line of its first Job, a try may be that of a trigger.
    if (uncounted.has(run.job ?? "") || (kind === "retry" && before === undefined)) continue;
    if (run.outcome === "Succeeded") succeeded.add(run.tick);
    const stays =
      before !== undefined && (hasStarted(before) || before.reason === Reason.ScheduleChanged);
    if (hasStarted(run) || !stays) lines.set(run.tick, run);
  }
  const schedule = ledger?.schedule === specText(owner.spec) ? own : undefined;
  const { runs = [], carried = [], lastTick = 0 } = ledger ?? {};
  const claimed = runs.filter(
    ({ manual }) => manual?.kind !== "retry" && counts(owner, isOfTrigger(manual)),
  );
  const known = new Set([
    ...lines.keys(),
    ...claimed.map(({ tick }) => tick),
    ...carried.filter((tick) => tick > lastTick),
    // A backfill of the next job would pass over these, to a later time that has a line.
    ...(ledger ? pendingBackfills(owner, ledger, schedule).flatMap(timesLeft) : []),
  ]);
  const until =
    ledger === undefined ? 0 : Math.max(ticksFrom(ledger), ...(isManual(owner.spec) ? known : []));
  const listed = [...known].filter((tick) => tick <= until).toSorted((a, b) => a - b);
  const { next, lastFire, lastDue, countFires } = withListed(listed, until, schedule ?? NO_TIMES);
  // Times of different schedules may share a minute, and so would the names of their Jobs.
  const times = {
    ...(own ?? NO_TIMES),
    next,
    lastFire,
    lastDue,
    countFires,
    // The jobs with these times get the same periods.
    previous: (tick: number): number | null =>
      (ledger &&
        previousTime({ owner, ledger, schedule: own ?? NO_TIMES, past: recorded }, tick)) ??
      null,
    origin: timesFrom(owner.spec) === undefined ? own : own?.origin,
    intervalSeconds: null,
    subMinute: true,
    withRequested: undefined,
    ...((own !== undefined || ledger === undefined) &&
      schedule === undefined && { isIncomplete: true }),
  };
  const results = { owner, ledger, schedule, lines, scheduled, succeeded, known: listed, times };
  return { ...results, inherited: inheritedOf(results, until) };
}

/** The times of the schedule itself that may have no line yet. */
export const carriedOrClaimed = ({ carried = [], runs = [] }: Partial<Ledger> = {}): Set<number> =>
  new Set([...carried, ...runs.filter(({ manual }) => !manual).map(({ tick }) => tick)]);

/** After an edit, a backfill has times between those that the job has had. No later job may start them by itself. */
function inheritedOf(job: Omit<Results, "inherited">, until: number): Schedule {
  const { owner, ledger, schedule = NO_TIMES, scheduled, known, times } = job;
  if (ledger === undefined || isManual(owner.spec)) return times;
  const open = carriedOrClaimed(ledger);
  const own: number[] = [];
  // Times that were missed together have one line, at the last of them.
  let isInLine = false;
  for (const tick of known.toReversed()) {
    const line = scheduled.get(tick);
    if (line !== undefined) isInLine = line.count !== undefined && endsPeriod(line);
    const isOfSchedule =
      (isInLine || tick > ledger.anchor) &&
      (timesFrom(owner.spec) === undefined || hasTime(schedule, tick));
    if (line !== undefined || isOfSchedule || open.has(tick)) own.push(tick);
  }
  if (own.length === known.length && !schedule.withRequested) return times;
  const { next, lastFire, lastDue, countFires } = withListed(own.toReversed(), until, schedule);
  const all = withListed(known, until, schedule.withRequested ?? schedule);
  const withRequested = {
    ...times,
    next: all.next,
    lastFire: all.lastFire,
    countFires: all.countFires,
  };
  return { ...times, next, lastFire, lastDue, countFires, withRequested };
}

/** The newest run that had a Job counts. It may have overwritten what an earlier one had made. */
export const hasStarted = ({ outcome }: { outcome: string }): boolean =>
  outcome !== "Missed" && outcome !== "Skipped";
