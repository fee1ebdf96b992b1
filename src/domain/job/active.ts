/** The one list of what is active for a LockedCronJob, whoever has started it. The gates, the alarms and the views share it. Pure. */
import type { Ledger } from "../formats/ledger.ts";
import type { ExternalJob, Run } from "../formats/run.ts";
import { activeExternalJobs } from "../ledger/external-jobs.ts";
import { activeRuns } from "../ledger/ledger.ts";
import type { JobView } from "./job.ts";
import { isCreatedByOthers, type Provided } from "./provider.ts";

interface Named {
  /** Of its Job. */
  name: string;
  uid: string | undefined;
}

export type Active = Named &
  /** A claim of the operator, or a run that may have live pods. */
  (
    | { by: "operator"; run: Run }
    /** A scheduled run of the provider's own controller. */
    | { by: "provider"; job: JobView }
    /** An external Job. It lacks `entry` until the ledger has it, and `job` once it is deleted. Only `stop` may delete it. */
    | { by: "person"; entry?: ExternalJob | undefined; job?: JobView | undefined }
  );

/**
 * The operator's runs come first, oldest first. A client has no provider, and so gets what the ledger has.
 *
 * An external Job stays until the ledger has its end. `kubectl delete job` removes the Job at once, and its pod works on for the
 * grace period. And a retry of Saturday that has waited behind it must first learn that it has succeeded.
 */
export function activeOf({
  owner,
  ledger,
}: {
  owner: Provided;
  ledger: Ledger | undefined;
}): Active[] {
  const { jobs = [], isMadeFrom } = owner.provider ?? {};
  const recorded: Active[] = [
    ...(ledger === undefined ? [] : activeRuns(ledger)).map((run): Active => ({
      by: "operator",
      name: run.jobName,
      uid: run.jobUID,
      run,
    })),
    ...activeExternalJobs(ledger).map((entry): Active => {
      const { name, uid } = entry;
      return { by: "person", name, uid, entry, job: jobs.find((job) => job.uid === uid) };
    }),
  ];
  const others = jobs.flatMap((job): Active[] => {
    const { name, uid, outcome } = job;
    if (outcome !== undefined || recorded.some((one) => one.uid === uid)) return [];
    if (!isCreatedByOthers(job)) return [{ by: "provider", name, uid, job }];
    return isMadeFrom?.(job) === true ? [{ by: "person", name, uid, job }] : [];
  });
  return [...recorded, ...others];
}

/** Those that the ledger has. Only they can be stopped, and any replica shows the same ones. */
export const isRecorded = (one: Active): boolean =>
  one.by === "operator" || (one.by === "person" && one.entry !== undefined);
