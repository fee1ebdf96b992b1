/**
 * The launch of one run: elect, CLAIM, create. The guarantees depend on the order of the effects in this file. The crash
 * windows between them are marked, and test/controller/model kills the process in each.
 */
import { EventReason, Reason } from "../../api/reasons.ts";
import { backoffMs, pauseWhenLateMs } from "../../base/backoff.ts";
import { rfc3339 } from "../../base/text.ts";
import { isAlive } from "../../domain/decide/index.ts";
import { buildJob, occasionOf, type NewJob } from "../../domain/job/build.ts";
import { claim } from "../../domain/ledger/claim.ts";
import { lastStartOf } from "../../domain/gates/lateness.ts";
import type { OutdatedClaim } from "../../domain/gates/outdated.ts";
import type { Wait } from "../../domain/gates/types.ts";
import type { JobView } from "../../domain/job/job.ts";
import {
  addAttempt,
  findRun,
  recordRefusal,
  settle,
  type Entry,
  type Run,
} from "../../domain/ledger/ledger.ts";
import { leaseMsOf, locksOf, mutexesOf } from "../../domain/ledger/lock-terms.ts";
import { withPassed } from "../../domain/ledger/request-order.ts";
import { asJobOfCronJob } from "../../domain/takeover/jobs.ts";
import { isKubeError } from "../../kube/errors.ts";
import {
  againIn,
  decideAgain,
  recordEvent,
  type Candidate,
  type Context,
  type DecisionTo,
  type Election,
  type LaunchInput,
  type StepResult,
} from "../context.ts";
import { entryOf, hasChanged, writeLedger } from "../ledger/cas.ts";
import { hasLostClaim, mayBeRestored } from "../ledger/restore.ts";
import { candidateOf } from "../locks/elections.ts";
import { releaseLeftOver } from "../locks/left-over.ts";
import { replicaOf } from "../membership/lease.ts";
import { checkFence } from "./fence.ts";
import { putLabel } from "./record.ts";

const REFUSAL_BACKOFF = { baseMs: 1_000, maxMs: 60_000 };
/** A run that was decided within its deadline has so long for its claim, ms. */
const CLAIM_MS = 1_000;
/** Between two dry runs, ms. */
const PROBE_MS = 5_000;
/** The shortest pause after a lost election: about one round of the winner's claim, ms. */
const HELD_RETRY_MS = 60;
/** The longest one. It comes on top of the lease of a winner that has died, ms. */
const HELD_PAUSE_MS = 600;
/** No election takes so long, ms. */
const HELD_LONG_MS = 60_000;
/** Between looks for a quorum when the policy is to wait for it, ms. */
const QUORUM_RETRY_MS = 1_000;
/** Between looks at a CronJob that has changed or cannot be read. The pause grows with the delay of the run. */
const CRON_JOB_RETRY = { minMs: 250, maxMs: 5_000 };

/** A run is due, and the policy allows it: elect a replica, claim the run, create its Job. */
export async function launch(
  c: Context,
  s: LaunchInput,
  due: DecisionTo<"launch">,
): Promise<StepResult> {
  const mutexes = mutexesOf(s.owner, c.sharedMutexNamespaces);
  if (!mutexes.ok) return againIn(c, QUORUM_RETRY_MS, mutexes.message);
  // ORDER: a process holds its Lease before a ledger names it. That Lease can prove its death.
  const trouble = await checkFence(c, s);
  if (trouble !== undefined) return trouble;

  const candidate = candidateOf(s.owner, due, s.schedule, c.lockPrefix);
  const election = await elect(c, candidate, due);
  const giveUp = (): void => {
    if (election.outcome !== "won") return;
    void c.locks.release(candidate.lockKey, election.lockValue, election.leaseMs);
  };
  // Of a request, nothing shows since when it waits.
  const restored = mayBeRestored(
    c,
    s,
    due.manual === undefined ? (due.outdated?.run ?? due).tick : 0,
  );
  if (restored !== undefined) {
    giveUp();
    return restored;
  }
  const wait =
    (await afterLeftOver(c, candidate, election)) ?? checkElection(c, s, candidate, election, due);
  if (wait !== undefined) return wait;
  // CRASH WINDOW elected -> claimed: nothing happened yet. The lock's short lease expires, and another replica is elected.
  await c.onStep("elected", s.key);
  if (election.outcome === "won" && !election.isValid()) {
    giveUp();
    return decideAgain("the election expired before the claim");
  }

  const { runId, jobName, lockKey } = candidate;
  const claimed = claim(s.ledger, {
    tick: due.tick,
    runId,
    jobName,
    lockKey,
    lockValue: election.lockValue,
    by: c.process,
    why: due.reason,
    superseded: due.superseded && {
      entry: supersededIn(c, due.superseded),
      count: due.superseded.count,
    },
    outdated: due.outdated && {
      runId: due.outdated.run.runId,
      entry: entryOf(c, due.outdated.run.tick, "Missed", due.outdated),
    },
    passed: due.passed,
    manual: due.manual,
    hasRetry: s.owner.spec.retry !== undefined,
    locks: locksOf(s.owner, mutexes.mutexes, {
      lastStart: lastStartOf({ owner: s.owner, schedule: { ok: true, schedule: s.schedule } }, due),
      now: c.correctedClock.now(),
      by: c.process,
    }),
  });
  const run = findRun(claimed, runId) as Run;
  const { written, lost } = await writeLedger(c, s, claimed);
  if (written === undefined) {
    giveUp();
    return lost;
  }
  if (due.superseded !== undefined) {
    c.observe.missed({ key: s.key, reason: Reason.Superseded, count: due.superseded.count });
    recordEvent(c, s, "Warning", EventReason.MissSchedule, due.superseded.message);
  }
  // CRASH WINDOW claimed -> created: the ledger has the claim, and any replica takes it over.
  await c.onStep("claimed", s.key);
  if (due.outdated !== undefined) await afterOutdated(c, s, due.outdated);

  if (run.waiting !== undefined) return decideAgain("claimed; its mutexes are next");
  return send(c, written, run, 1);
}

