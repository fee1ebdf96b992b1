/** The period of a scheduled time (docs/design/scheduling.md#periods). `previousTime` is the one function that chooses it. Pure. */
import { Reason } from "../../api/reasons.ts";
import { endsPeriod, hasStarted, passesPeriodOn, isScheduled } from "../ledger/lines.ts";
import { runsOfLines, type PastRun } from "../formats/past-run.ts";
import { backlogOf, isOnlyRequested } from "../ledger/backlog.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { periodAt, type RunPeriod } from "../formats/period-ranges.ts";
import type { PeriodFacts } from "./facts.ts";
import { isOfTrigger } from "../ledger/retries.ts";
import { beginOfOldLine } from "../legacy/lines.ts";
import { isRepeatable, openAt } from "../ledger/open-times.ts";
import { findRequest } from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { claimsOf, cursorOfPeriods, endOfLastPeriod, lastClaimBefore } from "./cursor-record.ts";
import { newestTime, skippedPeriod, waitingPeriod } from "../ledger/cursor.ts";
import type { PeriodCursor } from "../formats/cursor.ts";

type Times = Omit<PeriodFacts, "owner">;

const linesOf = ({ ledger, past }: Times): readonly PastRun[] =>
  past ?? runsOfLines(ledger.past?.lines);

/** The period of a time by this schedule alone. It knows nothing of skips and edits, so a stored period goes first. */
export const writtenPeriod = (schedule: Schedule, tick: number): RunPeriod => ({
  tick,
  previous: schedule.previous(tick) ?? undefined,
});

/** Where the period of `tick` begins; undefined when there is no time before it. */
export function previousTime(facts: PeriodFacts, tick: number): number | undefined {
  const { ledger, schedule } = facts;
  const { ms = 0 } = openAt(ledger.openTimes, tick) ?? {};
  if (ms > 0) return tick - ms;
  const cursor = cursorOfPeriods(ledger, schedule);
  const reopened = waitingPeriod(cursor, tick);
  if (reopened !== undefined) return reopened.previous;
  if (tick > (cursor.at ?? 0) && isUndecided(facts, tick)) return fromCursor(facts, cursor, tick);
  const skipped = skippedPeriod(cursor);
  if (skipped?.tick === tick) return skipped.previous;
  const begin = recordedBegin(facts, tick);
  // Friday to Sunday are skipped, and a backfill has taken Friday back. The line of Saturday still has both days.
  const isAmongSkipped = skipped !== undefined && skipped.previous < tick && tick < skipped.tick;
  return isAmongSkipped ? Math.max(begin ?? 0, skipped.previous) : begin;
}

function isUndecided({ ledger, schedule }: Times, tick: number): boolean {
  const { lastTick, anchor, carried = [] } = ledger;
  const isOfSchedule = tick > anchor || carried.includes(tick);
  return tick > lastTick && isOfSchedule && !isOnlyRequested(schedule, tick);
}

/** A time that is still to be decided begins at the cursor, or at the time that goes before it. */
function fromCursor(facts: Times, cursor: PeriodCursor, tick: number): number | undefined {
  const { ledger, schedule } = facts;
  const end = endOfLastPeriod(ledger, cursor, tick);
  if (schedule.origin !== undefined && end !== undefined)
    return inheritedBegin(facts, cursor, end, tick);
  const { from, schedule: open } = backlogOf(ledger, schedule);
  const waiting = schedule.origin === undefined ? open.lastFire(from, tick - 1) : null;
  if (waiting === null) return end ?? beginOfFirst(facts, tick);
  // A backfill of `@every` counts from its own start, so its times lie between those that wait.
  const written = waiting > ledger.anchor ? schedule.previous(tick) : null;
  return Math.max(waiting, end ?? 0, written ?? 0);
}

/** A new job is backfilled up to Monday 04:00, and then moved to 02:00. Its first run must not do Monday's last two hours again. */
function beginOfFirst(facts: Times, tick: number): number | undefined {
  const written = facts.schedule.previous(tick);
  if (written === null) return undefined;
  const backfills = [...linesOf(facts).filter(hasStarted), ...facts.ledger.runs].filter(
    (run) => run.previous !== undefined && run.tick < tick,
  );
  return Math.max(written, ...backfills.map((run) => run.tick));
}

/**
 * A follower gets the periods of the job whose times it has, so its own cursor only extends or cuts them.
 * @param end of its last period
 */
