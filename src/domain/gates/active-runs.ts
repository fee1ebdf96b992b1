/** concurrencyPolicy and maxActiveRuns: what a run does about the runs of its LockedCronJob that are active. */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import { activeExternalJobs } from "../ledger/external-jobs.ts";
import type { ExternalJob, Run } from "../formats/run.ts";
import { activeRuns as activeIn, isUnlimited, MAX_RUNS } from "../ledger/ledger.ts";
import { hasYielded, wentFirst } from "../requests/order.ts";
import type { JobView } from "../job/job.ts";
import { activeJobsOfProvider, providerOf } from "../job/provider.ts";
import { dueAtOf, holdsBack } from "./lateness.ts";
import { outdatedClaims } from "./outdated.ts";
import { itself, OPEN, type Answer, type Candidate, type GateInput, type Wait } from "./types.ts";

const onJob = (name: string, reason: Reason, state: string): Wait => ({
  reason,
  message: `Job ${name} ${state}`,
  on: { kind: "Job", name },
  endsWhen: "JobEnds",
});

export function activeRuns(run: Candidate, input: GateInput): Answer {
  if (run.claim !== undefined) return OPEN;
  // It takes the place of a claim, so it needs no room.
  if (run.due !== undefined && outdatedClaims(input).length > 0) return OPEN;
  const active = countedFor(run, input);
  const [oldest] = active;
  if (oldest === undefined || active.length < run.limit) return beside(run, active, input);
  if (run.policy === "Allow" && active.length >= MAX_RUNS) return tooMany(active, input);
  const waitBehind = (blocker: Run): Wait => withLimit(waitFor(blocker, input), run);
  const waits: Answer = { is: "wait", ...waitBehind(oldest) };
  if (run.policy === "Replace") return replace(run, active, input) ?? waits;
  // A manual run costs no scheduled time, so Skip waits for it.
  const scheduled = active.filter(({ manual }) => manual === undefined).slice(0, run.limit);
  const [blocker] = scheduled;
  if (run.policy !== "Skip" || blocker === undefined || scheduled.length < run.limit) return waits;
  const unsure = scheduled.find((one) => !isSure(one, input));
  if (unsure !== undefined) return { is: "wait", ...waitBehind(unsure) };
  const behind = blocker.ended
    ? undefined
    : input.jobs.find(({ name, outcome }) => name === blocker.jobName && !outcome);
  const { message } = waitBehind(blocker);
  return { is: "skip", reason: Reason.JobAlreadyActive, message, behind };
}

/** With Allow, runs may overlap for ever. So a backfill that was passed waits only for other backfills, and for a run of its time. */
function countedFor({ source, tick }: Candidate, { owner: { spec }, ledger }: GateInput): Run[] {
  const active = activeIn(ledger);
  const isItsTurn = source === "Backfill" && hasYielded(ledger, "backfill");
  return isItsTurn && isUnlimited(spec) && active.length < MAX_RUNS
    ? active.filter((run) => run.manual?.kind === "backfill" || run.tick === tick)
    : active;
}

/** A run whose Job is being created may still be given up. One that is over may lack only its record. */
function isSure(run: Run, input: GateInput): boolean {
  const { reason, until = Infinity } = waitFor(run, input);
  return (reason !== Reason.LaunchInProgress || run.waiting !== undefined) && input.now < until;
}

const withLimit = (wait: Wait, { limit }: Candidate): Wait =>
  limit === 1 ? wait : { ...wait, message: `maxActiveRuns is ${limit}, and ${wait.message}` };

/** Why the first active run is in the way of this one; undefined when none is. */
export function activeText({ limit }: Candidate, input: GateInput): string | undefined {
  const active = activeIn(input.ledger);
  const [first] = active.length < limit ? [] : active;
  return first && waitFor(first, input).message;
}