/** Reports the claim that has given way, and frees what it had taken. */
async function afterOutdated(
  context: Context,
  input: LaunchInput,
  { run, reason, message, gaveUpAfterMs: ms }: OutdatedClaim,
): Promise<void> {
  if (ms !== undefined)
    context.observe.mutexWait({ key: input.key, outcome: "gaveUp", ms, reason });
  context.observe.missed({ key: input.key, reason, count: 1 });
  recordEvent(context, input, "Warning", EventReason.MissSchedule, message);
  void context.locks.release(run.lockKey, run.lockValue, leaseMsOf(run.lock));
  await context.mutexes.freeAllOf(input.key, run);
}

async function elect(
  c: Context,
  candidate: Candidate,
  { tick }: DecisionTo<"launch">,
): Promise<Election> {
  const begun = c.localClock.monotonic();
  const election = await c.elections.elect(candidate);
  const { outcome } = election;
  const { key, runId } = candidate;
  c.observe.elected({ key, runId, tick, outcome, ms: c.localClock.monotonic() - begun });
  return election;
}

function lostElection(
  { correctedClock }: Context,
  pauseMs: number,
  outcome: string,
  wait?: Wait,
): StepResult {
  return { next: "again", at: correctedClock.now() + pauseMs, outcome, lostElection: true, wait };
}

/** The lock value of a run ends with the uid of its LockedCronJob, and a nonce. */
const isOfSameOwner = (holder: string, runId: string): boolean =>
  holder.includes(`${runId.slice(runId.lastIndexOf("."))}#`);

/** @returns how the step ends when an earlier run has left its lock */
async function afterLeftOver(
  c: Context,
  { key, lockKey, runId }: Candidate,
  election: Election,
): Promise<StepResult | undefined> {
  // Another replica is elected for this same run.
  if (election.holder?.startsWith(`${runId}#`) === true) return undefined;
  const isReleased = await releaseLeftOver(c, key, lockKey, election);
  return isReleased
    ? lostElection(c, HELD_RETRY_MS, "an earlier run had left its lock")
    : undefined;
}

/** @returns how the step ends when this replica may not claim the run */
function checkElection(
  c: Context,
  s: LaunchInput,
  { lockKey, runId }: Candidate,
  { outcome, stuck, holder }: Election,
  { tick, outdated }: DecisionTo<"launch">,
): StepResult | undefined {
  if (outcome === "won") return undefined;
  // The lock of an outdated claim is released only after the ledger has ended that claim.
  if (outdated !== undefined && holder === outdated.run.lockValue) return undefined;
  const redis = { on: { kind: "Redis", name: lockKey }, endsWhen: "BackendAnswers" } as const;
  if (outcome === "held" && stuck !== true) {
    // The winner's claim wakes this replica. Without news of it we ask less and less often.
    const lateMs = c.correctedClock.now() - s.schedule.dueAt(tick);
    const pauseMs = pauseWhenLateMs(lateMs, HELD_RETRY_MS, HELD_PAUSE_MS) * (0.5 + c.random());
    if (holder === undefined || isOfSameOwner(holder, runId)) {
      return lostElection(c, pauseMs, "another replica is elected");
    }
    const message = `the lock ${lockKey} is held in Redis by ${holder}. That is no run of this LockedCronJob. If several clusters use this Redis, give each its own clusterId`;
    if (lateMs > HELD_LONG_MS) {
      recordEvent(c, s, "Warning", EventReason.LockStuck, `run ${rfc3339(tick)} waits: ${message}`);
    }
    return lostElection(c, pauseMs, message, { ...redis, reason: Reason.LockHeld, message });
  }
  if (stuck === true) {
    const message = `Redis keys without an expiry time hold the lock ${lockKey}. The operator did not write them. Delete the key on each Redis node (DEL)`;
    recordEvent(c, s, "Warning", EventReason.LockStuck, message);
  }
  if (s.owner.spec.lock?.onQuorumLoss !== "Wait") return undefined;
  const message = "no quorum: waiting, as lock.onQuorumLoss says";
  const wait = { ...redis, reason: Reason.NoQuorum, message: NO_QUORUM };
  return { next: "again", at: c.correctedClock.now() + QUORUM_RETRY_MS, outcome: message, wait };
}

