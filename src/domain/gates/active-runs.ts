/** concurrencyPolicy and maxActiveRuns: what a run does about the runs of its LockedCronJob that are active. */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import type { Run } from "../formats/run.ts";
import { isUnlimited, MAX_RUNS } from "../ledger/ledger.ts";
import { hasYielded, wentFirst } from "../requests/order.ts";
import { activeOf, type Active } from "../job/active.ts";
import type { JobView } from "../job/job.ts";
import { providerOf } from "../job/provider.ts";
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
  const waitBehind = (blocker: Active): Wait => withLimit(waitOnActive(blocker, input), run);
  if (run.policy === "Replace") {
    const blocker = active.find(({ by }) => by === "person") ?? oldest;
    return replace(run, active, input) ?? { is: "wait", ...waitBehind(blocker) };
  }
  // A manual run costs no scheduled time, so Skip waits for it.
  const scheduled = active.filter(isScheduled).slice(0, run.limit);
  const [blocker] = scheduled;
  if (run.policy !== "Skip" || blocker === undefined || scheduled.length < run.limit)
    return { is: "wait", ...waitBehind(oldest) };
  const unsure = scheduled.find((one) => one.by === "operator" && !isSure(one.run, input));
  if (unsure !== undefined) return { is: "wait", ...waitBehind(unsure) };
  const { message } = waitBehind(blocker);
  return { is: "skip", reason: Reason.JobAlreadyActive, message, behind: goingJob(blocker, input) };
}

const isScheduled = (one: Active): boolean =>
  one.by === "operator" ? one.run.manual === undefined : one.by === "provider";

function goingJob(one: Active, { jobs }: GateInput): JobView | undefined {
  if (one.by !== "operator") return one.job;
  return one.run.ended
    ? undefined
    : jobs.find(({ name, outcome }) => name === one.name && !outcome);
}

/** With Allow, runs may overlap for ever. So a backfill that was passed waits only for other backfills, and for a run of its time. */
function countedFor({ source, tick }: Candidate, input: GateInput): Active[] {
  const active = activeOf(input);
  const isItsTurn = source === "Backfill" && hasYielded(input.ledger, "backfill");
  // Nothing tells which time the Job of another one does.
  const counts = (one: Active): boolean =>
    one.by !== "operator" || one.run.manual?.kind === "backfill" || one.run.tick === tick;
  return isItsTurn && isUnlimited(input.owner.spec) && active.length < MAX_RUNS
    ? active.filter(counts)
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
  const active = activeOf(input);
  const [first] = active.length < limit ? [] : active;
  return first && waitOnActive(first, input).message;
}

function waitOnActive(one: Active, input: GateInput): Wait {
  if (one.by === "operator") return waitFor(one.run, input);
  const { owner } = input;
  const wait = (state: string): Wait => onJob(one.name, Reason.JobAlreadyActive, state);
  if (one.job === undefined) return wait("still has an active pod");
  if (one.job.outcome !== undefined)
    return onJob(one.name, Reason.LaunchInProgress, "is over, and its end is being recorded");
  const isSpared = one.by === "person" && owner.spec.concurrencyPolicy === "Replace";
  const why = isSpared ? ", and Replace stops no Job that a person has created" : "";
  return wait(`of the ${providerOf(owner)?.kind} is still active${why}`);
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

/**
 * The oldest runs are stopped one by one, until there will be room. The new run starts when their pods are gone.
 *
 * The Job of a person may be a restore, so the run waits for it. While such Jobs alone fill the limit, no stop would make room.
 */
function replace(
  { source, tick, limit }: Candidate,
  active: readonly Active[],
  input: GateInput,
): Answer | undefined {
  const jobOf = (run: Run): JobView | undefined => input.jobs.find(({ uid }) => uid === run.jobUID);
  const staying = active.filter((one) =>
    one.by === "operator"
      ? (one.run.stop ?? one.run.ended ?? jobOf(one.run)?.outcome) === undefined
      : one.job?.deleting === false && one.job.outcome === undefined,
  );
  const spared = staying.filter(({ by }) => by === "person");
  for (const one of staying.length < limit || spared.length >= limit ? [] : staying) {
    if (one.by === "person") continue;
    const [run, job] = one.by === "operator" ? [one.run, jobOf(one.run)] : [undefined, one.job];
    if (job === undefined) continue;
    if (run && source === "Schedule" && wentFirst(run, job, dueAtOf(input, tick))) continue;
    const wait = onJob(job.name, Reason.Replaced, "is being stopped");
    return { is: "wait", ...wait, replaces: { job, run } };
  }
  return undefined;
}

/** The limit leaves room for the run. */
function beside({ source }: Candidate, active: readonly Active[], input: GateInput): Answer {
  const refused =
    source === "Schedule" &&
    active.find((one) => one.by === "operator" && holdsBack(input, one.run));
  if (!refused) return OPEN;
  const state = "of an earlier run is refused by Kubernetes";
  return { is: "wait", ...onJob(refused.name, Reason.LaunchInProgress, state) };
}

function tooMany(active: readonly Active[], { owner }: GateInput): Answer {
  const message = `${active.length} Jobs are active, and one LockedCronJob may not have more`;
  const on = itself(owner);
  return { is: "wait", reason: Reason.TooManyRuns, message, on, endsWhen: "JobEnds" };
}
