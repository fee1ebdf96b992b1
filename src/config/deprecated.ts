/** Settings that are deprecated, and still accepted. */
import type { RedisNode } from "./redis.ts";

/** One warning for each use. */
export function deprecatedIn(nodes: readonly RedisNode[]): string[] {
  return nodes
    .filter((node) => "waitReplicas" in node)
    .map(
      ({ name }) =>
        `waitReplicas of the Redis node ${name} is deprecated and has no effect; remove it. A master votes only while most sentinels name it`,
    );
}
