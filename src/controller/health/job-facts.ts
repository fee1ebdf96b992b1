import type { Key } from "../../api/names.ts";
import { isAlive, ledgerOf } from "../../domain/decide/index.ts";
import { standingOf } from "../../domain/fleet/standing.ts";
import type { JobFacts } from "../../domain/status/job-gauges.ts";
import type { Context } from "../context.ts";
import type { Caches } from "../caches/caches.ts";
import { ledgerFor } from "../ledger/make.ts";
import { fairly } from "../queue/priority-queue.ts";
import type { ScheduleCache } from "../caches/schedules.ts";

/** What the metrics say of the LockedCronJobs for which this replica ranks first. `--job-metrics` takes the first ones. */
export function* jobFacts(
  { correctedClock, fleet }: Pick<Context, "correctedClock" | "fleet">,
  { watches, jobs, ledgers, members, clusterPause }: Caches,
  schedules: ScheduleCache,
  hasPods: (key: Key) => boolean,
): Iterable<JobFacts> {
  for (const key of fairly(watches.owners.keys())) {
    const owner = watches.owners.cached(key);
    if (!isAlive(owner) || !watches.knows(key) || members.rank(key) > 0) continue;
    const known = jobs.cached(key);
    const here = {
      owner,
      schedule: schedules.of(key, owner),
      ledger: ledgerOf({ ledger: ledgerFor(owner, ledgers.cached(key), known) }),
      jobs: known,
      hasPods: hasPods(key),
      clusterPause: clusterPause(),
      now: correctedClock.now(),
    };
    yield { ...here, fleet: standingOf(fleet?.sightOf(key), here) };
  }
}
