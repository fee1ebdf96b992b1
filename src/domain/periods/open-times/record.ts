/**
 * This file brings the list of open times up to date with the results of a write (docs/design/launch.md#open-times). Pure.
 */
import { Reason } from "../../../api/reasons.ts";
import type { OpenState } from "../../../api/status.ts";
import { present } from "../../../base/present.ts";
import { parseTime } from "../../../base/text.ts";
import { mayHaveFinished } from "../../history/doubt.ts";
import { hasStarted, isResolution, passesPeriodOn } from "../../ledger/lines.ts";
import { type PastRun, resultsIn } from "../../formats/past-run.ts";
import type { Ledger } from "../../formats/ledger.ts";
import { runOfResult } from "../../ledger/results.ts";
import { isOfTrigger } from "../../ledger/retries.ts";
import { coverage, doneOf, isClosed } from "../coverage.ts";
import { goesToComingRun } from "../cursor-record.ts";
import { kindOfRun } from "../../ledger/run-kind.ts";
import { isSaidUnfinished, spansAfter, spansBefore, uncheckedLostTimes } from "../done-record.ts";
import { withSpansNoted } from "../done-shared.ts";
import { withDoubts, withManualRepairs, closeTimesDoneByOthers } from "./covered.ts";
import { withOneTimePerDate } from "./dates.ts";
import { unitOfWork } from "../../ledger/each-time.ts";
import type { PeriodRecords } from "../../history/records.ts";
import { contains, spanOf, spanOfEqual, without } from "../../formats/span.ts";
import { findRequest } from "../../ledger/request-queue.ts";
import {
  asRanges,
  withTimesClosed,
  withTimesInDoubt,
  openAt,
  withTimesOpen,
  overlapping,
  spanOfRange,
  withoutSpan,
  withUnknown,
} from "../../ledger/open-times.ts";
import type { OpenTimes } from "../../formats/open-times.ts";
import { beginBeforeWrite, timesOfMiss, withTimesNotInherited, type NamedTimes } from "./missed.ts";
import {
  isOpenState,
  isPassedOver,
  stateOfLine,
  type OutcomeState,
} from "../../history/outcome.ts";
import { withoutPastSkips, withRestOfSkipped } from "./skipped-period.ts";
import { withChangeNoted, withClaimsNoted } from "./shared.ts";
import { type BookFacts, hasOwnWork } from "../facts.ts";
import { shortBooks } from "../short-books.ts";

/** The ledger with its open times and its done spans after this write. In a fleet, the changes are noted for the other clusters. */
export function withOpenTimes(ledger: Ledger, facts: BookFacts): Ledger {
  const { owner, before } = facts;
  const now = Math.floor(facts.now);
  const { since = now, ...stored } = ledger.openTimes ?? {};
  const doneBefore = spansBefore(ledger, facts);
  const done = doneBefore && spansAfter(doneBefore, ledger, facts);
  let list: OpenTimes = {
    ...stored,
    ...present({ done }),
    since,
  };
  const fresh = facts.results;
  for (const line of fresh) list = withLine(list, line, ledger, facts);
  list = withTimesNotInherited(list, fresh, ledger, facts);
  if (owner !== undefined && fresh.length > 0 && list.ranges !== undefined) {
    const past = [...olderLines(facts), ...fresh];
    const records = { owner, past, done: done ?? doneOf({ owner, past, ledger }) };
    const earlier = { owner, past: past.slice(0, -fresh.length), done: doneBefore };
    list = fresh.reduce(
      (next, line) => withOverlapJudged(next, line, { records, earlier, before }),
      list,
    );
    // The time that a manual run may have done can share its hours with other open times.
    if (fresh.some(({ mayHaveDone }) => mayHaveDone !== undefined))
      list = withDoubts(list, records);
    list = withManualRepairs(list, past, fresh);
    if (unitOfWork(owner.spec) === "date" && facts.schedule !== undefined) {
      const byDate = withOneTimePerDate(list, fresh, facts.schedule);
      if (byDate !== list) list = withIncomplete(byDate, facts);
    }
  }
  list = withRestOfSkipped(list, ledger, facts);
  const next = withoutPastSkips({
    ...ledger,
    openTimes: hasOwnWork(facts) ? list : shortBooks(list),
  });
  const isInFleet = ledger.turn !== undefined;
  if (!isInFleet) return next;
  return withChangeNoted(withClaimsNoted(withSpansNoted(next, now), before), before, now);
}

