/**
 * With spec.businessDays, a run also gets its period between moved times (docs/design/scheduling.md#periods). A calendar edit
 * moves past times too, so the ledger stores a moved time as soon as a claim's period begins or ends there.
 *
 * The run of Sunday 31 January has moved to Friday the 29th. If an edit later makes that Friday a holiday, the schedule moves the
 * time to Thursday. Without the stored time, February's period would begin on Thursday, and one day would be booked twice. Pure.
 */
import { bisect } from "../../base/bisect.ts";
import { lastOf } from "../ledger/open-times.ts";
import type { Schedule } from "../schedule/index.ts";
import type { Ledger, MovedTime } from "../formats/ledger.ts";
import { workUnderWay } from "../ledger/retries.ts";
import { cursorOfPeriods } from "./cursor-record.ts";

/** So many of the newest moved times stay for backfills, beside those of unfinished work. */
const NEWEST_KEPT = 64;

/**
 * Whether the runs of this job get a period between moved times. That goes on after spec.businessDays is removed, so that the
 * next period begins where the last one ended.
 */
export function hasMovedPeriods({ movedTimes }: Ledger, schedule: Schedule): boolean {
  const inheritsMovedTimes = schedule.fixedMove !== undefined;
  const hasStoredMovedTimes = movedTimes !== undefined;
  return schedule.isMoved || inheritsMovedTimes || hasStoredMovedTimes;
}

/**
 * The stored moved time of a tick, or else that of the schedule. The latter is kept between the stored times before and after it,
 * so that no period ends before it begins.
 * @param latest the present, for a time that is about to be stored. No period may end in the future
 */
export function storedMovedTime(
  { movedTimes = [] }: Pick<Ledger, "movedTimes">,
  schedule: Schedule,
  tick: number,
  latest = Infinity,
): number {
  const index = bisect(movedTimes, ([time]) => time >= tick);
  const [, earlierMoved = -Infinity] = movedTimes[index - 1] ?? [];
  const [nextTick, nextMoved = Infinity] = movedTimes[index] ?? [];
  if (nextTick === tick) return nextMoved;
  const move = schedule.fixedMove ?? schedule.movedAt;
  return Math.max(earlierMoved, Math.min(move(tick), nextMoved, latest));
}

/** The scheduled times at which the next period begins, and at which unfinished work begins and ends. Of an open range, only its two outer ends count. */
function boundsInUse(ledger: Ledger): Set<number> {
  const { lastLaunched, openTimes } = ledger;
  const { at, skipped } = cursorOfPeriods(ledger);
  const bounds = [
    lastLaunched,
    at,
    skipped,
    ...workUnderWay(ledger).flatMap(({ previous, tick }) => [previous, tick]),
    ...(openTimes?.ranges ?? []).flatMap((range) => [range.first - range.ms, lastOf(range)]),
  ];
  return new Set(bounds.filter((tick) => tick !== undefined));
}

/**
 * Stores the moved time of each bound in use, and drops the oldest of the others. The write of a claim or a restore calls this,
 * and so does that of an edit, with the old schedule.
 */
export function withMovedTimesStored(ledger: Ledger, schedule: Schedule, now: number): Ledger {
  const bounds = boundsInUse(ledger);
  const movedTimes: MovedTime[] = [...(ledger.movedTimes ?? [])];
  for (const tick of bounds) {
    const index = bisect(movedTimes, ([time]) => time >= tick);
    if (movedTimes[index]?.[0] !== tick)
      movedTimes.splice(index, 0, [
        tick,
        storedMovedTime({ movedTimes }, schedule, tick, now - (now % 1000)),
      ]);
  }
  const firstKeptIndex = movedTimes.length - NEWEST_KEPT;
  return {
    ...ledger,
    movedTimes: movedTimes.filter(([tick], index) => index >= firstKeptIndex || bounds.has(tick)),
  };
}
