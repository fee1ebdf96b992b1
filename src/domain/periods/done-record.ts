/**
 * This file adds the results of a write to the done spans, in that same write (docs/design/scheduling.md#done-spans).
 * `spansBefore` catches up on earlier lines, and `spansAfter` adds the new ones. open-times/record.ts calls both. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { parseTime } from "../../base/text.ts";
import { hasStarted, isResolution, isScheduled } from "../ledger/lines.ts";
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { runOfResult } from "../ledger/results.ts";
import { isOfSchedule, isOfTrigger } from "../ledger/retries.ts";
import { hasAllLines, hashOfNewest, needsNoHistory, withUncountedLines } from "./uncounted.ts";
import { spannedLines } from "./line-periods.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import { openAt, overlapping, spanOfRange } from "../ledger/open-times.ts";
import type { OpenRange } from "../formats/open-times.ts";
import { findRequest } from "../ledger/request-queue.ts";
import { coverage } from "./coverage.ts";
import { isDoubtful, isNewResult, withResult, type Intent } from "../history/done-lines.ts";
import { doneParts, withCounted, withinBound, withUnknownSpans } from "../ledger/done-spans.ts";
import { namesDate, namesPeriod } from "../ledger/each-time.ts";
import { localDate } from "../schedule/units.ts";
import type { DoneSpans, DoubtfulSpan } from "../formats/done-spans.ts";
import type { PeriodRecords } from "../history/records.ts";
import { type TimesFacts, type BookFacts, hasOwnWork } from "./facts.ts";
import { merged, spanOf, spanOfEqual, within, type TimeSpan } from "../formats/span.ts";
import { present } from "../../base/present.ts";
import { givenUpBeforeRestore } from "./given-up.ts";

/**
 * Whether this write has to read the History, because the spans may lack lines that have left the ledger. Only a write that adds
 * a line, or after which no run is active, does that.
 */
export const spansNeedHistory = (ledger: Ledger, facts: TimesFacts): boolean =>
  (ledger.unbooked !== undefined || (ledger.past !== undefined && ledger.runs.length === 0)) &&
  lacksOldResults(ledger.openTimes?.done, ledger.unbooked ?? [], facts);

/** A backfill of last month's Monday is its second run, and short books no longer have the first one. */
function lacksOldResults(
  done: DoneSpans | undefined,
  results: readonly PastRun[],
  facts: TimesFacts,
): boolean {
  const { past } = facts.before;
  if (done?.counted?.isShort !== true) return !needsNoHistory(done, past);
  const mayBeOld = (result: PastRun): boolean =>
    result.told !== undefined || (!isScheduled(result) && kindOfRun(result) !== "trigger");
  return hasOwnWork(facts) || !hasAllLines(done, past) || results.some(mayBeOld);
}

/** The spans with each line before this write; undefined if the History is needed and was not read. */
export function spansBefore(ledger: Ledger, facts: BookFacts): DoneSpans | undefined {
  const { owner, before, schedule } = facts;
  const stored = ledger.openTimes?.done;
  const ledgerLinesSuffice = !lacksOldResults(stored, facts.results, facts);
  if (ledgerLinesSuffice && hasAllLines(stored, before.past)) return stored;
  if (owner === undefined) return undefined;
  const past = facts.past ?? (ledgerLinesSuffice ? resultsIn(before.past) : undefined);
  if (past === undefined) return undefined;
  const records = { owner, ledger: before, past, schedule };
  const added = withUncountedLines(stored, spannedLines(records), past);
  // A rebuilt ledger may have a run whose line is in the History. That result is counted now, and must not count again at the run's end.
  const counted = added.counted && present({ ...added.counted, isShort: undefined });
  const done = withAllCounted(
    { ...added, ...present({ counted }) },
    {
      ...before,
      runs: before.runs.filter((run) => past.every(({ token }) => token !== run.token)),
    },
  );
  // In a fleet, the other clusters have still to tell of their runs.
  if (ledgerLinesSuffice || owner.spec.fleet !== undefined) return done;
  return withUnknownSpans(done, lostSpans({ ...records, done }, before));
}

/**
 * The spans in which the job may have had runs of which no record tells. A job has run hourly for a year, and gets Queue. The
 * History has only the newest runs, so the months before them are unknown, and a backfill of those months may be a second run.
 */
