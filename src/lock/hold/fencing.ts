import { deferred } from "../deferred.ts";
import { PROBE_KEY } from "../node/keys.ts";
import type { LockNodes } from "../nodes.ts";
import { quorumOf } from "../quorum.ts";
import { scripts } from "../scripts.ts";

/** KEYS[2] and KEYS[3] of the script `counter`. */
const SHARED_KEYS = [`${PROBE_KEY}:token`, `${PROBE_KEY}:incarnation`];

/**
 * A counter on a majority of the nodes. It never goes back while one node of the last majority keeps its data. If all lose them,
 * the clocks of the servers help: a token is at least the time in microseconds.
 * With `byOne` it counts from 1 without the clocks, and only on nodes that vote.
 */
export function createCounter(
  { nodes, nodeTimeoutMs, contact }: Pick<LockNodes, "nodes" | "nodeTimeoutMs" | "contact">,
  { prefix = "fence:", byOne = false }: { prefix?: string | undefined; byOne?: boolean } = {},
): (key: string) => Promise<bigint> {
  const quorum = quorumOf(nodes.length);

  /** @param least the smallest answer; '' for the next number. Resolves with the highest answer of a majority */
  async function highest(key: string, least: string): Promise<bigint> {
    const { promise, resolve, reject } = deferred<bigint>();
    const answers: bigint[] = [];
    const timer = setTimeout(
      () => reject(new Error(`no fencing token: ${answers.length} of ${quorum} answers`)),
      nodeTimeoutMs,
    );
    const keys = [prefix + key, ...(byOne ? [] : SHARED_KEYS)];
    const words = ["eval", scripts.counter.source, String(keys.length), ...keys, least];
    for (const node of nodes) {
      if (byOne && node.exclusion() !== null) continue;
      node.call(words, (reply) => {
        answers.push(BigInt(String(reply)));
        if (answers.length === quorum) resolve(answers.reduce((a, b) => (a > b ? a : b)));
      });
    }
    try {
      return await promise;
    } finally {
      clearTimeout(timer);
    }
  }

  return async (key) => {
    await contact();
    const token = await highest(key, "");
    // ORDER: before the token is returned. A later majority has at least one of these nodes, so it gives a larger token.
    await highest(key, String(token));
    return token;
  };
}
