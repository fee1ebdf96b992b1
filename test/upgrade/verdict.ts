/** What an upgrade promises, judged by the Jobs that were created: no time twice, none lost, and none more than 30 seconds late. */
import { NAME_LABEL, SCHEDULED_TIMESTAMP_ANNOTATION } from "../../src/api/names.ts";
import type { Job } from "../../src/api/types.ts";
import { rfc3339 } from "../../src/base/text.ts";

export interface Start {
  owner: string;
  time: number;
  created: number;
}

export const MOST_LATE_MS = 30_000;

export const startOf = ({ metadata }: Job): Start => ({
  owner: metadata.labels![NAME_LABEL]!,
  time: Date.parse(metadata.annotations![SCHEDULED_TIMESTAMP_ANNOTATION]!),
  created: Date.parse(metadata.creationTimestamp),
});

/** For jobs that need each time, from their first Job on. `until` is the moment of the judgement. */
export function faultsOf(
  starts: readonly Start[],
  { names, stepMs, until }: { names: readonly string[]; stepMs: number; until: number },
): string[] {
  return names.flatMap((name) => {
    const own = starts.filter(({ owner }) => owner === name);
    if (own.length === 0) return [`${name} never ran`];
    const faults: string[] = [];
    for (let time = Math.min(...own.map((one) => one.time)); time <= until; time += stepMs) {
      const [first, second] = own.filter((one) => one.time === time);
      const lateMs = (first?.created ?? until) - time;
      const run = `${name} of ${rfc3339(time)}`;
      if (second !== undefined) faults.push(`${run} ran twice`);
      if (lateMs > MOST_LATE_MS) faults.push(`${run} is ${first ? `${lateMs} ms late` : "lost"}`);
    }
    return faults;
  });
}
