/** Redis as one node that always answers. */
import { isLater } from "../../../src/domain/restore/mark.ts";
import type { Position } from "../../../src/domain/formats/mark.ts";
import { once } from "./memo.ts";
import type { Cluster, Request } from "./types.ts";

export function positionOf(text = "0 0"): Position {
  const [token = 0, generation = 0] = text.split(" ", 2).map(Number);
  return { token, generation };
}

/** As `MarkStore.raise` promises. The same cluster if nothing changes. */
export function raise(
  cluster: Cluster,
  { of, text, replaces }: Omit<Extract<Request, { verb: "raise" }>, "verb">,
): Cluster {
  const { redis } = cluster;
  if (redis === undefined || redis[of] === text) return cluster;
  if (redis[of] !== replaces && isLater(positionOf(redis[of]), positionOf(text))) return cluster;
  const { mark, mutexMark } = redis;
  return {
    ...cluster,
    redis: once(redis, `${of} ${text}`, () => ({ mark, mutexMark, [of]: text })),
  };
}
