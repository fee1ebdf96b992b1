/** A change of the done spans, and its three-way merge into spans that another ledger has changed meanwhile. Pure. */
import { mergedRepeats, withinBound, withLists, withRuns } from "../ledger/done-spans.ts";
import {
  SPAN_LISTS,
  type SpanLists,
  type SpansChange,
  type SucceededSpan,
} from "../formats/done-spans.ts";
import { merged, overlaps, within, without, type TimeSpan } from "../formats/span.ts";

const minus = <T extends TimeSpan>(
  list: readonly T[] = [],
  others: readonly TimeSpan[] = [],
): T[] => list.flatMap((one) => without(one, others).map((rest) => ({ ...one, ...rest })));

const common = (list: readonly TimeSpan[], others: readonly TimeSpan[] = []): TimeSpan[] =>
  list.flatMap((span) => within(merged(others), span));

const apartFrom = (list: readonly TimeSpan[] = [], others: readonly TimeSpan[]): TimeSpan[] =>
  list.filter((one) => !others.some((span) => overlaps(span, one)));

function onlyIn<T>(list: readonly T[] = [], others: readonly T[] = []): T[] {
  const known = new Set(others.map((one) => JSON.stringify(one)));
  return list.filter((one) => !known.has(JSON.stringify(one)));
}

/** undefined if both have the same spans. */
export function changeBetween(old: SpanLists, next: SpanLists): SpansChange | undefined {
  const confirmations = minus(next.confirmed, old.confirmed);
  const results = [...minus(next.succeeded, old.succeeded), ...onlyIn(next.inDoubt, old.inDoubt)];
  function side(own: SpanLists, other: SpanLists): SpanLists {
    const leftOut = {
      ...other,
      succeeded: apartFrom(other.succeeded, confirmations),
      confirmed: apartFrom(other.confirmed, results),
    };
    const lists = SPAN_LISTS.map((name) => [name, onlyIn<TimeSpan>(own[name], leftOut[name])]);
    return withLists({}, Object.fromEntries(lists) as SpanLists);
  }
  const [before, after] = [side(old, next), side(next, old)];
  return Object.keys({ ...before, ...after }).length === 0 ? undefined : { before, after };
}

const runsIn = (list: readonly SucceededSpan[] = [], span: TimeSpan): number =>
  list.filter((one) => overlaps(span, one)).reduce((sum, { runs }) => sum + runs, 0);

function succeededWith(
  { succeeded = [] }: SpanLists,
  { before, after }: SpansChange,
  hasOtherRuns: boolean,
): SucceededSpan[] {
  // The bound has dropped these, and made them unknown.
  const dropped = minus(before.succeeded, after.succeeded);
  const counted = hasOtherRuns ? before.succeeded : succeeded;
  return (after.succeeded ?? []).reduce(
    (list, span) =>
      withRuns(list, { ...span, runs: Math.max(0, span.runs - runsIn(counted, span)) }),
    onlyIn(succeeded, dropped),
  );
}

/**
 * A span that both sides have done is repeated. If one has confirmed a span while the other has run it, the person may or may not
 * have meant that run, so it is unknown.
 *
 * @param hasOtherRuns no run of the change is in `spans` yet. Otherwise a span that both have done is unknown too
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
  const byBoth = common(added("succeeded"), spans.succeeded);
  const otherRepeats = minus(spans.again, before.again);
  const otherConfirmed = minus(spans.confirmed, before.confirmed);
  const disputed = [
    ...common([...added("succeeded"), ...added("again")], otherConfirmed),
    ...common(added("confirmed"), [...minus(spans.succeeded, before.succeeded), ...otherRepeats]),
    ...(hasOtherRuns ? [] : byBoth),
  ];
  const repeats = mergedRepeats([
    ...minus(after.again, minus(before.again, spans.again)),
    ...minus(onlyIn(spans.again, before.again), removed("again")),
    ...byBoth.map((span) => ({ ...span, isUnasked: true as const })),
  ]);
  const confirmed = minus(changed("confirmed"), disputed);
  const inDoubt = [
    ...minus(onlyIn(spans.inDoubt, before.inDoubt), added("confirmed")),
    ...minus(onlyIn(after.inDoubt, spans.inDoubt), otherConfirmed),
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
