/** Gives up a run whose POST may still arrive, without waiting for that POST (ADR 49). */
import { splitKey } from "../../api/names.ts";
import { EventReason } from "../../api/reasons.ts";
import { buildPlaceholder } from "../../domain/build-job.ts";
import { isKubeError } from "../../kube/errors.ts";
import {
  decideAgain,
  tell,
  type Context,
  type DecisionTo,
  type StepResult,
  type Subject,
} from "../context.ts";
import { putLabel } from "./record.ts";

/** Later runs wait until the name is taken, so it is tried again soon, ms. */
const RETRY_MS = 5_000;

/**
 * Its POST needs no attempt in the ledger: whenever it arrives, it starts no pod. If the POST of the run is faster, the run has
 * started after all.
 */
export async function takeName(
  c: Context,
  s: Subject,
  { run, reason }: DecisionTo<"takeName">,
): Promise<StepResult> {
  // ORDER: by our copy of the ledger, a run that is long over may still be open.
  const live = await c.ledgers.read(s.key);
  if (live?.resourceVersion !== s.record.resourceVersion) {
    return decideAgain("the ledger has changed");
  }
  try {
    await c.jobs.create(buildPlaceholder(s.key, s.owner, run, reason));
    // CRASH WINDOW name taken -> given up: any replica finds the placeholder, and the reason in it.
    return decideAgain("its name is taken");
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const job = await c.jobs.read(splitKey(s.key).namespace, run.jobName);
    if (job?.runId === run.runId) {
      return job.labelled ? decideAgain("the Job exists") : putLabel(c, s, job);
    }
    if (error.status > 0) {
      tell(c, s, "Warning", EventReason.FailedCreate, `Error creating job: ${error.message}`);
    }
    return { next: "pause", ms: RETRY_MS, error, outcome: "its name could not be taken" };
  }
}
