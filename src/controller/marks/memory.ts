/** The marks that this process remembers. They outlive its caches, which a restore makes worthless. */
import type { Key } from "../../api/names.ts";
import type { Clock } from "../../base/clock.ts";
import { isLater, MARK_TTL_MS } from "../../domain/restore/mark.ts";
import type { Mark } from "../../domain/formats/mark.ts";

/** Only what the caches do not know. */
export interface Memory {
  get(key: Key): Mark | undefined;
  /** Keeps the later one. */
  keep(key: Key, mark: Mark): void;
  forget(key: Key): void;
  /** Drops what has expired, and the oldest entries without an object. ORDER: only when the caches are complete. */
  prune(hasLedger: (key: Key) => boolean, hasMutex: (mutex: string) => boolean): void;
  all(): Iterable<[Key, Mark]>;
  /** The highest token that it has seen of each mutex. */
  readonly tokens: Map<string, number>;
  /** When this process began, monotonic, ms. Its wall clock may be wrong, or be set later. */
  readonly startedAt: number;
  /** It has heard most Redis nodes. */
  isInformed: boolean;
  /** It has made sure that it knows of any gap before its start. */
  hasLookedForGap: boolean;
  /** The most ledgers that it had at a restore. A restore may take them all away, and their jobs may be created again. */
  mostAtRestore: number;
}

/** Tenants may delete jobs without end. Redis has the older marks. */
export const MAX_ENDED = 5_000;

export function createMemory(clock: Pick<Clock, "monotonic">): Memory {
  const marks = new Map<Key, { mark: Mark; at: number }>();
  const ended = new Set<Key>();

  function forget(key: Key): void {
    marks.delete(key);
    ended.delete(key);
  }

  function surplus(keys: Iterable<Key>, isNeeded: (key: Key) => boolean): Key[] {
    return [...keys].filter((key) => !isNeeded(key)).slice(0, -MAX_ENDED - memory.mostAtRestore);
  }

  const memory: Memory = {
    get: (key) => marks.get(key)?.mark,
    keep(key, mark) {
      const old = marks.get(key)?.mark;
      // Redis may tell of a deletion before the watch does, and its copy lacks the runs.
      const isFuller = mark.active !== undefined && old?.active === undefined;
      if (old !== undefined && (isFuller ? isLater(old, mark) : !isLater(mark, old))) return;
      forget(key);
      const isHere = old?.isHere === true && mark.owners.includes(old.owners.at(-1) ?? "");
      marks.set(key, { mark: isHere ? { ...mark, isHere } : mark, at: clock.monotonic() });
      if (mark.endedAt !== undefined) ended.add(key);
      const [oldest = ""] = ended;
      if (ended.size > MAX_ENDED) forget(oldest);
    },
    forget,
    prune(hasLedger, hasMutex) {
      for (const [key, { at }] of marks) if (clock.monotonic() - at >= MARK_TTL_MS) forget(key);
      surplus(marks.keys(), (key) => ended.has(key) || hasLedger(key)).forEach(forget);
      for (const mutex of surplus(memory.tokens.keys(), hasMutex)) memory.tokens.delete(mutex);
    },
    all: () => Array.from(marks, ([key, { mark }]) => [key, mark]),
    tokens: new Map(),
    startedAt: clock.monotonic(),
    isInformed: false,
    hasLookedForGap: false,
    mostAtRestore: 0,
  };
  return memory;
}
