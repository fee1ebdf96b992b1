/** Whether the API server has checked the name in a request for a run: see domain/requests/bound-request.ts. */
import { QUEUED_REQUEST_PREFIX } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { boundSuffix, boundUser } from "../../domain/requests/bound-request.ts";
import type { Manual } from "../../domain/formats/run.ts";
import { hasReason, resources, type KubeClient } from "../../kube/index.ts";
import { createRecent } from "../../base/recent.ts";

/** From the message of the chart's policy. */
const REFUSED = "names another user";
/** Without an answer, the run starts with an unverified name. */
const PROBE = { dryRun: true, metadataOnly: true, timeoutMs: 5_000 };

/** Of so many requests the answer is kept, so that a step that is repeated costs no further dry run. */
const MOST_REMEMBERED = 1_000;

type Client = Pick<KubeClient, "patch">;

export function createUserCheck(
  client: Client,
): (owner: LockedCronJob, manual: Manual) => Promise<Manual> {
  const answers = createRecent<boolean>(MOST_REMEMBERED);
  return async (owner, manual) => {
    const { kind, id, requested } = manual;
    const verifiedUser = boundUser(owner, manual);
    if (verifiedUser === undefined || verifiedUser !== requested?.unverifiedUser) return manual;
    const request = JSON.stringify([owner.metadata.uid, kind, id, verifiedUser]);
    const isChecked = answers.get(request) ?? (await isPolicyInForce(client, owner));
    if (isChecked !== undefined) answers.set(request, isChecked);
    return isChecked === true ? { ...manual, requested: { ...requested, verifiedUser } } : manual;
  };
}

/** It is if it refuses a dry run that lacks our name; undefined after any other error. */
function isPolicyInForce(
  client: Client,
  { metadata }: LockedCronJob,
): Promise<boolean | undefined> {
  const annotations = { [`${QUEUED_REQUEST_PREFIX}probe${boundSuffix(metadata.uid)}`]: "{}" };
  const patch = { type: "merge", body: { metadata: { annotations } } } as const;
  return client.patch(resources.lockedCronJobs, metadata, patch, PROBE).then(
    () => false,
    (error: unknown) =>
      (hasReason(error, "Forbidden") && error.message.includes(REFUSED)) || undefined,
  );
}
