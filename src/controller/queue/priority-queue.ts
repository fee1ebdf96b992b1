import { splitKey, type Key } from "../../api/names.ts";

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
  /** By idOf, in the order of their turns. */
  flows: Map<string, QueuedFlow>;
}

interface QueuedFlow extends Flow {
  line: Line;
  keys: Set<Key>;
}

const idOf = ({ namespace, isLarge }: Flow): string => (isLarge ? `${namespace}/` : namespace);

/** One line per priority. Maps and Sets keep the order of arrival, and remove from the middle at no cost. */
export function createPriorityQueue(isLarge: (key: Key) => boolean): PriorityQueue {
  /** The highest priority first. There are few, and a line stays when it is empty. */
  const lines: Line[] = [];
  const flowOf = new Map<Key, QueuedFlow>();

  function lineFor(priority: number): Line {
    const known = lines.find((line) => line.priority === priority);
    if (known !== undefined) return known;
    const line: Line = { priority, flows: new Map() };
    lines.push(line);
    lines.sort((a, b) => b.priority - a.priority);
    return line;
  }

  function remove(key: Key, flow: QueuedFlow): void {
    flow.keys.delete(key);
    if (flow.keys.size === 0) flow.line.flows.delete(idOf(flow));
    flowOf.delete(key);
  }

  return {
    push(key, priority) {
      const old = flowOf.get(key);
      const own = { namespace: splitKey(key).namespace, isLarge: isLarge(key) };
      const line = lineFor(Math.max(priority, old?.line.priority ?? -Infinity));
      const flow = line.flows.get(idOf(own)) ?? { ...own, line, keys: new Set() };
      if (flow === old) return;
      // A key that is raised, or whose size has changed, goes to the end of its new flow.
      if (old !== undefined) remove(key, old);
      flow.keys.add(key);
      line.flows.set(idOf(own), flow);
      flowOf.set(key, flow);
    },
    shift(mayStart) {
      for (const { priority, flows } of lines) {
        for (const [id, flow] of flows) {
          if (!mayStart(flow)) continue;
          const [key = ""] = flow.keys;
          remove(key, flow);
          // The other flows have their turns first.
          if (flows.size > 1 && flows.delete(id)) flows.set(id, flow);
          return { key, priority };
        }
      }
      return undefined;
    },
    clear() {
      lines.length = 0;
      flowOf.clear();
    },
    size: () => flowOf.size,
    has: (flow, atLeast = -Infinity) =>
      lines.some(({ priority, flows }) => priority >= atLeast && flows.has(idOf(flow))),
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
