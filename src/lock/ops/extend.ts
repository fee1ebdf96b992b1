import { stampOf, type Clock } from "../../base/clock.ts";
import type { LockNode } from "../node/node.ts";
import { requestOf } from "../node/op.ts";
import { judgePresence } from "../quorum.ts";
import type { ExtendResult, LockEntry, NodeVerdict } from "../types.ts";
import { grantFrom } from "../validity.ts";
import { holderOf, poll } from "./poll.ts";

interface Renewal {
  readonly entry: LockEntry;
  /** Number of nodes that have not answered yet. */
  open: number;
  /** Only a `confirmed` renewal may set the value on nodes that lost it. */
  state: "asking" | "confirmed" | "over";
}

/** Renewals with missing answers, by key. */
export type Renewals = Map<string, Set<Renewal>>;

/** Ends the right of running renewals to set the value again. ORDER: before the release is sent. */
export function stopHealing(renewals: Renewals, key: string, value: string): void {
  for (const renewal of renewals.get(key) ?? []) {
    if (renewal.entry.value === value) renewal.state = "over";
  }
}

function begin(renewals: Renewals, entry: LockEntry, open: number): Renewal {
  const renewal: Renewal = { entry, open, state: "asking" };
  const others = renewals.get(entry.key);
  if (others === undefined) renewals.set(entry.key, new Set([renewal]));
  else others.add(renewal);
  return renewal;
}

function countAnswer(renewals: Renewals, renewal: Renewal): void {
  renewal.open -= 1;
  if (renewal.open > 0) return;
  const all = renewals.get(renewal.entry.key);
  all?.delete(renewal);
  if (all?.size === 0) renewals.delete(renewal.entry.key);
}

function heal(node: LockNode, entry: LockEntry): void {
  node.submit({ request: requestOf("acquire", entry), settle: () => undefined });
}

/**
 * Renews by value. Only nodes that still have the value count, because a lock that lost its majority must not get it back
 * by itself. When they are a majority, the other nodes get the value again (SET NX).
 */
export function extendOnce(
  renewals: Renewals,
  nodes: readonly LockNode[],
  clock: Clock,
  entry: LockEntry,
): Promise<ExtendResult> {
  const { promise, resolve } = Promise.withResolvers<ExtendResult>();
  const renewal = begin(renewals, entry, nodes.length);
  const without: LockNode[] = [];
  const request = requestOf("extend", entry);
  const stamp = stampOf(clock);
  poll(
    nodes,
    (node, settle) => {
      const onVerdict = (verdict: NodeVerdict): void => {
        if (verdict.outcome === "absent" && node.exclusion()?.outcome !== "unsafe") {
          if (renewal.state === "asking") without.push(node);
          else if (renewal.state === "confirmed") heal(node, entry);
        }
        countAnswer(renewals, renewal);
        // A node that must not vote is renewed and healed like the others, but it does not count.
        settle(node.exclusion() ?? verdict);
      };
      node.submit({ request, settle: onVerdict });
    },
    judgePresence,
    true,
    (decision, perNode) => {
      const grant = decision === "present" ? grantFrom(entry, stamp, clock) : null;
      const released = renewal.state === "over";
      renewal.state = grant !== null && !released ? "confirmed" : "over";
      if (grant !== null) {
        if (!released) for (const node of without) heal(node, entry);
        resolve({ outcome: "renewed", grant, perNode });
      } else if (decision === "gone") {
        resolve({ outcome: "lost", holder: holderOf(perNode), perNode });
      } else {
        const reason = decision === "present" ? "tooSlow" : "nodes";
        resolve({ outcome: "noQuorum", reason, perNode });
      }
    },
  );
  return promise;
}
