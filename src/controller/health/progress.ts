/** Finds a replica that makes no progress although the API server answers. Each call has a time limit, so that is a defect, and a restart helps. */
import type { Clock } from "../../base/clock.ts";
import type { Watches } from "../caches/watches.ts";
import type { Membership } from "../membership/membership.ts";
import type { WorkQueue } from "../queue/workqueue.ts";

/** Longer than a reconcile whose calls all run into their time limit, ms. */
const STANDSTILL_MS = 300_000;

export interface Progress {
  /** Once a second. */
  beat(): void;
  /** What stands still; undefined: nothing. */
  standstill(): string | undefined;
}

export function watchProgress(
  clock: Pick<Clock, "monotonic">,
  members: Pick<Membership, "count">,
  watches: Pick<Watches, "silentMs">,
  queue: Pick<WorkQueue, "stalledMs">,
  /** It leaves all jobs to older replicas, so its queue stands on purpose. */
  isWaiting: () => boolean = () => false,
): Progress {
  /** Since then this replica has renewed its Lease, so the API server answers. */
  let answeredSince = clock.monotonic();

  function beat(): void {
    if (members.count() === 0 || isWaiting()) answeredSince = clock.monotonic();
  }

  return {
    beat,
    standstill() {
      beat();
      if (clock.monotonic() - answeredSince <= STANDSTILL_MS) return undefined;
      const since = `for ${STANDSTILL_MS / 60_000} minutes, although the API server answers`;
      if (queue.stalledMs() > STANDSTILL_MS) return `work on a LockedCronJob has stalled ${since}`;
      return watches.silentMs() > STANDSTILL_MS ? `a watch has been silent ${since}` : undefined;
    },
  };
}
