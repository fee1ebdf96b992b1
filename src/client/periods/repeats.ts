/** What a backfill would do twice, in its own job and in those after it. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { resultsOf, type Results } from "../../domain/after/results.ts";
import { passesPeriodOn } from "../../domain/ledger/lines.ts";
import { backlogOf, carryOver, hasTime, listTimes } from "../../domain/ledger/backlog.ts";
import { cureOf } from "../../domain/periods/edit-cure.ts";
import { withDroppedTime } from "../../domain/periods/edit-warning.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { adjacentPeriods, type RunPeriod } from "../../domain/formats/period-ranges.ts";
import type { PeriodFacts } from "../../domain/periods/facts.ts";
import { previousTime } from "../../domain/periods/period.ts";
import { periodsOfAsked } from "../../domain/requests/accept.ts";
import { cursorOfPeriods, endOfLastPeriod } from "../../domain/periods/cursor-record.ts";
import { skipAt } from "../../domain/periods/open-times/skips.ts";
import { withFirstPeriodKept } from "../../domain/periods/first.ts";
import type { PeriodRecords } from "../../domain/history/records.ts";
import type { UnknownRun } from "../../domain/periods/manual-runs.ts";
import { countRepeats, type RepeatCounts } from "../../domain/periods/repeats.ts";
import { timesOfAsked, type AskedBackfill } from "../../domain/requests/open.ts";
import type { Schedule } from "../../domain/schedule/schedule.ts";
import type { Records } from "../facts/records.ts";
import {
  hasCalendar,
  timesBeforeEdit,
  MANY_TIMES,
  scheduleOf,
  writtenTimes,
} from "../facts/schedule.ts";
import { requestsSharingHours } from "./shared-hours.ts";
import { waitingTriggersOf } from "./manual-runs.ts";
import { unknownRunsOf } from "./unknown-work.ts";

/** The repeats that the coverage of the periods does not show. */
export interface RepeatRisks {
  /** So many periods share hours with a coming scheduled run, as after an edit to a shorter interval. */
  ofNextRun?: number;
  /** After an edit, no record has the first period, and it reaches back over holidays that only the operator knows. */
  mayBeginEarlier?: boolean;
  /** After a holiday, a result stays the latest one for longer. Only the operator knows holidays, so it may choose further times. */
  mayHaveMore?: boolean;
  /** So many times of a follower are due, and the first job has begun their work. The schedule may start them before the request arrives. */
  aboutToStart?: number;
  /** The requests that wait, and have hours of these periods under other times. */
  otherRequests?: string[];
  /** Manual runs whose work is not known, and that may be repairs of these periods. */
  unknownRuns?: UnknownRun[];
}

export interface Repeats extends RepeatCounts, RepeatRisks {
  periods: number;
}

export interface BackfillRepeats extends Repeats {
  /** The scheduled times at both ends, and where the first period begins, ms. */
  first: number;
  last: number;
  begin: number | undefined;
}

export function repeatsOf(records: Records, asked: AskedBackfill, now: number): BackfillRepeats {
  const { object } = records;
  const source = records.source && resultsOfJob(records.source);
  const { facts, periods, first, begin, coming } =
    source === undefined ? ownRuns(records, asked, now) : inheritedRuns(records, source, asked);
  const { ledger, past } = facts;
  const counts = countRepeats(facts, periods);
  const repeats = {
    ...counts,
    manualJobs: [...counts.manualJobs, ...waitingTriggersOf(records, periods, now)],
    otherRequests: requestsSharingHours(records, periods),
    unknownRuns: unknownRunsOf(records, periods),
    mayBeginEarlier:
      hasCalendar(object) &&
      first <= ledger.anchor &&
      past.some(({ tick }) => tick < first) &&
      past.every(({ tick }) => tick !== first),
    first,
    begin,
    last: periods.at(-1)?.tick ?? asked.to,
    periods: periods.length,
    ofNextRun: countOfNextRun(coming, periods),
  };
  // The backfill may get further times if the job before it cannot be read, or if its edit is not applied yet. Without any time, it
  // runs only what a colleague backfills there in the meantime.
  const mayLackTimes =
    hasInheritedTimes(object.spec) &&
    (source === undefined || source.times.isIncomplete === true || periods.length === 0);
  return mayLackTimes ? withRestUnknown(repeats) : repeats;
}

/** For records that may be incomplete: of no period without a success is it known that it has none. */
export function withRestUnknown(repeats: BackfillRepeats): BackfillRepeats {
  const periods = Math.max(1, repeats.periods);
  return { ...repeats, periods, unknown: periods - repeats.succeeded };
}

