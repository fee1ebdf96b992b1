/**
 * The mark of one scheduled time of one task (docs/design/lock.md#once). It is first a claim, of which a majority decides who may
 * start the time. The winner then overwrites it to say that it has started.
 */
import { randomUUID } from "node:crypto";
import { OWNER } from "../hold/acquisition.ts";
import { PROBE_KEY } from "../node/keys.ts";
import type { LockNode } from "../node/node.ts";
import { markRequestOf, requestOf } from "../node/op.ts";
import { isNewVote } from "../ops/acquire.ts";
import { poll } from "../ops/poll.ts";
import { inspectOnce } from "../ops/release.ts";
import { judgeAcquire, quorumOf } from "../quorum.ts";
import { MARK_MS } from "../scripts.ts";
import type { NodeVerdict } from "../types.ts";

export interface Mark {
  readonly key: string;
  /** The scheduled time, ms since the epoch. */
  readonly at: number;
}

export interface Claim {
  /** A majority has the claim, so nobody else has started the time, or can. */
  readonly isWon: boolean;
  readonly perNode: readonly NodeVerdict[];
  /** Leaves the time to others. */
  withdraw(): void;
}

const CLAIMED = "claimed by ";
const STARTED = "started by ";

export function markOf(name: string, at: number): Mark {
  return { key: `${PROBE_KEY}:once:${name}:${new Date(at).toISOString()}`, at };
}

/** One try on all nodes. The caller must start the time, or withdraw the claim. */
export function claim(nodes: readonly LockNode[], { key, at }: Mark): Promise<Claim> {
  const { promise, resolve } = Promise.withResolvers<Claim>();
  const entry = { key, value: `${CLAIMED}${OWNER}/${randomUUID()}`, leaseMs: MARK_MS };
  const request = markRequestOf(entry, at);
  poll(
    nodes,
    (node, settle, isSpare) => {
      const exclusion = node.forgot(at) ?? node.exclusion();
      if (exclusion === null) node.submit({ request, settle, isSpare });
      else settle(exclusion);
    },
    judgeAcquire,
    false,
    (decision, verdicts, asked) =>
      resolve({
        isWon: decision === "acquired",
        perNode: verdicts.map((verdict, i) => nodes[i]?.explain(verdict) ?? verdict),
        withdraw() {
          const undo = requestOf("release", entry);
          nodes.slice(0, asked).forEach((node, i) => {
            if (isNewVote(verdicts[i])) node.erase(undo);
          });
        },
      }),
  );
  return promise;
}

/**
 * Tells all nodes, also those without a vote, that the time has started. The commands are written before it returns, so they arrive
 * even if the work then blocks the event loop. If none arrives, other callers get an error where they would have got `false`.
 */
export function recordStart(nodes: readonly LockNode[], { key }: Mark): void {
  const words = ["set", key, STARTED + OWNER, "px", String(MARK_MS)];
  for (const node of nodes) node.call(words, () => undefined);
}

/**
 * Whether any node knows that the time has started. A claim on a majority would prove nothing: its caller may not have got the
 * answers, and withdraws it then.
 */
export async function hasStarted(nodes: readonly LockNode[], { key }: Mark): Promise<boolean> {
  const { perNode } = await inspectOnce(nodes, key);
  return perNode.some((one) => one.outcome === "held" && one.holder.startsWith(STARTED));
}

/** The nodes that may have lost their vote on this time, if the others are no majority. Otherwise null. */
export function forgottenBy(nodes: readonly LockNode[], { at }: Mark): NodeVerdict[] | null {
  const forgetful = nodes.flatMap((node) => node.forgot(at) ?? []);
  return nodes.length - forgetful.length < quorumOf(nodes.length) ? forgetful : null;
}

/** The claims of other callers that a try has met, such as `claimed by HOST:PID/ID`. */
export function claimsIn(perNode: readonly NodeVerdict[]): string[] {
  const holders = perNode.flatMap((one) => (one.outcome === "held" ? one.holder : []));
  return [...new Set(holders)].filter((holder) => holder.startsWith(CLAIMED));
}
