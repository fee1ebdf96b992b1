/** Wakes the runs that wait for a mutex or a slot. They do not look by themselves, and only those at the front of a queue are woken. */
import type { Key } from "../../api/names.ts";
import type { Timers } from "../../base/clock.ts";
import { activeRuns } from "../../domain/ledger/ledger.ts";
import { queuesOf } from "../../domain/ledger/lock-terms.ts";
import { frontOf } from "../../domain/ledger/mutex-queue.ts";
import { queueOf } from "../../domain/ledger/slots.ts";
import type { MutexBook } from "../context/context.ts";
import type { Ledgers } from "../ports/interfaces.ts";

export interface Waiters {
  mutexChanged(mutex: string): void;
  /** A waiter may have given up. Or a run has ended, and its replica may die before it frees the mutex. */
  ledgerChanged(key: Key): void;
}

interface WaiterParts {
  ledgers: Pick<Ledgers, "cached">;
  mutexes: Pick<MutexBook, "queues">;
  now: number;
}

/**
 * So long the replica that ends a run has to free its mutexes, ms. A waiter that looks before that has to prove that the pods are
 * gone, and such a list of pods takes the API server up to 100 ms.
 */
const FREEING_MS = 250;

export function createWaiters(
  known: () => WaiterParts,
  timers: Timers,
  wake: (key: Key) => void,
): Waiters {
  /** The runs of each ledger that hold or want something, and the queues of that. */
  const parties = new Map<Key, { runs: string; waits: string; queues: string[] }>();

  function changed(names: readonly string[]): void {
    const { mutexes, now } = known();
    const front = frontOf(names, mutexes.queues(), now);
    new Set(front.map(({ key }) => key)).forEach((key) => wake(key));
  }

  return {
    mutexChanged: (mutex) => changed([queueOf(mutex)]),
    ledgerChanged(key) {
      const { contents } = known().ledgers.cached(key) ?? {};
      const active = contents?.state === "present" ? activeRuns(contents.ledger) : [];
      const locking = active.filter(({ lock }) => queuesOf(lock).length > 0);
      const runs = locking.map(({ lockValue, waiting }) => `${lockValue} ${waiting?.since}`).join();
      const before = parties.get(key) ?? { runs: "", waits: "", queues: [] };
      if (runs === before.runs) return;
      const queues = locking.flatMap(({ lock }) => queuesOf(lock));
      const waits = locking
        .flatMap(({ lockValue, waiting }) => (waiting ? [lockValue] : []))
        .join();
      if (runs === "") parties.delete(key);
      else parties.set(key, { runs, waits, queues });
      const tell = (): void => changed([...before.queues, ...queues]);
      if (waits === before.waits) timers.after(FREEING_MS, tell);
      else tell();
    },
  };
}
