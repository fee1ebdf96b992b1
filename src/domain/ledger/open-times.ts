/**
 * These functions read and change the stored list of the scheduled times that are not done (docs/design/launch.md#open-times).
 * periods/open-times/ chooses which change a write makes. Pure.
 */
import type { OpenState } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { bisect } from "../../base/bisect.ts";
import { orNone, present } from "../../base/present.ts";
import type { TimeRange } from "../formats/past-run.ts";
import { periodsIn, toRanges, type RunPeriod } from "../formats/period-ranges.ts";
import type { TimeSpan } from "../formats/span.ts";
import { lacksTemplate } from "../objects/variables.ts";
import { unitOfWork } from "./each-time.ts";
import type { OpenTimes, OpenRange, SharedTimes } from "../formats/open-times.ts";
import type { Ledger } from "../formats/ledger.ts";

/** Each run writes the ledger, so it has to stay small. */
export const MAX_OPEN_RANGES = 200;

/**
 * Whether each scheduled time has work of its own, so that an open time is a problem. The commands and the page lack the template
 * of a reference, and so does the operator while a deploy replaces the CronJob. The status then has the last answer.
 */
export function needsEachTime({ spec, status }: Pick<LockedCronJob, "spec" | "status">): boolean {
  if (unitOfWork(spec) !== undefined) return true;
  return (
    spec.cronJobRef !== undefined && lacksTemplate(spec) && status?.openTimes?.since !== undefined
  );
}

/** The ledger with these fields of its list changed. A field that is undefined is removed. */
export function withList<L extends { openTimes?: OpenTimes }>(
  ledger: L,
  change: { [K in keyof OpenTimes]?: OpenTimes[K] | undefined },
): L {
  return { ...ledger, openTimes: present({ ...ledger.openTimes, ...change }) };
}

/** The last scheduled time of a range, ms. */
export const lastOf = ({ first, ms, count }: OpenRange): number => first + ms * (count - 1);

/** How many scheduled times the ranges have. */
export const countOf = (ranges: readonly OpenRange[]): number =>
  ranges.reduce((sum, { count }) => sum + count, 0);

export const periodsOf = (ranges: readonly OpenRange[]): RunPeriod[] =>
  periodsIn(ranges.map(({ first, ms, count }) => [first, ms, count]));

export const asRanges = (periods: readonly RunPeriod[], state: OpenState): OpenRange[] =>
  toRanges(periods).map(([first, ms, count]) => ({ first, ms, count, state }));

/** The ranges, cut to their times from one instant to another, both included. */
export function between(
  ranges: readonly OpenRange[] = [],
  from = -Infinity,
  to = Infinity,
): OpenRange[] {
  return ranges.flatMap((range) => {
    const { first, ms } = range;
    const last = lastOf(range);
    if (to < first || last < from) return [];
    if (from <= first && last <= to) return range;
    const countBefore = Math.max(0, Math.ceil((from - first) / ms));
    const count = Math.floor((Math.min(to, last) - first) / ms) + 1 - countBefore;
    return count > 0 ? { ...range, first: first + countBefore * ms, count } : [];
  });
}

/** This time as a range of its own; undefined when it is not listed. */
export function openAt({ ranges = [] }: SharedTimes = {}, tick: number): OpenRange | undefined {
  const range = ranges[bisect(ranges, (one) => lastOf(one) >= tick)];
  return range && between([range], tick, tick)[0];
}

/** The span of all periods of a range. A time without a period stands for its own instant. */
export const spanOfRange = (range: OpenRange): TimeSpan => ({
  from: range.first - Math.max(1, range.ms),
  to: lastOf(range),
});

/** The times whose periods share an instant with the span. Of a daily job, that is also Sunday 02:00 if the span ends on Saturday 12:00. */
export const overlapping = (
  ranges: readonly OpenRange[] = [],
  { from, to }: TimeSpan,
): OpenRange[] =>
  ranges.flatMap((range) => between([range], from + 1, to + Math.max(0, range.ms - 1)));

/** Whether the list would have this time if it were open. */
export function isCompleteAt(list: OpenTimes | undefined, tick: number): boolean {
  const { since = Infinity, unknown } = list ?? {};
  const isOutsideUnknown = unknown === undefined || tick < unknown.first || unknown.last < tick;
  return tick > since && isOutsideUnknown;
}

