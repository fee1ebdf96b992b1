/**
 * With spec.cronJobRef, each scheduled time belongs to the CronJob controller or to the operator, never to both
 * (docs/design/extensions.md#takeovers).
 */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import { skippedPeriod } from "../ledger/cursor.ts";
import { notHeldText, whyPassed } from "./gates.ts";
import { finishedText, type JobView } from "../job/job.ts";
import { backlogOf } from "../ledger/backlog.ts";
import { continuesPredecessor, startedByController } from "./guard.ts";
import { holdOf, SETTLE_MS } from "./hold.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { activeOf } from "../job/active.ts";
import { decideKeepUp, type GivingWay } from "./give-way.ts";
import { referenceOf, type Resolved } from "./reference.ts";
import { specText } from "../schedule/index.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { missedRuns } from "../ledger/missed-text.ts";
import type { PolicyInput } from "../decide/types.ts";
import { isOurTurn } from "../decide/timing.ts";
import { nothing, type Decision } from "../decide/steps.ts";
import { isClockWrong } from "../replicas/clock.ts";

const notHeld = (name: string): Decision => nothing(Reason.CronJobNotHeld, notHeldText(name));

/** The ledger continues after the last time of the CronJob controller. */
export function decideFollow(known: PolicyInput): Decision | undefined {
  const { input, owner, ledger } = known;
  const { twin }: GivingWay = owner;
  if (twin !== undefined) return decideKeepUp(known);
  const { cronJob, lastStarted = 0, name = "" } = referenceOf(owner) ?? {};
  if (cronJob === undefined || known.standsBack !== undefined || isClockWrong(input))
    return undefined;
  const hold = holdOf(owner, cronJob);
  const isEdited = ledger.schedule !== specText(owner.spec);
  // ORDER: a rebase would count from now on, and not from the last time of the CronJob.
  if (hold === undefined) return isEdited ? notHeld(name) : undefined;
  // In a fleet, the times before are those of other clusters.
  const created = owner.spec.fleet ? 0 : parseTime(cronJob.metadata.creationTimestamp);
  const last = startedByController(owner, ledger);
  const tick = Math.max(hasStoodBy(known, last) ? 0 : last, created);
  if (tick <= ledger.lastTick) return decideRecord(known) ?? decideUnskip(known);
  const message = `it continues after ${rfc3339(tick)}, the last run of CronJob ${name}`;
  if (!isOurTurn(input, `follow ${tick}`)) return nothing(Reason.StandBy, message);
  const { from, schedule } = backlogOf(ledger, known.schedule);
  const lost = isEdited
    ? null
    : schedule.lastFire(from, Math.min(tick, Math.max(created, hold.lapsed)));
  const next = isEdited ? undefined : nextOfController(known, from, tick);
  const missed = lost ?? (next?.isSure === true ? schedule.lastFire(from, next.tick - 1) : null);
  const unknown = missed === null && last > lastStarted ? heldOrStarted(known, last) : undefined;
  if (unknown !== undefined) return unknown;
  if (missed === null) {
    return { do: "follow", tick: next?.tick ?? tick, reason: Reason.CronJobHeld, message };
  }
  const { count, text } = missedRuns(schedule, from, missed);
  const [reason, why] =
    missed <= created
      ? [Reason.CronJobNotFound, "was deleted"]
      : [whyPassed(owner), "has started a later run while the operator was away"];
  return {
    do: "miss",
    tick: missed,
    count,
    reason,
    message: `${text} missed: CronJob ${name} ${why}`,
  };
}

/**
 * A reference is created again, and each replica has restarted since the deletion. Nothing tells whether the old hold has written
 * `last` into the CronJob, or a run whose Job is gone.
 */
function heldOrStarted(
  { owner, ledger, schedule }: PolicyInput,
  last: number,
): Decision | undefined {
  const isFromBefore = last <= parseTime(owner.metadata.creationTimestamp);
  const succeeded = parseTime(referenceOf(owner)?.cronJob?.status?.lastSuccessfulTime);
  const hasRun = succeeded >= last && succeeded > (ledger.lastSuccess ?? 0);
  if (!isFromBefore || hasRun || !continuesPredecessor(owner, ledger)) return undefined;
  const { from, schedule: open } = backlogOf(ledger, schedule);
  const tick = open.lastFire(from, last);
  if (tick === null) return undefined;
  const { count, text } = missedRuns(open, from, tick);
  const message = `${text} held back, in doubt: the LockedCronJob was created again, and no record shows whether its CronJob ran meanwhile`;
  return { do: "miss", tick, count, reason: Reason.MayHaveRun, message };
}

/**
 * The first time after `from` that the controller has a Job for, once the operator has had the CronJob.
 * @returns `isSure`: a Job of an earlier open time would still be there, so there was none
 */