function lostSpans(records: PeriodRecords, ledger: Ledger): TimeSpan[] {
  const { owner, past } = records;
  const created = parseTime(owner.metadata.creationTimestamp);
  const from = Math.min(
    created,
    ledger.openTimes?.since ?? Infinity,
    past.find(isScheduled)?.tick ?? Infinity,
  );
  // Of a predecessor, only the History may be left. This ledger then has no `lastLaunched`, and the runs before its creation count.
  const to = Math.min(ledger.lastLaunched ?? created, completeFrom(records, ledger, created));
  // An active backfill says nothing of what was done before it.
  const runs = ledger.runs.filter(({ manual }) => manual?.kind !== "backfill");
  return coverage({ ...records, ledger: { ...ledger, runs } }, { from, to }).filter(
    ({ is }) => is === "unknown",
  );
}

/**
 * The instant from which no run can be lost; Infinity if the ledger lacks lines, or belongs to a fleet.
 *
 * After an edit or a holiday, a first period may begin days after the creation. No run is lost in those days if this ledger has
 * all its lines, and has kept its list since before the first time.
 */
function completeFrom({ past, schedule }: PeriodRecords, ledger: Ledger, created: number): number {
  const { since = Infinity } = ledger.openTimes ?? {};
  if ((ledger.past?.count ?? 0) > past.length || ledger.turn !== undefined) return Infinity;
  return (schedule?.next(created) ?? 0) > since ? Math.min(created, since) : since;
}

/** Notes in the spans that they have each result of this version of the ledger. periods/uncounted.ts reads that note. */
const withAllCounted = (done: DoneSpans, { past, token, runs }: Ledger): DoneSpans =>
  withCounted(done, {
    line: hashOfNewest(past),
    token,
    active: runs.filter(({ ended }) => ended !== true).map((run) => run.token),
  });

/**
 * The spans with the results of the lines that this write adds.
 * @param earlier the result of `spansBefore`
 */
export function spansAfter(earlier: DoneSpans, ledger: Ledger, facts: BookFacts): DoneSpans {
  const { before, results: fresh } = facts;
  if (fresh.length === 0) return withinBound(earlier);
  let done = earlier;
  for (const line of fresh) {
    const run = runOfResult(before, line);
    const isResult = hasStarted(line) || isResolution(line) || isDoubtful(line);
    if (!isResult) continue;
    const span =
      line.told ?? (isOfTrigger(run?.manual) ? undefined : spanOfResult(line, ledger, facts));
    // A copy has the token of a run that is counted already.
    if (span === undefined || !(isOfCopy(run) || isNewResult(done, line, span))) continue;
    const closes = line.outcome === "Succeeded" && line.told === undefined;
    const untold = closes
      ? [
          ...untoldSpans(done, line, span, facts),
          ...within(merged(uncheckedLostTimes(run, before).map(spanOfRange)), span),
          ...(isUnchecked(run, before) ? within(givenUpBeforeRestore(before), span) : []),
        ]
      : givenUpDoubles(done, line, span, before);
    const hasOtherDate = ({ tick }: DoubtfulSpan): boolean => isOfLaterDate(facts, line.tick, tick);
    done = withResult(done, line, span, { ...intentOf(run, before), hasOtherDate });
    if (untold.length > 0) done = withUnknownSpans(done, untold);
  }
  return withinBound(withAllCounted(done, ledger));
}

/**
 * The parts of a success that another cluster may have done too, without telling: a lost cluster may have run Monday, so a
 * success of Monday here does not show that it was done once.
 */
function untoldSpans(done: DoneSpans, line: PastRun, span: TimeSpan, facts: BookFacts): TimeSpan[] {
  const { owner, before, schedule } = facts;
  if (owner === undefined || before.turn === undefined) return [];
  if (kindOfRun(line) !== "backfill") return within(done.unknown ?? [], span);
  const past = facts.past ?? resultsIn(before.past);
  const records = { owner, ledger: { ...before, runs: [] }, past, schedule, done };
  return within(lostSpans(records, before), span);
}