const NO_QUORUM = "no majority of Redis nodes answers, and lock.onQuorumLoss is Wait";

const supersededIn = (c: Context, { tick, message }: { tick: number; message: string }): Entry =>
  entryOf(c, tick, "Missed", { reason: Reason.Superseded, message });

/**
 * EXACTLY ONE POST PER ATTEMPT: this attempt never leaves again, whatever its outcome. After an unknown outcome the operator
 * looks for the Job and, if there is none, adds a new attempt to the ledger.
 */
export async function send(c: Context, s: LaunchInput, run: Run, n: number): Promise<StepResult> {
  const { schedule } = s;
  // ORDER: before the attempt counts as sent. What cannot be read or built never leaves.
  const owner = (await c.withTemplate?.(s.owner)) ?? s.owner;
  let body: NewJob;
  try {
    body = buildJob(owner, run, n, occasionOf(run, schedule));
  } catch (error) {
    // Its template is too large (caches/templates.ts). To the user this is the same as a refusal by the API server.
    if (!isKubeError(error)) throw error;
    return createFailed(c, s, run, n, error);
  }
  const { wait, afterPost } = (await c.beforePost?.(s.key, run)) ?? {};
  const dueAt = run.manual === undefined ? schedule.dueAt(run.tick) : run.tick;
  if (wait !== undefined) {
    const { minMs, maxMs } = CRON_JOB_RETRY;
    return againIn(c, pauseWhenLateMs(c.correctedClock.now() - dueAt, minMs, maxMs), wait);
  }
  if (await hasLostClaim(c, s)) return decideAgain("the ledger has changed");
  // The claim may have taken long. Kubernetes would delete the Job at once, and a successor would lose the time.
  const current = c.owners.cached(s.key);
  if (!isAlive(current) || current.metadata.uid !== owner.metadata.uid) {
    return decideAgain("the LockedCronJob was deleted");
  }
  // ORDER: right before the POST. This process may have been paused since the claim, and fenced meanwhile. Then the other
  // replicas do not wait for this POST, and the Job that has to stop it may be gone.
  const trouble = await checkFence(c, s);
  if (trouble !== undefined) return trouble;
  if (
    c.correctedClock.now() >
    lastStartOf({ owner, schedule: { ok: true, schedule } }, run) + CLAIM_MS
  ) {
    return decideAgain("it is too late");
  }
  c.attempts.sending(run.runId, n);
  try {
    await c.jobs.create(asJobOfCronJob(body, current, c.correctedClock.now()));
  } catch (error) {
    return createFailed(c, s, run, n, error);
  }
  c.attempts.answered(run.runId, n);
  c.metrics.jobCreate({ outcome: "created" });
  c.observe.launched({
    key: s.key,
    tick: run.tick,
    latencyMs: isLateOnPurpose(owner, run) ? undefined : c.correctedClock.now() - dueAt,
    rank: s.rank,
    runId: run.runId,
    token: run.token,
    attempt: n,
  });
  // CRASH WINDOW created -> started: the finalizer keeps the Job, and any replica records it.
  await c.onStep("created", s.key);
  await afterPost?.();
  return { next: "followUp", outcome: "created" };
}

/** A past time that runs again, or one that has waited for other jobs. */
const isLateOnPurpose = ({ spec }: LaunchInput["owner"], { manual }: Run): boolean =>
  manual === undefined ? spec.after !== undefined : manual.kind !== "trigger";

/** An attempt that was claimed in an earlier step, and not sent yet. */
export async function sendClaimed(
  c: Context,
  s: LaunchInput,
  { run, n }: DecisionTo<"send">,
): Promise<StepResult> {
  // ORDER: make sure that the attempt is still open before its only POST leaves.
  if (await hasChanged(c, s)) return decideAgain("the ledger has changed");
  await c.marks.raise(s.key, s.record);
  return send(c, s, run, n);
}

