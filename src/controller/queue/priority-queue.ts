import { splitKey, type Key } from "../../api/names.ts";
import type { Clock } from "../../base/clock.ts";
import { createRounds, type Entry, type Rounds } from "./rounds.ts";

/** The keys that take their turns as one: the large jobs of a namespace, or its others. */
export interface Flow {
  namespace: string;
  isLarge: boolean;
}

/** Waiting keys by priority. Within a priority the flows take turns, and each has its keys by pod priority, and then in order of arrival. */
export interface PriorityQueue {
  /** A key that waits already keeps the higher of its two priorities. */
  push(key: Key, priority: number): void;
  /** The next key of the highest priority; undefined when none waits whose flow may start. */
  shift(mayStart: (flow: Flow) => boolean): { key: Key; priority: number } | undefined;
  /** The pod priorities have changed. */
  reorder(): void;
  clear(): void;
  size(): number;
  /** Whether a key of this flow waits, with at least this priority. */
  has(flow: Flow, atLeast?: number): boolean;
}

export interface KeyTraits {
  /** The size of the key's objects if they are large, and else 0. */
  largeSizeOf?: ((key: Key) => number) | undefined;
  /** The value of the PriorityClass of its pods. */
  podPriorityOf?: (key: Key) => number;
}

/** The keys of one priority. */
interface Line {
  priority: number;
  /** Grouped by idOf. */
  flows: Rounds<Waiting>;
  /** Since when each flow has had keys here without a break; monotonic, ms. */
  since: Map<string, number>;
}

interface Waiting extends Flow, Entry {
  key: Key;
  line: Line;
}

/** In an older backlog, a new key goes last. Urgent keys that keep coming would otherwise starve the others of their flow, ms. */
const OVERTAKE_MS = 60_000;

const idOf = ({ namespace, isLarge }: Flow): string => (isLarge ? `${namespace}/` : namespace);

/** One line per priority. */
export function createPriorityQueue(
  clock: Pick<Clock, "monotonic">,
  { largeSizeOf, podPriorityOf }: KeyTraits,
): PriorityQueue {
  /** The highest priority first. There are few, and a line stays when it is empty. */
  const lines: Line[] = [];
  const waiting = new Map<Key, Waiting>();

  function lineFor(priority: number): Line {
    const known = lines.find((line) => line.priority === priority);
    if (known !== undefined) return known;
    const line: Line = { priority, flows: createRounds(), since: new Map() };
    lines.push(line);
    lines.sort((a, b) => b.priority - a.priority);
    return line;
  }

  function forget({ key, line, group }: Waiting): void {
    waiting.delete(key);
    if (!line.flows.has(group)) line.since.delete(group);
  }

  function push(key: Key, priority: number): void {
    const old = waiting.get(key);
    const line = lineFor(Math.max(priority, old?.line.priority ?? -Infinity));
    const isLarge = (largeSizeOf?.(key) ?? 0) > 0;
    if (old?.line === line && old.isLarge === isLarge) return;
    // A key that is raised, or whose size has changed, arrives anew.
    if (old !== undefined) {
      old.line.flows.delete(old);
      forget(old);
    }
    const { namespace } = splitKey(key);
    const [group, now] = [idOf({ namespace, isLarge }), clock.monotonic()];
    const since = line.since.get(group) ?? now;
    const podPriority = now - since > OVERTAKE_MS ? -Infinity : (podPriorityOf?.(key) ?? 0);
    const own = { key, line, namespace, isLarge, group, podPriority };
    line.since.set(group, since);
    line.flows.add(own);
    waiting.set(key, own);
  }

  function clear(): void {
    lines.length = 0;
    waiting.clear();
  }

  return {
    push,
    shift(mayStart) {
      for (const { priority, flows } of lines) {
        const next = flows.shift(mayStart);
        if (next === undefined) continue;
        forget(next);
        return { key: next.key, priority };
      }
      return undefined;
    },
    reorder() {
      const all = [...waiting.values()];
      clear();
      for (const { key, line } of all) push(key, line.priority);
    },
    clear,
    size: () => waiting.size,
    has: (flow, atLeast = -Infinity) =>
      lines.some(({ priority, flows }) => priority >= atLeast && flows.has(idOf(flow))),
  };
}

/** The same keys, with the namespaces in turns, so that one with many keys does not keep the others waiting. */
export function* fairly(
  keys: Iterable<Key>,
  podPriorityOf?: KeyTraits["podPriorityOf"],
): Generator<Key> {
  const rounds = createRounds<Entry & { key: Key }>();
  for (const key of keys)
    rounds.add({ key, group: splitKey(key).namespace, podPriority: podPriorityOf?.(key) ?? 0 });
  for (let next = rounds.shift(); next !== undefined; next = rounds.shift()) yield next.key;
}
