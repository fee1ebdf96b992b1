/** A run's lock is held by another value: record an event, and do what spec.lock.onLost says. */
import { splitKey, type Key } from "../../api/names.ts";
import { EventReason } from "../../api/reasons.ts";
import type { Run } from "../../domain/formats/run.ts";
import type { Needs } from "../context/context.ts";
import { warn } from "../context/events.ts";
import { reportHold } from "./held.ts";

const THEN = {
  Ended: "The Job has ended",
  Continue: "The Job continues",
  Suspend: "The operator suspends the Job, as lock.onLost says",
  Delete: "The operator deletes the Job, as lock.onLost says",
};

/** @returns when it is done; rejects when the Job could not be suspended or deleted */
export async function lockLost(
  context: Needs<"jobs" | "owners">,
  key: Key,
  run: Run,
  lockKey: string,
): Promise<void> {
  const onLost = run.ended === true ? "Ended" : (run.lock?.onLost ?? "Continue");
  const lock = lockKey === run.lockKey ? "the lock" : `mutex ${lockKey.split(":").at(-1)}`;
  const message = `Job ${run.jobName} has lost ${lock}: Redis lost the key, and another program took it. ${THEN[onLost]}`;
  warn(context, { owner: context.owners.cached(key) }, EventReason.LockLost, message);
  const since =
    run.lockedAt ?? context.jobs.cached(key).find(({ runId }) => runId === run.runId)?.createdAt;
  if (onLost === "Suspend" || onLost === "Delete") await stopJob(context, key, run, onLost);
  // ORDER: last. After a failure this function is called again for the same loss.
  reportHold(context, run, since, "taken");
}

async function stopJob(
  context: Needs<"jobs">,
  key: Key,
  run: Run,
  onLost: "Suspend" | "Delete",
): Promise<void> {
  // A live read: the lock may be lost before our copy of the Jobs has it.
  const job = await context.jobs.read(splitKey(key).namespace, run.jobName);
  if (job?.runId !== run.runId || job.outcome !== undefined) return;
  await (onLost === "Suspend" ? context.jobs.suspend(job) : context.jobs.delete(job));
}