/** A backfill has done a week of January, and the run of the whole month may have run. To give the month up excuses no double. */
function givenUpDoubles(
  done: DoneSpans,
  { reason }: PastRun,
  span: TimeSpan,
  before: Ledger,
): TimeSpan[] {
  if (reason !== Reason.GivenUp) return [];
  const lost = merged(lostTimesIn(before, span).map(spanOfRange));
  return within(lost, span).flatMap((part) => doneParts(done, part));
}

/** Whether a person has found, before the run of this result, that none of its work was done. */
export const isSaidUnfinished = (line: PastRun, before: Ledger): boolean =>
  intentOf(runOfResult(before, line), before).checkedAt !== undefined;

/** Whether the run is not one of the schedule, and stands for no person who has checked the data. */
const isUnchecked = (run: Run | undefined, ledger: Ledger): run is Run =>
  run?.manual !== undefined && !intentOf(run, ledger).isChecked;

/**
 * The times with hours of this run of a request that may have had a run whose record is lost, and that no person has checked.
 * Saturday is `MayHaveRun`, and a backfill of it succeeds. That may be Saturday's second run, so the proof must not call it done once.
 * That includes a backfill that was active when its ledger was lost. A checkpoint lists its time as `MayHaveRun`, and does not show
 * whether that doubt is older than the run.
 * @param ledger the version in which the run is active
 */
export function uncheckedLostTimes(run: Run | undefined, ledger: Ledger | undefined): OpenRange[] {
  if (ledger === undefined || !isUnchecked(run, ledger)) return [];
  return lostTimesIn(ledger, spanOf(run));
}

const lostTimesIn = ({ openTimes }: Ledger, span: TimeSpan): OpenRange[] =>
  overlapping(openTimes?.ranges, span).filter(({ state }) => state === "MayHaveRun");

/** The span that a new line has a result for; undefined for a manual run, which has no period, and if no record has the period. */
function spanOfResult(line: PastRun, ledger: Ledger, facts: BookFacts): TimeSpan | undefined {
  const { tick, spanFrom, previous = spanFrom, count } = line;
  if (previous !== undefined) return spanOfEqual({ tick, previous, count });
  if (kindOfRun(line) === "trigger") return undefined;
  // The line of a run from a lost version of the ledger may lack its period. The checkpoint lists the period of each active run.
  const listed = openAt(ledger.openTimes, tick);
  if (listed !== undefined) return spanOfRange(listed);
  const { owner, schedule } = facts;
  const lines = owner && spannedLines({ owner, ledger, schedule, past: resultsIn(ledger.past) });
  const found = lines?.findLast((one) => one.line.tick === tick);
  return found && spanOf({ tick, previous: found.begin });
}

/**
 * A person bills Saturday with a trigger at 00:30, and skips 02:00. Sunday's period then has both days, but a program that goes by its
 * date bills only Sunday.
 */
function isOfLaterDate({ owner, schedule }: BookFacts, tick: number, told: number): boolean {
  if (owner === undefined || schedule === undefined) return false;
  const goesByDate = namesDate(owner.spec) && !namesPeriod(owner.spec);
  return goesByDate && localDate(schedule, tick) > localDate(schedule, told);
}

const isOfCopy = (run: Run | undefined): boolean => run?.why === Reason.JobCopied;

/**
 * What the person who has asked for a run wanted and knew. If Saturday is done a second time by a plain retry, which is meant
 * only for open work, the status shows a problem. A backfill runs whether or not its period is done, so only the proof shows that
 * repetition.
 */
function intentOf(run: Run | undefined, ledger: Ledger | undefined): Intent {
  if (isOfCopy(run)) return { isUnasked: true, isChecked: false };
  if (run?.manual === undefined || ledger === undefined) return { isChecked: true };
  const { manual, tick } = run;
  if (manual.kind === "retry") return { isUnasked: isOfSchedule(manual), isChecked: false };
  const {
    onlyOpen = false,
    unfinished = false,
    kind,
    source,
    at,
  } = findRequest(ledger, manual.id) ?? {};
  const isOutdated = openAt(ledger.openTimes, tick)?.state === "Outdated";
  // `retry` refuses a time in doubt without `--unfinished`.
  const isChecked = kind === "Retry" && source !== "Upstream";
  const checkedAt = isChecked && unfinished ? at : undefined;
  return { isUnasked: onlyOpen && !unfinished && !isOutdated, isChecked, checkedAt };
}
