import type { Timers } from "../../base/clock.ts";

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
  const ready = createTurns(namespaceOf);
  const delayed = new Set<() => void>();
  const whenEmpty = new Set<() => void>();
  let writing = 0;

  /** Entries that wait or are being written. */
  const size = (): number => ready.size() + delayed.size + writing;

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
    hasRoomFor: (entry: E): boolean => size() < MAX_QUEUED || ready.sizeBeside(entry) < RESERVED,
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
      ready.clear();
    },
  };
}

function createTurns<E>(namespaceOf: (entry: E) => string) {
  /** By namespace, in the order of their turns. */
  const ready = new Map<string, E[]>();
  let waiting = 0;

  function push(entry: E): void {
    const namespace = namespaceOf(entry);
    const own = ready.get(namespace) ?? [];
    own.push(entry);
    ready.set(namespace, own);
    waiting++;
  }

  function shift(): E | undefined {
    const [namespace = "", own] = ready.entries().next().value ?? [];
    if (own === undefined) return undefined;
    ready.delete(namespace);
    if (own.length > 1) ready.set(namespace, own);
    waiting--;
    return own.shift();
  }

  return {
    push,
    shift,
    size: (): number => waiting,
    sizeBeside: (entry: E): number => ready.get(namespaceOf(entry))?.length ?? 0,
    clear(): void {
      ready.clear();
      waiting = 0;
    },
  };
}