/** The lines from before this write, with those of the History if that was read. */
const olderLines = ({ past, before }: BookFacts): readonly PastRun[] =>
  past ?? resultsIn(before.past);

/**
 * Closes or doubts the open times that share an instant with a new line.
 * @param earlier `records` without the lines of this write
 */
function withOverlapJudged(
  list: OpenTimes,
  line: PastRun,
  { records, earlier, before }: { records: PeriodRecords; earlier: PeriodRecords; before: Ledger },
): OpenTimes {
  if (line.previous === undefined) return list;
  const span = spanOfEqual(line);
  const closes = line.outcome === "Succeeded" || isResolution(line);
  const isWord = isResolution(line) || isSaidUnfinished(line, before);
  return withDoubts(
    closes ? closeTimesDoneByOthers(list, records, earlier, { line, isWord }) : list,
    records,
    span,
  );
}

/** The list after one new line. A success closes its time, and a failure or a miss opens it. */
function withLine(list: OpenTimes, line: PastRun, ledger: Ledger, facts: BookFacts): OpenTimes {
  const { tick, job = "", previous } = line;
  if (passesPeriodOn(line)) return list;
  const run = runOfResult(facts.before, line);
  const kind = kindOfRun(line);
  const listed = openAt(list, tick);
  // The name of a try does not show what it repeats. Without a period and without an open time, it counts as the try of a trigger.
  const isTryWithoutPeriod = kind === "retry" && listed === undefined && previous === undefined;
  const isTriggered = run ? isOfTrigger(run.manual) : kind === "trigger" || isTryWithoutPeriod;
  // A confirmation may have only a part of an open period. `withOverlapJudged` then closes the times that are done as a whole.
  if (line.reason === Reason.Confirmed && previous !== undefined)
    return withTimesInDoubt(list, overlapping(list.ranges, spanOf(line)));
  if (isTriggered || isResolution(line)) return list;
  const told = stateForList(line, facts);
  if (told === "Done") {
    // A follower's run of Monday was at work while `--downstream` replaced the result that it reads. Its success leaves Monday outdated.
    const hasUsedReplacedResult = listed?.state === "Outdated" && listed.job === job;
    return hasUsedReplacedResult ? list : withSuccess(list, line);
  }
  if (!isOpenState(told)) return list;
  if (listed === undefined && isDroppedByNone(line, facts)) return withIncomplete(list, facts);

  // A request that got no Job changes no result: Monday stays done if its backfill never starts. The exception is a follower's
  // part of `--downstream`, without which the follower's Monday is outdated.
  const followsUpstream = findRequest(ledger, run?.manual?.id ?? "")?.source === "Upstream";
  const isRequestWithoutJob = kind !== undefined && !hasStarted(line);
  const isOutdated = followsUpstream && listed === undefined && !goesToComingRun(ledger, line);
  if (isRequestWithoutJob && !isOutdated) return list;
  const { periods, unknown } = openedBy(list, line, ledger, facts);
  // Saturday may have run before a restore, and a backfill of its hours fails. As a failed time, `retry --all` would run them again.
  const lost = uncheckedLostTimes(run, facts.before);
  const staysLost = told !== "InDoubt" && openAt({ ranges: lost }, tick) !== undefined;
  const mayRepeat =
    lost.length > 0 || (kind === "backfill" && !listed && isClosedWithoutLine(list, line, facts));
  const state = isRequestWithoutJob
    ? "Outdated"
    : stateOfEnd(staysLost ? "MayHaveRun" : told, line, ledger, mayRepeat);
  const ranges = asRanges(periods, state).map((range) =>
    mayHaveFinished(line) ? { ...range, job } : range,
  );
  return withTimesOpen(unknown ? withUnknown(list, unknown) : list, ranges);
}

/**
 * The state of a result's time. A newer run has taken the place of Saturday's, which leaves Saturday's work undone if each time has its
 * own. Nobody has looked at the pods of a replaced run, which may have finished.
 */
function stateForList(line: PastRun, facts: BookFacts): OutcomeState {
  if (!isPassedOver(line) || !hasOwnWork(facts)) return stateOfLine(line);
  return hasStarted(line) ? "InDoubt" : "Missed";
}

