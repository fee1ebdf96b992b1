/** Whether the API server has checked the name in a request for a run: see domain/manual/bound-request.ts. */
import { BACKFILL_BY_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { boundBackfill, boundUser } from "../../domain/manual/bound-request.ts";
import type { Manual } from "../../domain/manual/manual.ts";
import { hasReason, resources, type KubeClient } from "../../kube/index.ts";

/** From the message of the chart's policy. */
const REFUSED = "names another user";
/** Without an answer, the run starts with an unverified name. */
const PROBE = { dryRun: true, metadataOnly: true, timeoutMs: 5_000 };

/** The policy is in force if it refuses a dry run with a false name. */
export async function withVerifiedUser(
  client: Pick<KubeClient, "patch">,
  owner: LockedCronJob,
  manual: Manual,
): Promise<Manual> {
  const verifiedUser = boundUser(owner, manual);
  if (verifiedUser === undefined || verifiedUser !== manual.requested?.unverifiedUser)
    return manual;
  const annotations = { [BACKFILL_BY_ANNOTATION]: boundBackfill(owner.metadata.uid, "", "", "") };
  const patch = { type: "merge", body: { metadata: { annotations } } } as const;
  const isEnforced = await client
    .patch(resources.lockedCronJobs, owner.metadata, patch, PROBE)
    .then(
      () => false,
      (error: unknown) => hasReason(error, "Forbidden") && error.message.includes(REFUSED),
    );
  return isEnforced ? { ...manual, requested: { ...manual.requested, verifiedUser } } : manual;
}
