import { stampOf, type Clock } from "../../base/clock.ts";
import type { LockNode } from "../node/node.ts";
import { requestOf } from "../node/op.ts";
import { judgeAcquire } from "../quorum.ts";
import type { AcquireResult, LockEntry, NodeVerdict } from "../types.ts";
import { grantFrom } from "../validity.ts";
import { holderOf, poll } from "./poll.ts";

/** One try on all nodes. If it fails, its votes are deleted. */
export function acquireOnce(
  nodes: readonly LockNode[],
  clock: Clock,
  entry: LockEntry,
): Promise<AcquireResult> {
  const { promise, resolve } = Promise.withResolvers<AcquireResult>();
  const request = requestOf("acquire", entry);
  // ORDER: before the first byte is sent, because a node may grant the lock from then on.
  const stamp = stampOf(clock);
  poll(
    nodes,
    (node, settle, isSpare) => {
      const exclusion = node.exclusion();
      if (exclusion === null) node.submit({ request, settle, isSpare });
      else settle(exclusion);
    },
    judgeAcquire,
    false,
    (decision, perNode, asked) => {
      const grant = decision === "acquired" ? grantFrom(entry, stamp, clock) : null;
      if (grant !== null) {
        // A quarantined node gets the value too, so that it can confirm the lock when it votes again.
        nodes.forEach((node, i) => {
          if (perNode[i]?.outcome === "quarantined") {
            node.submit({ request, settle: () => undefined });
          }
        });
        resolve({ outcome: "acquired", grant, perNode });
        return;
      }
      // A value that was there before is also that of a holder, who may count on each node that has it.
      if (!perNode.some((verdict) => "mine" in verdict)) {
        const undo = requestOf("release", entry);
        nodes.slice(0, asked).forEach((node, i) => {
          if (isNewVote(perNode[i])) node.erase(undo, undefined, true);
        });
      }
      if (decision === "held") {
        resolve({ outcome: "held", holder: holderOf(perNode), perNode });
        return;
      }
      const reason = decision === "acquired" ? "tooSlow" : "nodes";
      const known = perNode.map((verdict, i) => nodes[i]?.explain(verdict) ?? verdict);
      resolve({ outcome: "noQuorum", reason, perNode: known });
    },
  );
  return promise;
}

/**
 * Whether this try may have set the value. The delete follows the set on the same connection, so it also undoes a set that
 * is still on its way.
 */
export function isNewVote(verdict: NodeVerdict | undefined): boolean {
  return verdict?.outcome === "yes" || verdict?.outcome === "unknown";
}
