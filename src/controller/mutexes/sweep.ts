/**
 * Frees mutexes whose run is over. The replica that ended the run died before it freed them, or a replica that was paused
 * took one for a run that had ended meanwhile. A run that wants a mutex checks it at once; the sweep is for the others.
 */
import { splitKey } from "../../api/names.ts";
import type { Timers } from "../../base/clock.ts";
import { rankOf } from "../../domain/replicas/election.ts";
import type { MutexBook } from "../context/context.ts";
import type { RecordStore } from "../caches/records.ts";
import type { Members, MutexRecord } from "../ports/interfaces.ts";
import { repeat } from "../../base/repeat.ts";

export interface MutexSweep extends AsyncDisposable {
  start(): void;
  /** One look at all mutexes that are held. */
  round(): Promise<void>;
}

/** Each replica leaves a mutex without a live run for one round to each rank before it. */
const INTERVAL_MS = 5_000;

export function createMutexSweep(o: {
  records: Pick<RecordStore<MutexRecord>, "all">;
  mutexes: Pick<MutexBook, "isOver" | "free" | "livesByCache">;
  members: Pick<Members, "live">;
  replica: string;
  timers: Timers;
}): MutexSweep {
  /** In how many rounds this version of a mutex had no live run. */
  let suspects = new Map<string, number>();
  let stop = (): void => undefined;

  async function round(): Promise<void> {
    const seen = new Map<string, number>();
    // A copy: a mutex that is freed leaves the store during the loop.
    for (const [mutex, record] of Array.from(o.records.all())) {
      const { holder, resourceVersion } = record;
      if (holder === undefined || o.mutexes.livesByCache(holder, mutex)) continue;
      const id = `${mutex} ${resourceVersion}`;
      const rounds = suspects.get(id) ?? 0;
      seen.set(id, rounds + 1);
      if (rounds < rankOf(o.replica, o.members.live(splitKey(mutex).namespace), mutex)) continue;
      try {
        if (await o.mutexes.isOver(holder, mutex)) await o.mutexes.free(record);
      } catch {
        // The API server is away, or another replica was first: the next round looks again.
        continue;
      }
    }
    suspects = seen;
  }

  return {
    start: () => void (stop = repeat(o.timers, INTERVAL_MS, round)),
    round,
    [Symbol.asyncDispose]: async () => stop(),
  };
}
