/** A placeholder takes the name of a Job while a POST of it may still arrive (docs/design/launch.md#placeholders). */
import { splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import { buildPlaceholder } from "../../domain/job/build.ts";
import { isAlive } from "../../domain/decide/types.ts";
import type { Run } from "../../domain/formats/run.ts";
import { isKubeError } from "../../kube/errors.ts";
import type { Needs } from "../context/context.ts";
import { warn } from "../context/events.ts";
import {
  againIn,
  decideAgain,
  type DecisionTo,
  type StepInput,
  type StepResult,
} from "../context/step.ts";
import { hasChanged } from "../ledger/cas.ts";
import { putLabel } from "./record.ts";

export const STILL_THERE = "our copy lacks the LockedCronJob, which exists";

/** A watch that is behind may have told of the deletion of a namesake, and not yet of the LockedCronJob that has this run. */
export async function isStillThere(
  context: Needs<"owners">,
  input: StepInput,
  run: Run,
  reason: Reason,
): Promise<boolean> {
  if (reason !== Reason.Deleted || run.formerOwner !== undefined) return false;
  const owner = await context.owners.read(input.key);
  return isAlive(owner) && owner.metadata.uid === input.ledger.owner;
}

/** Later runs wait until the name is taken, so it is tried again soon, ms. */
const RETRY_MS = 5_000;

/**
 * Its POST needs no attempt in the ledger: whenever it arrives, it starts no pod. If the POST of the run is faster, the run has
 * started after all.
 */
export async function takeName(
  context: Needs<"ledgers" | "jobs" | "owners" | "withTemplate">,
  input: StepInput,
  { run, reason }: Pick<DecisionTo<"takeName">, "run" | "reason">,
): Promise<StepResult> {
  if (await isStillThere(context, input, run, reason)) return againIn(context, 1_000, STILL_THERE);
  // ORDER: by our copy of the ledger, a run that is long over may still be open.
  if (await hasChanged(context, input)) return decideAgain("the ledger has changed");
  try {
    const owner = input.owner && ((await context.withTemplate?.(input.owner)) ?? input.owner);
    await context.jobs.create(buildPlaceholder(input.key, owner, run, reason));
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const job = await context.jobs.read(splitKey(input.key).namespace, run.jobName);
    if (job?.runId === run.runId) {
      return job.labelled ? decideAgain("the Job exists") : putLabel(context, input, job);
    }
    if (error.status > 0) {
      warn(context, input, EventReason.FailedCreate, `Error creating job: ${error.message}`);
    }
    return { next: "pause", ms: RETRY_MS, error, outcome: "its name could not be taken" };
  }
  // CRASH WINDOW name taken -> given up: any replica finds the placeholder, and the reason in it.
  return decideAgain("its name is taken");
}
