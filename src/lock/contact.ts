/**
 * Contact with the nodes, at the start of a process and after a pause. During a pause, servers and routers close idle connections,
 * and the last answer of the sentinels expires. Operations then wait until the nodes were reached, or have failed.
 */
import { elapsedSince, stampOf, systemClock } from "../base/clock.ts";
import type { NodeContext } from "./node/context.ts";
import { LOOK_UP_MS } from "./node/look-up.ts";
import type { LockNode } from "./node/node.ts";
import { MAX_LEASE_MS } from "./options/checks.ts";
import { quorumOf } from "./quorum.ts";

/** What an operation has to wait for. Mostly undefined, because a promise would cost each lock time. */
export interface Contact {
  /** Until a majority was reached and votes, or else all nodes were tried. */
  readonly majority: () => Promise<void> | undefined;
  /** Until all nodes were tried. */
  readonly all: () => Promise<void> | undefined;
  close(): void;
}

/** The process was paused if its heartbeat is late by the time-out of a call, or by so many milliseconds. */
const PAUSE_MS = 2_000;

interface Round {
  majority: Promise<void> | undefined;
  all: Promise<void> | undefined;
}

export function watchContact(
  nodes: readonly LockNode[],
  { every, heartbeatMs, nodeTimeoutMs }: NodeContext,
): Contact {
  const longestGapMs = heartbeatMs + Math.min(nodeTimeoutMs, PAUSE_MS);
  // The real clock, as for the interval, whatever the option `clock` is.
  let lastBeat = stampOf(systemClock);
  const startMs = Math.min(LOOK_UP_MS + 2 * nodeTimeoutMs, MAX_LEASE_MS);
  let round = tryNodes(nodes, ({ tried }) => tried, startMs);

  function current(): Round {
    if (elapsedSince(lastBeat, systemClock) > longestGapMs) {
      lastBeat = stampOf(systemClock);
      round = tryNodes(nodes, (node) => node.refresh(), LOOK_UP_MS + PAUSE_MS);
    }
    return round;
  }

  const close = every(heartbeatMs, () => {
    current();
    lastBeat = stampOf(systemClock);
  });
  return { majority: () => current().majority, all: () => current().all, close };
}

/** @param mostMs then the round is over in any case */
function tryNodes(
  nodes: readonly LockNode[],
  reach: (node: LockNode) => Promise<void>,
  mostMs: number,
): Round {
  const ends = { majority: Promise.withResolvers<void>(), all: Promise.withResolvers<void>() };
  const round: Round = { majority: ends.majority.promise, all: ends.all.promise };
  function end(...parts: (keyof Round)[]): void {
    for (const part of parts) {
      ends[part].resolve();
      round[part] = undefined;
    }
    if (round.all === undefined) clearTimeout(timer);
  }
  const timer = setTimeout(end, mostMs, "majority", "all");
  const tried: LockNode[] = [];
  for (const node of nodes) {
    void reach(node).then(() => {
      tried.push(node);
      const voting = tried.filter((one) => one.health().state === "up");
      if (tried.length === nodes.length) end("majority", "all");
      else if (voting.length >= quorumOf(nodes.length)) end("majority");
    });
  }
  return round;
}
