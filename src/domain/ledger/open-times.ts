/** The stored list of the scheduled times that are not done (docs/design/launch.md#open-times). Pure. */
import type { LockedCronJobSpec } from "../../api/spec/index.ts";
import type { OpenState } from "../../api/status.ts";
import { bisect } from "../../base/bisect.ts";
import { orNone, present } from "../../base/present.ts";
import type { Past, TimeRange } from "../formats/past-run.ts";
import { periodsIn, toRanges, type RunPeriod } from "../formats/period-ranges.ts";
import type { TimeSpan } from "../formats/span.ts";
import { isManual } from "../schedule/spec.ts";
import type { OpenTimes, OpenRange, SharedTimes } from "../formats/open-times.ts";

interface WithList {
  openTimes?: OpenTimes;
  past?: Past;
}

/** Each run writes the ledger, so it has to stay small. */
export const MAX_OPEN_RANGES = 200;

export const needsEachTime = (spec: LockedCronJobSpec): boolean =>
  (spec.concurrencyPolicy === "Queue" || spec.catchUp?.policy === "All") && !isManual(spec);

export const isBehind = ({ openTimes, past }: WithList): boolean =>
  openTimes !== undefined && openTimes.lines !== (past?.count ?? 0);

/** undefined while the list lacks what an older release has recorded. */
export const currentList = (ledger: WithList | undefined): OpenTimes | undefined =>
  ledger === undefined || isBehind(ledger) ? undefined : ledger.openTimes;

/** A field that is undefined is removed. */
export function withList<L extends WithList>(
  ledger: L,
  change: { [K in keyof OpenTimes]?: OpenTimes[K] | undefined },
): L {
  const { lines = ledger.past?.count ?? 0, ...rest } = { ...ledger.openTimes, ...change };
  return { ...ledger, openTimes: { ...present(rest), lines } };
}

export const lastOf = ({ first, ms, count }: OpenRange): number => first + ms * (count - 1);

export const countOf = (ranges: readonly OpenRange[]): number =>
  ranges.reduce((sum, { count }) => sum + count, 0);

export const periodsOf = (ranges: readonly OpenRange[]): RunPeriod[] =>
  periodsIn(ranges.map(({ first, ms, count }) => [first, ms, count]));

export const asRanges = (periods: readonly RunPeriod[], state: OpenState): OpenRange[] =>
  toRanges(periods).map(([first, ms, count]) => ({ first, ms, count, state }));

/** The part from one instant to another, both included. */
export function between(
  ranges: readonly OpenRange[] = [],
  from = -Infinity,
  to = Infinity,
): OpenRange[] {
  return ranges.flatMap((range) => {
    const [{ first, ms }, last] = [range, lastOf(range)];
    if (to < first || last < from) return [];
    if (from <= first && last <= to) return range;
    const before = Math.max(0, Math.ceil((from - first) / ms));
    const count = Math.floor((Math.min(to, last) - first) / ms) + 1 - before;
    return count > 0 ? { ...range, first: first + before * ms, count } : [];
  });
}

export function openAt({ ranges = [] }: SharedTimes = {}, tick: number): OpenRange | undefined {
  const range = ranges[bisect(ranges, (one) => lastOf(one) >= tick)];
  return range && between([range], tick, tick)[0];
}

export const spanOfRange = (range: OpenRange): TimeSpan => ({
  from: range.first - Math.max(1, range.ms),
  to: lastOf(range),
});

/** The times whose periods share an instant with the span. */
export const overlapping = (
  ranges: readonly OpenRange[] = [],
  { from, to }: TimeSpan,
): OpenRange[] =>
  ranges.flatMap((range) => between([range], from + 1, to + Math.max(0, range.ms - 1)));

/** The list would have this time if it were open. */
export function isCompleteAt(list: OpenTimes | undefined, tick: number): boolean {
  const { since = Infinity, unknown } = list ?? {};
  return tick > since && (unknown === undefined || tick < unknown.first || unknown.last < tick);
}

/** No run of it may have done the work. A state of a newer release counts as doubt. */
export const isRepeatable = ({ state, isClaimed }: OpenRange): boolean =>
  !isClaimed && ["Failed", "Stopped", "Missed", "Outdated"].includes(state);

export const withoutSpan = (
  ranges: readonly OpenRange[] | undefined,
  from: number,
  to = from,
): OpenRange[] => [...between(ranges, -Infinity, from - 1), ...between(ranges, to + 1)];

function inserted(ranges: readonly OpenRange[], added: OpenRange): OpenRange[] {
  const [{ first }, last] = [added, lastOf(added)];
  // After an edit, times of two schedules lie between each other.
  const isOther = (one: OpenRange): boolean =>
    one.ms !== added.ms || (one.first - first) % one.ms !== 0;
  if (added.count > 1 && between(ranges, first, last).some(isOther)) {
    const middle = first + added.ms * Math.floor(added.count / 2);
    return [...between([added], first, middle - 1), ...between([added], middle)].reduce(inserted, [
      ...ranges,
    ]);
  }
  return [...between(ranges, -Infinity, first - 1), added, ...between(ranges, last + 1)];
}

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

/** These times are open, whatever the list had of them. */
export const opened = <T extends SharedTimes>(list: T, added: readonly OpenRange[]): T =>
  added.reduce((next, range) => withRanges(next, inserted(next.ranges ?? [], range)), list);

export const closed = <T extends SharedTimes>(list: T, from: number, to = from): T =>
  between(list.ranges, from, to).length === 0
    ? list
    : withRanges(list, withoutSpan(list.ranges, from, to));

/** A run that the list does not know may have done these times. Default: all. */
export const doubted = <T extends SharedTimes>(
  list: T,
  state: OpenState,
  ranges = list.ranges ?? [],
): T =>
  opened(
    list,
    ranges.filter(isRepeatable).map((range) => ({ ...range, state })),
  );
