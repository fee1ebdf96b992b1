/**
 * The launch of one run: elect, CLAIM, create. The guarantees depend on the order of the effects here and in send.ts. The crash
 * windows between them are marked, and test/controller/model kills the process in each.
 */
import { EventReason, Reason } from "../../api/reasons.ts";
import { buildJob, type NewJob } from "../../domain/job/build.ts";
import { occasionWithPeriod } from "../../domain/runs/occasion.ts";
import { claim, type Claim } from "../../domain/runs/claim.ts";
import { lastStartOf } from "../../domain/gates/lateness.ts";
import type { OutdatedClaim } from "../../domain/gates/outdated.ts";
import { addAttempt, findRun, settle } from "../../domain/ledger/ledger.ts";
import type { Run } from "../../domain/formats/run.ts";
import { leaseMsOf, locksOf, mutexesOf } from "../../domain/ledger/lock-terms.ts";
import { hasMovedPeriods, withMovedTimesStored } from "../../domain/periods/moved-periods.ts";
import type { Basics, Candidate, Election, Ends, Needs, Sends, Step } from "../context/context.ts";
import { recordEvent, reportMissed } from "../context/events.ts";
import { passIfNeedless } from "../ledger/requests.ts";
import { againIn, decideAgain, type DecisionTo, type LaunchInput } from "../context/step.ts";
import { entryOf, hasChanged, writeLedger } from "../ledger/cas.ts";
import { mayBeRestored } from "../restore/index.ts";
import { candidateOf } from "../locks/elections.ts";
import { replicaOf } from "../membership/lease.ts";
import { checkFence } from "./fence.ts";
import { checkElection, elect } from "./elect.ts";
import { found, send } from "./send.ts";
import { providerOf } from "../../domain/job/provider.ts";
import { periodStart, previousTime } from "../../domain/periods/period.ts";
import { present } from "../../base/present.ts";

/** Between two dry runs, ms. */
const PROBE_MS = 5_000;

/** A run is due, and the policy allows it: elect a replica, claim the run, create its Job. */
export const launch: Step<
  "launch",
  | Sends
  | Ends
  | "elections"
  | "relations"
  | "lockPrefix"
  | "sharedMutexNamespaces"
  | "withVerifiedUser",
  LaunchInput
> = async (context, input, due) => {
  const mutexes = mutexesOf(input.owner, context.sharedMutexNamespaces);
  if (!mutexes.ok) return againIn(context, 1_000, mutexes.message);
  // ORDER: after the ledger version was read that the claim insists on. So no run of this time can end unseen.
  const passed = due.manual && (await passIfNeedless(context, input, due.manual, due.tick));
  if (passed !== undefined) return passed;
  const manual =
    due.manual?.kind === "trigger"
      ? await context.withVerifiedUser?.(input.owner, due.manual)
      : undefined;
  // ORDER: a process holds its Lease before a ledger names it. That Lease can prove its death.
  const trouble = await checkFence(context, input);
  if (trouble !== undefined) return trouble;

  const candidate = candidateOf(input.owner, due, input.schedule, context.lockPrefix);
  const election = await elect(context, candidate, due);
  const giveUp = (): void => {
    if (election.outcome !== "won") return;
    void context.locks.release(candidate.lockKey, election.lockValue, election.leaseMs);
  };
  // Of a request, nothing shows since when it waits.
  const dueAt = due.manual === undefined ? (due.outdated?.run ?? due).tick : 0;
  const restored = mayBeRestored(context, input, dueAt);
  if (restored !== undefined) {
    giveUp();
    return restored;
  }
  // While Redis has no majority, the claim follows without a winner, unless lock.onQuorumLoss is Wait.
  const wait = await checkElection(context, input, candidate, election, due);
  if (wait !== undefined) return wait;
  // CRASH WINDOW elected -> claimed: nothing happened yet. The lock's short lease expires, and another replica is elected.
  await context.onStep("elected", input.key);
  if (election.outcome === "won" && !election.isValid()) {
    giveUp();
    return decideAgain("the election expired before the claim");
  }

  const wanted = claimOf(context, input, due, candidate, election, mutexes.mutexes);
  const previous = periodStart(input, due);
  const next = claim(input.ledger, { ...wanted, ...present({ previous, manual }) });
  const claimed = hasMovedPeriods(next, input.schedule)
    ? withMovedTimesStored(next, input.schedule, context.correctedClock.now())
    : next;
  const { written, lost } = await writeLedger(context, input, claimed);
  if (written === undefined) {
    giveUp();
    return lost;
  }
  if (due.superseded)
    reportMissed(context, input, { ...due.superseded, reason: Reason.Superseded });
  // CRASH WINDOW claimed -> created: the ledger has the claim, and any replica takes it over.
  await context.onStep("claimed", input.key);
  if (due.outdated !== undefined) await afterOutdated(context, input, due.outdated);

  const run = findRun(claimed, candidate.runId) as Run;
  if (run.waiting !== undefined) return decideAgain("claimed; its mutexes are next");
  return send(context, written, run, 1);
};

