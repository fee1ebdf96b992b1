/** Asks the API server whether it would create a Job: its schema, quotas, admission policies and webhooks. */
import type { Job } from "../api/types.ts";
import { isKubeError } from "./errors.ts";
import { resources } from "./kinds.ts";
import type { CallOptions, KubeClient } from "./verbs.ts";

const DRY_RUN = { dryRun: true, metadataOnly: true };

/**
 * @param jobOf may throw as the API server would, for a template that is too large
 * @returns the refusal; undefined if the Job is accepted
 * @throws when the API server gives no clear answer
 */
export async function refusalOfJob(
  client: Pick<KubeClient, "create">,
  jobOf: () => Job,
  how: CallOptions & { fieldValidation?: "Strict" } = {},
): Promise<string | undefined> {
  try {
    await client.create(resources.jobs, jobOf(), { fieldValidation: "Ignore", ...how, ...DRY_RUN });
    return undefined;
  } catch (error) {
    if (!isKubeError(error)) throw error;
    // The API server checks the name last, so everything else is right.
    if (error.reason === "AlreadyExists") return undefined;
    if (error.status >= 400 && error.status < 500 && error.status !== 429) return error.message;
    throw error;
  }
}
