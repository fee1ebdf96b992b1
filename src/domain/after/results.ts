/** This file collects what a job has recorded of its scheduled times, for its followers (docs/design/launch.md#after). Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import type { PastRun } from "../formats/past-run.ts";
import { endsPeriod, isScheduled } from "../ledger/lines.ts";
import { withListed, hasTime, isOffRhythm } from "../ledger/backlog.ts";
import { carriedTimes, ticksFrom } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { storedMovedTime } from "../periods/moved-periods.ts";
import { isOfTrigger } from "../ledger/retries.ts";
import { outcomesOf, type TimeOutcome } from "../history/outcome.ts";
import { withCoveredOutcomes } from "../periods/open-times/covered.ts";
import { pendingBackfills, timesLeft } from "../requests/open.ts";
import {
  isManual,
  NO_TIMES,
  parseSchedule,
  specOfText,
  specText,
  type Schedule,
} from "../schedule/index.ts";
import { formerDate } from "../periods/former-dates.ts";
import { timeAddedSince } from "../periods/last-time.ts";
import { previousTime } from "../periods/period.ts";
import type { Piece } from "../periods/coverage.ts";
import { piecesByPeriod } from "../periods/repeats.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";

export interface Results {
  owner: LockedCronJob;
  /** undefined while the job has no ledger, or its older results are being read. */
  ledger: Ledger | undefined;
  /** undefined while the schedule is not valid, or the ledger still has another one. */
  schedule: Schedule | undefined;
  /** For each time that is over, the line that counts. */
  lines: ReadonlyMap<number, PastRun>;
  /** The lines of the schedule itself, which no backfill or try replaces. */
  scheduled: ReadonlyMap<number, PastRun>;
  outcomes: ReadonlyMap<number, TimeOutcome>;
  /** The times that have a line or a claim, or that wait: up to the last decided one, and a backfill's later ones that the schedule lacks. Oldest first. */
  known: readonly number[];
  /** The times that the job has had, whatever its schedule was then, and those that it will have. */
  times: Schedule;
  /** The schedule of a job that has its times from this one. It lacks those that only a request has had. */
  inherited: Schedule;
  /** What has become of the period of one of its times, also by the runs of other times. */
  coverageOf(period: RunPeriod): Piece[];
}

/**
 * Whether a run counts for the followers. A triggered run has the time of its claim, which is a time of the job only if the job is
 * `@manual`. So a trigger at 14:07 of a nightly job starts no follower.
 */
export const countsForFollowers = ({ spec }: LockedCronJob, isTriggered: boolean): boolean =>
  !isTriggered || isManual(spec);

/**
 * @param ofSpec the schedule of its present spec; undefined while that is not valid
 * @param recorded the results in its History and its ledger, oldest first
 */
export function resultsOf(
  owner: LockedCronJob,
  ledger: Ledger | undefined,
  ofSpec: Schedule | undefined,
  recorded: readonly PastRun[],
): Results {
  const records = { owner, ledger, past: recorded };
  const outcomes = withCoveredOutcomes(outcomesOf(records), records);
  const lines = new Map([...outcomes].map(([tick, { line }]) => [tick, line]));
  const scheduled = new Map(recorded.filter(isScheduled).map((run) => [run.tick, run]));
  const schedule = ledger?.schedule === specText(owner.spec) ? ofSpec : undefined;
  const { runs = [] } = ledger ?? {};
  const claimed = runs.filter(
    ({ manual }) => manual?.kind !== "retry" && countsForFollowers(owner, isOfTrigger(manual)),
  );
  const candidates = new Set([
    ...lines.keys(),
    ...claimed.map(({ tick }) => tick),
    ...(ledger ? carriedTimes(ledger) : []),
    // Without the times that a backfill has still to start, a backfill of a follower would pass over them, to a later time with a line.
    ...(ledger ? pendingBackfills(owner, ledger, schedule).flatMap(timesLeft) : []),
  ]);
  // Up to here the times come from the records, and after that from the schedule. A `@manual` job has only those of its records.
  const until =
    ledger === undefined
      ? 0
      : Math.max(ticksFrom(ledger), ...(isManual(owner.spec) ? candidates : []));
  const known = [...candidates]
    .filter((tick) => tick <= until || (ledger && schedule && isOffRhythm(ledger, schedule, tick)))
    .toSorted((a, b) => a - b);
  const { next, lastFire, lastDue, countFires } = withListed(known, until, schedule ?? NO_TIMES);
  // The ledger is being read, or has still to get an edit of the schedule.
  const awaitsLedger = schedule === undefined && (ofSpec !== undefined || ledger === undefined);
  // The schedule of the spec, in which the recorded times take the place of its past ones.
  const times = {
    ...(ofSpec ?? NO_TIMES),
    next,
    lastFire,
    lastDue,
    countFires,
    // The jobs with these times get the same periods.
    previous: (tick: number): number | null => {
      if (ledger === undefined) return null;
      const facts = { owner, ledger, schedule: ofSpec ?? NO_TIMES, past: recorded };
      return previousTime(facts, tick) ?? null;
    },
    ...(ledger?.movedTimes && {
      fixedMove: (tick: number): number => storedMovedTime(ledger, ofSpec ?? NO_TIMES, tick),
    }),
    // A job with inherited times passes these on as it has got them.
    ...(!hasInheritedTimes(owner.spec) && {
      origin: ofSpec,
      firstTick: firstTickOf(ledger, schedule, recorded),
      formerDate: (tick: number) => formerDate(ledger?.openTimes, tick),
      addedSince: (instant: number) => ledger && timeAddedSince(ledger, instant),
    }),
    intervalSeconds: null,
    // Times of different schedules may share a minute, and so would the names of their Jobs.
    subMinute: true,
    // `inheritedOf` sets this to the schedule that also has the times of backfills.
    withRequested: undefined,
    ...(awaitsLedger && { isIncomplete: true }),
  };
  const results = { owner, ledger, schedule, lines, scheduled, outcomes, known, times };
  let piecesOf: Results["coverageOf"] | undefined;
  return {
    ...results,
    inherited: inheritedOf(results, until),
    coverageOf: (period) => (piecesOf ??= piecesByPeriod(records))(period),
  };
}

