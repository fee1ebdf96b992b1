/** How long a run waited for its own lock: from this replica's first election for it to the end of the last one. */
import type { Clock } from "../base/clock.ts";
import { createRecent } from "../base/recent.ts";
import type { ElectionOutcome } from "../controller/ports/interfaces.ts";
import type { Metrics } from "../telemetry/index.ts";

export interface LockWaits {
  elected(runId: string, outcome: ElectionOutcome, ms: number): void;
  /** Only the replica that creates the Job reports. For the others the lock was held, but the run did not wait. */
  launched(runId: string): void;
}

/** Nothing tells of the runs that another replica starts. So those with the oldest elections are forgotten. */
const MAX_WAITS = 5_000;

export function createLockWaits(
  metrics: Pick<Metrics, "lockWait">,
  clock: Pick<Clock, "monotonic">,
): LockWaits {
  const waits = createRecent<{ since: number; until: number; outcome: ElectionOutcome }>(MAX_WAITS);
  return {
    elected(runId, outcome, ms) {
      const until = clock.monotonic();
      const before = waits.get(runId);
      // After an election that was won, something else has delayed the run.
      const since = before === undefined || before.outcome === "won" ? until - ms : before.since;
      waits.set(runId, { since, until, outcome });
    },
    launched(runId) {
      const wait = waits.get(runId);
      if (wait === undefined) return;
      waits.delete(runId);
      const outcome = wait.outcome === "won" ? "acquired" : wait.outcome;
      metrics.lockWait({ outcome, seconds: (wait.until - wait.since) / 1000 });
    },
  };
}
