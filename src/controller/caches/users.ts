/** Which LockedCronJobs name something, such as another job or a semaphore, and what they say of it. */
import type { Key } from "../../api/names.ts";

export interface Users<T> {
  of(name: string): ReadonlyMap<Key, T>;
  names(): Iterable<string>;
  /** @returns the names of which the LockedCronJob says something else than before */
  set(key: Key, names: ReadonlyMap<string, T>): string[];
}

const NONE: ReadonlyMap<never, never> = new Map<never, never>();

export function createUsers<T>(): Users<T> {
  const byName = new Map<string, Map<Key, T>>();
  const byKey = new Map<Key, ReadonlyMap<string, T>>();
  return {
    of: (name) => byName.get(name) ?? NONE,
    names: () => byName.keys(),
    set(key, names) {
      const before: ReadonlyMap<string, T> = byKey.get(key) ?? NONE;
      if (names.size === 0) byKey.delete(key);
      else byKey.set(key, names);
      const all = new Set([...before.keys(), ...names.keys()]);
      const changed = [...all].filter((name) => before.get(name) !== names.get(name));
      for (const name of changed) {
        const [users, value] = [byName.get(name) ?? new Map<Key, T>(), names.get(name)];
        if (value === undefined) users.delete(key);
        else users.set(key, value);
        if (users.size === 0) byName.delete(name);
        else byName.set(name, users);
      }
      return changed;
    },
  };
}
