/**
 * This file chooses where the period of a scheduled time begins (docs/design/scheduling.md#periods). Records go before the
 * present schedule, which knows nothing of skips and edits. `previousTime` is the one function that makes this choice. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { endsPeriod, hasStarted, passesPeriodOn, isScheduled } from "../ledger/lines.ts";
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import { backlogOf, hasTime, isOnlyRequested } from "../ledger/backlog.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { periodAt, type RunPeriod } from "../formats/period-ranges.ts";
import type { PeriodFacts } from "./facts.ts";
import { merged, spanOf, within, type TimeSpan } from "../formats/span.ts";
import { isDoubtful } from "../history/done-lines.ts";
import { doneParts } from "../ledger/done-spans.ts";
import { isOfTrigger } from "../ledger/retries.ts";
import { inferredBegin } from "./line-periods.ts";
import { isRepeatable, openAt } from "../ledger/open-times.ts";
import { findRequest, requestsIn } from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { claimsOf, cursorOfPeriods, endOfLastPeriod, lastClaimBefore } from "./cursor-record.ts";
import { newestTime, skippedPeriod, waitingPeriod } from "../ledger/cursor.ts";
import type { PeriodCursor } from "../formats/cursor.ts";

type FactsWithoutOwner = Omit<PeriodFacts, "owner">;

const linesOf = ({ ledger, past }: FactsWithoutOwner): readonly PastRun[] =>
  past ?? resultsIn(ledger.past);

/**
 * The period of a time by this schedule. That knows nothing of skips and edits, so a stored period goes first.
 * @param within a stored span that has the time. The period does not begin before it
 */
export function periodBySchedule(
  schedule: Schedule,
  tick: number,
  within?: Pick<TimeSpan, "from">,
): RunPeriod {
  const begin = Math.max(schedule.previous(tick) ?? -Infinity, within?.from ?? -Infinity);
  return { tick, previous: begin > -Infinity ? begin : undefined };
}

/**
 * Where the period of `tick` begins; undefined when there is no time before it.
 *
 * A period that the ledger has stored goes first. Saturday 02:00 has failed, and on Sunday the daily job becomes hourly. By the
 * schedule, a retry of Saturday would do one hour of the 24 that are open.
 */
export function previousTime(facts: PeriodFacts, tick: number): number | undefined {
  const { ledger, schedule } = facts;
  const { ms: openMs = 0 } = openAt(ledger.openTimes, tick) ?? {};
  if (openMs > 0) return tick - openMs;
  const cursor = cursorOfPeriods(ledger, schedule);
  const reopened = waitingPeriod(cursor, tick);
  if (reopened !== undefined) return reopened.previous;
  const isAfterCursor = tick > (cursor.at ?? 0);
  if (isAfterCursor && isUndecided(facts, tick)) return beginOfUndecided(facts, cursor, tick);
  const skipped = skippedPeriod(cursor);
  if (skipped?.tick === tick) return skipped.previous;
  const begin = recordedBegin(facts, tick);
  // Friday to Sunday are skipped, and a backfill has done Friday. The line of Saturday still has both days, so a backfill of
  // Saturday with that period would do Friday again.
  const isAmongSkipped = skipped !== undefined && skipped.previous < tick && tick < skipped.tick;
  return isAmongSkipped ? Math.max(begin ?? 0, skipped.previous) : begin;
}

function isUndecided({ ledger, schedule }: FactsWithoutOwner, tick: number): boolean {
  const { lastTick, anchor, carried = [] } = ledger;
  const isOfSchedule = tick > anchor || carried.includes(tick);
  return tick > lastTick && isOfSchedule && !isOnlyRequested(schedule, tick);
}

/**
 * A time that is still to be decided begins at the cursor, unless an earlier time waits too. Friday has run, and Saturday and
 * Sunday wait. The cursor stands at Friday, but Sunday begins at Saturday, or both runs would do Saturday.
 */
