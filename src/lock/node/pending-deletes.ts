import { performance } from "node:perf_hooks";
import type { NodeVerdict } from "../types.ts";
import { type NodeOp, type Request, requestOf } from "./op.ts";
import { isClosed } from "../reasons.ts";

type Answered = (verdict: NodeVerdict) => void;

/**
 * Keys to delete on one node, and sets without an answer that may still arrive there. A pair is a key with its value.
 */
export interface PendingDeletes {
  /** The pair is about to be set again, so an older delete must not follow. */
  cancel(pair: string): void;
  /** Deletes the pair now if possible, and tries again until it is gone or its TTL is over. */
  delete(release: Request, answered?: Answered, isSpare?: boolean): void;
  /** The connection ended before these sets were answered. */
  orphaned(ops: readonly NodeOp[]): void;
  /** A new connection is ready. `sameProcess`: the server may still execute the orphaned sets. */
  connected(sameProcess: boolean): void;
  close(): void;
  readonly size: number;
}

interface Pending {
  readonly release: Request;
  /** Of the longest set that may be there. */
  leaseMs: number;
  /** The pair must be deleted. Otherwise we only remember that a set may arrive. */
  wanted: boolean;
  /** A set of an ended connection may arrive at any time. */
  orphan: boolean;
  /** On `performance.now()`: afterwards the pair cannot be there. Infinity while an orphan waits for the node. */
  until: number;
}

/** A server that hung reads all its sockets within moments. The later rounds are for packets that a network delayed. */
const ROUNDS_MS = [250, 1_000, 4_000, 15_000, 60_000] as const;

/** The value is not there any more, or `close` was called, and nothing is tried again. */
function isFinal(verdict: NodeVerdict): boolean {
  return !["unavailable", "unknown"].includes(verdict.outcome) || isClosed([verdict]);
}

export function createPendingDeletes(send: (op: NodeOp) => void): PendingDeletes {
  const all = createStore();
  let timer: NodeJS.Timeout | undefined;

  function sendDelete(pending: Pending, answered?: Answered, isSpare = false): void {
    const done = (verdict: NodeVerdict): boolean => {
      const sure = isFinal(verdict);
      if (sure && !pending.orphan) all.delete(pending);
      return sure;
    };
    send({
      request: pending.release,
      isSpare,
      settle: (verdict) => {
        // Do not rely on the rounds of the next connection, because this one may stay.
        if (!done(verdict) && timer === undefined) startRounds();
        answered?.(verdict);
      },
      late: done,
    });
  }

  function startRounds(step = 0): void {
    clearTimeout(timer);
    timer = undefined;
    const delay = ROUNDS_MS[step];
    if (delay === undefined || all.size === 0) return;
    timer = setTimeout(() => {
      round();
      startRounds(step + 1);
    }, delay);
  }

  function round(): void {
    const now = performance.now();
    for (const pending of all.list()) {
      if (pending.until <= now) all.delete(pending);
      else if (pending.wanted) sendDelete(pending);
    }
  }

  return {
    cancel(pair) {
      const pending = all.size === 0 ? undefined : all.get(pair);
      if (pending === undefined) return;
      if (pending.orphan) pending.wanted = false;
      else all.delete(pending);
    },
    delete(release, answered, isSpare) {
      const pending = all.remember(release);
      pending.wanted = true;
      sendDelete(pending, answered, isSpare);
    },
    orphaned(ops) {
      for (const { request } of ops) {
        const pending = all.remember(requestOf("release", request));
        pending.orphan = true;
        // The set may wait in the socket buffer of a stopped server. Its TTL starts when the server executes it.
        pending.until = Infinity;
      }
    },
    connected(sameProcess) {
      const now = performance.now();
      for (const pending of all.list().filter(({ orphan }) => orphan)) {
        pending.until = now + pending.leaseMs;
        // The old process is gone, and its socket buffer with it.
        if (!sameProcess) pending.orphan = false;
      }
      round();
      startRounds();
    },
    close() {
      clearTimeout(timer);
      all.clear();
    },
    get size() {
      return all.size;
    },
  };
}

/** When there are so many pairs, the older half is forgotten. The TTL deletes them. An orphan would stay for a whole lease. */
const MOST = 20_000;

function createStore() {
  let pairs = new Map<string, Pending>();
  return {
    get: (pair: string) => pairs.get(pair),
    remember(release: Request): Pending {
      const { leaseMs, pair, until } = release;
      const known = pairs.get(pair);
      if (known !== undefined) {
        known.leaseMs = Math.max(known.leaseMs, leaseMs);
        known.until = Math.max(known.until, until);
        return known;
      }
      if (pairs.size >= MOST) {
        // Half of them at once, because a Map with many deleted entries is slow to search for the oldest one.
        const all = [...pairs];
        const orphans = all.slice(0, MOST / 2).filter(([, { orphan }]) => orphan);
        // Not all orphans, or they would fill the store, and each further pair would copy it.
        pairs = new Map([...orphans.slice(-MOST / 4), ...all.slice(MOST / 2)]);
      }
      const pending = { release, leaseMs, wanted: false, orphan: false, until };
      pairs.set(pair, pending);
      return pending;
    },
    /** Only this object: after a cancel the pair may have a newer one. */
    delete(pending: Pending): void {
      const { pair } = pending.release;
      if (pairs.get(pair) !== pending) return;
      pairs.delete(pair);
      // An old Map keeps its outgrown tables alive until the next full garbage collection.
      if (pairs.size === 0) pairs = new Map();
    },
    list: () => [...pairs.values()],
    clear: () => pairs.clear(),
    get size() {
      return pairs.size;
    },
  };
}
