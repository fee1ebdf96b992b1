/** This file makes status.openTimes and status.skips from a ledger, and reads them back when a lost ledger is rebuilt. Pure. */
import type { OpenTimesStatus, SkipStatus } from "../../api/status.ts";
import type { LockedCronJobStatus } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import { isOfSchedule, workUnderWay } from "../ledger/retries.ts";
import type { RepeatedSpan } from "../formats/done-spans.ts";
import { contains, merged, type TimeSpan, without } from "../formats/span.ts";
import { periodsLeft } from "./open.ts";
import { isOpenRequest, requestsIn } from "../ledger/request-queue.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { countOf, lastOf, openAt, withoutSpan } from "../ledger/open-times.ts";
import type { OpenRange, SharedTimes } from "../formats/open-times.ts";
import { voidSkips } from "../periods/open-times/skips.ts";
import { unknownSinceRecords } from "../periods/old-doubt.ts";
import { openOrAtWork } from "../periods/coverage.ts";

/** The status has only the newest ranges, because each change of the status carries them all. */
const MOST_SHOWN = 20;

/**
 * The open times that need a person. Those that the schedule has still to finish are left out: by their first Job, by a try of spec.retry,
 * or by a backfill that the schedule has left them to. If Monday fails at 02:10 and its next try is at 02:20, the status has no open time
 * in between.
 */
export function shownRanges(ledger: Ledger): OpenRange[] {
  const { openTimes } = ledger;
  if (openTimes?.ranges === undefined) return [];
  const work = workUnderWay(ledger);
  const scheduled = work.filter(
    ({ manual }) => manual === undefined || (manual.kind === "retry" && isOfSchedule(manual)),
  );
  const requested = requestsIn(ledger).flatMap((request) => {
    const { id, decided } = request;
    if (decided === undefined) return [];
    return [
      ...work.filter(({ manual }) => manual?.id === id),
      ...(isOpenRequest(request) ? periodsLeft(request) : []),
    ].filter(({ tick }) => tick > decided && openAt(openTimes, tick)?.state === "Missed");
  });
  return [...scheduled, ...requested].reduce(
    (ranges, { tick }) => withoutSpan(ranges, tick),
    openTimes.ranges,
  );
}

/** How many open times the status reports, with those that the list only counts. */
export const openCount = (ledger: Ledger, ranges = shownRanges(ledger)): number =>
  countOf(ranges) + (ledger.openTimes?.unknown?.count ?? 0);

/**
 * The oldest span that was done twice although nobody had asked for that. It is joined with the repetitions next to it, because `confirm`
 * closes all that share a period with it.
 */
function oldestUnaskedRepetition(again: readonly RepeatedSpan[]): TimeSpan | undefined {
  const oldest = again.find(({ isUnasked }) => isUnasked);
  return oldest && merged(again).find((span) => contains(span, oldest));
}

/** The oldest of these unknown spans. An open time and an active run have their own advice. */
function oldestUnknownSpan(ledger: Ledger, unknown: readonly TimeSpan[]): TimeSpan | undefined {
  const others = openOrAtWork(ledger);
  return unknown.flatMap((span) => without(span, others))[0];
}

const shownSpan = (span: TimeSpan | undefined): { from: string; to: string } | undefined =>
  span && { from: rfc3339(span.from), to: rfc3339(span.to) };

/** Only a job that needs each time shows this, because only there an open time is a problem. */
export function openTimesStatus(ledger: Ledger): OpenTimesStatus | undefined {
  const { since, unknown, done } = ledger.openTimes ?? {};
  const ranges = shownRanges(ledger);
  const count = openCount(ledger, ranges);
  if (since === undefined && count === 0) return undefined;
  return present({
    since: since === undefined ? undefined : rfc3339(since),
    count,
    oldest:
      count === 0
        ? undefined
        : rfc3339(Math.min(ranges[0]?.first ?? Infinity, unknown?.first ?? Infinity)),
    ranges: orNone(
      ranges.slice(-MOST_SHOWN).map((range) =>
        present({
          first: rfc3339(range.first),
          last: rfc3339(lastOf(range)),
          count: range.count,
          periodStart: range.ms === 0 ? undefined : rfc3339(range.first - range.ms),
          state: range.state,
          manualJob: range.manualJob,
        }),
      ),
    ),
    unknown: unknown && {
      first: rfc3339(unknown.first),
      last: rfc3339(unknown.last),
      count: unknown.count,
    },
    repeated: shownSpan(done?.again && oldestUnaskedRepetition(done.again)),
    unknownSpan: shownSpan(done?.unknown && oldestUnknownSpan(ledger, unknownSinceRecords(done))),
  });
}

/** The skips that wait, without those whose time an edit has removed. */
export function skipsStatus(
  ledger: Ledger,
  current: Schedule | undefined,
): SkipStatus[] | undefined {
  const withoutRun = voidSkips(ledger, current);
  return orNone(
    (ledger.openTimes?.skips ?? [])
      .filter((skip) => !withoutRun.includes(skip))
      .map(({ tick, by }) =>
        present({ scheduledTime: rfc3339(tick), user: by.unverifiedUser, note: by.note }),
      ),
  );
}

/** The open times and skips that a status shows, for a rebuilt ledger. Times that the status only counts become `unknown`. */
export function listOfStatus({ openTimes, skips }: LockedCronJobStatus = {}): SharedTimes {
  const ranges = (openTimes?.ranges ?? []).map(
    ({ first, periodStart = first, count, state, manualJob }): OpenRange => ({
      first: parseTime(first),
      ms: Math.max(0, parseTime(first) - parseTime(periodStart)),
      count: Math.max(1, count),
      state,
      ...present({ manualJob }),
    }),
  );
  const { count = 0, oldest, unknown } = openTimes ?? {};
  const hidden = count - countOf(ranges);
  // The ranges that the status had no room for lie before its first one.
  const lacksRanges = hidden > (unknown?.count ?? 0);
  const last = Math.max(
    parseTime(unknown?.last),
    lacksRanges ? (ranges[0]?.first ?? 0) - 1_000 : 0,
  );
  return present({
    ranges: orNone(ranges),
    unknown: hidden > 0 ? { first: parseTime(oldest), last, count: hidden } : undefined,
    skips: skips?.map(({ scheduledTime, user, note }) => ({
      tick: parseTime(scheduledTime),
      by: present({ unverifiedUser: user, note }),
    })),
  });
}
