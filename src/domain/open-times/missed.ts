/** The periods of missed times that have no line of their own. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { isResolution, runsOfLines, type PastRun, type TimeRange } from "../history/past-run.ts";
import { backlogOf, listTimes, MAX_COUNTED, type Backlog } from "../ledger/backlog.ts";
import { ticksFrom, type Ledger } from "../ledger/ledger.ts";
import { adjacentPeriods, type RunPeriod } from "../ledger/period-ranges.ts";
import { previousTime } from "../ledger/period.ts";
import type { Schedule } from "../schedule/schedule.ts";
import {
  asRanges,
  between,
  MAX_LISTED_TIMES,
  openAt,
  opened,
  periodsOf,
  type OpenTimes,
} from "./list.ts";

export interface TimesFacts {
  /** undefined when the LockedCronJob is gone. */
  owner: LockedCronJob | undefined;
  /** The version that the write replaces. */
  before: Ledger | undefined;
  /** undefined when it is not valid. */
  schedule: Schedule | undefined;
}

/** Times that were missed together have one line, so only the schedule of this moment can name them. */
export function periodsOfLine(
  line: PastRun,
  ledger: Ledger,
  { owner, before, schedule }: TimesFacts,
): { periods: RunPeriod[]; unknown?: TimeRange } {
  const { tick, count = 1 } = line;
  // The line of several times would pass for the end of an earlier period.
  const records = count > 1 && before?.schedule === ledger.schedule ? before : ledger;
  const beginOf = (time: number): number | undefined =>
    owner && schedule && previousTime({ owner, ledger: records, schedule }, time);
  if (count === 1) {
    const claim = before?.runs.find((run) => run.tick === tick && run.manual === undefined);
    return { periods: [{ tick, previous: line.previous ?? claim?.previous ?? beginOf(tick) }] };
  }
  const earlier = runsOfLines(ledger.past?.lines).filter(
    (one) => one.job === undefined && one.tick < tick,
  );
  const floor = Math.max(
    0,
    ...earlier.map((one) => one.tick),
    before && before.lastTick < tick ? before.lastTick : 0,
  );
  const undecided = before && schedule && backlogOf(before, schedule);
  const backlog =
    undecided && undecided.from < tick ? undecided : schedule && backlogBefore(schedule, line);
  if (backlog?.schedule.lastFire(backlog.from, tick) !== tick)
    return {
      periods: [],
      unknown: {
        first: Math.floor(floor || (ledger.openTimes?.since ?? 0)) + 1,
        last: tick,
        count,
      },
    };
  const { schedule: times } = backlog;
  const from = times.lastFire(backlog.from, floor) ?? backlog.from;
  const unlisted = times.lastFire(from, tick, count < MAX_COUNTED ? count : MAX_LISTED_TIMES);
  const periods = adjacentPeriods(
    listTimes(times, times.next(unlisted ?? from), { to: tick }),
    (first) => unlisted ?? beginOf(first),
  );
  if (count < MAX_COUNTED || unlisted === null) return { periods };
  return {
    periods,
    unknown: {
      first: times.next(from) ?? unlisted,
      last: unlisted,
      count: times.countFires(from, unlisted),
    },
  };
}

/** For a line that an older release or a predecessor has written; undefined if its times were too many to count. */
function backlogBefore(schedule: Schedule, { tick, count = 1 }: PastRun): Backlog | undefined {
  if (count >= MAX_COUNTED) return undefined;
  let from = tick;
  for (let left = count; left > 0; left--) from = schedule.previous(from) ?? from - 1;
  return { from, schedule };
}

/**
 * Of the times that a job before it has missed together, a follower inherits only the last one. If its last time was Thursday, and the
 * period of its next one begins on Saturday, then Friday and Saturday are open.
 * @param fresh the lines of this write
 */
export function withTimesNotInherited(
  list: OpenTimes,
  fresh: readonly PastRun[],
  ledger: Ledger,
  { owner, before, schedule }: TimesFacts,
): OpenTimes {
  const { lastTick: tick, runs, turn } = ledger;
  if (!owner || !before || !schedule?.origin || list.since === undefined || turn) return list;
  const from = ticksFrom(before);
  if (tick <= from || schedule.next(from) !== tick) return list;
  const decided = [...runs, ...fresh, ...periodsOf(between(list.ranges, tick, tick))];
  const end = decided.find((one) => one.tick === tick && one.previous !== undefined)?.previous;
  if (end === undefined || end <= from) return list;
  const { origin } = schedule;
  const times = listTimes(origin, origin.next(from), { to: end - 1, most: MAX_LISTED_TIMES });
  const periods = adjacentPeriods(
    [...times, end],
    (first) => endOfLastPeriod(before) ?? origin.previous(first) ?? undefined,
  );
  const unlisted = periods.filter((period) => openAt(list, period.tick) === undefined);
  return opened(list, asRanges(unlisted, "Missed"));
}

/** A time that has passed its period on does not count. undefined before the first time. */
export function endOfLastPeriod(ledger: Ledger): number | undefined {
  const { lastTick, lastLaunched = 0, lastMissed = 0, runs, past, openTimes } = ledger;
  const ends = [
    ...runs.filter(({ manual }) => manual === undefined),
    ...runsOfLines(past?.lines).filter((line) => isResolution(line) && line.tick === lastTick),
  ];
  const { passedOn } = openTimes ?? {};
  const end = Math.max(
    lastLaunched,
    lastMissed,
    passedOn?.tick ?? 0,
    ...ends.map(({ tick }) => tick),
  );
  if (end === passedOn?.tick) return passedOn.previous;
  return end > 0 ? end : undefined;
}
