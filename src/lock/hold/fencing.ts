import { PROBE_KEY } from "../node/keys.ts";
import type { LockNodes } from "../nodes.ts";
import { quorumOf } from "../quorum.ts";
import { scripts } from "../scripts.ts";

/** Of KEYS[1] of the script `counter`. */
const PREFIX = "fence:";
/** KEYS[2] of the script `counter`. */
const TOKEN_KEY = `${PROBE_KEY}:token`;

/**
 * A counter on a majority of the nodes. It never goes back while one node of the last majority keeps its data. If all lose them,
 * the clocks of the servers help: a token is at least the time in microseconds.
 */
export function createCounter({
  nodes,
  contact,
}: Pick<LockNodes, "nodes" | "contact">): (key: string) => Promise<bigint> {
  const quorum = quorumOf(nodes.length);

  /** @param least the smallest answer; '' for the next number. Resolves with the highest answer of a majority */
  function highest(key: string, least: string): Promise<bigint> {
    const { promise, resolve, reject } = Promise.withResolvers<bigint>();
    const answers: bigint[] = [];
    const failures: string[] = [];
    const keys = [PREFIX + key, TOKEN_KEY];
    const words = ["eval", scripts.counter.source, String(keys.length), ...keys, least];

    function answered(reply: unknown): void {
      answers.push(BigInt(String(reply)));
      if (answers.length === quorum) resolve(answers.reduce((a, b) => (a > b ? a : b)));
    }

    for (const node of nodes) {
      const failed = ({ message = "it does not vote" }: { message?: string }): void => {
        if (failures.push(`${node.name}: ${message}`) <= nodes.length - quorum) return;
        const count = `${answers.length} of ${quorum} answers for ${PREFIX}${key}`;
        reject(new Error(`no fencing token: ${count} (${failures.join("; ")})`));
      };
      if (!node.ask(words, { answered, failed })) failed(node.health());
    }
    return promise;
  }

  return async (key) => {
    await contact();
    const token = await highest(key, "");
    // ORDER: before the token is returned. A later majority has at least one of these nodes, so it gives a larger token.
    await highest(key, String(token));
    return token;
  };
}
