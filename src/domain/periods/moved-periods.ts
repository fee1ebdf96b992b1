/**
 * Periods between moved times (docs/design/scheduling.md#periods). A calendar edit also moves past times, so the ledger keeps
 * each moved time from the first claim on whose period begins or ends there. Pure.
 */
import { bisect } from "../../base/bisect.ts";
import { lastOf } from "../ledger/open-times.ts";
import type { Schedule } from "../schedule/index.ts";
import type { Ledger, MovedTime } from "../formats/ledger.ts";
import { workUnderWay } from "../ledger/retries.ts";
import { cursorOfPeriods } from "./cursor-record.ts";

/** So many of the newest ones stay for backfills, beside those of unfinished work. */
const NEWEST_KEPT = 64;

/** Also after spec.businessDays is removed, so that the next period begins where the last one ended. */
export const hasMovedPeriods = ({ movedTimes }: Ledger, schedule: Schedule): boolean =>
  schedule.isMoved || (schedule.fixedMove ?? movedTimes) !== undefined;

/**
 * The stored moved time of a tick, or else that of the schedule, in order with the stored ones.
 * @param latest no period ends after its claim
 */
export function fixedMove(
  { movedTimes = [] }: Pick<Ledger, "movedTimes">,
  schedule: Schedule,
  tick: number,
  latest = Infinity,
): number {
  const index = bisect(movedTimes, ([time]) => time >= tick);
  const [[, least = -Infinity] = [], [next, most = Infinity] = []] = [
    movedTimes[index - 1],
    movedTimes[index],
  ];
  if (next === tick) return most;
  return Math.max(least, Math.min((schedule.fixedMove ?? schedule.movedAt)(tick), most, latest));
}

/** Where unfinished work meets other periods. */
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

/** For the write of a claim or a restore, and with the old schedule for that of an edit. */
export function withFixedMoves(ledger: Ledger, schedule: Schedule, now: number): Ledger {
  const bounds = boundsInUse(ledger);
  const movedTimes: MovedTime[] = [...(ledger.movedTimes ?? [])];
  for (const tick of bounds) {
    const index = bisect(movedTimes, ([time]) => time >= tick);
    if (movedTimes[index]?.[0] !== tick)
      movedTimes.splice(index, 0, [
        tick,
        fixedMove({ movedTimes }, schedule, tick, now - (now % 1000)),
      ]);
  }
  const oldest = movedTimes.length - NEWEST_KEPT;
  return {
    ...ledger,
    movedTimes: movedTimes.filter(([tick], index) => index >= oldest || bounds.has(tick)),
  };
}
