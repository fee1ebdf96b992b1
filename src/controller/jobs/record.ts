/** What the ledger learns about a run's Job after the launch, and the Job's finalizer and label. */
import { LAUNCH_FINALIZER, NAME_LABEL, splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import { isAlive, attemptsToSettle } from "../../domain/decide/types.ts";
import type { JobView } from "../../domain/job/job.ts";
import { hasUnsettled, recordStarted, settle } from "../../domain/ledger/ledger.ts";
import { copyText, isNewCopy, withCopy } from "../../domain/runs/copy.ts";
import { present } from "../../base/present.ts";
import { withTimeSkipped } from "../../domain/requests/end.ts";
import { startedText } from "../../domain/requests/served.ts";
import { isKubeError } from "../../kube/errors.ts";
import type { Needs, Step, Writes } from "../context/context.ts";
import { recordEvent, warn } from "../context/events.ts";
import {
  againIn,
  decideAgain,
  type DecisionTo,
  type StepInput,
  type StepResult,
} from "../context/step.ts";
import { countsForHealth } from "../../domain/ledger/health.ts";
import { commit, entryOf, writeLedger } from "../ledger/cas.ts";

/** Records that the run has its Job. The same write settles each attempt whose POST cannot arrive any more. */
export const recordJob: Step<"recordStarted", Writes | "attempts"> = async (
  context,
  input,
  { run, jobUID, n, names, backfills = [] },
) => {
  const made = run.attempts.find((a) => a.n === n);
  // Only the answer was lost.
  if (made !== undefined && context.attempts.fateOf(run, made) === "inDoubt")
    context.attempts.answered(run.runId, n);
  const over = attemptsToSettle(run, context.attempts.fateOf);
  const by = n > 1 ? ` by attempt ${n}` : "";
  const schedules = names.length > 0 ? ` (schedule ${names.join(", ")})` : "";
  const { owner, ledger } = input;
  const isCounted = !owner || countsForHealth({ owner, ledger, schedule: undefined }, run.manual);
  const entry = entryOf(context, run.tick, "Launched", {
    reason: isCounted ? (n > 1 ? Reason.TakeOver : run.why) : Reason.UnknownWork,
    message: `created Job ${run.jobName}${by}${schedules}`,
  });
  entry.replica = made?.by.split("/")[0] ?? context.replica;
  if (entry.replica !== context.replica) entry.recordedBy = context.replica;
  const why = { reason: Reason.RequestDone, message: startedText(run.tick, run.jobName) };
  let passed = input.ledger;
  for (const id of backfills) passed = withTimeSkipped(passed, id, run.tick, why);
  const started = recordStarted(passed, run.runId, jobUID, n, entry);
  const { lost } = await writeLedger(context, input, settle(started, run.runId, over));
  if (lost !== undefined) return lost;
  const { tick, token, jobName: job, why: reason } = run;
  const { replica } = entry;
  recordEvent(context, input, "Normal", EventReason.SuccessfulCreate, `Created job ${job}`);
  context.observe.started({
    owner: input.owner,
    run: {
      tick,
      token,
      job,
      reason,
      attempt: n,
      replica,
      ...present({ requested: run.manual?.requested }),
    },
  });
  // CRASH WINDOW started -> finalizer dropped: the ledger allows any replica to drop it.
  await context.onStep("started", input.key);
  return decideAgain("started");
};

export const addCopy: Step<"addCopy", Writes | "jobs"> = async (context, input, { job }) => {
  // ORDER: after the ledger was read. Mostly our cache of the Job is behind, and another replica has recorded its end.
  const live = await context.jobs.read(job.namespace, job.name);
  if (live?.uid !== job.uid || !isNewCopy(live, input.ledger))
    return decideAgain("the Job has changed");
  const previous = await context.jobs.previousTimeOf(live);
  const { correctedClock, replica } = context;
  const next = withCopy(input.ledger, live, {
    at: correctedClock.now(),
    replica,
    ...present({ previous }),
  });
  const { lost } = await writeLedger(context, input, next);
  if (lost !== undefined) return lost;
  warn(context, input, EventReason.UnexpectedJob, copyText(live));
  return decideAgain("added");
};

export const settleAttempts: Step<"settle", Writes> = async (context, input, { run, ns }) => {
  return commit(context, input, settle(input.ledger, run.runId, ns), "settled");
};

export async function dropFinalizer(
  context: Needs<"ledgers" | "jobs" | "extensions">,
  { key, owner }: Pick<StepInput, "key" | "owner">,
  { job, stray }: DecisionTo<"dropFinalizer">,
): Promise<StepResult> {
  const why = stray ? await stillNeeded(context, { key, owner }, job) : undefined;
  if (why !== undefined) return decideAgain(why);
  try {
    await context.jobs.dropFinalizer(job);
  } catch (error) {
    if (isKubeError(error) && error.status > 0) {
      const message = `The API server refuses to remove the finalizer ${LAUNCH_FINALIZER} from a Job. Runs continue, and their Jobs cannot be deleted: ${error.message}`;
      warn(context, { owner }, EventReason.FinalizerStuck, message);
    }
    return { next: "pause", error, outcome: "not dropped" };
  }
  await context.onStep("finalizerDropped", key);
  return decideAgain("dropped");
}

/** Why the finalizer of a Job has to stay, by the ledger as it is now. Our cache may be behind. */
async function stillNeeded(
  context: Needs<"ledgers" | "extensions">,
  { key, owner }: Pick<StepInput, "key" | "owner">,
  job: JobView,
): Promise<string | undefined> {
  const contents = (await context.ledgers.read(key))?.contents;
  if (contents?.state === "newer") return "the ledger cannot be read";
  // ORDER: a lost ledger is rebuilt first. Until then the Job may be the only record of its run.
  if (contents === undefined && isAlive(owner)) return "the ledger is lost";
  const known = contents?.state === "present" && job.runId !== undefined;
  const run = (known ? contents.ledger.runs : []).find((r) => r.runId === job.runId);
  const hasResult = run?.ended !== true && context.extensions.keepsResult(owner, job);
  const pending = run !== undefined && (run.jobUID === undefined || hasUnsettled(run) || hasResult);
  return pending ? "the ledger has its run after all" : undefined;
}

/** A Job has lost our label. Without the label no watch reports its end, and its run would never be over. */
export async function putLabel(
  context: Needs<"jobs">,
  input: StepInput,
  job: JobView,
): Promise<StepResult> {
  await context.jobs.putLabel(job, splitKey(input.key).name);
  const message = `Job ${job.name} had lost its label ${NAME_LABEL}, which the operator needs to see its end. The operator restored it`;
  warn(context, input, EventReason.LabelRestored, message);
  return againIn(context, 1_000, "its label was restored");
}