/** Whether these times can run again, because no run of them may have done the work. A state of a newer release counts as doubt. */
export const isRepeatable = ({ state, isClaimed }: OpenRange): boolean =>
  !isClaimed && ["Failed", "Stopped", "Missed", "Outdated"].includes(state);

/** The ranges without the times from `from` to `to`, both included. */
export const withoutSpan = (
  ranges: readonly OpenRange[] | undefined,
  from: number,
  to = from,
): OpenRange[] => [...between(ranges, -Infinity, from - 1), ...between(ranges, to + 1)];

/** The ranges with `added`, which replaces what they had of its times. */
function inserted(ranges: readonly OpenRange[], added: OpenRange): OpenRange[] {
  const { first } = added;
  const last = lastOf(added);
  // After an edit, times of two schedules lie between each other. If 02:30 is open, one range of 02:00 and 03:00 would replace it.
  // So such a range is added in halves.
  const isOfOtherSchedule = (one: OpenRange): boolean =>
    one.ms !== added.ms || (one.first - first) % one.ms !== 0;
  if (added.count > 1 && between(ranges, first, last).some(isOfOtherSchedule)) {
    const middle = first + added.ms * Math.floor(added.count / 2);
    return [...between([added], first, middle - 1), ...between([added], middle)].reduce(inserted, [
      ...ranges,
    ]);
  }
  return [...between(ranges, -Infinity, first - 1), added, ...between(ranges, last + 1)];
}

/** Neighbours become one range if they are alike, and their periods have the same length and no gap. */
function joined(ranges: readonly OpenRange[]): OpenRange[] {
  const all: OpenRange[] = [];
  for (const next of ranges) {
    const last = all.at(-1);
    const isAlike =
      last?.state === next.state &&
      last.job === next.job &&
      last.manualJob === next.manualJob &&
      last.isClaimed === next.isClaimed;
    if (isAlike && last.ms === next.ms && lastOf(last) + last.ms === next.first)
      all[all.length - 1] = { ...last, count: last.count + next.count };
    else all.push(next);
  }
  return all;
}

/** The list with these times in `unknown`, which keeps only their span and their number. */
export function withUnknown<T extends SharedTimes>(list: T, { first, last, count }: TimeRange): T {
  const { unknown: old = { first, last, count: 0 } } = list;
  return {
    ...list,
    unknown: {
      first: Math.min(first, old.first),
      last: Math.max(last, old.last),
      count: count + old.count,
    },
  };
}

/** Of the oldest ranges beyond the bound, only the span and the number of times stay. */
function withRanges<T extends SharedTimes>(list: T, ranges: readonly OpenRange[]): T {
  const all = joined(ranges);
  const kept = present({ ...list, ranges: orNone(all.slice(-MAX_OPEN_RANGES)) }) as T;
  return all
    .slice(0, -MAX_OPEN_RANGES)
    .reduce((next, range) => withUnknown(next, { ...range, last: lastOf(range) }), kept);
}

/** The list in which these times are open, whatever it had of them. */
export const withTimesOpen = <T extends SharedTimes>(list: T, added: readonly OpenRange[]): T =>
  added.reduce((next, range) => withRanges(next, inserted(next.ranges ?? [], range)), list);

/** The list without the times from `from` to `to`, both included. It is the same object if it had none of them. */
export const withTimesClosed = <T extends SharedTimes>(list: T, from: number, to = from): T =>
  between(list.ranges, from, to).length === 0
    ? list
    : withRanges(list, withoutSpan(list.ranges, from, to));

/**
 * The list in which the repeatable times of `ranges` are in doubt, because another run may have done hours of them.
 * @param ranges default: all of the list
 */
export const withTimesInDoubt = <T extends SharedTimes>(list: T, ranges = list.ranges ?? []): T =>
  withTimesOpen(
    list,
    ranges.filter(isRepeatable).map((range) => ({ ...range, state: "InDoubt" })),
  );

/** The open times that a restore or a re-creation has held back. */
export function heldRanges({ openTimes, heldBack }: Ledger): OpenRange[] {
  if (heldBack === undefined) return [];
  return between(openTimes?.ranges, heldBack.from).filter(({ state }) => state === "MayHaveRun");
}
