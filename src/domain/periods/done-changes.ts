/**
 * This file finds the change between two versions of the done spans, and merges it into spans that another ledger of the fleet
 * has changed meanwhile. done-shared.ts decides which changes are merged, and in which order. Pure.
 */
import { mergedRepeats, withinBound, withLists, withRuns } from "../ledger/done-spans.ts";
import {
  SPAN_LISTS,
  type SpanLists,
  type SpansChange,
  type SucceededSpan,
} from "../formats/done-spans.ts";
import { merged, overlaps, within, without, type TimeSpan } from "../formats/span.ts";

/** The spans of the list without the instants of the others. Each rest keeps the further fields of its span. */
const minus = <T extends TimeSpan>(
  list: readonly T[] = [],
  others: readonly TimeSpan[] = [],
): T[] => list.flatMap((one) => without(one, others).map((rest) => ({ ...one, ...rest })));

const sharedParts = (list: readonly TimeSpan[], others: readonly TimeSpan[] = []): TimeSpan[] =>
  list.flatMap((span) => within(merged(others), span));

const notOverlapping = (list: readonly TimeSpan[] = [], others: readonly TimeSpan[]): TimeSpan[] =>
  list.filter((one) => !others.some((span) => overlaps(span, one)));

/** The entries of the list that have no equal among the others. Unlike `minus`, this cuts no span. */
function entriesOnlyIn<T>(list: readonly T[] = [], others: readonly T[] = []): T[] {
  const known = new Set(others.map((one) => JSON.stringify(one)));
  return list.filter((one) => !known.has(JSON.stringify(one)));
}

/**
 * The spans that differ, as they were before and after; undefined if both versions have the same spans.
 *
 * The change also has what its writer knew: the successes under a new confirmation, and the confirmations under a new result.
 * Monday has run twice, and a person confirms it. Without Monday's successes in the change, `withChange` would take them for runs
 * that the person has not seen, and make Monday unknown.
 */
export function changeBetween(old: SpanLists, next: SpanLists): SpansChange | undefined {
  const confirmations = minus(next.confirmed, old.confirmed);
  const results = [
    ...minus(next.succeeded, old.succeeded),
    ...entriesOnlyIn(next.inDoubt, old.inDoubt),
  ];
  function side(own: SpanLists, other: SpanLists): SpanLists {
    const leftOut = {
      ...other,
      succeeded: notOverlapping(other.succeeded, confirmations),
      confirmed: notOverlapping(other.confirmed, results),
    };
    const lists = SPAN_LISTS.map((name) => [
      name,
      entriesOnlyIn<TimeSpan>(own[name], leftOut[name]),
    ]);
    return withLists({}, Object.fromEntries(lists) as SpanLists);
  }
  const before = side(old, next);
  const after = side(next, old);
  return Object.keys({ ...before, ...after }).length === 0 ? undefined : { before, after };
}

const runsIn = (list: readonly SucceededSpan[] = [], span: TimeSpan): number =>
  list.filter((one) => overlaps(span, one)).reduce((sum, { runs }) => sum + runs, 0);

/**
 * The list `succeeded` with the change. A changed span brings only the runs that are not counted yet: if it has grown from 30
 * runs to 31, it adds one.
 * @param hasOtherRuns see `withChange`
 */
function succeededWith(
  { succeeded = [] }: SpanLists,
  { before, after }: SpansChange,
  hasOtherRuns: boolean,
): SucceededSpan[] {
  // Only `withinBound` removes successes. It has made these spans unknown.
  const dropped = minus(before.succeeded, after.succeeded);
  const counted = hasOtherRuns ? before.succeeded : succeeded;
  return (after.succeeded ?? []).reduce(
    (list, span) =>
      withRuns(list, { ...span, runs: Math.max(0, span.runs - runsIn(counted, span)) }),
    entriesOnlyIn(succeeded, dropped),
  );
}

/**
 * The spans with the change of another ledger. If both ledgers have done Monday, it is repeated. If one has confirmed Monday
 * while the other has run it, the person may or may not have meant that run, so Monday is unknown.
 *
 * @param hasOtherRuns true if no run of the change is in `spans` yet. Otherwise a span that both have done may be one run, and is
 * unknown too
 */
export function withChange(
  spans: SpanLists,
  { before, after }: SpansChange,
  hasOtherRuns: boolean,
): SpanLists {
  type Name = keyof SpanLists;
  const added = (name: Name): TimeSpan[] => minus<TimeSpan>(after[name], before[name]);
  const removed = (name: Name): TimeSpan[] => minus<TimeSpan>(before[name], after[name]);
  const changed = (name: Name): TimeSpan[] =>
    merged([...minus<TimeSpan>(spans[name], removed(name)), ...added(name)]);

  const succeeded = succeededWith(spans, { before, after }, hasOtherRuns);
  const doneByBoth = sharedParts(added("succeeded"), spans.succeeded);
  const otherRepeats = minus(spans.again, before.again);
  const otherConfirmed = minus(spans.confirmed, before.confirmed);
  const disputed = [
    ...sharedParts([...added("succeeded"), ...added("again")], otherConfirmed),
    ...sharedParts(added("confirmed"), [
      ...minus(spans.succeeded, before.succeeded),
      ...otherRepeats,
    ]),
    ...(hasOtherRuns ? [] : doneByBoth),
  ];
  const repeats = mergedRepeats([
    ...minus(after.again, minus(before.again, spans.again)),
    ...minus(entriesOnlyIn(spans.again, before.again), removed("again")),
    ...doneByBoth.map((span) => ({ ...span, isUnasked: true as const })),
  ]);
  const confirmed = minus(changed("confirmed"), disputed);
  const inDoubt = [
    ...minus(entriesOnlyIn(spans.inDoubt, before.inDoubt), added("confirmed")),
    ...minus(entriesOnlyIn(after.inDoubt, spans.inDoubt), otherConfirmed),
  ];
  const lists = {
    succeeded,
    again: minus(repeats, disputed),
    confirmed,
    givenUp: minus(changed("givenUp"), [...succeeded, ...confirmed]),
    inDoubt: inDoubt.toSorted((a, b) => a.from - b.from),
    unknown: merged([...changed("unknown"), ...disputed]),
  };
  return withinBound(withLists({}, lists));
}
