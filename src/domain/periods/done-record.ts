/** The done spans follow the lines that a write adds to the ledger, in that same write. Pure. */
import { parseTime } from "../../base/text.ts";
import { hasStarted, isResolution, newIn, isScheduled } from "../ledger/lines.ts";
import { runsOfLines, type PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { isOfSchedule, isOfTrigger } from "../ledger/retries.ts";
import { hasAllLines, hashOfNewest, needsNoHistory, withUncountedLines } from "../legacy/done.ts";
import { spannedLines } from "../legacy/lines.ts";
import { kindOfRun } from "../ledger/run-kind.ts";
import { needsEachTime, openAt, spanOfRange } from "../ledger/open-times.ts";
import { findRequest } from "../ledger/request-queue.ts";
import { coverage } from "./coverage.ts";
import { isDoubtful, isNewResult, withResult, type Intent } from "../history/done-lines.ts";
import { withCounted, withinBound, withUnknownSpans } from "../ledger/done-spans.ts";
import type { DoneSpans } from "../formats/done-spans.ts";
import type { PeriodRecords } from "../history/records.ts";
import type { TimesFacts } from "./facts.ts";
import { spanOf, within, type TimeSpan } from "../formats/span.ts";

export interface DoneFacts extends TimesFacts {
  /** The lines of `before` with those of the History, if that was read. */
  past?: readonly PastRun[] | undefined;
}

/** A job that has needed each time goes on with its spans, so that no edit loses them. */
const keepsSpans = ({ openTimes }: Ledger, { owner }: TimesFacts): boolean =>
  (openTimes?.done ?? openTimes?.ranges) !== undefined ||
  (owner !== undefined && needsEachTime(owner.spec));

/** The spans may lack lines that only the History has. They are read for a new line, or while no run is active. */
export const spansNeedHistory = (ledger: Ledger, facts: TimesFacts): boolean =>
  keepsSpans(ledger, facts) &&
  ledger.past !== undefined &&
  (ledger.past !== facts.before?.past || ledger.runs.length === 0) &&
  !needsNoHistory(ledger.openTimes?.done, facts.before?.past);

/** The spans with each line before this write; undefined if the job keeps none, or the History is needed and was not read. */
export function spansBefore(ledger: Ledger, facts: DoneFacts): DoneSpans | undefined {
  const { owner, before, schedule } = facts;
  const stored = ledger.openTimes?.done;
  if (hasAllLines(stored, before?.past)) return stored;
  if (owner === undefined || before === undefined || !keepsSpans(ledger, facts)) return undefined;
  const isWhole = needsNoHistory(stored, before.past);
  const past = facts.past ?? (isWhole ? runsOfLines(before.past?.lines) : undefined);
  if (past === undefined) return undefined;
  const records = { owner, ledger: before, past, schedule };
  const added = withUncountedLines(stored, spannedLines(records));
  // A rebuilt ledger may have a run whose line is in the History.
  const done = counted(added, {
    ...before,
    runs: before.runs.filter((run) => past.every(({ token }) => token !== run.token)),
  });
  // In a fleet, the other clusters have still to tell of their runs.
  if (isWhole || owner.spec.fleet !== undefined) return done;
  return withUnknownSpans(done, lostSpans({ ...records, done }, before));
}

/** The job may have had runs in these spans, and no record tells. */
function lostSpans(records: PeriodRecords, ledger: Ledger): TimeSpan[] {
  const { owner, past } = records;
  const created = parseTime(owner.metadata.creationTimestamp);
  const from = Math.min(
    created,
    ledger.openTimes?.since ?? Infinity,
    past.find(isScheduled)?.tick ?? Infinity,
  );
  // Only its History may be left of a predecessor.
  const to = Math.min(ledger.lastLaunched ?? created, completeFrom(records, ledger, created));
  // An active backfill says nothing of what was done before it.
  const runs = ledger.runs.filter(({ manual }) => manual?.kind !== "backfill");
  return coverage({ ...records, ledger: { ...ledger, runs } }, { from, to }).filter(
    ({ is }) => is === "unknown",
  );
}

/**
 * After an edit or a holiday, a first period may begin days after the creation. No run is lost in those days if this ledger has all its
 * lines, and has kept its list since before the first time.
 */
function completeFrom({ past, schedule }: PeriodRecords, ledger: Ledger, created: number): number {
  const { since = Infinity } = ledger.openTimes ?? {};
  if ((ledger.past?.count ?? 0) > past.length || ledger.turn !== undefined) return Infinity;
  return (schedule?.next(created) ?? 0) > since ? Math.min(created, since) : since;
}

const counted = (done: DoneSpans, { past, token, runs }: Ledger): DoneSpans =>
  withCounted(done, {
    line: hashOfNewest(past),
    token,
    active: runs.filter(({ ended }) => ended !== true).map((run) => run.token),
  });

/** @param earlier see `spansBefore` */
export function spansAfter(earlier: DoneSpans, ledger: Ledger, facts: DoneFacts): DoneSpans {
  const { before } = facts;
  const fresh = runsOfLines(newIn(before?.past, ledger.past));
  if (fresh.length === 0) return withinBound(earlier);
  let done = earlier;
  for (const line of fresh) {
    const run = before?.runs.find(({ jobName }) => jobName === line.job);
    const isResult = hasStarted(line) || isResolution(line) || isDoubtful(line);
    const span = isResult && !isOfTrigger(run?.manual) && spanOfResult(line, ledger, facts);
    if (!span || !isNewResult(done, line, span)) continue;
    const untold = untoldSpans(done, line, span, facts);
    done = withResult(done, line, span, intentOf(run, before));
    if (untold.length > 0) done = withUnknownSpans(done, untold);
  }
  return withinBound(counted(done, ledger));
}

/** Another cluster may have done these parts of a success too, and has not told: it is lost, or its release keeps no spans. */
function untoldSpans(done: DoneSpans, line: PastRun, span: TimeSpan, facts: DoneFacts): TimeSpan[] {
  const { owner, before, schedule } = facts;
  if (owner === undefined || before?.turn === undefined || line.outcome !== "Succeeded") return [];
  if (kindOfRun(line) !== "backfill") return within(done.unknown ?? [], span);
  const past = facts.past ?? runsOfLines(before.past?.lines);
  const records = { owner, ledger: { ...before, runs: [] }, past, schedule, done };
  return within(lostSpans(records, before), span);
}

/** undefined for a manual run, which has no period. */
function spanOfResult(line: PastRun, ledger: Ledger, facts: DoneFacts): TimeSpan | undefined {
  const { tick, spanFrom, previous = spanFrom, count = 1 } = line;
  if (previous !== undefined) return { from: tick - count * (tick - previous), to: tick };
  if (kindOfRun(line) === "trigger") return undefined;
  // A checkpoint lists the period of each active run.
  const listed = openAt(ledger.openTimes, tick);
  if (listed !== undefined) return spanOfRange(listed);
  const { owner, schedule } = facts;
  const lines =
    owner && spannedLines({ owner, ledger, schedule, past: runsOfLines(ledger.past?.lines) });
  const found = lines?.findLast((one) => one.line.tick === tick);
  return found && spanOf({ tick, previous: found.begin });
}

/** A plain retry is meant only for what is not done. A backfill runs whether or not its period is done. */
function intentOf(run: Run | undefined, ledger: Ledger | undefined): Intent {
  if (run?.manual === undefined || ledger === undefined) return { isChecked: true };
  const { manual, tick } = run;
  if (manual.kind === "retry") return { isUnasked: isOfSchedule(manual), isChecked: false };
  const {
    onlyOpen = false,
    unfinished = false,
    kind,
    source,
  } = findRequest(ledger, manual.id) ?? {};
  const isOutdated = openAt(ledger.openTimes, tick)?.state === "Outdated";
  // `retry` refuses a time in doubt without `--unfinished`.
  const isChecked = kind === "Retry" && source !== "Upstream";
  return { isUnasked: onlyOpen && !unfinished && !isOutdated, isChecked };
}
