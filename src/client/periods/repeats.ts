/** What a backfill would do twice, in its own job and in those after it. */
import type { LockedCronJob } from "../../api/types.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import type { Results } from "../../domain/after/results.ts";
import { passesPeriodOn } from "../../domain/ledger/lines.ts";
import { backlogOf, carryOver, hasTime, listTimes } from "../../domain/ledger/backlog.ts";
import { withDroppedTime } from "../../domain/periods/edit-warning.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { adjacentPeriods, type RunPeriod } from "../../domain/formats/period-ranges.ts";
import type { PeriodFacts } from "../../domain/periods/facts.ts";
import { previousTime } from "../../domain/periods/period.ts";
import { runsAtWork } from "../../domain/ledger/retries.ts";
import { endOfLastPeriod, withCursorAt } from "../../domain/periods/cursor-record.ts";
import { linesOfTimes } from "../../domain/history/outcome.ts";
import { skipAt } from "../../domain/periods/open-times/skips.ts";
import { firstOwnPeriod } from "../../domain/periods/first.ts";
import type { PeriodRecords } from "../../domain/history/records.ts";
import { countRepeats, type RepeatCounts } from "../../domain/periods/repeats.ts";
import { timesOfAsked, type AskedBackfill } from "../../domain/requests/open.ts";
import type { Schedule } from "../../domain/schedule/schedule.ts";
import type { Records } from "../facts/records.ts";
import { toldTime } from "../facts/moved.ts";
import { hasCalendar, timesBeforeEdit, MANY_TIMES, scheduleOf } from "../facts/schedule.ts";
import { requestsSharingHours } from "./shared-hours.ts";

/** The repeats that the coverage of the periods does not show. */
export interface RepeatRisks {
  /** So many periods share hours with a coming scheduled run, as after an edit to a shorter interval. */
  ofNextRun?: number;
  /** After an edit, no record has the first period, and it reaches back over holidays that only the operator knows. */
  mayBeginEarlier?: boolean;
  /** After a holiday, a result stays the latest one for longer. Only the operator knows holidays, so it may choose further times. */
  mayHaveMore?: boolean;
  /** The requests that wait, and have hours of these periods under other times. */
  otherRequests?: string[];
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

/** Of the newest periods, as far as they are counted. */
export function repeatsOf(
  { object, ledger: stored, past }: Records,
  asked: AskedBackfill,
): BackfillRepeats {
  const written = scheduleOf(object);
  const schedule = timesOfAsked(asked, written);
  const first =
    schedule.lastFire(asked.from - 1, asked.to, MANY_TIMES - 1) ?? schedule.next(asked.from - 1);
  const times = listTimes(schedule, first, { to: asked.to });
  const old = timesBeforeEdit({ object, ledger: stored });
  const ledger = old
    ? afterEdit(object, stored, { old, written }, asked.to)
    : withDroppedTime(
        stored,
        times.map((tick) => ({ tick })),
      );
  const facts = { owner: object, ledger, past, schedule: written };
  const periods = withInheritedTimes(
    adjacentPeriods(times, (tick) => previousTime(facts, tick)),
    facts,
    asked,
  );
  const oldest = schedule.next(asked.from - 1) ?? asked.from;
  const begin = previousTime(facts, oldest);
  return {
    ...countRepeats(facts, periods),
    otherRequests: requestsSharingHours({ object, ledger: stored, past }, periods),
    mayBeginEarlier:
      hasCalendar(object) &&
      oldest <= ledger.anchor &&
      past.some(({ tick }) => tick < oldest) &&
      past.every(({ tick }) => tick !== oldest && tick !== begin),
    first: oldest,
    begin,
    last: periods.at(-1)?.tick ?? asked.to,
    periods: periods.length,
    ofNextRun: countOfNextRun(comingRuns(facts), times),
  };
}

/** The ledger as the operator will have it once it has seen the edit. */
function afterEdit(
  object: LockedCronJob,
  stored: Ledger,
  { old, written }: { old: Schedule; written: Schedule },
  now: number,
): Ledger {
  const { ledger, dropped } = carryOver(stored, old, written, now);
  return withCursorAt(ledger, dropped && firstOwnPeriod(object, stored, old)?.previous);
}

/** A follower also repeats the times that it has had under an older schedule of its origin. Oldest first. */
function withInheritedTimes(
  written: RunPeriod[],
  records: PeriodRecords,
  { from, to }: AskedBackfill,
): RunPeriod[] {
  const { owner, ledger, past } = records;
  if (!hasInheritedTimes(owner.spec)) return written;
  const had = [...linesOfTimes(owner, past), ...(ledger ? runsAtWork(ledger) : [])].filter(
    (run) => from <= run.tick && run.tick <= to && run.previous !== undefined,
  );
  const periods = new Map(
    [...had, ...written].map(({ tick, previous }) => [tick, { tick, previous }]),
  );
  return [...periods.values()].toSorted((a, b) => a.tick - b.tick);
}

/** The scheduled runs that a job has still to start. */
interface ComingRuns {
  /** Where the period of the first one begins. */
  begin: number;
  /** They leave this very time to a request that has it. */
  leave: (tick: number) => boolean;
}

/** A job has run up to Thursday. Its coming runs cover all since then, so they repeat each later time that they do not leave out. */
export const countOfNextRun = ({ begin, leave }: ComingRuns, times: readonly number[]): number =>
  times.filter((tick) => begin < tick && !leave(tick)).length;

/** The origin was moved from 02:00 to 08:00 after today's run. Only the status shows that its follower has no time at 08:00 today. */
function isAnnounced(owner: LockedCronJob, tick: number): boolean {
  if (!hasInheritedTimes(owner.spec)) return true;
  const first = toldTime(owner);
  return first > 0 && tick >= first;
}

/** A backfill gets the times that wait, and takes skipped ones back. A new time between two of them lies in the period of the later one. */
function comingRuns(facts: PeriodFacts & PeriodRecords): ComingRuns {
  const skipped = new Set(facts.past.filter(passesPeriodOn).map(({ tick }) => tick));
  const { from, schedule } = backlogOf(facts.ledger, facts.schedule);
  const next = schedule.next(from);
  const waits = (tick: number): boolean =>
    tick > from && isAnnounced(facts.owner, tick) && schedule.lastFire(from, tick) === tick;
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
  return {
    begin: endOfLastPeriod(ledger) ?? ledger.anchor,
    leave: (tick) =>
      (hasTime(origin.inherited, tick) || cured?.includes(tick) === true) && !skipAt(ledger, tick),
  };
}