/**
 * The job's first scheduled time. undefined if lines are lost or not read, if the first one stands for several times, or if a CronJob
 * or another cluster has decided earlier times.
 */
function firstTickOf(
  ledger: Ledger | undefined,
  schedule: Schedule | undefined,
  past: readonly PastRun[],
): number | undefined {
  const first = past.find(isScheduled);
  if (ledger === undefined || first === undefined || first.count !== undefined) return undefined;
  const hasAllLines = past.length >= (ledger.past?.count ?? 0) && ledger.formerOwners === undefined;
  return hasAllLines && first.tick <= (schedule?.next(ledger.anchor) ?? 0) ? first.tick : undefined;
}

/** The times of the schedule itself that may have no line yet. */
export const carriedOrClaimed = ({ carried = [], runs = [] }: Partial<Ledger> = {}): Set<number> =>
  new Set([...carried, ...runs.filter(({ manual }) => !manual).map(({ tick }) => tick)]);

/** The first expression of the ledger's schedule. It tells the interval of `@every`, which needs no zone and no calendar. */
function lastValidSchedule(ledger: Ledger): Schedule {
  const { schedule, schedules } = specOfText(ledger.schedule) ?? {};
  const parsed = parseSchedule(schedule ?? schedules?.[0]?.schedule ?? "");
  return parsed.ok ? parsed.schedule : NO_TIMES;
}

/**
 * The times that a follower inherits. After an edit, or with `@every`, a backfill has times between those that the job has had, and no
 * follower may start them by itself. A job with `@every 2m` has run at 12:02 and 12:04, and a backfill adds 12:03. The follower's run of
 * 12:04 has that minute already.
 */
function inheritedOf(job: Omit<Results, "inherited" | "coverageOf">, until: number): Schedule {
  const { owner, ledger, schedule = NO_TIMES, known, times } = job;
  if (ledger === undefined || isManual(owner.spec)) return times;
  const scheduledTicks = timesOfSchedule({ ...job, ledger }, until);
  if (scheduledTicks.length === known.length && !schedule.withRequested) return times;
  const { next, lastFire, lastDue, countFires } = withListed(scheduledTicks, until, schedule);
  // A backfill of the follower may ask for all known times.
  const all = withListed(known, until, schedule.withRequested ?? schedule);
  const withRequested = {
    ...times,
    next: all.next,
    lastFire: all.lastFire,
    countFires: all.countFires,
  };
  return { ...times, next, lastFire, lastDue, countFires, withRequested };
}

/**
 * Those of the known times that the schedule itself has had, oldest first. A time without a line of the schedule counts if it fits the
 * next such line. So the search goes from the newest time to the oldest.
 */
function timesOfSchedule(
  job: Pick<Results, "owner" | "schedule" | "scheduled" | "known"> & { ledger: Ledger },
  until: number,
): number[] {
  const { owner, ledger, schedule = NO_TIMES, scheduled, known } = job;
  const open = carriedOrClaimed(ledger);
  const stepMs = 1000 * ((job.schedule ?? lastValidSchedule(ledger)).intervalSeconds ?? 0);
  const found: number[] = [];
  // Times that were missed together have one line, at the last of them.
  let isAmongMissed = false;
  let nextLine: NextLine = { tick: until };
  for (const tick of known.toReversed()) {
    const line = scheduled.get(tick);
    if (line !== undefined) {
      isAmongMissed = line.count !== undefined && endsPeriod(line);
      nextLine = line;
    }
    // A line from after an edit does not stand for the times that the new schedule would have had before it.
    const wasMissedBeforeEdit = isAmongMissed && nextLine.tick <= ledger.anchor;
    const fitsSchedule =
      (wasMissedBeforeEdit || tick > ledger.anchor) &&
      isInRhythm(tick, nextLine, stepMs, ledger.anchor) &&
      (!hasInheritedTimes(owner.spec) || hasTime(schedule, tick));
    if (line !== undefined || fitsSchedule || open.has(tick)) found.push(tick);
  }
  return found.toReversed();
}

type NextLine = Pick<PastRun, "tick" | "previous" | "intervalSeconds">;

/**
 * With `@every 2m` and a line of 12:04, 12:02 is in the rhythm and 12:03 is not. Without a known interval, each time is.
 * @param stepMs the present interval, or 0
 */
function isInRhythm(tick: number, line: NextLine, stepMs: number, anchor: number): boolean {
  const recordedStepMs = 1000 * (line.intervalSeconds ?? 0);
  // Before an edit, the job may have had another interval, or none.
  const hasPresentStep = tick > anchor || line.previous === line.tick - stepMs;
  const rhythmMs = recordedStepMs || (hasPresentStep ? stepMs : 0);
  return rhythmMs === 0 || (line.tick - tick) % rhythmMs === 0;
}
