import type { Timers } from "../../base/clock.ts";

/** The recorder drops new events when this many wait. */
export const MAX_QUEUED = 1000;
const CONCURRENCY = 4;

/** Writes that can wait: a few at a time. */
export function createEventQueue<E>({
  write,
  timers,
}: {
  write(entry: E): Promise<void>;
  timers: Timers;
}) {
  const ready: E[] = [];
  const delayed = new Set<() => void>();
  const whenEmpty = new Set<() => void>();
  let writing = 0;

  /** Entries that wait or are being written. */
  const size = (): number => ready.length + delayed.size + writing;

  function next(): void {
    while (writing < CONCURRENCY) {
      const entry = ready.shift();
      if (entry === undefined) break;
      writing++;
      void write(entry).finally(() => {
        writing--;
        next();
      });
    }
    if (size() === 0) for (const resolve of whenEmpty) resolve();
  }

  return {
    size,
    add(entry: E, waitMs: number): void {
      if (waitMs <= 0) {
        ready.push(entry);
        // Later, because the caller is in the middle of something more urgent.
        queueMicrotask(next);
        return;
      }
      const cancel = timers.after(waitMs, () => {
        delayed.delete(cancel);
        ready.push(entry);
        next();
      });
      delayed.add(cancel);
    },
    /** Resolves when nothing is left, or after `timeoutMs`. */
    async flush(timeoutMs: number): Promise<void> {
      if (size() === 0) return;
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
      ready.length = 0;
    },
  };
}
