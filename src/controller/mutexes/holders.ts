/**
 * Who holds a mutex, and when it may be taken away. A mutex names a run from before the run's first attempt until
 * the run is over. Only a compare-and-set on the very version that was judged removes the name.
 *
 * RULE: a mutex is freed only when the holder's ledger, read after the mutex, says that the run is over. If the ledger
 * does not have the run, no running Job and no live pod of it may exist either. Such a run never comes back: each claim has its
 * own lock value, and is in the ledger before it takes its first mutex.
 *
 * Two replicas may take two slots of a semaphore for one run. The write that gives the run its first attempt names one of them,
 * and from then on the run counts as over for the other.
 */
import { splitKey } from "../../api/names.ts";
import {
  holderOf,
  leaseMsOf,
  LONGEST_LEASE_MS,
  mutexLockKey,
  parseHolder,
  type Holder,
} from "../../domain/ledger/lock-terms.ts";
import { stillNeedsMutex } from "../../domain/ledger/ledger.ts";
import type { Run } from "../../domain/formats/run.ts";
import type { MutexBook } from "../context/context.ts";
import type {
  Jobs,
  LedgerRecord,
  Ledgers,
  Locks,
  MutexRecords,
  MutexRecord,
} from "../ports/interfaces.ts";
import { createQueues, type QueueParts } from "./queues.ts";

interface MutexParts extends QueueParts {
  records: MutexRecords;
  ledgers: Pick<Ledgers, "cached" | "read" | "inUse">;
  jobs: Pick<Jobs, "read" | "hasLivePodsNamed">;
  locks: Pick<Locks, "release">;
  lockPrefix: string;
}

export function createMutexBook(o: MutexParts): MutexBook {
  const { records } = o;
  const lockKey = (mutex: string): string => mutexLockKey(o.lockPrefix, mutex);

  const queues = createQueues(o, (holder, mutex) => liveRun(o, holder, mutex));

  async function isOver(holder: string, mutex?: string): Promise<boolean> {
    const parsed = parseHolder(holder);
    // No operator wrote this name, so its meaning is unknown.
    if (parsed === undefined) return false;
    const record = await o.ledgers.read(parsed.key);
    if (record?.contents.state === "newer") return false;
    const run = runIn(record, parsed);
    if (run !== undefined) return !stillNeedsMutex(run, mutex);
    // It is over; or its ledger was deleted or lost while its pods are still running.
    const { namespace } = splitKey(parsed.key);
    const job = await o.jobs.read(namespace, parsed.jobName);
    if (job?.runId === parsed.runId && job.outcome === undefined && !job.deleting) return false;
    return !(await o.jobs.hasLivePodsNamed(namespace, parsed.jobName));
  }

  async function freeRecord(record: MutexRecord): Promise<MutexRecord> {
    const { mutex, token } = record;
    const next = await records.write(mutex, record, { holder: undefined, token });
    // A mutex that was deleted while it was held went with this write. Its token must not start again.
    return records.cached(mutex) === undefined
      ? records.write(mutex, undefined, { holder: undefined, token })
      : next;
  }

  return {
    records,
    livesByCache: (holder, mutex) => liveRun(o, holder, mutex) !== undefined,
    isOver,
    lockKey,
    queues,
    queuesFor: (ledger) => (ledger?.runs.some(({ waiting }) => waiting) ? queues() : undefined),
    async free(record) {
      // The replica that ended the run died before it freed the mutex, so the lock in Redis is left as well.
      // ORDER: first. Afterwards nothing knows its value any more.
      const holder = parseHolder(record.holder ?? "");
      if (holder !== undefined) {
        void o.locks.release(lockKey(record.mutex), holder.lockValue, LONGEST_LEASE_MS);
      }
      return freeRecord(record);
    },
    async freeAllOf(key, run) {
      if (run.lockValue === "") return;
      const holder = holderOf(key, run.lockValue);
      for (const mutex of run.lock?.mutexes ?? []) {
        void o.locks.release(lockKey(mutex), run.lockValue, leaseMsOf(run.lock));
        try {
          const record = await records.read(mutex);
          if (record?.holder === holder) await freeRecord(record);
        } catch {
          continue;
        }
      }
    },
  };
}

/** The holder's run, if its ledger has it. */
function runIn(record: LedgerRecord | undefined, { lockValue }: Holder): Run | undefined {
  const contents = record?.contents;
  if (contents?.state !== "present") return undefined;
  return contents.ledger.runs.find((r) => r.lockValue === lockValue);
}

function liveRun({ ledgers }: MutexParts, holder = "", mutex?: string): Run | undefined {
  const parsed = parseHolder(holder);
  const run = parsed && runIn(ledgers.cached(parsed.key), parsed);
  return run !== undefined && stillNeedsMutex(run, mutex) ? run : undefined;
}
