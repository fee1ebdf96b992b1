import { type Clock, systemTimers } from "../base/clock.ts";
import { type Contact, watchContact } from "./contact.ts";
import { healthOf } from "./health.ts";
import type { NodeContext } from "./node/context.ts";
import { createIntervals } from "./node/intervals.ts";
import { isClosed } from "./reasons.ts";
import { createNodeList } from "./node/node-list.ts";
import { createNode, type LockNode } from "./node/node.ts";
import { checkMs, DEFAULT_LEASE_MS, MIN_LEASE_MS, parseTiming } from "./options/checks.ts";
import { parseLists } from "./options/list.ts";
import { parseNodes } from "./options/node-config.ts";
import type { QuorumLockOptions } from "./options/options.ts";
import type { LockHealth } from "./types.ts";

/** The Redis nodes of one lock. */
export interface LockNodes {
  readonly nodes: readonly LockNode[];
  /** Resolves when each node was tried once. */
  readonly tried: Promise<unknown>;
  /** What an operation has to wait for, at the start and after a pause of the process. */
  readonly contact: Contact["majority"];
  /** The same for all nodes. */
  readonly fullContact: Contact["all"];
  /** No lease may be longer, milliseconds. 0: not limited. */
  readonly mostMs: number;
  readonly defaultLeaseMs: number;
  health(): LockHealth;
  /** @returns the function that removes the listener */
  onHealth(listener: (health: LockHealth) => void): () => void;
  close(): Promise<void>;
}

/** Connects in the background. @throws LockConfigError for a configuration that cannot work */
export function connectNodes(options: QuorumLockOptions, clock: Clock): LockNodes {
  const configs = parseNodes(options.nodes);
  const timing = parseTiming(options);
  const maxLeaseMs = checkMs("maxLeaseMs", options.maxLeaseMs ?? DEFAULT_LEASE_MS, MIN_LEASE_MS);
  const { names, retiring: retired, longestMs } = parseLists(options, configs, maxLeaseMs);
  const { observer, timers = systemTimers, fenced = false } = options;
  const mostMs = fenced ? 0 : maxLeaseMs;
  const listeners = new Set<(health: LockHealth) => void>();

  const context: NodeContext = {
    ...timing,
    clock,
    timers,
    every: createIntervals(),
    names,
    nodeList: createNodeList(names),
    mostMs,
    waitMs: longestMs,
    fenced,
    random: options.random ?? Math.random,
    clientName: options.clientName ?? "lockedcron",
    twinOf: (node, runId) => twinOf(nodes, node, runId),
    isAnyUnsafe: () => nodes.some((node) => node.health().state === "unsafe"),
    onChange() {
      const health = healthOf(nodes);
      // Later, so that an error of a listener does not stop the lock.
      for (const listener of listeners) queueMicrotask(() => listener(health));
    },
    onNews() {
      for (const node of [...nodes, ...retiring]) node.recheck();
    },
    onRtt: (node, rttMs) => observer?.nodeReply?.({ node, rttMs }),
  };
  const nodes: readonly LockNode[] = configs.map((config) => createNode(config, context));
  /** Nodes of the previous list only. They are told that it is replaced, and get no locks. */
  const retiring = retired.map((config) => createNode(config, context));

  const contact = watchContact(nodes, context);

  return {
    nodes,
    tried: Promise.all(nodes.map(({ tried }) => tried)),
    contact: contact.majority,
    fullContact: contact.all,
    mostMs,
    defaultLeaseMs: Math.min(maxLeaseMs, DEFAULT_LEASE_MS),
    health: () => healthOf(nodes),
    onHealth(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    async close() {
      contact.close();
      // ORDER: votes are sent, failed tries delete them, and the deletes are sent, before the first connection ends.
      for (const node of nodes) node.hurry();
      for (const node of nodes) node.giveUp();
      await new Promise(setImmediate);
      for (const node of nodes) node.hurry();
      await Promise.all([...nodes, ...retiring].map((node) => node.close()));
      listeners.clear();
    },
  };
}

/** Another entry for the same server process. Only the first entry of the list votes. */
function twinOf(nodes: readonly LockNode[], name: string, runId: string): string | undefined {
  const first = nodes.find((node) => node.name === name || node.health().facts?.runId === runId);
  return first?.name === name ? undefined : first?.name;
}

/** Resolves with the health as soon as a majority is up, or when the time is over. */
export async function waitForQuorum(
  { health, onHealth }: Pick<LockNodes, "health" | "onHealth">,
  timeoutMs: number,
): Promise<LockHealth> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const isOver = ({ quorum, nodes }: LockHealth) => quorum || isClosed(nodes);
  const look = () => isOver(health()) && resolve();
  const timer = setTimeout(resolve, checkMs("timeoutMs", timeoutMs, 0));
  const stop = onHealth(look);
  look();
  await promise;
  stop();
  clearTimeout(timer);
  return health();
}