function claimOf(
  context: Basics,
  input: LaunchInput,
  due: DecisionTo<"launch">,
  { runId, jobName, lockKey }: Candidate,
  { lockValue }: Election,
  mutexes: Parameters<typeof locksOf>[1],
): Claim {
  const { owner, schedule } = input;
  const { tick, reason: why, superseded, outdated, passed, manual } = due;
  const lastStart = lastStartOf({ owner, schedule: { ok: true, schedule } }, due);
  const [by, now] = [context.process, context.correctedClock.now()];
  const names = { tick, runId, jobName, lockKey, lockValue };
  return {
    ...names,
    by,
    why,
    passed,
    manual,
    superseded: superseded && {
      entry: entryOf(context, superseded.tick, "Missed", {
        ...superseded,
        reason: Reason.Superseded,
      }),
      count: superseded.count,
      previous: previousTime(input, superseded.tick),
    },
    outdated: outdated && {
      runId: outdated.run.runId,
      entry: entryOf(context, outdated.run.tick, "Missed", outdated),
    },
    hasRetry: owner.spec.retry !== undefined,
    locks: locksOf(owner, mutexes, { lastStart, now, by }),
  };
}

/** Reports the claim that has given way, and frees what it had taken. */
async function afterOutdated(
  context: Needs<"locks" | "mutexes">,
  input: LaunchInput,
  { run, reason, message, gaveUpAfterMs: ms }: OutdatedClaim,
): Promise<void> {
  const { key } = input;
  if (ms !== undefined) context.observe.mutexWait({ key, outcome: "gaveUp", ms, reason });
  reportMissed(context, input, { reason, message, count: 1 });
  void context.locks.release(run.lockKey, run.lockValue, leaseMsOf(run.lock));
  await context.mutexes.freeAllOf(key, run);
}

/** An attempt that was claimed in an earlier step, and not sent yet. */
export const sendClaimed: Step<"send", Sends, LaunchInput> = async (context, input, { run, n }) => {
  // ORDER: make sure that the attempt is still open before its only POST leaves.
  if (await hasChanged(context, input)) return decideAgain("the ledger has changed");
  await context.marks.raise(input.key, input.record);
  return send(context, input, run, n);
};

/** A claim has no Job yet: look for it, authorise one more POST by compare-and-set, then send it. */
export const takeOver: Step<"takeOver", Sends, LaunchInput> = async (
  context,
  input,
  { run, probes },
) => {
  // ORDER: look only after the ledger version was read that the compare-and-set below insists on.
  const job = await context.jobs.read(input.owner.metadata.namespace, run.jobName);
  if (job !== undefined) return found(context, input, run, job);
  const probe = async (): Promise<NewJob> => {
    const owner = (await context.withTemplate?.(input.owner)) ?? input.owner;
    const body = buildJob(owner, run, 1, occasionWithPeriod(run, input));
    return providerOf(owner)?.adopt(body) ?? body;
  };
  if (probes === true && !(await context.jobs.wouldCreate(await probe()))) {
    return { next: "pause", ms: PROBE_MS, outcome: "the API server still takes no Job" };
  }
  const trouble = await checkFence(context, input);
  if (trouble !== undefined) return trouble;
  const past = run.attempts
    .filter((a) => context.attempts.fateOf(run, a) === "past")
    .map((a) => a.n);
  const next = addAttempt(settle(input.ledger, run.runId, past), run.runId, context.process);
  const { written, lost } = await writeLedger(context, input, next.ledger);
  if (written === undefined) return lost;
  const { by = context.process } = run.attempts.at(-1) ?? {};
  if (by !== context.process) {
    context.metrics.takeover();
    const message = `Took over the launch of job ${run.jobName} from ${replicaOf(by)} (attempt ${next.n})`;
    recordEvent(context, input, "Normal", EventReason.TakenOver, message);
  }
  await context.onStep("claimed", input.key);
  return send(context, written, findRun(next.ledger, run.runId) as Run, next.n);
};
