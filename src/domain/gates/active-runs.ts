/** concurrencyPolicy: what a run does about the runs of its LockedCronJob that are active. */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import { activeRuns as activeIn, MAX_RUNS, type Run } from "../ledger/ledger.ts";
import { jobInTheWay } from "../takeover/reference.ts";
import { holdsBack } from "./lateness.ts";
import { OPEN, type Answer, type Candidate, type GateInput, type Wait } from "./types.ts";

const onJob = (name: string, reason: Reason, state: string): Wait => ({
  reason,
  message: `Job ${name} ${state}`,
  on: { kind: "Job", name },
  endsWhen: "JobEnds",
});

export function activeRuns(run: Candidate, input: GateInput): Answer {
  if (run.claim !== undefined) return OPEN;
  const active = activeIn(input.ledger);
  if (run.policy === "Allow") return beside(run, active, input);
  // A manual run costs no scheduled time, so Skip waits for it.
  const scheduled = active.find(({ manual }) => manual === undefined);
  const blocker = (run.policy === "Skip" ? scheduled : undefined) ?? active[0];
  if (blocker === undefined) return behindCronJob(run, input);
  const wait = waitFor(blocker, input);
  if (run.policy === "Replace") return replace(active, input) ?? { is: "wait", ...wait };
  // A run whose Job is being created may still be given up. One that is over may lack only its record.
  const isSure =
    (wait.reason !== Reason.LaunchInProgress || blocker.waiting !== undefined) &&
    input.now < (wait.until ?? Infinity);
  if (run.policy !== "Skip" || blocker !== scheduled || !isSure) return { is: "wait", ...wait };
  const behind = blocker.ended
    ? undefined
    : input.jobs.find(({ name, outcome }) => name === blocker.jobName && !outcome);
  return { is: "skip", reason: Reason.JobAlreadyActive, message: wait.message, behind };
}

/** Why the first active run is in the way of this one; undefined when none is. */
export function activeText({ policy }: Candidate, input: GateInput): string | undefined {
  const [first] = policy === "Allow" ? [] : activeIn(input.ledger);
  return first && waitFor(first, input).message;
}

/** What an active run is doing, for the runs behind it. */
export function waitFor(run: Run, { jobs, lingering }: GateInput): Wait {
  const { runId, jobName, jobUID, keptUntil, waiting, stop } = run;
  if (keptUntil !== undefined) {
    const state = `is over, and lock.atLeastSeconds keeps its lock until ${rfc3339(keptUntil)}`;
    return {
      ...onJob(jobName, Reason.AtLeastKept, state),
      until: keptUntil,
      endsWhen: "TimePasses",
    };
  }
  if (jobUID === undefined) {
    return onJob(
      jobName,
      Reason.LaunchInProgress,
      waiting ? "waits for a mutex" : "is being created",
    );
  }
  if (stop?.reason === Reason.Replaced) return onJob(jobName, Reason.Replaced, "is being stopped");
  const job = jobs.find(({ uid }) => uid === jobUID);
  if (job !== undefined && job.outcome === undefined && !job.deleting) {
    return onJob(
      jobName,
      Reason.JobAlreadyActive,
      job.suspended ? "is suspended" : "is still active",
    );
  }
  const end = job?.outcome === undefined ? "is deleted" : "is over";
  return lingering?.has(runId) === true
    ? onJob(jobName, Reason.JobAlreadyActive, `${end}, and its last pod is still active`)
    : onJob(jobName, Reason.LaunchInProgress, `${end}, and its end is being recorded`);
}

/** The active runs are stopped one by one. The new run starts when their pods are gone. */
function replace(active: readonly Run[], { jobs }: GateInput): Answer | undefined {
  for (const run of active) {
    const job = jobs.find(({ uid }) => uid === run.jobUID);
    if (run.stop !== undefined || run.ended === true || job === undefined || job.outcome) continue;
    const wait = onJob(job.name, Reason.Replaced, "is being stopped");
    return { is: "wait", ...wait, replaces: { job, run } };
  }
  return undefined;
}

function beside({ source }: Candidate, active: readonly Run[], input: GateInput): Answer {
  const refused = source === "Schedule" ? active.find((run) => holdsBack(input, run)) : undefined;
  if (refused !== undefined) {
    const state = "of an earlier run is refused by Kubernetes";
    return { is: "wait", ...onJob(refused.jobName, Reason.LaunchInProgress, state) };
  }
  if (active.length < MAX_RUNS) return OPEN;
  const message = `${active.length} Jobs are active, and one LockedCronJob may not have more`;
  const on = { kind: "LockedCronJob", name: input.owner.metadata.name } as const;
  return { is: "wait", reason: Reason.TooManyRuns, message, on, endsWhen: "JobEnds" };
}

/** A Job that the CronJob owns is active like a run. */
function behindCronJob({ policy }: Candidate, { owner }: GateInput): Answer {
  const job = jobInTheWay(owner);
  if (job === undefined) return OPEN;
  const wait = onJob(job.name, Reason.JobAlreadyActive, "of the CronJob is still active");
  if (policy === "Skip")
    return { is: "skip", reason: wait.reason, message: wait.message, behind: job };
  return {
    is: "wait",
    ...wait,
    ...(policy === "Replace" && !job.deleting && { replaces: { job } }),
  };
}