/** What a backfill is going to start. */
interface PlannedRuns extends Pick<BackfillRepeats, "first" | "begin"> {
  /** With the ledger as the operator will have it at the acceptance. */
  facts: PeriodFacts & PeriodRecords;
  /** As far as they are counted. Oldest first. */
  periods: RunPeriod[];
  coming: ComingRuns;
}

/** By the written schedule. Of very many periods, it has the newest ones. */
function ownRuns(
  { object, ledger: stored, past }: Records,
  asked: AskedBackfill,
  now: number,
): PlannedRuns {
  const written = scheduleOf(object);
  const schedule = timesOfAsked(asked, written);
  const oldest = schedule.next(asked.from - 1);
  const times = listTimes(
    schedule,
    schedule.lastFire(asked.from - 1, asked.to, MANY_TIMES - 1) ?? oldest,
    { to: asked.to },
  );
  const old = timesBeforeEdit({ object, ledger: stored });
  const ledger = old
    ? afterEdit(object, stored, { old, written }, now)
    : withDroppedTime(
        stored,
        times.map((tick) => ({ tick })),
      );
  const facts = { owner: object, ledger, past, schedule: written };
  const first = oldest ?? asked.from;
  return {
    facts,
    periods: adjacentPeriods(times, (tick) => previousTime(facts, tick)),
    first,
    begin: previousTime(facts, first),
    coming: comingRuns(facts),
  };
}

/** A follower gets each time that the job before it has had, also under an older schedule or only for a backfill. */
function inheritedRuns(records: Records, source: Results, asked: AskedBackfill): PlannedRuns {
  const { object: owner, ledger, past } = records;
  const facts = { owner, ledger, past, schedule: scheduleOf(owner) };
  const periods = periodsOfAsked(
    { ...facts, schedule: source.inherited },
    asked,
    undefined,
    MANY_TIMES,
  );
  const { tick: first = asked.from, previous: begin } = periods[0] ?? {};
  return { facts, periods, first, begin, coming: comingRunsOfFollower(ledger, source, periods) };
}

function resultsOfJob({ object, ledger, past, source }: Records): Results {
  const schedule = source === undefined ? writtenTimes(object) : resultsOfJob(source).inherited;
  return resultsOf(object, ledger, schedule, past);
}

/** The ledger as the operator will have it once it has seen the edit. */
function afterEdit(
  object: LockedCronJob,
  stored: Ledger,
  { old, written }: { old: Schedule; written: Schedule },
  now: number,
): Ledger {
  const edit = carryOver(stored, old, written, now);
  const after = withFirstPeriodKept(object, stored, edit, { old, now });
  return cureOf(object, { before: stored, after, old, edited: written }).ledger;
}

/** The scheduled runs that a job has still to start. */
interface ComingRuns {
  /** Where the period of the first one begins. */
  begin: number;
  /** They leave this very time to a request that has it. */
  leave: (tick: number) => boolean;
}

/** A job has run up to Thursday. Its coming runs cover all since then, so they repeat each later time that they do not leave out. */
export const countOfNextRun = (
  { begin, leave }: ComingRuns,
  periods: readonly RunPeriod[],
): number => periods.filter(({ tick }) => begin < tick && !leave(tick)).length;

/** A backfill gets the times that wait, and takes skipped ones back. A new time between two of them lies in the period of the later one. */
function comingRuns(facts: PeriodFacts & PeriodRecords): ComingRuns {
  const skipped = new Set(facts.past.filter(passesPeriodOn).map(({ tick }) => tick));
  const { from, schedule } = backlogOf(facts.ledger, facts.schedule);
  const next = schedule.next(from);
  const waits = (tick: number): boolean => tick > from && schedule.lastFire(from, tick) === tick;
  return {
    begin: (next === null ? undefined : previousTime(facts, next)) ?? Infinity,
    leave: (tick) => skipped.has(tick) || waits(tick),
  };
}

/** The part of a follower waits for the job before it. So if its time is skipped, the next run may start first. */
export function comingRunsOfFollower(
  ledger: Ledger,
  origin: Results,
  periods: readonly RunPeriod[],
): ComingRuns {
  const cured = origin.ledger && withDroppedTime(origin.ledger, periods).carried;
  const { skipped = 0 } = cursorOfPeriods(ledger);
  // If the origin has skipped the time too, it runs the backfill before its next run or not at all.
  const isSkipped = (tick: number): boolean =>
    skipAt(ledger, tick) !== undefined ||
    (tick <= skipped && origin.scheduled.get(tick)?.reason !== Reason.SkipRequested);
  return {
    begin: endOfLastPeriod(ledger) ?? ledger.anchor,
    leave: (tick) =>
      (hasTime(origin.inherited, tick) || cured?.includes(tick) === true) && !isSkipped(tick),
  };
}
