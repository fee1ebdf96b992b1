/** All that the steps need of restores, and of a predecessor of the same name. The rules are in domain/restore/. */
import { EventReason, Reason } from "../../api/reasons.ts";
import { lossOf } from "../../domain/decide/restore.ts";
import { mayArrive } from "../../domain/decide/types.ts";
import type { JobView } from "../../domain/job/job.ts";
import { tokenFromClock } from "../../domain/ledger/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { Run } from "../../domain/formats/run.ts";
import { asRestored, isOfRestore } from "../../domain/restore/held.ts";
import { holdRequests } from "../../domain/restore/held-requests.ts";
import { moveForward, restoredText, whyNot, withoutRun } from "../../domain/restore/restore.ts";
import type { RestoreFacts } from "../../domain/restore/facts.ts";
import type { Loss } from "../../domain/restore/mark.ts";
import { inherit, isToInherit } from "../../domain/restore/succession.ts";
import { isUnknown } from "../../kube/errors.ts";
import { localAgeMs } from "../ports/clocks.ts";
import type { Needs, Schedules, Step, Writes } from "../context/context.ts";
import { warn } from "../context/events.ts";
import {
  againIn,
  decideAgain,
  type DecisionTo,
  type StepInput,
  type StepResult,
} from "../context/step.ts";
import { takeName } from "../jobs/take-name.ts";
import { commit, hasChanged, writeLedger } from "../ledger/cas.ts";
import { liveOwner } from "../ledger/change.ts";
import { sceneOf } from "../ledger/scene.ts";
import { withMoves } from "../../domain/restore/moved.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { isSecondEnd } from "../../domain/restore/second-end.ts";

/** What a mark or an administrator says of the ledger that a step is based on. */
export function lossIn(
  context: Needs<"marks" | "declaredAt">,
  { key, ledger, record }: StepInput,
): ReturnType<typeof lossOf> {
  const facts = { mark: context.marks.of(key), declaredAt: context.declaredAt() };
  return lossOf({ ...facts, generation: record.generation }, ledger);
}

/** Between looks whether Redis answers, ms. */
const REDIS_MS = 500;

/**
 * ORDER: after the marks were recalled, and before a step that starts a run or records it as missed.
 * @returns how the step ends when it must not go on
 */
export function mayBeRestored(
  context: Needs<"marks" | "declaredAt">,
  input: StepInput,
  dueAt: number,
): StepResult | undefined {
  if (lossIn(context, input) !== undefined)
    return decideAgain("a checkpoint is ahead of our copy of the ledger");
  // A moved time may have been due long before it.
  if (!context.marks.awaitsRedis(input.ledger.moved === true ? 0 : dueAt)) return undefined;
  const outcome = "this replica has just started, and waits for the checkpoints in Redis";
  return againIn(context, REDIS_MS, outcome);
}

/** No restore of etcd is as fast, ms. */
export const NO_RESTORE_MS = 2_000;

/** This process may have been paused during the step. A restore meanwhile has lost its claim, and the Job that would stop its POST. */
export async function hasLostClaim(
  context: Needs<"ledgers" | "marks" | "declaredAt">,
  input: StepInput,
): Promise<boolean> {
  if (localAgeMs(input.begunAt, context.localClock) < NO_RESTORE_MS) return false;
  await context.marks.recall(input.key);
  return lossIn(context, input) !== undefined || (await hasChanged(context, input));
}

export const restore: Step<
  "restore",
  Writes | Schedules | "jobs" | "owners" | "attempts" | "withTemplate"
