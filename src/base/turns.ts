/** Round-robin between groups. Each group has its entries in order of arrival. */
export interface Turns<E> {
  /** An entry that the group has already keeps its place. */
  add(group: string, entry: E): void;
  delete(group: string, entry: E): void;
  has(group: string): boolean;
  isEmpty(): boolean;
  /** Takes the first entry of the next group. A group whose first entry may not start keeps its turn. */
  shift(mayStart?: (entry: E) => boolean): E | undefined;
  clear(): void;
}

interface Group<E> {
  entries: Set<E>;
  first: E;
  /** Stands behind `first`. A new iterator would pass each deleted entry again, which makes a burst quadratic. */
  rest: Iterator<E>;
}

/** Maps and Sets keep the order of arrival, and remove from the middle at no cost. */
export function createTurns<E>(): Turns<E> {
  /** In the order of their turns. None is empty. */
  const groups = new Map<string, Group<E>>();

  function remove(name: string, entry: E): void {
    const group = groups.get(name);
    if (group?.entries.delete(entry) !== true || entry !== group.first) return;
    const next = group.rest.next();
    if (next.done === true) groups.delete(name);
    else group.first = next.value;
  }

  return {
    add(name, entry) {
      const entries = groups.get(name)?.entries ?? new Set<E>();
      entries.add(entry);
      if (groups.has(name)) return;
      const rest = entries.values();
      rest.next();
      groups.set(name, { entries, first: entry, rest });
    },
    delete: remove,
    has: (name) => groups.has(name),
    isEmpty: () => groups.size === 0,
    shift(mayStart) {
      for (const [name, group] of groups) {
        const { first } = group;
        if (mayStart?.(first) === false) continue;
        remove(name, first);
        if (groups.size > 1 && groups.delete(name)) groups.set(name, group);
        return first;
      }
      return undefined;
    },
    clear: () => groups.clear(),
  };
}
