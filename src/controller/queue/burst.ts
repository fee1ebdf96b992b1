import { splitKey, type Key } from "../../api/names.ts";

/** Runs that are due at once. */
export interface Burst {
  size: number;
  /** How many of them start until the last one of this key's namespace. Namespaces take turns, so a small one is soon through. */
  sizeFor(key: Key): number;
}

export function burstOf(keys: readonly Key[]): Burst {
  const byNamespace = Map.groupBy(keys, (key) => splitKey(key).namespace);
  const smallFirst = [...byNamespace].sort(([, a], [, b]) => a.length - b.length);
  const sizes = new Map<string, number>();
  let ofSmaller = 0;
  for (const [i, [namespace, { length }]] of smallFirst.entries()) {
    sizes.set(namespace, ofSmaller + length * (smallFirst.length - i));
    ofSmaller += length;
  }
  return { size: keys.length, sizeFor: (key) => sizes.get(splitKey(key).namespace) ?? sizes.size };
}
