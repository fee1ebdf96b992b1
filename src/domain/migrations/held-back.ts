/** Releases up to 0.4.0 have the times that a restore has held back in `mayHaveRun`. This file makes open times of them. Pure. */
import * as v from "valibot";
import type { Ledger } from "../formats/ledger.ts";
import { NO_TIMES, parseSpec, specOfText } from "../schedule/index.ts";
import type { OpenTimes } from "../formats/open-times.ts";
import { type PastRun, type TimeRange, resultsIn } from "../formats/past-run.ts";
import { Reason } from "../../api/reasons.ts";
import type { RequestRecord } from "../formats/request.ts";
import { type RunPeriod, adjacentPeriods } from "../formats/period-ranges.ts";
import {
  asRanges,
  withTimesClosed,
  withTimesOpen,
  withUnknown,
  overlapping,
} from "../ledger/open-times.ts";
import { hasStarted, isResolution } from "../ledger/lines.ts";
import { hasTime, listTimes } from "../ledger/backlog.ts";
import { isAccepted } from "../ledger/request-queue.ts";
import { number, openObject } from "../formats/schema.ts";
import { present } from "../../base/present.ts";
import { spanOfEqual, type TimeSpan, spanOf, without } from "../formats/span.ts";
import { periodBySchedule } from "../periods/period.ts";

interface OldRange extends TimeRange {
  /** When they were recorded, ms. */
  at: number;
}

export interface OldHeldFields {
  mayHaveRun?: OldRange[];
}

export const OLD_HELD_FIELDS = openObject<OldHeldFields>()({
  mayHaveRun: v.optional(
    v.array(openObject<OldRange>()({ first: number, last: number, count: number, at: number })),
  ),
});

/** The id of a backfill of `restored --start`, with the time of the restore and the first scheduled time. */
const RESTORED_ID = /^restored-(\d+)-(\d+)-\d+(-again)*$/;

export function migrateHeldBack({ mayHaveRun = [], ...ledger }: Ledger & OldHeldFields): Ledger {
  if (mayHaveRun.length === 0) return ledger;
  const at = Math.max(...mayHaveRun.map((range) => range.at));
  const from = Math.min(...mayHaveRun.map(({ first }) => first));
  // A list that the job had by then has these times already, or has closed them.
  const { openTimes: list = {} } = ledger;
  const openTimes = mayHaveRun
    .filter((range) => range.at < (list.since ?? Infinity))
    .reduce((next, range) => withHeld(next, range, ledger), list);
  return {
    ...ledger,
    openTimes,
    heldBack: { at, from },
    ...present({ requests: ledger.requests?.map(asRetry) }),
  };
}

/** Its runs stand for a person who has checked the data, as those of `retry --unfinished` do. */
const asRetry = (request: RequestRecord): RequestRecord =>
  isAccepted(request) && RESTORED_ID.test(request.id)
    ? { ...request, kind: "Retry", unfinished: true }
    : request;

function withHeld(list: OpenTimes, range: OldRange, ledger: Ledger): OpenTimes {
  const periods = periodsOfRange(range, ledger);
  const { done = {} } = list;
  const closed = [...(done.succeeded ?? []), ...(done.confirmed ?? []), ...(done.givenUp ?? [])];
  const isKnown = (span: TimeSpan): boolean =>
    overlapping(list.ranges, span).length > 0 || without(span, closed).length === 0;
  if (periods === undefined)
    return isKnown({ from: range.first - 1, to: range.last }) ? list : withUnknown(list, range);
  const left = periods.filter(
    (period) => !isKnown(spanOf(period)) && !hasStartedSince(range.at, period.tick, ledger),
  );
  return withTimesOpen(list, asRanges(left, "MayHaveRun"));
}

function hasStartedSince(at: number, tick: number, { requests = [], runs }: Ledger): boolean {
  return (
    runs.every((run) => run.tick !== tick) &&
    requests.some(({ id, reached = -Infinity }) => {
      const [, restoredAt, first] = RESTORED_ID.exec(id) ?? [];
      return Number(restoredAt) >= at && Number(first) <= tick && tick <= reached;
    })
  );
}

/** undefined if the ledger cannot name the times, as after an edit, or with holidays among them. */
function periodsOfRange({ first, last, count }: OldRange, ledger: Ledger): RunPeriod[] | undefined {
  const parsed = parseSpec({ ...specOfText(ledger.schedule), excludes: [] }, "");
  const schedule = parsed.ok && hasTime(parsed.schedule, first) ? parsed.schedule : NO_TIMES;
  const times = count === 1 ? [last] : listTimes(schedule, first, { to: last, most: count + 1 });
  if (times.length !== count || times.at(-1) !== last) return undefined;
  const recorded = resultsIn(ledger.past).find(({ tick }) => tick === first)?.previous;
  return adjacentPeriods(times, () => recorded ?? periodBySchedule(schedule, first).previous);
}

/**
 * Closes the migrated times that the History shows a later result of. A person has backfilled Saturday since the restore, and the old
 * ledger of a job without a list has no note of that. `restored --start` would run Saturday again.
 */
export function withoutTimesRunSince(ledger: Ledger, past: readonly PastRun[]): Ledger {
  const { heldBack, openTimes } = ledger;
  if (heldBack === undefined || openTimes === undefined || openTimes.done !== undefined)
    return ledger;
  const lastHeld = (tick: number): number =>
    past.findLastIndex((one) => one.reason === Reason.MayHaveRun && one.tick >= tick);
  const closed = past.filter(
    (result, index) =>
      result.previous !== undefined &&
      (hasStarted(result) || isResolution(result)) &&
      ((result.token ?? 0) >= heldBack.at ||
        (lastHeld(result.tick) >= 0 && index > lastHeld(result.tick))),
  );
  return {
    ...ledger,
    openTimes: closed.reduce(
      (list, result) => withTimesClosed(list, spanOfEqual(result).from + 1, result.tick),
      openTimes,
    ),
  };
}