/** What an active run is doing, for the runs behind it. */
export function waitFor(run: Run, { jobs, lingering }: GateInput): Wait {
  const { runId, jobName, jobUID, keptUntil, waiting, stop } = run;
  const wait = (reason: Reason, state: string): Wait => onJob(jobName, reason, state);
  if (keptUntil !== undefined) {
    const state = `is over, and lock.atLeastSeconds keeps its lock until ${rfc3339(keptUntil)}`;
    return { ...wait(Reason.AtLeastKept, state), until: keptUntil, endsWhen: "TimePasses" };
  }
  if (jobUID === undefined) {
    return wait(Reason.LaunchInProgress, waiting ? "waits for a mutex" : "is being created");
  }
  if (stop?.reason === Reason.Replaced) return wait(Reason.Replaced, "is being stopped");
  const job = jobs.find(({ uid }) => uid === jobUID);
  if (job !== undefined && job.outcome === undefined && !job.deleting) {
    return wait(Reason.JobAlreadyActive, job.suspended ? "is suspended" : "is still active");
  }
  const end = job?.outcome === undefined ? "is deleted" : "is over";
  return lingering?.has(runId) === true
    ? wait(Reason.JobAlreadyActive, `${end}, and its last pod is still active`)
    : wait(Reason.LaunchInProgress, `${end}, and its end is being recorded`);
}

/** The oldest runs are stopped one by one, until there will be room. The new run starts when their pods are gone. */
function replace(
  { source, tick, limit }: Candidate,
  active: readonly Run[],
  input: GateInput,
): Answer | undefined {
  const { jobs } = input;
  const jobOf = (run: Run): JobView | undefined => jobs.find(({ uid }) => uid === run.jobUID);
  const staying = active.filter(
    (run) => (run.stop ?? run.ended ?? jobOf(run)?.outcome) === undefined,
  );
  for (const run of staying.length < limit ? [] : staying) {
    const job = jobOf(run);
    if (job === undefined) continue;
    if (source === "Schedule" && wentFirst(run, job, dueAtOf(input, tick))) continue;
    const wait = onJob(job.name, Reason.Replaced, "is being stopped");
    return { is: "wait", ...wait, replaces: { job, run } };
  }
  return undefined;
}

/** The limit leaves room for the run. */
function beside(run: Candidate, active: readonly Run[], input: GateInput): Answer {
  const refused =
    run.source === "Schedule" ? active.find((one) => holdsBack(input, one)) : undefined;
  if (refused !== undefined) {
    const state = "of an earlier run is refused by Kubernetes";
    return { is: "wait", ...onJob(refused.jobName, Reason.LaunchInProgress, state) };
  }
  const others = activeJobsOfProvider(input.owner).length + deletedExternalJobs(input).length;
  return active.length + others < run.limit ? OPEN : behindProvider(run, input);
}

function tooMany(active: readonly Run[], { owner }: GateInput): Answer {
  const message = `${active.length} Jobs are active, and one LockedCronJob may not have more`;
  const on = itself(owner);
  return { is: "wait", reason: Reason.TooManyRuns, message, on, endsWhen: "JobEnds" };
}

/** `kubectl delete job` removes the Job at once, and its pod works on for the grace period. The ledger has the Job until that is over. */
const deletedExternalJobs = ({ owner, ledger }: GateInput): ExternalJob[] =>
  activeExternalJobs(ledger).filter(({ uid }) => providerOf(owner)?.hasExternalJob(uid) === false);

/** A Job of the provider is active like a run. */
function behindProvider({ policy }: Candidate, input: GateInput): Answer {
  const { owner } = input;
  const [job] = activeJobsOfProvider(owner);
  if (job === undefined) {
    const [deleted] = deletedExternalJobs(input);
    if (deleted === undefined) return OPEN;
    return {
      is: "wait",
      ...onJob(deleted.name, Reason.JobAlreadyActive, "still has an active pod"),
    };
  }
  const state = `of the ${providerOf(owner)?.kind} is still active`;
  const wait = onJob(job.name, Reason.JobAlreadyActive, state);
  if (policy === "Skip")
    return { is: "skip", reason: wait.reason, message: wait.message, behind: job };
  return {
    is: "wait",
    ...wait,
    ...(policy === "Replace" && !job.deleting && { replaces: { job } }),
  };
}
