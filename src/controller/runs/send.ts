/** The POST of a Job: the last checks, the request, and what each answer means for its attempt. */
import { EventReason, Reason } from "../../api/reasons.ts";
import { backoffMs, pauseWhenLateMs } from "../../base/backoff.ts";
import { isAlive } from "../../domain/decide/types.ts";
import { buildJob, type NewJob } from "../../domain/job/build.ts";
import { occasionWithPeriod } from "../../domain/runs/occasion.ts";
import { lastStartOf } from "../../domain/gates/lateness.ts";
import type { JobView } from "../../domain/job/job.ts";
import { recordRefusal } from "../../domain/ledger/ledger.ts";
import type { Run } from "../../domain/formats/run.ts";
import { withYielded } from "../../domain/requests/order.ts";
import { isKubeError } from "../../kube/errors.ts";
import type { Basics, Needs, Sends, Writes } from "../context/context.ts";
import { warn } from "../context/events.ts";
import { againIn, decideAgain, type LaunchInput, type StepResult } from "../context/step.ts";
import { commit } from "../ledger/cas.ts";
import { hasLostClaim } from "../restore/index.ts";
import { checkFence } from "./fence.ts";
import { putLabel } from "../jobs/record.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { providerOf } from "../../domain/job/provider.ts";

const REFUSAL_BACKOFF = { baseMs: 1_000, maxMs: 60_000 };
/** A run that was decided within its deadline has so long for its claim, ms. */
const CLAIM_MS = 1_000;
/** Between looks while an extension holds the POST back. The pause grows with the delay of the run. */
const HELD_BACK = { minMs: 250, maxMs: 5_000 };

/**
 * ONE POST PER ATTEMPT: it is sent again only if the API server has surely not taken it. After an unknown outcome the operator
 * looks for the Job and, if there is none, adds a new attempt to the ledger. Each POST has the run's Job name and the launch
 * finalizer, so the first one that arrives makes the API server refuse all others.
 */
export async function send(
  context: Needs<Sends>,
  input: LaunchInput,
  run: Run,
  n: number,
): Promise<StepResult> {
  const { schedule } = input;
  // ORDER: before the attempt counts as sent. What cannot be read or built never leaves.
  const owner = (await context.withTemplate?.(input.owner)) ?? input.owner;
  let body: NewJob;
  try {
    body = buildJob(owner, run, n, occasionWithPeriod(run, input));
  } catch (error) {
    // Its template is too large (caches/templates.ts). To the user this is the same as a refusal by the API server.
    if (!isKubeError(error)) throw error;
    return createFailed(context, input, run, n, error);
  }
  const { wait, afterPost } = await context.extensions.beforePost(input.key, run);
  const dueAt = run.manual === undefined ? schedule.dueAt(run.tick) : run.tick;
  if (wait !== undefined) {
    const lateMs = context.correctedClock.now() - dueAt;
    return againIn(context, pauseWhenLateMs(lateMs, HELD_BACK.minMs, HELD_BACK.maxMs), wait);
  }
  const current = await lastChecks(context, input, run);
  if ("next" in current) return current;
  context.attempts.sending(run.runId, n);
  try {
    await context.jobs.create(
      providerOf(current)?.adopt(body, context.correctedClock.now()) ?? body,
    );
  } catch (error) {
    return createFailed(context, input, run, n, error);
  }
  context.attempts.answered(run.runId, n);
  context.metrics.jobCreate({ outcome: "created" });
  context.observe.launched({
    key: input.key,
    tick: run.tick,
    latencyMs: isLateOnPurpose(owner, run) ? undefined : context.correctedClock.now() - dueAt,
    rank: input.rank,
    runId: run.runId,
    token: run.token,
    attempt: n,
  });
  // CRASH WINDOW created -> started: the finalizer keeps the Job, and any replica records it.
  await context.onStep("created", input.key);
  await afterPost?.();
  return { next: "followUp", outcome: "created" };
}

