import { LockConfigError } from "./errors.ts";
import type { LockNode } from "./node/node.ts";
import { MISCONFIGURED, OUT_OF_REACH } from "./reasons.ts";
import { quorumOf } from "./quorum.ts";
import type { LockHealth } from "./types.ts";

export function healthOf(nodes: readonly LockNode[]): LockHealth {
  const all = nodes.map((node) => node.health());
  const up = all.filter(({ state }) => state === "up").length;
  const needed = quorumOf(nodes.length);
  return { quorum: up >= needed, up, needed, nodes: all };
}

/** One line for a probe, a condition or a log: the nodes that do not vote, and those with a concern, with reasons. */
export function describeHealth(health: LockHealth): string {
  const missing = health.nodes
    .filter(({ state }) => state !== "up")
    .map(
      ({ node, reason, message }) =>
        `${node} ${reason ?? "down"} (${message ?? "no reason given"})`,
    );
  const head = `${health.up} of ${health.nodes.length} Redis nodes up (${health.needed} needed)`;
  const concerns = health.nodes.flatMap(({ node, concern }) =>
    concern === undefined ? [] : [`${node} ${concern.reason} (${concern.message})`],
  );
  return [head, ...missing, ...concerns].join("; ");
}

/** @throws LockConfigError for the first such node, with all of them in the message */
export function refuseMisconfigured(health: LockHealth): void {
  const named = health.nodes.filter(({ reason = "" }) => !OUT_OF_REACH.test(reason));
  const wrong = health.nodes.flatMap(({ node, reason = "", message = "" }, i) =>
    MISCONFIGURED.test(reason) || (OUT_OF_REACH.test(reason) && named.length < health.needed)
      ? [{ field: `nodes[${i}]`, text: `${node} ${reason}: ${message}` }]
      : [],
  );
  const [first, ...others] = wrong;
  if (first === undefined) return;
  const more = others.map(({ field, text }) => `; ${field}: ${text}`).join("");
  throw new LockConfigError(first.field, first.text + more);
}
