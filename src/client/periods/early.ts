/**
 * The time before a job's first period. The job has never had to do it, but another one may have, so the proof cannot pass it. Each
 * stretch of it that has no record is one row, until `notBefore` or a person closes it.
 */
import { memoized } from "../../base/memo.ts";
import { parseTime } from "../../base/text.ts";
import { merged, spanOf, within, without, type TimeSpan } from "../../domain/formats/span.ts";
import { isLeftOutBefore, isScheduled } from "../../domain/ledger/lines.ts";
import { spannedLines } from "../../domain/periods/line-periods.ts";
import { NO_TIMES, type Schedule } from "../../domain/schedule/schedule.ts";
import type { Records, Span } from "../facts/records.ts";
import { writtenTimes } from "../facts/schedule.ts";
import { coverageOf, periodRecordsOf, type PeriodRow } from "./row.ts";
import { timesWithin } from "./spans.ts";
import { waitingPeriods } from "./waiting-requests.ts";

/** The first job has left out Friday to Sunday together. Its follower has one line, for Sunday, which shows no number. */
const beginsWithLeftOut = ({ past }: Records): boolean => isLeftOutBefore(past.find(isScheduled));

/** The instant from which the records speak of the job's own times. */
export function recordsFrom(records: Records, oldest: number | undefined): number {
  const { object, ledger } = records;
  const created = parseTime(object.metadata.creationTimestamp);
  // A deleted job of this name has left its lines, while a backfill says nothing of the times after it.
  const { line, begin } =
    spannedLines(periodRecordsOf(records)).find((one) => isScheduled(one.line)) ?? {};
  const together = line?.count === undefined ? undefined : begin;
  const { since = created, done } = ledger.openTimes ?? {};
  if (beginsWithLeftOut(records)) return Math.min(created, since, line?.tick ?? Infinity);
  return Math.min(
    Math.max(created, oldest ?? created),
    Math.max(Math.min(created, since), (done?.succeeded?.[0]?.from ?? Infinity) + 1),
    together === undefined ? (line?.tick ?? Infinity) : together + 1,
    ledger.openTimes?.unknown?.first ?? Infinity,
  );
}

export interface EarlyTime {
  /** The last instant before the first period. */
  until: number;
  /** What has no record up to then, and no request is going to run. Oldest first. */
  spans: TimeSpan[];
}

/** The rows of one command share it. */
export const earlyTime = memoized(findEarlyTime);

function findEarlyTime(records: Records): EarlyTime {
  const lost = records.ledger.openTimes?.done?.unknown ?? [];
  const unrecorded = merged(
    coverageOf(records).filter(({ is, line }) => is === "unknown" && line === undefined),
  ).flatMap((span) => without(span, lost));
  const until = earlyUntil(records, unrecorded);
  const requested = merged(waitingPeriods(records).map(spanOf));
  const spans = within(unrecorded, { from: -Infinity, to: until });
  return { until, spans: spans.flatMap((span) => without(span, requested)) };
}

/**
 * A first period usually begins before its job exists. A monthly job of Monday that becomes daily on Friday has a later one, and the
 * days between have no record. Nor have those whose lines a history has dropped, but these were the job's own.
 */
function earlyUntil(records: Records, unrecorded: readonly TimeSpan[]): number {
  const created = recordsFrom(records, undefined);
  const around = unrecorded.find(({ from, to }) => from < created && created <= to);
  if (around === undefined) return created - 1;
  if (hasLostNoRun(records, around)) return around.to;
  const schedule = writtenTimes(records.object) ?? NO_TIMES;
  const before = { from: notBeforeOf(records), to: created - 1 };
  return timesWithin(around, schedule, before, 1)[0] ?? around.from;
}

/** @param span has the job's creation, and no record */
function hasLostNoRun(records: Records, { to }: TimeSpan): boolean {
  const { object, ledger, past } = records;
  const followsNotBefore = ledger.anchor <= to && to < notBeforeOf(records);
  if (ledger.lastTick === 0 || followsNotBefore) return true;
  if (object.spec.fleet !== undefined || beginsWithLeftOut(records)) return false;
  const { done, since = Infinity } = ledger.openTimes ?? {};
  if (done === undefined) return (ledger.past?.count ?? Infinity) <= past.length;
  const first = writtenTimes(object)?.next(parseTime(object.metadata.creationTimestamp));
  return since < (first ?? 0);
}

const notBeforeOf = ({ object: { spec } }: Records): number =>
  spec.notBefore === undefined ? -Infinity : parseTime(spec.notBefore);

/**
 * The one row for the times of the span in a stretch without a record; undefined if it has none.
 * @param endsPeriod a period begins at the end of the stretch. So that was a time, also if an edit has removed it since
 */
export function rowOfEarly(
  records: Records,
  stretch: TimeSpan,
  span: Span,
  endsPeriod: boolean,
): PeriodRow | undefined {
  const schedule = writtenTimes(records.object) ?? NO_TIMES;
  const from = Math.max(span.from, notBeforeOf(records));
  const hasEnd = endsPeriod && from <= stretch.to && stretch.to <= span.to;
  const [tick] = hasEnd ? [stretch.to] : timesWithin(stretch, schedule, { from, to: span.to }, 1);
  if (tick === undefined) return undefined;
  const row = { tick, state: "Unknown", successes: 0, isEarly: true } as const;
  const first = firstTime(schedule, { from: Math.max(0, stretch.from, from - 1), to: tick });
  const previous = Math.max(0, stretch.from, schedule.previous(first) ?? first - 1);
  if (first < tick) return { ...row, previous, span: { from: previous, to: tick } };
  return { ...row, previous: previous === tick - 1 ? undefined : previous };
}

/** The oldest time of a span that ends at a time. `@every` counts back from that end. */
function firstTime(schedule: Schedule, { from, to }: TimeSpan): number {
  const stepMs = 1000 * (schedule.intervalSeconds ?? 0);
  if (stepMs > 0) return to - stepMs * Math.floor((to - from - 1) / stepMs);
  return Math.min(to, schedule.next(from) ?? to);
}