> = async (context, input, { loss }) => {
  // ORDER: after the mark is known. Mostly our copy is behind, and not the ledger.
  if (await hasChanged(context, input)) return decideAgain("the ledger has changed");
  const [owner, jobs] = await Promise.all([
    liveOwner(context, input),
    context.jobs.list(input.key),
  ]);
  if (owner === undefined) return againIn(context, 1_000, "the LockedCronJob is gone");
  // ORDER: before the ledger drops a claim. Its late POST would start a Job beside those of later runs.
  for (const run of input.ledger.runs) {
    const reason = isInFlight(context, run, jobs) ? whyNot(run, loss) : undefined;
    if (reason === undefined) continue;
    const result = await takeName(context, input, { run, reason });
    if (result.next !== "pause") return result;
    // What refuses the placeholder refuses that POST, too. So only a lost answer holds the restore up.
    if (isUnknown(result.error)) return againIn(context, 1_000, result.outcome);
  }
  const scene = sceneOf(context, input.key, owner, jobs);
  const moved = moveForward(input.ledger, loss, scene);
  const { unknownUntil } = loss;
  const held = unknownUntil === undefined ? moved : holdRequests(moved, scene);
  const token = tokenFromClock(held.token, Math.max(scene.now, unknownUntil ?? 0));
  return recordRestore(context, input, { ...asRestored(held, scene), token }, scene, loss);
};

export const noteMoves: Step<"noteMoves", Writes | Schedules> = async (
  context,
  input,
  { anchor, heldUntil },
) => {
  const { key, owner, calendar } = input;
  if (owner === undefined || calendar?.ok !== true) return decideAgain("the schedule has changed");
  const scene = { ...sceneOf(context, key, owner, []), schedule: calendar.schedule };
  const ledger = withMoves(input.ledger, scene, anchor, heldUntil);
  return ledger.heldBack === input.ledger.heldBack
    ? commit(context, input, ledger, "noted")
    : recordRestore(context, input, ledger, scene);
};

/** A POST may still create its Job. */
const isInFlight = (context: Needs<"attempts">, run: Run, jobs: readonly JobView[]): boolean =>
  run.jobUID === undefined &&
  jobs.every(({ name }) => name !== run.jobName) &&
  run.attempts.some((one) => !one.settled && mayArrive(context.attempts.fateOf(run, one)));

/** Only its placeholder tells this replica that a restore holds the claim back. The mark was in the memory of another one. */
export function holdBack(
  context: Needs<Writes | Schedules>,
  input: StepInput,
  { run, reason }: DecisionTo<"abandon">,
  placeholder: JobView,
): Promise<StepResult> | undefined {
  if (input.owner === undefined || !isOfRestore(reason)) return undefined;
  const scene = sceneOf(context, input.key, input.owner, [placeholder]);
  return recordRestore(context, input, withoutRun(input.ledger, run, reason, scene), scene);
}

async function recordRestore(
  context: Needs<Writes>,
  input: StepInput,
  ledger: Ledger,
  scene: RestoreFacts,
  loss?: Loss,
): Promise<StepResult> {
  const { written, lost } = await writeLedger(context, input, ledger);
  if (lost !== undefined) return lost;

  context.history.add(input.key, written.ledger);
  warn(context, input, EventReason.Restored, restoredText(written.ledger, scene, loss));
  return decideAgain("moved forward");
}

export const inheritJob: Step<"inherit", Writes | "jobs"> = async (context, input, { job }) => {
  // ORDER: after the ledger was read. Another replica may have recorded the end of this Job.
  const live = await context.jobs.read(job.namespace, job.name);
  if (live?.uid !== job.uid || !isToInherit(live, input.ledger))
    return decideAgain("the Job has changed");
  return commit(context, input, inherit(input.ledger, live), "inherited");
};

/** How a run ends whose result the checkpoint has brought; undefined for any other run. */
export function secondEndOf(
  ledger: Ledger,
  run: Run,
  result: PastRun | undefined,
): { reason: Reason; message: string } | undefined {
  if (result === undefined || !isSecondEnd(ledger, run, result)) return undefined;
  const message = `Job ${run.jobName} had ended before the restore, and its work is done`;
  return { reason: Reason.Restored, message };
}
