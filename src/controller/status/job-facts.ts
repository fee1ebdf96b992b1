import type { Key } from "../../api/names.ts";
import { isAlive, ledgerOf } from "../../domain/decide/types.ts";
import type { JobFacts } from "../../domain/status/job-gauges.ts";
import type { Context } from "../context/context.ts";
import type { Watches } from "../caches/watches.ts";
import type { Membership } from "../membership/membership.ts";
import { renameWaitFor } from "../ledger/predecessor.ts";
import { ledgerFor } from "../ledger/make.ts";
import { fairly } from "../queue/priority-queue.ts";
import type { ScheduleCache } from "../caches/schedules.ts";
import type { StatusExtensions } from "./writer.ts";

interface Known extends Pick<Context, "jobs" | "ledgers" | "clusterPause"> {
  watches: Watches;
  members: Membership;
}

/** What the metrics say of the LockedCronJobs for which this replica ranks first. `--job-metrics` takes the first ones. */
export function* jobFacts(
  context: Pick<Context, "correctedClock" | "names" | "relations">,
  { watches, jobs, ledgers, members, clusterPause }: Known,
  schedules: ScheduleCache,
  hasPods: (key: Key) => boolean,
  extensions?: Pick<StatusExtensions, "factsOf">,
): Iterable<JobFacts> {
  for (const key of fairly(watches.owners.keys())) {
    const owner = watches.owners.cached(key);
    if (!isAlive(owner) || !watches.knows(key) || members.rank(key) > 0) continue;
    const known = jobs.cached(key);
    const ledger = ledgerOf({ ledger: ledgerFor(owner, ledgers.cached(key)) });
    const here = {
      owner,
      schedule: schedules.of(key, owner),
      ledger,
      renameWait: renameWaitFor(context, key, owner, ledger),
      jobs: known,
      hasPods: hasPods(key),
      clusterPause: clusterPause(),
      upstream: context.relations?.upstreamOf(key),
      now: context.correctedClock.now(),
    };
    yield { ...here, ...extensions?.factsOf(key, here) };
  }
}
