/** A run whose pods do not start: the ledger gets the cause, and spec.pendingTimeoutSeconds or a new template ends the run. Time limits also end a suspended Job here. */
import { EventReason, Reason } from "../../api/reasons.ts";
import type { JobView } from "../../domain/job/job.ts";
import { replaceRun } from "../../domain/ledger/ledger.ts";
import { pendingOf, type Pending } from "../../domain/job/pending.ts";
import { present } from "../../base/present.ts";
import { cut } from "../../base/text.ts";
import { keptTemplateHash } from "../caches/templates.ts";
import type { Needs, Step, Writes } from "../context/context.ts";
import { warn } from "../context/events.ts";
import { decideAgain, type DecisionTo, type StepInput, type StepResult } from "../context/step.ts";
import { writeLedger } from "../ledger/cas.ts";
import { stop } from "../jobs/delete.ts";

/** A large image takes minutes, and Kubernetes names no cause meanwhile, ms. */
const PATIENCE_MS = 300_000;
/** Between two looks: a quarter of the age of the Job, within these bounds, ms. */
const PAUSE = { minMs: 15_000, maxMs: 300_000 };

const STAYS =
  ". No other cluster gets the run, because the operator cannot set activeDeadlineSeconds of the Job";

export const lookAtPods: Step<"lookAtPods", Writes | "jobs" | "owners"> = async (
  context,
  input,
  step,
) => {
  const { run, job, isLate, moves } = step;
  if (job.suspended === true && isLate)
    return stopUnlessChanged(context, input, {
      run,
      job,
      reason: step.reason,
      message: step.message,
    });
  let found: Pending | undefined;
  let isOutdated: boolean;
  try {
    isOutdated = step.isOutdated === true && (await hasOldTemplate(context, input, job));
    found = job.unready === true ? await find(context, job) : undefined;
  } catch (error) {
    return { next: "pause", error, outcome: "its pods could not be read" };
  }
  let refusal: unknown;
  const isPodless = found?.hasBegun === false && found.pod === undefined;
  // Only if its pod is refused. A restore can bring back a Job from before its pod, and that pod may have run.
  if (moves === true && isPodless && found?.isRefused === true) {
    // Only the Job controller knows that no pod comes: it counts each one before it calls the Job failed.
    refusal = await context.jobs.expire(job).then(undefined, (error: unknown) => error);
    if (refusal === undefined) return { next: "pause", ms: PAUSE.minMs, outcome: "it has no pod" };
  }
  const isStuck = step.restarts === true ? found?.isBlocked : found?.failsToStart;
  const isReplaced = isOutdated && isStuck === true;
  if (found !== undefined && (isReplaced || (isLate && !found.hasBegun))) {
    const why = isReplaced
      ? "could not start, and was ended because the template has changed"
      : `did not start within pendingTimeoutSeconds (${input.owner?.spec.pendingTimeoutSeconds})`;
    const message = `Job ${job.name} ${why}: ${causeOf(found)}`;
    const end = { run, job, reason: Reason.NeverStarted, message };
    // ORDER: after its pods were read. The Job may have run and lost its pods.
    return stopUnlessChanged(context, input, isReplaced ? { ...end, isOutdated: true } : end);
  }
  const ageMs = context.correctedClock.now() - job.startedAt;
  // The event with the cause may have expired.
  const isTold = (found?.cause ?? run.pending) !== undefined || ageMs >= PATIENCE_MS;
  const stays = refusal === undefined ? "" : STAYS;
  const pending = found !== undefined && isTold ? causeOf(found) + stays : undefined;
  if (pending !== run.pending) {
    const { pending: _, ...rest } = run;
    const next = replaceRun(input.ledger, { ...rest, ...present({ pending }) });
    const { lost } = await writeLedger(context, input, next);
    if (lost !== undefined) return lost;
  }
  if (job.unready !== true) return decideAgain("its pods do not wait");
  if (pending !== undefined && run.pending === undefined) {
    warn(context, input, EventReason.PodsPending, `Job ${job.name} does not start: ${pending}`);
  }
  const ms = Math.min(PAUSE.maxMs, Math.max(PAUSE.minMs, ageMs / 4));
  if (refusal !== undefined)
    return { next: "pause", ms, error: refusal, outcome: "its Job could not be ended" };
  return { next: "pause", ms, outcome: found === undefined ? "it gets on" : "its pods wait" };
};

/** Our copy of the Job may be old, and the Job may have started or been resumed since. */
async function stopUnlessChanged(
  context: Needs<Writes | "jobs">,
  input: StepInput,
  step: Omit<DecisionTo<"stop">, "do">,
): Promise<StepResult> {
  const { job } = step;
  const live = await context.jobs.read(job.namespace, job.name);
  if (live?.resourceVersion !== job.resourceVersion) return decideAgain("the Job has changed");
  return stop(context, input, { ...step, do: "stop" });
}

/** Our copy of the template may be older than the one from which another replica has made the Job. */
async function hasOldTemplate(
  context: Needs<"owners">,
  { key }: StepInput,
  job: JobView,
): Promise<boolean> {
  const live = keptTemplateHash((await context.owners.read(key))?.spec);
  return live !== undefined && live !== job.templateHash;
}

async function find(context: Needs<"jobs">, job: JobView): Promise<Pending | undefined> {
  const pods = await context.jobs.podsOf(job);
  const found = pendingOf(job, pods, [], context.correctedClock.now());
  if (found === undefined || found.cause !== undefined) return found;
  // Only an event tells of a volume that cannot be mounted, and of a pod that was refused.
  const warnings = await context.jobs.warningsAbout(job.namespace, found.pod ?? job.name);
  return pendingOf(job, pods, warnings, context.correctedClock.now());
}

function causeOf({ cause, pod }: Pending): string {
  if (cause !== undefined) return cut(cause);
  return pod === undefined ? "it has no pod" : `its pod ${pod} is pending`;
}
