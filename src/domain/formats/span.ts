/** This file has spans of time and their arithmetic. A span has the form that programs get: after `from`, up to and including `to`. Pure. */
import { bisect } from "../../base/bisect.ts";
import { rfc3339 } from "../../base/text.ts";
import type { RunPeriod } from "./period-ranges.ts";

export interface TimeSpan {
  /** Not included, ms. */
  from: number;
  to: number;
}

export const ALL_TIME: TimeSpan = { from: -Infinity, to: Infinity };

/** The span of a period. A time without a known period, such as that of a first `@at`, stands for its own instant. */
export const spanOf = ({ tick, previous = tick - 1 }: RunPeriod): TimeSpan => ({
  from: previous,
  to: tick,
});

/** The span of `count` equal periods in a row, of which this one is the last. One line can stand for them all. */
export const spanOfEqual = ({
  tick,
  previous = tick - 1,
  count = 1,
}: RunPeriod & { count?: number | undefined }): TimeSpan => ({
  from: tick - count * (tick - previous),
  to: tick,
});

/** As in ISO 8601. */
export const intervalOf = ({ from, to }: TimeSpan): string => `${rfc3339(from)}/${rfc3339(to)}`;

/** undefined unless the text is an interval that has an instant. */
export function parseInterval(text: string): TimeSpan | undefined {
  const [from = NaN, to = NaN] = text.split("/").map(Date.parse);
  return from < to ? { from, to } : undefined;
}

export const overlaps = (one: TimeSpan, other: TimeSpan): boolean =>
  one.from < other.to && other.from < one.to;

/** Whether a run of another time has a part of the span. A trigger has no period, and so overlaps none. */
export const overlapsOtherTime = (run: RunPeriod, span: TimeSpan): boolean =>
  run.previous !== undefined && run.tick !== span.to && overlaps(spanOf(run), span);

export const contains = (outer: TimeSpan, inner: TimeSpan): boolean =>
  outer.from <= inner.from && inner.to <= outer.to;

/** The spans, oldest first. Those that touch or overlap become one, and only `from` and `to` stay. */
export function merged(spans: readonly TimeSpan[]): TimeSpan[] {
  const all: TimeSpan[] = [];
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    const last = all.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else all.push({ from, to });
  }
  return all;
}

/**
 * The parts of `sorted` that lie in the span. An entry that reaches beyond it is cut.
 * @param sorted oldest first, and without overlap
 */
export function within<T extends TimeSpan>(sorted: readonly T[], span: TimeSpan): T[] {
  const first = bisect(sorted, ({ to }) => to > span.from);
  const end = bisect(sorted, ({ from }) => from >= span.to);
  return sorted.slice(first, end).map((one) => ({
    ...one,
    from: Math.max(one.from, span.from),
    to: Math.min(one.to, span.to),
  }));
}

/** The parts of the span that none of the others has. */
export function without(span: TimeSpan, others: readonly TimeSpan[]): TimeSpan[] {
  const gaps: TimeSpan[] = [];
  let { from } = span;
  for (const other of within(merged(others), span)) {
    gaps.push({ from, to: other.from });
    from = other.to;
  }
  return [...gaps, { from, to: span.to }].filter((gap) => gap.from < gap.to);
}
