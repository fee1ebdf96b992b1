/**
 * These functions change the merged spans that say what is done (docs/design/scheduling.md#done-spans). Only a success or a person
 * closes an instant, so a forgotten case shows as a gap. Pure.
 */
import { orNone, present } from "../../base/present.ts";
import { merged, overlaps, within, without, type TimeSpan } from "../formats/span.ts";
import {
  type DoneSpans,
  type SpanLists,
  SPAN_LISTS,
  type SucceededSpan,
  type RepeatedSpan,
  type DoubtfulSpan,
  type Counted,
} from "../formats/done-spans.ts";

/** The bound for all lists together, because each run writes the ledger. Each open range may lie between two spans. */
export const MAX_DONE_SPANS = 400;

/** The spans with these lists in place of their own. An empty list is removed. */
export function withLists(done: DoneSpans, lists: SpanLists): DoneSpans {
  const next = { ...done, ...lists };
  for (const name of SPAN_LISTS) if (next[name]?.length === 0) delete next[name];
  return next;
}

/** The list without the instants of `span`. What remains of an entry keeps its other fields. */
const cutOut = <T extends TimeSpan>(list: readonly T[] = [], span: TimeSpan): T[] =>
  list.flatMap((one) =>
    overlaps(one, span) ? without(one, [span]).map((rest) => ({ ...one, ...rest })) : [one],
  );

const byBegin = (a: TimeSpan, b: TimeSpan): number => a.from - b.from;

/** The parts of the span that a run or a person has done. */
export const doneParts = (
  { succeeded = [], confirmed = [] }: DoneSpans,
  span: TimeSpan,
): TimeSpan[] => merged([...within(succeeded, span), ...within(confirmed, span)]);

/** The spans with one more. Those that touch or overlap it merge with it, and their runs are added up. */
export function withRuns(spans: readonly SucceededSpan[], span: SucceededSpan): SucceededSpan[] {
  const sum = spans
    .filter(({ from, to }) => from <= span.to && span.from <= to)
    .reduce(
      (a, b) => ({
        from: Math.min(a.from, b.from),
        to: Math.max(a.to, b.to),
        runs: a.runs + b.runs,
      }),
      span,
    );
  return [
    ...spans.filter(({ to }) => to < span.from),
    sum,
    ...spans.filter(({ from }) => from > span.to),
  ];
}

/**
 * The repeated spans, merged and oldest first. If a scheduled run has repeated Monday 02:00 to 06:00, and a person then backfills all
 * of Monday, those four hours keep `isUnasked`. A backfill does not excuse a double that nobody has asked for.
 */
export function mergedRepeats(spans: readonly RepeatedSpan[]): RepeatedSpan[] {
  const unasked = merged(spans.filter(({ isUnasked }) => isUnasked));
  return [
    ...unasked.map((span): RepeatedSpan => ({ ...span, isUnasked: true })),
    ...merged(spans).flatMap((span) => without(span, unasked)),
  ].toSorted(byBegin);
}

/**
 * The spans after a success. Each part of `span` that was done before goes into `again`, too.
 * @param isUnasked nobody wanted this run to repeat work
 */
export function withSucceeded(done: DoneSpans, span: TimeSpan, isUnasked: boolean): DoneSpans {
  const { succeeded = [], again = [], confirmed, givenUp } = done;
  const repeats = doneParts(done, span).map((part) => ({
    ...part,
    ...(isUnasked && { isUnasked }),
  }));
  return withLists(done, {
    succeeded: withRuns(succeeded, { from: span.from, to: span.to, runs: 1 }),
    ...(repeats.length > 0 && { again: mergedRepeats([...again, ...repeats]) }),
    ...(confirmed && { confirmed: cutOut(confirmed, span) }),
    ...(givenUp && { givenUp: cutOut(givenUp, span) }),
  });
}

/** The spans after a confirmation. The person has put the data right, whatever had happened to it, so doubles and doubts end. */
export const withConfirmed = (done: DoneSpans, span: TimeSpan): DoneSpans =>
  withLists(done, {
    confirmed: merged([...(done.confirmed ?? []), span]),
    again: cutOut(done.again, span),
    givenUp: cutOut(done.givenUp, span),
    inDoubt: cutOut(done.inDoubt, span),
    unknown: cutOut(done.unknown, span),
  });

/**
 * The spans after a person has given `span` up. That closes what is not done, and excuses no double, not even a possible one.
 * Saturday has succeeded, and its backfill may have finished too. Given up, Saturday is unknown until a person confirms it.
 */
export function withGivenUp(done: DoneSpans, span: TimeSpan): DoneSpans {
  const { givenUp = [], inDoubt = [], unknown = [] } = done;
  const parts = doneParts(done, span);
  const unsure = merged([...inDoubt, ...unknown]);
  const doubts = parts.flatMap((part) => within(unsure, part));
  const closed = withLists(done, {
    givenUp: merged([...givenUp, ...without(span, parts)]),
    inDoubt: cutOut(done.inDoubt, span),
    unknown: cutOut(done.unknown, span),
  });
  return doubts.length > 0 ? withUnknownSpans(closed, doubts) : closed;
}