function beginOfUndecided(
  facts: FactsWithoutOwner,
  cursor: PeriodCursor,
  tick: number,
): number | undefined {
  const { ledger, schedule } = facts;
  const end = endOfLastPeriod(ledger, cursor, tick);
  if (schedule.origin !== undefined && end !== undefined)
    return afterConfirmed(ledger, inheritedBegin(facts, cursor, end, tick), tick);
  const { from, schedule: undecided } = backlogOf(ledger, schedule);
  const earlierWaiting = schedule.origin === undefined ? undecided.lastFire(from, tick - 1) : null;
  if (earlierWaiting === null) return end ?? beginOfFirst(facts, tick);
  // A backfill of `@every` counts from its own start, so its times lie between those that wait.
  const written = earlierWaiting > ledger.anchor ? schedule.previous(tick) : null;
  return Math.max(earlierWaiting, end ?? 0, written ?? 0);
}

/**
 * A first run has no cursor, so it begins at the time before it in the schedule, or at the end of a later backfill. A new job is
 * backfilled up to Monday 04:00, and then moved to 02:00. Its first run must not do Monday's last two hours again.
 */
function beginOfFirst(facts: FactsWithoutOwner, tick: number): number | undefined {
  const written = facts.schedule.previous(tick);
  if (written === null) return undefined;
  const backfills = [...linesOf(facts).filter(hasStarted), ...facts.ledger.runs].filter(
    (run) => run.previous !== undefined && run.tick < tick,
  );
  return Math.max(written, ...backfills.map((run) => run.tick));
}

/**
 * A follower gets the periods of its origin, the job whose times it has. The follower's own cursor only extends or cuts them.
 * @param end where the follower's last period ends
 */
function inheritedBegin(
  facts: FactsWithoutOwner,
  cursor: PeriodCursor,
  end: number,
  tick: number,
): number {
  const { ledger, schedule } = facts;
  const inherited = schedule.previous(tick) ?? end;
  const followsGap = inherited > Math.max(end, newestTime(cursor));
  // The origin has missed Friday and Saturday together, so the follower never got Friday. That stays open, with its own period.
  if (followsGap && inherited > ledger.anchor) return inherited;
  // The follower was created again on Friday, a holiday, which is removed afterwards. It never gets Friday, but a backfill may do it.
  if (followsGap && lastWorkIn(facts, { from: end, to: inherited }) === inherited) return inherited;
  // Only the follower has skipped Friday. Its Saturday begins on Thursday, or none of its runs would do Friday.
  if (inherited >= end || end <= ledger.anchor) return end;
  // The follower has waited for Friday in vain. An edit then drops Friday in the origin, so only Saturday's run can do that work.
  // But a retry or a person may have done Friday since.
  const repaired = lastWorkIn(facts, { from: inherited, to: end });
  return Math.max(repaired, ledger.lastLaunched ?? 0, lastClaimBefore(ledger, tick));
}

/**
 * A person has confirmed a follower's Tuesday, which an edit of its origin has dropped. The cursor may stand before that time, as when
 * the origin has carried an earlier one. The next run must not do Tuesday again.
 */
const afterConfirmed = ({ openTimes }: Ledger, begin: number, tick: number): number =>
  openTimes?.done?.confirmed?.find(({ from, to }) => from <= begin && begin < to && to < tick)
    ?.to ?? begin;

/** Where the last work of the span ends that is done, or may be; the begin of the span if it has none. */
function lastWorkIn(facts: FactsWithoutOwner, span: TimeSpan): number {
  const { done = {} } = facts.ledger.openTimes ?? {};
  const lines = linesOf(facts).filter(
    (line) => line.previous !== undefined && (line.outcome === "Succeeded" || isDoubtful(line)),
  );
  const parts = [
    ...doneParts(done, span),
    ...within(merged([...(done.inDoubt ?? []), ...lines.map(spanOf)]), span),
  ];
  return Math.max(span.from, ...parts.map(({ to }) => to));
}

/**
 * Where the period of a past time begins. A time that the schedule has decided keeps the period that it has got. Any other past
 * time comes from a request, and follows the present schedule.
 */
