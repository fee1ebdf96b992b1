/** What the status writer does for triggers and backfills. */
import type { Key } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { afterTaken } from "../../domain/requests/taken.ts";
import { awaitedRequest, type RunFacts } from "../../domain/status/overdue.ts";
import { undefinedIf } from "../../kube/errors.ts";
import { resources, type KubeClient } from "../../kube/index.ts";
import type { JobState } from "../caches/job-state.ts";

/**
 * Adds to the facts since when this replica has seen that nothing holds the next request back. An annotation has no time, so the
 * overdue alarm counts from the first look.
 */
export function createRequestAges(jobState: JobState) {
  const seen = jobState.whileJobExists<{ name: string; since: number }>();
  return <F extends RunFacts>(key: Key, facts: F): F => {
    const name = awaitedRequest(facts);
    if (name === undefined) seen.delete(key);
    else if (seen.get(key)?.name !== name) seen.set(key, { name, since: facts.now });
    return name === undefined ? facts : { ...facts, request: seen.get(key) };
  };
}

/** Without the right, or against a policy, only the ledger and its mark know of them. */
const FINAL = ["NotFound", "Conflict", "Forbidden", "Invalid", "BadRequest"];

/** Notes on the LockedCronJob which of its requests the ledger has taken: see domain/requests/taken.ts. */
export async function noteTaken(
  client: KubeClient,
  owner: LockedCronJob,
  ledger: Ledger | undefined,
): Promise<void> {
  const annotations = ledger === undefined ? {} : afterTaken(owner, ledger);
  const values = Object.values(annotations);
  // ORDER: an annotation is removed only from the version that was judged. A newer one may have another request in it.
  const removes = values.includes(null);
  if (values.length === 0) return;
  const { namespace, name, uid, resourceVersion } = owner.metadata;
  const body = { metadata: { uid, ...(removes && { resourceVersion }), annotations } };
  const how = { priority: "low", metadataOnly: true } as const;
  const patch = { type: "merge", body } as const;
  await undefinedIf(FINAL, client.patch(resources.lockedCronJobs, { namespace, name }, patch, how));
}
