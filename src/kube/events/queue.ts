import type { Timers } from "../../base/clock.ts";
import { createTurns } from "../../base/turns.ts";

/** The recorder drops new events when this many wait, unless their namespace has fewer than RESERVED. */
export const MAX_QUEUED = 1000;
const RESERVED = 20;
const CONCURRENCY = 4;

/** Writes that can wait: a few at a time, with the namespaces in turns. */
export function createEventQueue<E>({
  write,
  namespaceOf,
  timers,
}: {
  write(entry: E): Promise<void>;
  namespaceOf(entry: E): string;
  timers: Timers;
}) {
  const ready = createTurns<E>();
  const delayed = new Set<() => void>();
  const whenEmpty = new Set<() => void>();
  let writing = 0;

  /** Entries that are delayed, ready or being written. */
  let size = 0;
  const sizes = new Map<string, number>();
  const sizeBeside = (entry: E): number => sizes.get(namespaceOf(entry)) ?? 0;

  function count(entry: E, change: 1 | -1): void {
    const own = sizeBeside(entry) + change;
    if (own === 0) sizes.delete(namespaceOf(entry));
    else sizes.set(namespaceOf(entry), own);
    size += change;
  }

  function next(): void {
    while (writing < CONCURRENCY) {
      const entry = ready.shift();
      if (entry === undefined) break;
      writing++;
      void write(entry).finally(() => {
        writing--;
        count(entry, -1);
        next();
      });
    }
    if (size === 0) for (const resolve of whenEmpty) resolve();
  }

  return {
    hasRoomFor: (entry: E): boolean => size < MAX_QUEUED || sizeBeside(entry) < RESERVED,
    add(entry: E, waitMs: number): void {
      count(entry, 1);
      if (waitMs <= 0) {
        ready.add(namespaceOf(entry), entry);
        // Later, because the caller is in the middle of something more urgent.
        queueMicrotask(next);
        return;
      }
      const cancel = timers.after(waitMs, () => {
        delayed.delete(cancel);
        ready.add(namespaceOf(entry), entry);
        next();
      });
      delayed.add(cancel);
    },
    /** Resolves when nothing is left, or after `timeoutMs`. */
    async flush(timeoutMs: number): Promise<void> {
      if (size === 0) return;
      const { promise, resolve } = Promise.withResolvers<void>();
      whenEmpty.add(resolve);
      const cancel = timers.after(timeoutMs, resolve);
      await promise;
      cancel();
      whenEmpty.delete(resolve);
    },
    close(): void {
      for (const cancel of delayed) cancel();
      delayed.clear();
      ready.clear();
      size = writing;
    },
  };
}
