/** Asks the tapes of a job's upstream jobs whether one of its runs may start. */
import { neededUpTo } from "../../../src/domain/after/needs.ts";
import { pairRounds } from "../../../src/domain/after/rounds.ts";
import { DEFAULT_WAIT_SECONDS } from "../../../src/domain/after/upstream.ts";
import { spanOf, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { isManual, NO_TIMES, type Schedule } from "../../../src/domain/schedule/index.ts";
import { progressOf, triggeredRuns, type Progress } from "./rules/needs.ts";
import type { Step } from "./step.ts";

/** What is in the way; undefined if nothing is. An answer that ends the wait comes first. */
export function obstacleOf(
  { cluster, key, at }: Step,
  run: TimeSpan,
  request?: string,
): Progress["is"] | undefined {
  const { spec, metadata } = cluster.ownerOf(key) ?? {};
  const upstreams = cluster.upstreamsOf(key, at, request);
  const isTriggered = (job: string): boolean =>
    isManual(cluster.ownerOf(cluster.originOf(job))?.spec ?? {});
  const timesOf = (job: string): Schedule => cluster.timesOf(job) ?? NO_TIMES;
  const answers = upstreams.map((upstream, index): Progress["is"] => {
    if (upstream.needs === "SameTime") return progressOf(upstream, run).is;
    if (isTriggered(key) && isTriggered(upstream.key)) {
      const created = Date.parse(metadata!.creationTimestamp);
      const since = run.to < created ? 0 : created;
      const waitMs = 1000 * (spec!.after![index]!.waitSeconds ?? DEFAULT_WAIT_SECONDS);
      const partner = pairRounds(
        triggeredRuns(upstreams[0]!, since),
        triggeredRuns(upstream, since),
        waitMs,
      ).get(run.to);
      if (partner?.time === undefined)
        return at < (partner?.until ?? Infinity) ? "pending" : "absent";
      return progressOf({ ...upstream, needs: "SameTime" }, spanOf({ tick: partner.time })).is;
    }
    const pair = {
      follower: timesOf(key),
      upstream: timesOf(upstream.key),
      needsAll: upstream.needs === "All",
    };
    return progressOf(upstream, { from: neededUpTo(pair, run.from), to: neededUpTo(pair, run.to) })
      .is;
  });
  const obstacles = answers.filter((is) => is !== "succeeded");
  return obstacles.find((is) => is !== "pending") ?? obstacles[0];
}