/** A claim has no Job yet: look for it, authorise one more POST by compare-and-set, then send it. */
export async function takeOver(
  c: Context,
  s: LaunchInput,
  { run, probes }: DecisionTo<"takeOver">,
): Promise<StepResult> {
  // ORDER: look only after the ledger version was read that the compare-and-set below insists on.
  const job = await c.jobs.read(s.owner.metadata.namespace, run.jobName);
  if (job !== undefined) return found(c, s, run, job);
  const probe = async (): Promise<NewJob> => {
    const owner = (await c.withTemplate?.(s.owner)) ?? s.owner;
    return asJobOfCronJob(buildJob(owner, run, 1, occasionOf(run, s.schedule)), owner);
  };
  if (probes === true && !(await c.jobs.wouldCreate(await probe()))) {
    return { next: "pause", ms: PROBE_MS, outcome: "the API server still takes no Job" };
  }
  const trouble = await checkFence(c, s);
  if (trouble !== undefined) return trouble;
  const past = run.attempts.filter((a) => c.attempts.fateOf(run, a) === "past").map((a) => a.n);
  const next = addAttempt(settle(s.ledger, run.runId, past), run.runId, c.process);
  const { written, lost } = await writeLedger(c, s, next.ledger);
  if (written === undefined) return lost;
  const { by = c.process } = run.attempts.at(-1) ?? {};
  if (by !== c.process) {
    c.metrics.takeover();
    const message = `Took over the launch of job ${run.jobName} from ${replicaOf(by)} (attempt ${next.n})`;
    recordEvent(c, s, "Normal", EventReason.TakenOver, message);
  }
  await c.onStep("claimed", s.key);
  return send(c, written, findRun(next.ledger, run.runId) as Run, next.n);
}

async function createFailed(
  c: Context,
  s: LaunchInput,
  run: Run,
  n: number,
  error: unknown,
): Promise<StepResult> {
  if (!isKubeError(error) || error.outcome === "unknown") {
    c.metrics.jobCreate({ outcome: "unknown" });
    if (isKubeError(error) && error.status > 0) recordCreateFailed(c, s, error);
    // From now on: it may have left at the last moment.
    c.attempts.sending(run.runId, n);
    return { next: "retry", error, outcome: "the answer was lost" };
  }
  if (error.status === 0 || error.status === 429) {
    // It never arrived, so this same attempt may still be sent.
    c.attempts.notSent(run.runId, n);
    return { next: "retry", error, outcome: "not sent" };
  }
  c.attempts.answered(run.runId, n);
  if (error.reason === "AlreadyExists") {
    const job = await c.jobs.read(s.owner.metadata.namespace, run.jobName);
    // Gone again: the next decision makes a new attempt.
    if (job === undefined) return decideAgain("the Job of that name has just gone");
    return found(c, s, run, job, n);
  }
  c.metrics.jobCreate({ outcome: "refused" });
  recordCreateFailed(c, s, error);
  return refuse(c, s, run, n, { reason: error.reason, message: error.message });
}

const recordCreateFailed = (c: Context, s: LaunchInput, { message }: Error): void =>
  recordEvent(c, s, "Warning", EventReason.FailedCreate, `Error creating job: ${message}`);

/**
 * A Job with the run's name exists. If it is the run's, the next decision records it. If not, the run waits.
 *
 * @param n the attempt whose POST met it; undefined when a look did
 */
function found(
  c: Context,
  s: LaunchInput,
  run: Run,
  job: JobView,
  n?: number,
): Promise<StepResult> | StepResult {
  if (job.runId === run.runId && job.ownerUid === s.owner.metadata.uid) {
    c.metrics.jobCreate({ outcome: "exists" });
    return job.labelled ? decideAgain("the Job exists") : putLabel(c, s, job);
  }
  const message = `Job ${job.name} exists, and this LockedCronJob did not create it. If a CronJob did, keep the Job and suspend the CronJob. Otherwise, delete the Job`;
  c.metrics.jobCreate({ outcome: "foreign" });
  recordEvent(c, s, "Warning", EventReason.ForeignJob, message);
  return refuse(c, s, run, n, { reason: Reason.ForeignJob, message });
}

async function refuse(
  c: Context,
  s: LaunchInput,
  run: Run,
  n: number | undefined,
  refusal: { reason: string; message: string },
): Promise<StepResult> {
  const count = (run.refusal?.count ?? 0) + 1;
  const at = c.correctedClock.now();
  const retryAt = at + backoffMs(count, REFUSAL_BACKOFF.baseMs, REFUSAL_BACKOFF.maxMs);
  // A request that went before the next scheduled run would be refused too, and be missed for it.
  const ledger = run.manual === undefined ? withPassed(s.ledger, []) : s.ledger;
  const next = recordRefusal(ledger, run.runId, n, { ...refusal, at, retryAt });
  return (await writeLedger(c, s, next)).lost ?? decideAgain(`refused: ${refusal.reason}`);
}