const isDroppedByNone = ({ reason, job }: PastRun, { owner }: BookFacts): boolean =>
  owner?.spec.catchUp?.policy === "None" &&
  job === undefined &&
  (reason === Reason.NotCaughtUp || reason === Reason.Superseded);

/** The list lacks a time that is not done. It is complete only from now on, or readers would take that time for repaired. */
const withIncomplete = (list: OpenTimes, { now }: BookFacts): OpenTimes => ({
  ...list,
  since: Math.floor(now),
});

/** The times that a failure or a miss opens, with their periods. */
function openedBy(list: OpenTimes, line: PastRun, ledger: Ledger, facts: BookFacts): NamedTimes {
  const { tick, count = 1 } = line;
  if (count > 1) return timesOfMiss(line, ledger, facts);
  const previous = beginOfOpen(list, line, facts) ?? beginBeforeWrite(ledger, facts, tick);
  return { periods: [{ tick, previous }] };
}

/**
 * The state with which a time is listed.
 * @param told the state by its line alone
 * @param mayRepeat the line is of a backfill whose period may have been done before
 */
function stateOfEnd(
  told: OpenState,
  { token = Infinity }: PastRun,
  ledger: Ledger,
  mayRepeat: boolean,
): OpenState {
  // After a restore, tokens go on from the clock. A run with a lower token may have succeeded in the versions that are lost.
  if (token < (ledger.restore?.at ?? 0)) return "MayHaveRun";
  return mayRepeat && told !== "MayHaveRun" ? "InDoubt" : told;
}

/**
 * Whether the period of a failed backfill was not open, and no record says why. A Monday of last year has most likely succeeded,
 * so it is listed as in doubt. As a failed time, `retry --all` would run it again. The days between the creation and the first
 * period count too, because a CronJob may have run them before a move.
 */
function isClosedWithoutLine(list: OpenTimes, line: PastRun, facts: BookFacts): boolean {
  const { owner, before: ledger, schedule } = facts;
  if (owner === undefined) return true;
  const since = Math.min(list.since ?? 0, parseTime(owner.metadata.creationTimestamp));
  return coverage(
    { owner, ledger: ledger && { ...ledger, runs: [] }, past: olderLines(facts), schedule },
    spanOf(line),
  ).some(({ is, to }) => is === "unknown" && to > since);
}

/**
 * Where the open period of the line's time begins. Saturday 02:00 is open with 24 hours, the job becomes hourly, and a backfill of that
 * time fails. The other 23 hours stay in its period, unless they are done or open under other times.
 */
function beginOfOpen(list: OpenTimes, line: PastRun, facts: BookFacts): number | undefined {
  const { tick, previous } = line;
  const { owner } = facts;
  const listed = openAt(list, tick);
  if (listed === undefined) return previous;
  const begin = tick - listed.ms;
  if (previous === undefined || owner === undefined) return Math.min(begin, previous ?? begin);
  if (previous <= begin) return previous;
  const rest = { from: begin, to: previous };
  const elsewhere = [
    ...coverage({ owner, ledger: facts.before, past: olderLines(facts) }, rest).filter(isClosed),
    ...withoutSpan(list.ranges, tick).map(spanOfRange),
  ];
  return without(rest, elsewhere).length === 0 ? previous : begin;
}

/**
 * A success closes its own time if it had the whole open period. Each other open time that shares hours with the success is in
 * doubt, because a retry would do those hours twice. `closeTimesDoneByOthers` closes such a time once all of it is done.
 */
function withSuccess(list: OpenTimes, line: PastRun): OpenTimes {
  if (line.previous === undefined) return withTimesClosed(list, line.tick);
  const listed = openAt(list, line.tick);
  const isWhole = listed !== undefined && contains(spanOf(line), spanOfRange(listed));
  const rest = isWhole ? withTimesClosed(list, line.tick) : withoutJobAt(list, line.tick);
  return withTimesInDoubt(rest, overlapping(rest.ranges, spanOf(line)));
}

/**
 * Saturday's Job may have finished, the job becomes hourly, and a backfill of Saturday 02:00 does the last hour. A look at the first
 * Job no longer tells what is done, so `retry --unfinished` refuses its name. The advice has to name the time.
 */
function withoutJobAt(list: OpenTimes, tick: number): OpenTimes {
  const listed = openAt(list, tick);
  if (listed?.job === undefined) return list;
  const { job: _, ...withoutJob } = listed;
  return withTimesOpen(list, [withoutJob]);
}