function nextOfController(
  { input, owner, ledger }: PolicyInput,
  from: number,
  last: number,
): { tick: number; isSure: boolean } | undefined {
  const { cronJob, jobs = [] } = referenceOf(owner) ?? {};
  const ticks = jobs.flatMap(({ tick = 0 }) => (from < tick && tick <= last ? [tick] : []));
  const hadIt = owner.spec.fleet === undefined && ledger.lastLaunched !== undefined;
  if (cronJob === undefined || !hadIt || !ticks.includes(last)) return undefined;
  const isKept = (outcome: JobView["outcome"], limit: number): boolean =>
    [...jobs, ...input.jobs].filter(
      (job) => job.outcome === outcome && (job.tick ?? Infinity) > from,
    ).length < limit;
  const { successfulJobsHistoryLimit = 3, failedJobsHistoryLimit = 1 } = cronJob.spec;
  const isSure =
    cronJob.spec.concurrencyPolicy !== "Replace" &&
    (cronJob.ttlSeconds ?? Infinity) * 1000 > input.now - from &&
    isKept("Complete", successfulJobsHistoryLimit) &&
    isKept("Failed", failedJobsHistoryLimit);
  return { tick: Math.min(...ticks), isSure };
}

/**
 * The times after this one were those of a deleted reference whose ledger goes on, and got no Job from it, ms; Infinity if there are
 * none. Saturday is skipped, and the controller starts it while a deploy deletes the reference and creates it again. That Job may
 * end before the creation. The Jobs from before the first reference stay out of the history.
 */
function inheritedAfter(owner: LockedCronJob, ledger: Ledger): number {
  if (!continuesPredecessor(owner, ledger)) return Infinity;
  const { lastLaunched, cursor, openTimes } = ledger;
  if (lastLaunched !== undefined) return lastLaunched;
  return Math.min((cursor?.skipped ?? Infinity) - 1, openTimes?.since ?? Infinity);
}

/** A run of the CronJob controller has ended since the CronJob was taken over, and the ledger does not have its result. */
function decideRecord({ input, owner, ledger }: PolicyInput): Decision | undefined {
  // In a fleet, the register has the runs.
  if (owner.spec.fleet !== undefined) return undefined;
  const { lastLaunched = 0, lastSuccess = 0, lastFailure = 0 } = ledger;
  const created = parseTime(owner.metadata.creationTimestamp);
  const inherited = inheritedAfter(owner, ledger);
  const isNew = ({ tick = Infinity, finishedAt = 0 }: JobView): boolean =>
    tick <= ledger.lastTick &&
    finishedAt > (tick > inherited ? 0 : created) &&
    (tick > lastLaunched || finishedAt > Math.max(lastSuccess, lastFailure));
  const [job] = (referenceOf(owner)?.jobs ?? [])
    .filter(isNew)
    .toSorted((a, b) => (a.finishedAt ?? 0) - (b.finishedAt ?? 0) || (a.tick ?? 0) - (b.tick ?? 0));
  if (job === undefined || !isOurTurn(input, `record ${job.uid}`)) return undefined;
  const message = `${finishedText(job.name, job.outcome)}. The CronJob controller had started it`;
  return { do: "recordOfCronJob", job, reason: Reason.JobFinished, message };
}

/**
 * The skipped time that the CronJob controller has started all the same, while the next run would still get its hours. That Job may
 * be active when the next time is due, or be gone before it has a line.
 */
export function startedDespiteSkip(owner: Resolved, { cursor }: Ledger): number | undefined {
  const { lastStarted = 0 } = referenceOf(owner) ?? {};
  const skipped = cursor && skippedPeriod(cursor);
  if (skipped === undefined || owner.spec.fleet !== undefined) return undefined;
  return skipped.previous < lastStarted && lastStarted <= skipped.tick ? lastStarted : undefined;
}

function decideUnskip({ input, owner, ledger }: PolicyInput): Decision | undefined {
  const tick = startedDespiteSkip(owner, ledger);
  // ORDER: after the rebase of an edit, which the step `follow` would pass over.
  if (tick === undefined || ledger.schedule !== specText(owner.spec)) return undefined;
  const message = `the CronJob controller has started the skipped run of ${rfc3339(tick)}, so the next period begins there`;
  return isOurTurn(input, `follow ${tick}`)
    ? { do: "follow", tick, reason: Reason.StartedByCronJob, message }
    : nothing(Reason.StandBy, message);
}

/** In a fleet, another cluster may have run the times that the CronJob left out before it was taken over. */
function hasStoodBy({ owner, ledger, schedule }: PolicyInput, last: number): boolean {
  if (owner.spec.fleet === undefined || last > ticksFrom(ledger)) return false;
  if (activeOf({ owner, ledger }).some(({ by }) => by !== "operator")) return false;
  const open = schedule.next(last) ?? Infinity;
  return open < parseTime(owner.metadata.creationTimestamp) - SETTLE_MS;
}