function recordedBegin(facts: PeriodFacts, tick: number): number | undefined {
  const { ledger, schedule } = facts;
  const past = linesOf(facts);
  const lines = past.filter((line) => line.tick === tick);
  const scheduledLines = lines.filter((line) => isScheduled(line) && endsPeriod(line));
  const fixedByRequests = requestsIn(ledger).flatMap(
    ({ periods }) => periodAt(periods, tick) ?? [],
  );
  // ORDER: the last record counts, so the period that the schedule has given goes before that of a request.
  const records = [
    ...lines,
    ...ledger.runs,
    ...fixedByRequests,
    ...scheduledLines,
    ...claimsOf(ledger),
  ];
  const stored = records.findLast((run) => run.tick === tick && run.previous !== undefined);
  if (stored !== undefined) return stored.previous;
  const written = schedule.previous(tick) ?? undefined;
  if (scheduledLines.length > 0) return inferredBegin({ ...facts, past }, tick) ?? written;
  const isDropped = lines.some(({ reason }) => reason === Reason.ScheduleChanged);
  if (isDropped && !hasTime(schedule, tick)) return beginOfDropped(facts, tick) ?? written;
  const isRequested = tick <= ledger.anchor || isOnlyRequested(schedule, tick);
  if (isRequested && written !== undefined) return written;
  // The line of this time is lost, or stands for several times. Monday 04:00 has run, and an edit moves the job to 02:00. Tuesday
  // must begin on Monday at 04:00, although the schedule says 02:00.
  const last = past.findLast((line) => line.tick < tick && isScheduled(line) && endsPeriod(line));
  return Math.max(written ?? 0, last?.tick ?? 0) || undefined;
}

/**
 * A time that an edit has dropped begins where the run begins that gets its hours. The 1st at 22:00 is dropped by an edit to the 1st and
 * the 16th at 18:00. A follower that skips that time passes on the whole month, and not four hours.
 */
function beginOfDropped(facts: PeriodFacts, tick: number): number | undefined {
  const { ledger } = facts;
  const next = [...linesOf(facts).filter(isScheduled), ...claimsOf(ledger)].find(
    (run) => run.tick > tick && run.previous !== undefined,
  );
  const begin = next?.previous ?? cursorOfPeriods(ledger).at;
  return begin !== undefined && begin < tick ? begin : undefined;
}

/** The period of the oldest time that is still to be decided; undefined without a schedule, or without a further time. */
export function nextPeriod(ledger: Ledger, own: Schedule | undefined): RunPeriod | undefined {
  if (own === undefined) return undefined;
  const { from, schedule } = backlogOf(ledger, own);
  const tick = schedule.next(from);
  if (tick === null) return undefined;
  const cursor = cursorOfPeriods(ledger, own);
  const reopened = waitingPeriod(cursor, tick);
  return reopened ?? { tick, previous: beginOfUndecided({ ledger, schedule: own }, cursor, tick) };
}

/**
 * The period with which a request runs this time; undefined if the request has fixed none for it. That is the period from the
 * acceptance, except in a follower that has adopted a request with `--downstream`.
 *
 * Friday was skipped, and the request has Friday and Saturday. The first job may leave Friday out, because its run of Saturday
 * has done both periods. Saturday then has both in the follower too, or the follower would not repeat Friday.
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
  const lines = resultsIn(ledger.past).filter((line) => line.tick === fixed.previous);
  const { job, reason } = lines.at(-1) ?? {};
  const hasLeftOutTimeBefore = job !== undefined && reason === Reason.UpstreamSkipped;
  if (!hasLeftOutTimeBefore) return fixed;
  const isNewestSkip = cursorOfPeriods(ledger).skipped === fixed.previous;
  const skip =
    lines.find(passesPeriodOn) ??
    (isNewestSkip ? periodAt(request.periods, fixed.previous) : undefined);
  return { tick, previous: skip?.previous ?? fixed.previous };
}

/** Where the period of a run begins. A trigger has none, because the next scheduled run would do that period again. */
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
