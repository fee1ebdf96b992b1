import { splitKey, type Key } from "../../api/names.ts";

/** Waiting keys by priority. Within a priority the namespaces take turns, and each has its keys in order of arrival. */
export interface PriorityQueue {
  /** A key that waits already keeps the higher of its two priorities. */
  push(key: Key, priority: number): void;
  /** The next key of the highest priority; undefined when none waits, or only in these namespaces. */
  shift(except?: ReadonlySet<string>): { key: Key; priority: number } | undefined;
  clear(): void;
  /** How many keys of at least this priority wait. */
  size(atLeast?: number): number;
}

/** The keys of one priority. */
interface Line {
  priority: number;
  size: number;
  /** In the order of their turns. */
  namespaces: Map<string, Set<Key>>;
}

/** One line per priority. Maps and Sets keep the order of arrival, and remove from the middle at no cost. */
export function createPriorityQueue(): PriorityQueue {
  /** The highest priority first. There are few, and a line stays when it is empty. */
  const lines: Line[] = [];
  const lineOf = new Map<Key, Line>();

  function lineFor(priority: number): Line {
    const known = lines.find((line) => line.priority === priority);
    if (known !== undefined) return known;
    const line: Line = { priority, size: 0, namespaces: new Map() };
    lines.push(line);
    lines.sort((a, b) => b.priority - a.priority);
    return line;
  }

  function remove(key: Key, namespace: string, line: Line): void {
    const keys = line.namespaces.get(namespace);
    keys?.delete(key);
    if (keys?.size === 0) line.namespaces.delete(namespace);
    line.size--;
    lineOf.delete(key);
  }

  return {
    push(key, priority) {
      const old = lineOf.get(key);
      if (priority <= (old?.priority ?? -Infinity)) return;
      const { namespace } = splitKey(key);
      // A raised key goes to the end of its new line.
      if (old !== undefined) remove(key, namespace, old);
      const line = lineFor(priority);
      line.namespaces.set(namespace, (line.namespaces.get(namespace) ?? new Set()).add(key));
      line.size++;
      lineOf.set(key, line);
    },
    shift(except) {
      for (const line of lines) {
        for (const [namespace, keys] of line.namespaces) {
          if (except?.has(namespace) === true) continue;
          const [key = ""] = keys;
          remove(key, namespace, line);
          // The other namespaces have their turns first.
          if (line.namespaces.size > 1 && line.namespaces.delete(namespace))
            line.namespaces.set(namespace, keys);
          return { key, priority: line.priority };
        }
      }
      return undefined;
    },
    clear() {
      lines.length = 0;
      lineOf.clear();
    },
    size: (atLeast = -Infinity) =>
      lines.reduce((sum, { priority, size }) => (priority >= atLeast ? sum + size : sum), 0),
  };
}

/** The same keys, with the namespaces in turns, so that one with many keys does not keep the others waiting. */
export const fairly = (keys: Iterable<Key>): Iterable<Key> =>
  inTurns(Map.groupBy(keys, (key) => splitKey(key).namespace).values());

/** The first key of each namespace, then the second of each, and so on. */
function* inTurns(namespaces: Iterable<Iterable<Key>>): Generator<Key> {
  let round = Array.from(namespaces, (keys) => keys[Symbol.iterator]());
  while (round.length > 0) {
    const left: typeof round = [];
    for (const keys of round) {
      const { done, value } = keys.next();
      if (done === true) continue;
      yield value;
      left.push(keys);
    }
    round = left;
  }
}
