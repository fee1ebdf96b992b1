/** Ticks that are given one by one: that of `@at`, and none for `@manual`. */
import type { TickSource } from "./tick-source.ts";

/** @param times seconds, in order */
export function listedTicks(times: readonly number[]): TickSource {
  const between = (from: number, to: number): number[] =>
    times.filter((time) => from <= time && time <= to);
  return {
    firstFrom: (from) => times.find((time) => time >= from) ?? null,
    firstOnes: (from, to, count) => between(from, to).slice(0, count),
    lastOnes: (from, to, count) => between(from, to).toReversed().slice(0, count),
    countBetween: (from, to, limit) => Math.min(limit, between(from, to).length),
  };
}
