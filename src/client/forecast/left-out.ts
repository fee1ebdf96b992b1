/** The coming times of a schedule at which no run starts. All times are in ms. */
import { memoized } from "../../base/memo.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Schedule } from "../../domain/schedule/index.ts";
import { hasHiddenMoves } from "../facts/moved.ts";
import { writtenTimes } from "../facts/schedule.ts";
import type { KnownJob } from "./job.ts";
import { isFrequent, seriesFrom, type Series } from "./series.ts";

export interface LeftOut {
  /** When they are due. That includes the times whose runs start at the end of a pause. */
  readonly spans: readonly { from: number; to: number }[];
  /** Of those that get no run at all. */
  readonly count: number;
}

export interface Started extends Series {
  /** It starts at the end of a pause. */
  readonly isHeldBack: boolean;
}

/** With businessDays, spec.excludes moves times and takes none away. */
const withExcluded = memoized((object: LockedCronJob): Schedule | undefined => {
  const { excludes, ...spec } = object.spec;
  return excludes && spec.businessDays === undefined
    ? writtenTimes({ ...object, spec })
    : undefined;
});

/** @param started the times that get a run, oldest first */
export function leftOutOf(job: KnownJob, started: readonly Started[], to: number): LeftOut {
  if (hasHiddenMoves(job.object)) return { spans: [], count: 0 };
  const all = withExcluded(job.object) ?? job.written;
  const [begin, end] = [job.now, to - 1].map((at) => all.lastDue(job.from, at) ?? job.from);
  let after = begin ?? 0;
  const gaps: Series[] = [];
  for (const { first, last } of [...started, { first: Infinity, last: Infinity }]) {
    const upTo = Math.min(first - 1, end ?? 0);
    for (let tick = all.next(after); tick !== null && tick <= upTo; tick = all.next(after)) {
      const gap = seriesFrom(all, tick, isFrequent(all, tick) ? upTo : tick);
      gaps.push(gap);
      after = gap.last;
    }
    after = Math.max(after, last);
  }
  const late = started.filter(({ isHeldBack, first }) => isHeldBack && first > (begin ?? 0));
  return {
    spans: [...gaps, ...late].map(({ first, last }) => ({
      from: all.dueAt(first),
      to: all.dueAt(last) + (job.room?.length ?? 0),
    })),
    count: gaps.reduce((sum, { count }) => sum + count, 0),
  };
}