export const withDoubt = (done: DoneSpans, doubt: DoubtfulSpan): DoneSpans =>
  withLists(done, { inDoubt: [...(done.inDoubt ?? []), doubt].toSorted(byBegin) });

/**
 * The spans after a time in doubt has run again. That says nothing of another time that overlaps it.
 *
 * Saturday's run may have finished. After `retry --unfinished`, that doubt is over. A backfill of Saturday may be its second run, so
 * Saturday becomes unknown.
 *
 * @param isChecked a person has found that the work was not done
 */
export function withoutDoubtOf(done: DoneSpans, period: TimeSpan, isChecked: boolean): DoneSpans {
  const { inDoubt: all = [] } = done;
  const own = all.filter(({ tick, toldAt }) => tick === period.to && toldAt === undefined);
  if (own.length === 0) return done;
  const inDoubt = all.flatMap((one) => (own.includes(one) ? cutOut([one], period) : [one]));
  const next = withLists(done, { inDoubt });
  return isChecked ? next : withUnknownSpans(next, within(merged(own), period));
}

const isTold = ({ toldAt }: DoubtfulSpan): boolean => toldAt !== undefined;

const withRepeats = (done: DoneSpans, spans: readonly TimeSpan[]): DoneSpans =>
  withLists(done, { again: mergedRepeats([...(done.again ?? []), ...merged(spans)]) });

/**
 * The spans after the success of a manual run that was told this work. What a run or another manual run has done is repeated. The rest is in doubt, and
 * not done, because only a person closes a period without its own run.
 */
export function withTold(done: DoneSpans, told: Required<DoubtfulSpan>): DoneSpans {
  const parts = doneParts(done, told);
  const rest = without(told, [...parts, ...(done.givenUp ?? [])]);
  // A rebuilt ledger may record the same Job again.
  const repeats = ({ toldAt }: DoubtfulSpan): boolean => toldAt !== told.toldAt;
  const others = withoutTold(withRepeats(done, parts), told, { endsDoubt: () => true, repeats });
  return rest.reduce((next, part) => withDoubt(next, { ...told, ...part }), others);
}

type ToldTest = (told: DoubtfulSpan) => boolean;

/** The spans after a run with hours that manual runs were told. */
export function withoutTold(
  done: DoneSpans,
  span: TimeSpan,
  { endsDoubt, repeats }: { endsDoubt: ToldTest; repeats: ToldTest },
): DoneSpans {
  const { inDoubt: all = [] } = done;
  const met = all.filter((one) => isTold(one) && overlaps(one, span) && endsDoubt(one));
  if (met.length === 0) return done;
  const inDoubt = all.flatMap((one) => (met.includes(one) ? cutOut([one], span) : [one]));
  const repeated = within(merged(met.filter(repeats)), span);
  return withRepeats(withLists(done, { inDoubt: inDoubt.toSorted(byBegin) }), repeated);
}

export const withUnknownSpans = (done: DoneSpans, spans: readonly TimeSpan[]): DoneSpans =>
  withLists(done, { unknown: merged([...(done.unknown ?? []), ...spans]) });

export const withoutUnknown = (done: DoneSpans, span: TimeSpan): DoneSpans =>
  done.unknown === undefined ? done : withLists(done, { unknown: cutOut(done.unknown, span) });

/** At most MAX_DONE_SPANS spans: the oldest ones beyond the bound become one unknown span. */
export function withinBound(done: DoneSpans): DoneSpans {
  const all = SPAN_LISTS.flatMap((name): TimeSpan[] => done[name] ?? []);
  if (all.length <= MAX_DONE_SPANS) return done;
  // One place stays free for the unknown span.
  const oldest = all.toSorted((a, b) => a.to - b.to).slice(0, 1 - MAX_DONE_SPANS);
  const lists = SPAN_LISTS.map((name) => [
    name,
    (done[name] ?? []).filter((span) => !oldest.includes(span)),
  ]);
  const from = Math.min(...oldest.map((span) => span.from));
  const to = Math.max(...oldest.map((span) => span.to));
  return withUnknownSpans({ ...done, ...(Object.fromEntries(lists) as SpanLists) }, [{ from, to }]);
}

/** Whether the spans lack the result with this token, which is that of a run, or of a person who has confirmed or given up a time. */
export const isUncounted = ({ counted }: DoneSpans, token: number | undefined): boolean =>
  counted === undefined ||
  (token !== undefined && (token > counted.token || counted.active?.includes(token) === true));

/**
 * The spans with a note of which results they have.
 * @param active the tokens of the runs that have no line yet
 */
export const withCounted = (
  done: DoneSpans,
  { line, token, active }: Required<Omit<Counted, "isShort">>,
): DoneSpans => ({
  ...done,
  counted: present({
    ...done.counted,
    line,
    token: Math.max(token, done.counted?.token ?? 0),
    // A restored ledger may have a run whose result has come with the checkpoint.
    active: orNone(active.filter((one) => isUncounted(done, one))),
  }),
});
