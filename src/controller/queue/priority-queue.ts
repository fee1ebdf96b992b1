import { splitKey, type Key } from "../../api/names.ts";
import { createTurns, type Turns } from "../../base/turns.ts";

/** The keys that take their turns as one: the large jobs of a namespace, or its others. */
export interface Flow {
  namespace: string;
  isLarge: boolean;
}

/** Waiting keys by priority. Within a priority the flows take turns, and each has its keys in order of arrival. */
export interface PriorityQueue {
  /** A key that waits already keeps the higher of its two priorities. */
  push(key: Key, priority: number): void;
  /** The next key of the highest priority; undefined when none waits whose flow may start. */
  shift(mayStart: (flow: Flow) => boolean): { key: Key; priority: number } | undefined;
  clear(): void;
  size(): number;
  /** Whether a key of this flow waits, with at least this priority. */
  has(flow: Flow, atLeast?: number): boolean;
}

/** The keys of one priority. */
interface Line {
  priority: number;
  /** By idOf. */
  flows: Turns<Waiting>;
}

interface Waiting extends Flow {
  key: Key;
  line: Line;
}

const idOf = ({ namespace, isLarge }: Flow): string => (isLarge ? `${namespace}/` : namespace);

/** One line per priority. */
export function createPriorityQueue(isLarge: (key: Key) => boolean): PriorityQueue {
  /** The highest priority first. There are few, and a line stays when it is empty. */
  const lines: Line[] = [];
  const waiting = new Map<Key, Waiting>();

  function lineFor(priority: number): Line {
    const known = lines.find((line) => line.priority === priority);
    if (known !== undefined) return known;
    const line: Line = { priority, flows: createTurns() };
    lines.push(line);
    lines.sort((a, b) => b.priority - a.priority);
    return line;
  }

  return {
    push(key, priority) {
      const old = waiting.get(key);
      const line = lineFor(Math.max(priority, old?.line.priority ?? -Infinity));
      const own = { key, line, namespace: splitKey(key).namespace, isLarge: isLarge(key) };
      if (old?.line === line && old.isLarge === own.isLarge) return;
      // A key that is raised, or whose size has changed, goes to the end of its new flow.
      old?.line.flows.delete(idOf(old), old);
      line.flows.add(idOf(own), own);
      waiting.set(key, own);
    },
    shift(mayStart) {
      for (const { priority, flows } of lines) {
        const next = flows.shift(mayStart);
        if (next === undefined) continue;
        waiting.delete(next.key);
        return { key: next.key, priority };
      }
      return undefined;
    },
    clear() {
      lines.length = 0;
      waiting.clear();
    },
    size: () => waiting.size,
    has: (flow, atLeast = -Infinity) =>
      lines.some(({ priority, flows }) => priority >= atLeast && flows.has(idOf(flow))),
  };
}

/** The same keys, with the namespaces in turns, so that one with many keys does not keep the others waiting. */
export function* fairly(keys: Iterable<Key>): Generator<Key> {
  const turns = createTurns<Key>();
  for (const key of keys) turns.add(splitKey(key).namespace, key);
  for (let key = turns.shift(); key !== undefined; key = turns.shift()) yield key;
}