function inheritedBegin(
  { ledger, schedule }: Times,
  cursor: PeriodCursor,
  end: number,
  tick: number,
): number {
  const inherited = schedule.previous(tick) ?? end;
  // The other job has missed Friday and Saturday together, so the follower never got Friday. That stays open, with its own period.
  if (inherited > Math.max(end, newestTime(cursor), ledger.anchor)) return inherited;
  if (inherited >= end || end <= ledger.anchor) return end;
  // The follower has waited for Friday in vain. An edit then drops Friday in the other job, so only Saturday's run can do that work.
  return Math.max(inherited, ledger.lastLaunched ?? 0, lastClaimBefore(ledger, tick));
}

/** A decided time keeps the period that it has got. Only a request has another past time, and that follows the present schedule. */
function recordedBegin(facts: PeriodFacts, tick: number): number | undefined {
  const { ledger, schedule } = facts;
  const past = linesOf(facts);
  const lines = past.filter((line) => line.tick === tick);
  const own = lines.filter((line) => isScheduled(line) && endsPeriod(line));
  const fixed = (ledger.requests ?? []).flatMap(({ periods }) => periodAt(periods, tick) ?? []);
  const stored = [...lines, ...ledger.runs, ...fixed, ...own, ...claimsOf(ledger)].findLast(
    (run) => run.tick === tick && run.previous !== undefined,
  );
  if (stored !== undefined) return stored.previous;
  const written = schedule.previous(tick) ?? undefined;
  if (own.length > 0) return beginOfOldLine({ ...facts, past }, tick) ?? written;
  const isRequested = tick <= ledger.anchor || isOnlyRequested(schedule, tick);
  if (isRequested && written !== undefined) return written;
  // Its line is lost, or stands for several times. The first time after an edit must not reach back over the last one before it.
  const last = past.findLast((line) => line.tick < tick && isScheduled(line) && endsPeriod(line));
  return Math.max(written ?? 0, last?.tick ?? 0) || undefined;
}

/** Of the oldest time that the schedule has still to decide. */
export function nextPeriod(ledger: Ledger, own: Schedule | undefined): RunPeriod | undefined {
  if (own === undefined) return undefined;
  const { from, schedule } = backlogOf(ledger, own);
  const tick = schedule.next(from);
  if (tick === null) return undefined;
  const cursor = cursorOfPeriods(ledger, own);
  const reopened = waitingPeriod(cursor, tick);
  return reopened ?? { tick, previous: fromCursor({ ledger, schedule: own }, cursor, tick) };
}

/**
 * The period that the request has fixed. With `--downstream`, the first job may leave a skipped time out, because its next run has
 * done both periods. That run then has both in this job too.
 */
export function requestedPeriod(
  ledger: Ledger,
  request: RunRequest,
  tick: number,
): RunPeriod | undefined {
  const fixed = periodAt(request.periods, tick);
  if (fixed?.previous === undefined || request.source !== "Upstream") return fixed;
  // This job may have decided the time only after it has adopted the retry, and with a longer period because of its own skip.
  const listed = request.kind === "Retry" ? openAt(ledger.openTimes, tick) : undefined;
  if (listed !== undefined && listed.ms > 0 && isRepeatable(listed))
    return { tick, previous: tick - listed.ms };
  const lines = runsOfLines(ledger.past?.lines).filter((line) => line.tick === fixed.previous);
  const { job, reason } = lines.at(-1) ?? {};
  if (job === undefined || reason !== Reason.UpstreamSkipped) return fixed;
  const isNewestSkip = cursorOfPeriods(ledger).skipped === fixed.previous;
  const skip =
    lines.find(passesPeriodOn) ??
    (isNewestSkip ? periodAt(request.periods, fixed.previous) : undefined);
  return { tick, previous: skip?.previous ?? fixed.previous };
}

/** Where the period of a run begins. A trigger has none, because the next scheduled run would cover it again. */
export function periodStart(
  facts: PeriodFacts,
  { tick, manual }: Pick<Run, "tick" | "manual">,
): number | undefined {
  if (isOfTrigger(manual)) return undefined;
  const request = manual?.kind === "backfill" ? findRequest(facts.ledger, manual.id) : undefined;
  const fixed = request && requestedPeriod(facts.ledger, request, tick);
  if (fixed !== undefined) return fixed.previous;
  return (
    facts.ledger.retries?.find((retry) => retry.tick === tick)?.previous ??
    previousTime(facts, tick)
  );
}
