/** When the operator may create a scheduled Job of a reference, because the CronJob controller cannot. Pure. */
import type { Ledger } from "../formats/ledger.ts";
import { expiryOf, holdIn, holdOf, isInherited, LEAD_MS, nextStartOf, SETTLE_MS } from "./hold.ts";
import { referenceOf, type Resolved } from "./reference.ts";
import { namesCollide } from "./rules.ts";

/** A POST needs so much of a lease, ms. */
const POST_MS = 2_000;

/** From when the controller may create a Job, ms; 0 without a hold. */
function guardedUntil(owner: Resolved, now: number): number {
  const { cronJob, holder, lease } = referenceOf(owner) ?? {};
  const hold = cronJob && holder === owner.metadata.name ? holdOf(owner, cronJob) : undefined;
  if (cronJob === undefined || hold === undefined) return 0;
  if (!hold.byPolicy || !namesCollide(owner, cronJob)) return expiryOf(cronJob);
  return Math.max((lease?.until ?? Infinity) - POST_MS, nextStartOf(cronJob, now));
}

export const isGuarded = (owner: Resolved, now: number): boolean => guardedUntil(owner, now) > now;

/** After a late write, no run starts before this time, ms. */
export function settledOf(owner: Resolved | undefined): number {
  const { cronJob, lease } = referenceOf(owner) ?? {};
  const { settled = 0, byPolicy = false } = (cronJob && holdIn(cronJob)) ?? {};
  return Math.max(settled, byPolicy ? (lease?.settled ?? 0) : 0);
}

/** Enough for another replica to start the run, ms. */
const AFTER_SETTLING_MS = 3_000;

/** If the operator was in time, its wait for the controller must not cost the run. */
export function deadlineAfterSettling(owner: Resolved, tick: number, deadline: number): number {
  const settled = settledOf(owner);
  const waits = settled - SETTLE_MS <= deadline && tick < settled;
  return waits ? Math.max(deadline, settled + AFTER_SETTLING_MS) : deadline;
}

/**
 * The admission policy refuses a Job of the operator from this time on, ms. So a POST that is delayed cannot follow a run that the
 * controller has started, finished and deleted meanwhile.
 */
export function createBeforeOf(owner: Resolved, now: number): number | undefined {
  const { cronJob } = referenceOf(owner) ?? {};
  if (cronJob === undefined || holdOf(owner, cronJob)?.byPolicy !== true) return undefined;
  return Math.min(guardedUntil(owner, now) + POST_MS, now + LEAD_MS);
}

/** The newest time that the controller may have started, ms. */
export function startedByController(owner: Resolved, ledger: Ledger): number {
  const { cronJob, lastStarted = 0 } = referenceOf(owner) ?? {};
  if (cronJob === undefined || hasInheritedHold(owner, ledger)) return lastStarted;
  return Math.max(lastStarted, holdOf(owner, cronJob)?.after ?? 0);
}

/**
 * Monday to Friday wait in a suspended reference, whose hold has written Friday into the CronJob. A deploy creates the reference
 * again, and its ledger goes on. So those days are still its own to start.
 */
function hasInheritedHold(owner: Resolved, ledger: Ledger): boolean {
  const { cronJob } = referenceOf(owner) ?? {};
  const hold = cronJob && holdOf(owner, cronJob);
  return hold !== undefined && isInherited(hold) && continuesPredecessor(owner, ledger);
}

/** The ledger knows which times a deleted LockedCronJob of the same name has started. In a fleet, only the register does. */
export const continuesPredecessor = ({ spec }: Resolved, ledger: Ledger): boolean =>
  spec.fleet === undefined && ledger.formerOwners !== undefined;
