/** Nothing is moved that the operator could not run: its Jobs are refused, or its time zone is not known. */
import type { CronJob } from "../../../api/cron-job.ts";
import { ConditionType } from "../../../api/reasons.ts";
import type { Job, LockedCronJob } from "../../../api/types.ts";
import { trialJob } from "../../../domain/job/trial.ts";
import { conditionOf } from "../../../domain/objects/conditions.ts";
import { resolved } from "../../../domain/takeover/provider.ts";
import { zoneRefusal } from "../../../domain/takeover/zone.ts";
import { isAllowed } from "../../../kube/auth/rights.ts";
import { refusalOfJob } from "../../../kube/dry-run.ts";
import { undefinedIfGone } from "../../../kube/errors.ts";
import { lockedCronJobs } from "../../cluster/cluster.ts";
import type { Move } from "./state.ts";

/** @throws if its last time shows that the control plane may not use UTC */
export function refuseOtherZone(cronJob: CronJob): void {
  const refusal = zoneRefusal(cronJob);
  if (refusal !== undefined)
    throw new Error(`CronJob ${cronJob.metadata.name} was not moved: ${refusal}`);
}

/**
 * For --dry-run, which has no operator: a dry run of the Job with the identity of the person.
 * @throws the refusal
 */
export async function tryJob(
  { client, io }: Move,
  cronJob: CronJob,
  way: "reference" | "copy",
): Promise<void> {
  const { metadata, spec } = cronJob;
  const right = { namespace: metadata.namespace, verb: "create", group: "batch", resource: "jobs" };
  if (!(await isAllowed(client, right))) return;
  const copy = { ...cronJob, metadata: { ...metadata, annotations: {} }, spec, status: {} };
  const owner = way === "copy" ? copy : resolved(copy, { name: metadata.name, cronJob, jobs: [] });
  const job = trialJob(owner, io.now());
  // In some clusters, only the operator may block the deletion of a LockedCronJob.
  const ownerReferences = job.metadata.ownerReferences?.map((one) => ({
    ...one,
    blockOwnerDeletion: false,
  }));
  const refusal = await refusalOfJob(
    client,
    () => ({ ...job, metadata: { ...job.metadata, ownerReferences } }) as Job,
  );
  if (refusal === undefined) return;
  throw new Error(
    `the API server refuses a Job of CronJob ${metadata.name} as the operator would create it: ${refusal}. ` +
      "This was tried with your identity. Without --dry-run the operator tries it with its own, and the CronJob continues if that fails",
  );
}

/**
 * @param isOurs this command has created the LockedCronJob, and removes it again
 * @throws if the API server refuses its Job, as the status of this version says
 */
export async function failIfRefused(
  { client, namespace }: Move,
  locked: LockedCronJob,
  isOurs: boolean,
): Promise<void> {
  const { name, uid, generation } = locked.metadata;
  const accepted = conditionOf(locked, ConditionType.TemplateAccepted);
  if (accepted?.status !== "False" || accepted.observedGeneration !== generation) return;
  if (isOurs) {
    await undefinedIfGone(
      client.delete(lockedCronJobs, { namespace, name }, { preconditions: { uid } }),
    );
  }
  throw new Error(
    `the API server refuses the Job of the operator, so the CronJob was not moved: ${accepted.message}. ` +
      "Allow such Jobs, and repeat this command",
  );
}
