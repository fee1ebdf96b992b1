/** Who holds the slots of each semaphore, and who is next, by the ledgers. Pure. */
import type { Key } from "../../api/names.ts";
import { activeRuns } from "../../domain/ledger/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { parseHolder } from "../../domain/ledger/lock-terms.ts";
import { waitersIn } from "../../domain/ledger/mutex-queue.ts";
import { anySlotOf, semaphoreOf } from "../../domain/ledger/slots.ts";

export interface SlotUser {
  /** Of the LockedCronJob. */
  key: Key;
  job: string;
}

export interface SlotsView {
  /** `namespace/name`. */
  name: string;
  holders: (SlotUser & { slot: number })[];
  /** The next one first. */
  waiters: SlotUser[];
}

/** Only the semaphores that a run holds or waits for, by name. */
export function slotsIn(ledgers: readonly [Key, Ledger][]): SlotsView[] {
  const runs = ledgers.flatMap(([key, ledger]) => activeRuns(ledger).map((run) => ({ key, run })));
  const names = new Set(
    runs.flatMap(({ run }) => run.lock?.semaphores?.map(({ name }) => name) ?? []),
  );
  const queue = waitersIn(ledgers);
  return [...names].toSorted().map((name) => ({
    name,
    holders: runs
      .flatMap(({ key, run }) =>
        (run.lock?.mutexes ?? [])
          .filter((mutex) => semaphoreOf(mutex) === name)
          .map((mutex) => ({ key, job: run.jobName, slot: Number(mutex.slice(name.length + 1)) })),
      )
      .toSorted((a, b) => a.slot - b.slot),
    waiters: queue
      .filter(({ mutexes }) => mutexes.includes(anySlotOf(name)))
      .map(({ key, holder }) => ({ key, job: parseHolder(holder)?.jobName ?? "" })),
  }));
}

/** A list names so many waiters. */
export const MOST_WAITERS = 10;

/** @param index in the queue */
export const placeText = (index: number): string => (index === 0 ? "next" : `place ${index + 1}`);
