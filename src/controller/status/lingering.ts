/** Whether pods outlive the Job of a run. The status asks for itself, so that it does not rely on the step that waits for them. */
import type { Key } from "../../api/names.ts";
import { jobOf } from "../../domain/job/job.ts";
import { activeRuns } from "../../domain/ledger/ledger.ts";
import type { Jobs, Ledgers } from "../ports/interfaces.ts";
import type { JobState } from "../caches/job-state.ts";

export interface LingeringPods {
  /** Lists the pods, if a run of the ledger has a Job that has ended or is deleted. Never rejects. */
  look(key: Key): Promise<void>;
  /** What the last look has found. */
  has(key: Key): boolean;
}

export function createLingeringPods(o: {
  jobState: JobState;
  ledgers: Pick<Ledgers, "cached">;
  jobs: Pick<Jobs, "cached" | "livePods">;
}): LingeringPods {
  const keys = o.jobState.whileJobExists<true>();

  function hasRunWithoutJob(key: Key): boolean {
    const { contents } = o.ledgers.cached(key) ?? {};
    if (contents?.state !== "present") return false;
    return activeRuns(contents.ledger).some(({ runId, jobUID }) => {
      const job = jobOf(o.jobs.cached(key), runId);
      return job === undefined ? jobUID !== undefined : job.deleting || job.outcome !== undefined;
    });
  }

  return {
    async look(key) {
      // Pods that cannot be listed excuse no wait.
      const pods = hasRunWithoutJob(key) ? await o.jobs.livePods(key).catch(() => []) : [];
      if (pods.length > 0) keys.set(key, true);
      else keys.delete(key);
    },
    has: (key) => keys.has(key),
  };
}
