/** The effects for Jobs that people and tools create from a taken-over CronJob. Only `stopExternal` changes such a Job. */
import { FROM_CRON_JOB } from "../../api/cron-job.ts";
import { splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import type { Job, LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import type { JobView } from "../../domain/job/job.ts";
import { withExternalJob } from "../../domain/ledger/external-jobs.ts";
import type { ExternalJob } from "../../domain/formats/run.ts";
import { countsForHealth } from "../../domain/ledger/health.ts";
import { withEntry } from "../../domain/ledger/ledger.ts";
import { withExternalEnd } from "../../domain/takeover/external-record.ts";
import { requestedIn } from "../../domain/takeover/job-changes.ts";
import type { Needs, Step, Writes } from "../context/context.ts";
import { warn } from "../context/events.ts";
import { commit, entryOf, writeLedger } from "../ledger/cas.ts";
import { remove } from "../jobs/delete.ts";
import { failureText, PODS_POLL_MS } from "../runs/end.ts";
import { decideAgain, type DecisionTo, type StepInput, type StepResult } from "../context/step.ts";

/** @param whole the Job with its template, which no cache has; undefined if it is gone */
export async function addExternal(
  context: Needs<Writes | "withTemplate">,
  input: StepInput,
  step: DecisionTo<"addExternal">,
  whole: Job | undefined,
): Promise<StepResult> {
  const { name, uid, createdAt: tick, outcome } = step.job;
  const owner = input.owner as LockedCronJob;
  const { spec } = (await context.withTemplate?.(owner)) ?? owner;
  const requested = requestedIn(whole?.metadata.uid === uid ? whole : undefined, spec);
  const added = withExternalJob(input.ledger, { name, uid, tick, ...present({ requested }) });
  const isCounted = countsForHealth({ owner, ledger: added, schedule: undefined }, { requested });
  const why = isCounted ? step : { ...step, reason: Reason.UnknownWork };
  const entry = { ...entryOf(context, tick, "Launched", why), job: name, replica: FROM_CRON_JOB };
  return commit(context, input, outcome === undefined ? withEntry(added, entry) : added, "added");
}

/** People use one name again and again. */
async function readSame(
  { jobs }: Needs<"jobs">,
  { key }: StepInput,
  { name, uid }: ExternalJob,
): Promise<JobView | undefined> {
  const job = await jobs.read(splitKey(key).namespace, name);
  return job?.uid === uid ? job : undefined;
}

export const stopExternal: Step<"stopExternal", Writes | "jobs"> = async (
  context,
  input,
  { job },
) => {
  // ORDER: the ledger says why before the Job is deleted, so that each replica knows why it is gone.
  if (job.isStopped !== true) {
    const marked = withExternalJob(input.ledger, { ...job, isStopped: true });
    const { lost } = await writeLedger(context, input, marked);
    if (lost !== undefined) return lost;
  }
  const live = await readSame(context, input, job);
  const isRunning = live !== undefined && live.outcome === undefined && !live.deleting;
  const failed = isRunning ? await remove(context, input, live, "Foreground") : undefined;
  // The watch reports the deletion during the pause.
  return { next: "pause", outcome: "stopped", ...failed };
};

export const endExternal: Step<"endExternal", Writes | "jobs"> = async (context, input, step) => {
  const { job } = step;
  // This replica's watch may lag, or the Job may have lost its owner.
  const live = step.seen?.outcome === undefined ? await readSame(context, input, job) : undefined;
  if (live !== undefined && live.outcome === undefined)
    return { next: "pause", outcome: "it is still active" };
  const seen = live ?? step.seen;
  const { namespace } = splitKey(input.key);
  if (seen?.outcome === undefined && (await context.jobs.hasLivePods(namespace, job.uid)))
    return {
      next: "pause",
      ms: PODS_POLL_MS.most,
      outcome: "it is deleted, but its pods are still running",
    };
  const exit =
    seen?.outcome === "Failed" ? await context.jobs.exitOf(seen.namespace, seen.uid) : undefined;
  const { ledger, calendar, key } = input;
  const schedule = calendar?.ok === true ? calendar.schedule : undefined;
  const next = withExternalEnd(
    { owner: input.owner as LockedCronJob, ledger, schedule },
    { job, seen, exit, now: context.correctedClock.now() },
  );
  const { written, lost } = await writeLedger(context, input, next);
  if (written === undefined) return lost;
  const line = next.unbooked?.at(-1);
  if (line?.outcome === "Failed") {
    context.history.addFailed(key, written.ledger, {
      job: job.name,
      jobUid: job.uid,
      exit,
      isCutOff: false,
    });
    warn(context, input, EventReason.RunFailed, failureText(line));
  }
  return decideAgain("recorded");
};
