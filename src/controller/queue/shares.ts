/** Which namespace may have one more worker of a work queue. */
import { splitKey, type Key } from "../../api/names.ts";
import type { Clock, Timers } from "../../base/clock.ts";
import { createPacing } from "./pacing.ts";
import type { Flow, KeyTraits, PriorityQueue } from "./priority-queue.ts";
import { createSlowNamespaces } from "./slow-namespaces.ts";

export interface Shares {
  hasWorker(): boolean;
  /** Whether this flow may have that worker. */
  mayStart(flow: Flow): boolean;
  /** @returns what to call at the end of the reconcile */
  began(key: Key): () => void;
  /** The API server has admitted a Job of this key. Unless that was slow, its namespace is not slow any more. */
  admitted(key: Key): void;
  stop(): void;
}

export interface ShareOptions extends KeyTraits {
  /** How many keys are reconciled at the same time, at least 1. Beside slow namespaces there can be half as many again. */
  concurrency: number;
  /** While this returns true, no key of the namespace starts. Without one: no key at all. */
  isPaused?: (namespace?: string) => boolean;
}

/**
 * The largest share of the workers that one namespace may have, of those that the others leave. Its reconciles may all be slow. What
 * is left is for the others, whatever their priority.
 */
const MOST_WORKERS = 0.75;
/**
 * Its share of all workers while other namespaces have work, and the least that this comes to. Free workers alone do not help
 * those: their requests would wait behind its own in the API server.
 */
const SHARED = { share: 0.25, least: 4 };
/**
 * The spare workers, as a share of the others. A namespace that is not slow gets one. There are only few, because it may hang as well,
 * and each request that hangs holds one of the API server's seats, which all service accounts share.
 */
const SPARE = 0.5;
/** A namespace counts as having work for so long after the start of a reconcile, ms. */
const RECENT_MS = 2_000;

/** @param onFree a flow may start that could not before */
export function createShares(
  time: { correctedClock: Pick<Clock, "monotonic">; timers: Timers },
  { concurrency, isPaused, largeSizeOf }: ShareOptions,
  waiting: Pick<PriorityQueue, "has">,
  onFree: () => void,
): Shares {
  const pacing = createPacing(time.correctedClock, time.timers, onFree);
  const slow = createSlowNamespaces(time.correctedClock, time.timers, onFree);
  const workers = new Map<string, number>();
  const shared = Math.max(SHARED.least, SHARED.share * concurrency);
  let free = concurrency;
  /** The last two namespaces that have started a key; monotonic, ms. */
  let latest: { namespace: string; at: number }[] = [];

  const othersWork = (own: string): boolean =>
    latest.some(
      ({ namespace, at }) => namespace !== own && time.correctedClock.monotonic() - at < RECENT_MS,
    );

  function count(namespace: string, change: number): void {
    const own = (workers.get(namespace) ?? 0) + change;
    if (own === 0) workers.delete(namespace);
    else workers.set(namespace, own);
    free -= change;
  }

  /** Spare workers are used only while slow namespaces have most of the others. */
  function hasSpare(): boolean {
    let ofSlow = 0;
    for (const [namespace, own] of workers) if (slow.has(namespace)) ofSlow += own;
    return ofSlow >= MOST_WORKERS * concurrency && free + Math.floor(SPARE * concurrency) > 0;
  }

  return {
    hasWorker: () => (free > 0 || hasSpare()) && isPaused?.() !== true,
    mayStart({ namespace, isLarge }) {
      const own = workers.get(namespace) ?? 0;
      const mayUseSpare = own === 0 && !slow.has(namespace);
      if (own >= MOST_WORKERS * (free + own) && !mayUseSpare) return false;
      if (own >= shared && othersWork(namespace)) return false;
      return !(isLarge && pacing.isWaiting(namespace)) && isPaused?.(namespace) !== true;
    },
    admitted: (key) => slow.forget(splitKey(key).namespace),
    began(key) {
      const [{ namespace }, size = 0] = [splitKey(key), largeSizeOf?.(key)];
      const ended = size > 0 ? pacing.began(namespace, size) : undefined;
      const settled = slow.began(namespace);
      count(namespace, 1);
      const other = latest.filter((one) => one.namespace !== namespace).slice(0, 1);
      latest = [{ namespace, at: time.correctedClock.monotonic() }, ...other];
      return () => {
        settled();
        count(namespace, -1);
        ended?.(waiting.has({ namespace, isLarge: true }));
      };
    },
    stop: pacing.stop,
  };
}
