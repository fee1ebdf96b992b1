/** How many slots each semaphore has: the smallest number that a LockedCronJob gives it. */
import { splitKey, type Key } from "../../api/names.ts";
import { isAlive } from "../../domain/decide/types.ts";
import { mayUse, mutexNames, semaphoresOf } from "../../domain/ledger/lock-terms.ts";
import { disagreementOn } from "../../domain/ledger/slots.ts";
import type { Semaphore } from "../../domain/formats/run.ts";
import type { Relations } from "../context/context.ts";
import type { Owners } from "../ports/interfaces.ts";
import { createUsers } from "../caches/users.ts";

export interface Semaphores extends Pick<Relations, "disagreementOf" | "slotsOf"> {
  /** Rises whenever an answer may have changed. */
  version(): number;
  ownerChanged(key: Key): void;
}

/** @param changed the number of slots is new, or what the status of these jobs says of it */
export function createSemaphores(
  owners: () => Pick<Owners, "cached">,
  shared: readonly string[],
  changed: (semaphore: string, users: Iterable<Key>) => void,
): Semaphores {
  const users = createUsers<number>();
  /** Their status warns of a semaphore with the name of their mutex. */
  const mutexUsers = createUsers<true>();
  const known = new Map<string, { slots: number; disagreement: string | undefined }>();
  let version = 0;

  /** A namespace has no say in a semaphore that it may not use. */
  function usedBy(key: Key): Semaphore[] {
    const owner = owners().cached(key);
    const all = isAlive(owner) ? semaphoresOf(owner) : [];
    return all.filter(({ name }) => mayUse(splitKey(key).namespace, name, shared));
  }

  return {
    slotsOf: (semaphore) => known.get(semaphore)?.slots,
    version: () => version,
    disagreementOf: (key) =>
      usedBy(key)
        .map(({ name }) => known.get(name)?.disagreement)
        .find(Boolean),
    ownerChanged(key) {
      const owner = owners().cached(key);
      const mutexes = isAlive(owner) ? mutexNames(owner) : [];
      mutexUsers.set(key, new Map(mutexes.map((name) => [name, true])));
      for (const name of users.set(key, new Map(usedBy(key).map((one) => [one.name, one.slots])))) {
        const [before, all] = [known.get(name), users.of(name)];
        const next = {
          slots: Math.min(...new Set(all.values())),
          disagreement: disagreementOn(name, all),
        };
        if (all.size === 0) known.delete(name);
        else known.set(name, next);
        if (next.slots === before?.slots && next.disagreement === before.disagreement) continue;
        version++;
        changed(name, [...all.keys(), ...mutexUsers.of(name).keys()]);
      }
    },
  };
}