/** What may have changed since the claim. @returns the LockedCronJob as it is now, or how the step ends without the POST */
async function lastChecks(
  context: Needs<"ledgers" | "marks" | "owners" | "members" | "extensions" | "declaredAt">,
  input: LaunchInput,
  run: Run,
): Promise<LockedCronJob | StepResult> {
  const { key, owner, schedule } = input;
  if (await hasLostClaim(context, input)) return decideAgain("the ledger has changed");
  // Kubernetes would delete the Job at once, and a successor would lose the time.
  const current = context.owners.cached(key);
  if (!isAlive(current) || current.metadata.uid !== owner.metadata.uid) {
    return decideAgain("the LockedCronJob was deleted");
  }
  // ORDER: right before the POST. This process may have been paused since the claim, and fenced meanwhile. Then the other
  // replicas do not wait for this POST, and the Job that has to stop it may be gone.
  const fenced = await checkFence(context, input);
  if (fenced !== undefined) return fenced;
  const lastStart = lastStartOf({ owner, schedule: { ok: true, schedule } }, run);
  return context.correctedClock.now() > lastStart + CLAIM_MS
    ? decideAgain("it is too late")
    : current;
}

/** A past time that runs again, or one that has waited for other jobs. */
const isLateOnPurpose = ({ spec }: LaunchInput["owner"], { manual }: Run): boolean =>
  manual === undefined ? spec.after !== undefined : manual.kind !== "trigger";

async function createFailed(
  context: Needs<Writes | "jobs" | "attempts">,
  input: LaunchInput,
  run: Run,
  n: number,
  error: unknown,
): Promise<StepResult> {
  if (!isKubeError(error) || error.outcome === "unknown") {
    context.metrics.jobCreate({ outcome: "unknown" });
    if (isKubeError(error) && error.status > 0) recordCreateFailed(context, input, error);
    // From now on: it may have left at the last moment.
    context.attempts.sending(run.runId, n);
    return { next: "retry", error, outcome: "the answer was lost" };
  }
  if (error.status === 0 || error.status === 429) {
    // It never arrived, so this same attempt may still be sent.
    context.attempts.notSent(run.runId, n);
    return { next: "retry", error, outcome: "not sent" };
  }
  context.attempts.answered(run.runId, n);
  if (error.reason === "AlreadyExists") {
    const job = await context.jobs.read(input.owner.metadata.namespace, run.jobName);
    // Gone again: the next decision makes a new attempt.
    if (job === undefined) return decideAgain("the Job of that name has just gone");
    return found(context, input, run, job, n);
  }
  context.metrics.jobCreate({ outcome: "refused" });
  recordCreateFailed(context, input, error);
  return refuse(context, input, run, n, { reason: error.reason, message: error.message });
}

const recordCreateFailed = (context: Basics, input: LaunchInput, { message }: Error): void =>
  warn(context, input, EventReason.FailedCreate, `Error creating job: ${message}`);

/**
 * A Job with the run's name exists. If it is the run's, the next decision records it. If not, the run waits.
 *
 * @param n the attempt whose POST met it; undefined when a look did
 */
export function found(
  context: Needs<Writes | "jobs">,
  input: LaunchInput,
  run: Run,
  job: JobView,
  n?: number,
): Promise<StepResult> | StepResult {
  if (job.runId === run.runId && job.ownerUid === input.owner.metadata.uid) {
    context.metrics.jobCreate({ outcome: "exists" });
    return job.labelled ? decideAgain("the Job exists") : putLabel(context, input, job);
  }
  const message = `Job ${job.name} exists, and this LockedCronJob did not create it. If a CronJob did, keep the Job and suspend the CronJob. Otherwise, delete the Job`;
  context.metrics.jobCreate({ outcome: "foreign" });
  warn(context, input, EventReason.ForeignJob, message);
  return refuse(context, input, run, n, { reason: Reason.ForeignJob, message });
}

async function refuse(
  context: Needs<Writes>,
  input: LaunchInput,
  run: Run,
  n: number | undefined,
  refusal: { reason: string; message: string },
): Promise<StepResult> {
  const count = (run.refusal?.count ?? 0) + 1;
  const at = context.correctedClock.now();
  const retryAt = at + backoffMs(count, REFUSAL_BACKOFF.baseMs, REFUSAL_BACKOFF.maxMs);
  // A request that went before the next scheduled run would be refused too, and be missed for it.
  const ledger = run.manual === undefined ? withYielded(input.ledger, []) : input.ledger;
  const next = recordRefusal(ledger, run.runId, n, { ...refusal, at, retryAt });
  return commit(context, input, next, `refused: ${refusal.reason}`);
}
