import type { LockNode } from "../node/node.ts";
import { requestOf } from "../node/op.ts";
import { judgePresence, type Tally } from "../quorum.ts";
import type { Inspection, LockEntry, ReleaseResult } from "../types.ts";
import { holderOf, poll, type Ask } from "./poll.ts";

const OUTCOMES = { present: "released", gone: "expired", unknown: "unknown" } as const;

/** Resolves with the answer of a majority, and deletes the rest in the background. */
function eraseOnAll(nodes: readonly LockNode[], erase: Ask): Promise<ReleaseResult> {
  const { promise, resolve } = Promise.withResolvers<ReleaseResult>();
  poll(nodes, erase, judgePresence, true, (decision, perNode) =>
    resolve({ outcome: OUTCOMES[decision], perNode }),
  );
  return promise;
}

/** Deletes our value on all nodes. */
export function releaseOnce(nodes: readonly LockNode[], entry: LockEntry): Promise<ReleaseResult> {
  const request = requestOf("release", entry);
  return eraseOnAll(nodes, (node, settle, isSpare) => node.erase(request, settle, isSpare));
}

/** Finds the holder of a key. Waits for all nodes, not only for a majority. */
export function inspectOnce(nodes: readonly LockNode[], key: string): Promise<Inspection> {
  const { promise, resolve } = Promise.withResolvers<Inspection>();
  const request = requestOf("inspect", { key, value: "no holder", leaseMs: 0 });
  const all = ({ yes, no, mute }: Tally, count: number) =>
    yes + no + mute === count ? true : null;
  poll(
    nodes,
    (node, settle) => node.submit({ request, settle }),
    all,
    true,
    (_, perNode) => resolve({ holder: holderOf(perNode), perNode }),
  );
  return promise;
}

/** How long a forced release tries to reach a node that is away, milliseconds. */
const FORCE_BOUND_MS = 60_000;

/**
 * Deletes the key on every node, whatever its holder is. It deletes only the value that it has just seen, so a newer holder
 * keeps the lock. The old holder notices the loss at its next renewal.
 */
export async function forceReleaseOnce(
  nodes: readonly LockNode[],
  key: string,
): Promise<ReleaseResult> {
  const { perNode: seen } = await inspectOnce(nodes, key);
  return eraseOnAll(nodes, (node, settle) => {
    const verdict = seen[nodes.indexOf(node)] ?? node.pending;
    if (verdict.outcome === "held") {
      const entry = { key, value: verdict.holder, leaseMs: FORCE_BOUND_MS };
      node.erase(requestOf("release", entry), settle);
    } else settle(verdict);
  });
}
