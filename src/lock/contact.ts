/**
 * What a process knows of its nodes is worthless at its start, and after a pause: servers and routers close idle connections, and
 * the word of the sentinels expires. Operations then wait until the nodes were reached, or were not.
 */
import { systemClock } from "../base/clock.ts";
import type { NodeContext } from "./node/context.ts";
import { LOOK_UP_MS } from "./node/look-up.ts";
import type { LockNode } from "./node/node.ts";
import { MAX_LEASE_MS } from "./options/checks.ts";
import { quorumOf } from "./quorum.ts";
import { elapsedSince, stampOf } from "./validity.ts";

export interface Contact {
  /** What an operation has to wait for. Mostly undefined, because a promise would cost each lock time. */
  readonly pending: () => Promise<void> | undefined;
  close(): void;
}

/** The process was paused if its heartbeat is so many milliseconds late. */
const PAUSE_MS = 2_000;

export function watchContact(
  nodes: readonly LockNode[],
  {
    every,
    heartbeatMs,
    nodeTimeoutMs,
  }: Pick<NodeContext, "every" | "heartbeatMs" | "nodeTimeoutMs">,
): Contact {
  // The real clock, as for the interval, whatever the option `clock` is.
  let lastBeat = stampOf(systemClock);
  let waiting: Promise<void> | undefined;

  function waitFor(contact: (node: LockNode) => Promise<void>, mostMs: number): void {
    const reached = majorityOrAll(nodes, contact, mostMs).then(() => {
      if (waiting === reached) waiting = undefined;
    });
    waiting = reached;
  }

  function pending(): Promise<void> | undefined {
    if (elapsedSince(lastBeat, systemClock) > heartbeatMs + PAUSE_MS) {
      lastBeat = stampOf(systemClock);
      waitFor((node) => node.refresh(), LOOK_UP_MS + PAUSE_MS);
    }
    return waiting;
  }

  waitFor(({ tried }) => tried, Math.min(LOOK_UP_MS + 2 * nodeTimeoutMs, MAX_LEASE_MS));
  const close = every(heartbeatMs, () => {
    void pending();
    lastBeat = stampOf(systemClock);
  });
  return { pending, close };
}

/** Resolves when a majority was reached and votes, when all nodes were tried, or after `mostMs`. */
function majorityOrAll(
  nodes: readonly LockNode[],
  contact: (node: LockNode) => Promise<void>,
  mostMs: number,
): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, mostMs);
    const tried: LockNode[] = [];
    for (const node of nodes) {
      void contact(node).then(() => {
        tried.push(node);
        const voting = tried.filter((one) => one.health().state === "up");
        if (tried.length < nodes.length && voting.length < quorumOf(nodes.length)) return;
        clearTimeout(timer);
        resolve();
      });
    }
  });
}
