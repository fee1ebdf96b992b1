/** All runs that wait for mutexes and slots, and who holds those, by the caches. */
import type { Run } from "../../domain/formats/run.ts";
import {
  waitersIn,
  type MutexQueues,
  type MutexState,
  type Pool,
} from "../../domain/ledger/mutex-queue.ts";
import { anySlotOf, queueOf } from "../../domain/ledger/slots.ts";
import type { Ledgers, MutexRecords } from "../ports/interfaces.ts";

export interface QueueParts {
  records: Pick<MutexRecords, "all">;
  ledgers: Pick<Ledgers, "inUse">;
  /** The smallest number that a LockedCronJob gives this semaphore now. */
  slotsOf?(semaphore: string): number | undefined;
  /** Changes with each of the above. A thousand waiters then share one list. */
  version?(): number;
}

export function createQueues(
  o: QueueParts,
  liveRun: (holder: string | undefined, mutex: string) => Run | undefined,
): () => MutexQueues {
  let known: { version: number | undefined; queues: MutexQueues } | undefined;
  return () => {
    const version = o.version?.();
    if (known === undefined || version === undefined || known.version !== version) {
      known = { version, queues: queuesIn(o, liveRun) };
    }
    return known.queues;
  };
}

function queuesIn(o: QueueParts, liveRun: Parameters<typeof createQueues>[1]): MutexQueues {
  const ledgers = [...o.ledgers.inUse()];
  const waiters = waitersIn(ledgers);
  const pools = new Map<string, Pool & { slots: string[] }>();
  for (const { waiting, lock } of ledgers.flatMap(([, { runs }]) => runs)) {
    for (const { name, slots } of (waiting && lock?.semaphores) ?? []) {
      const { size = Infinity } = pools.get(anySlotOf(name)) ?? {};
      pools.set(anySlotOf(name), { size: o.slotsOf?.(name) ?? Math.min(size, slots), slots: [] });
    }
  }
  const wanted = new Set(waiters.flatMap(({ mutexes }) => mutexes));
  const states = new Map<string, MutexState>();
  for (const [mutex, { holder, token }] of o.records.all()) {
    const queue = queueOf(mutex);
    if (!wanted.has(queue)) continue;
    states.set(mutex, { holder, token, run: liveRun(holder, mutex) });
    pools.get(queue)?.slots.push(mutex);
  }
  // Replicas have to write the same status.
  for (const { slots } of pools.values()) slots.sort();
  return { waiters, states, pools };
}
