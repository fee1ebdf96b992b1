/** Round-robin between groups. Each group has its entries in order of arrival. */
export interface Turns<E> {
  /** An entry that the group has already keeps its place. */
  add(group: string, entry: E): void;
  delete(group: string, entry: E): void;
  has(group: string): boolean;
  /** Takes the first entry of the next group. A group whose first entry may not start keeps its turn. */
  shift(mayStart?: (entry: E) => boolean): E | undefined;
  clear(): void;
}

/** Maps and Sets keep the order of arrival, and remove from the middle at no cost. */
export function createTurns<E>(): Turns<E> {
  /** In the order of their turns. None is empty. */
  const groups = new Map<string, Set<E>>();
  return {
    add: (group, entry) => void groups.set(group, (groups.get(group) ?? new Set<E>()).add(entry)),
    delete(group, entry) {
      const entries = groups.get(group);
      if (entries?.delete(entry) === true && entries.size === 0) groups.delete(group);
    },
    has: (group) => groups.has(group),
    shift(mayStart) {
      for (const [group, entries] of groups) {
        const [entry] = entries;
        if (entry === undefined || mayStart?.(entry) === false) continue;
        entries.delete(entry);
        groups.delete(group);
        if (entries.size > 0) groups.set(group, entries);
        return entry;
      }
      return undefined;
    },
    clear: () => groups.clear(),
  };
}
