/** What to do next for one CronJob: who has it, and how it is given back (docs/design/extensions.md#takeovers). Pure. */
import type { CronJob, Takeover } from "../../api/cron-job.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { isRunByFleet } from "../fleet/place.ts";
import { handOverAt } from "../ledger/backlog.ts";
import { activeRuns, hasUnsettled } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { collect } from "./collect.ts";
import { endMove } from "./end-move.ts";
import { refers, type TakeoverFacts, type TakeoverStep } from "./facts.ts";
import { holdIn, lastTimeOf, openAfter, timeUpTo, type Hold } from "./hold.ts";
import { fallsBack, keep, statusStep } from "./keep.ts";
import { nextLease } from "./lease.ts";
import { doneUntilOf } from "./move.ts";
import { markIn } from "../objects/move-mark.ts";
import { ownBacklog } from "./passed.ts";
import { lastingRuleOf } from "./rules.ts";
import { isListed, statusNews } from "./true-status.ts";
import { zoneRefusal } from "./zone.ts";

/** No replica can have started a time that is so far ahead, ms. */
const NOT_BEGUN_MS = 2_000;
const IDLE: TakeoverStep = { do: "nothing", at: Infinity };

/**
 * What stays of a hold until the Takeover is gone. It names no uid.
 * @param until the lastScheduleTime that a deleted holder leaves behind, for a successor of the same name
 */
export const endedHold = (by: string, until = 0): Hold => ({
  by,
  uid: "",
  until,
  after: 0,
  lapsed: 0,
  settled: 0,
  byPolicy: false,
});

export function decideTakeover(f: TakeoverFacts): TakeoverStep {
  const { cronJob, takeover } = f;
  const hold = cronJob && holdIn(cronJob);
  // ORDER: the hold ends before the Takeover. Until then, the CronJob controller does not know where to continue.
  const release = cronJob && hold && hold.uid !== "" ? releaseOf(f, cronJob, hold) : undefined;
  if (release !== undefined) return release;
  const wake = hold?.uid === "" ? ({ do: "wake", by: hold.by } as const) : undefined;
  if (takeover === undefined) return take(f) ?? wake ?? endMove(f) ?? IDLE;
  const { holder: by = "" } = takeover.spec;
  const owner = f.users.find(({ metadata }) => metadata.name === by);
  const isOwned = takeover.metadata.ownerReferences?.[0]?.uid === owner?.metadata.uid;
  if (owner === undefined || !isOwned || !keeps(f, owner)) return { do: "drop", by };
  if (cronJob === undefined) return IDLE;
  return needsHold(f, owner) ? keep(f, owner, cronJob) : (wake ?? IDLE);
}

function take(f: TakeoverFacts): TakeoverStep | undefined {
  const owner = firstOf(f);
  if (owner === undefined || f.cronJob === undefined) return undefined;
  const lease = fallsBack(f, owner) ? nextLease(owner, f.cronJob, undefined, f.now) : undefined;
  return { do: "take", by: owner.metadata.name, owner, lease, needsTrial: mayStay(f, owner) };
}

function releaseOf(f: TakeoverFacts, cronJob: CronJob, hold: Hold): TakeoverStep | undefined {
  const { by, uid } = hold;
  const last = lastTimeOf(cronJob);
  const isIntact = last === hold.until;
  const owner = f.users.find(
    (one) => one.metadata.uid === uid && (refers(f, one) || !one.spec.cronJobRef),
  );
  if (owner === undefined || (f.takeover?.spec.holder ?? by) !== by) {
    const own = f.jobsOf(by).filter(({ cronJobUid }) => cronJobUid === cronJob.metadata.uid);
    // ORDER: before its Jobs go. Otherwise the controller would start their time again.
    const news = statusNews(cronJob, own);
    if (news !== undefined) return statusStep(cronJob, hold, news);
    const jobs = own.filter(({ ownerUid, deleting }) => ownerUid === uid && !deleting);
    const isCascade = !f.lives(by, uid) && !isOrphan(f.takeover);
    const step = isCascade ? collect(cronJob, by, jobs, f.now) : undefined;
    if (step !== undefined) return step;
    // An old copy of a living LockedCronJob may still start the time that it holds.
    if (!isIntact || f.lives(by, uid)) return { do: "release", by, until: last };
    const until = last > f.now + NOT_BEGUN_MS ? openAfter(cronJob, f.now, last) : last;
    return { do: "release", by, until, isLeftByDeleted: true };
  }
  const ledger = refers(f, owner) ? atRest(f, owner) : f.ledgerOf(owner);
  if (ledger === undefined || (keeps(f, owner) && needsHold(f, owner))) return undefined;
  const done = Math.max(handOverAt(ledger), hold.after, isIntact ? 0 : last);
  // The CronJob has times that were never to run: excluded ones, and the second 02:30 when the clocks go back.
  const backlog = ownBacklog(f, owner, cronJob, ledger);
  const isIdle = done < f.now && backlog?.schedule.lastFire(backlog.from, f.now) === null;
  const until = timeUpTo(cronJob, isIdle ? openAfter(cronJob, f.now, done) : done);
  return { do: "release", by, until };
}

/** Its LockedCronJob was deleted with --cascade=orphan. */
export const isOrphan = (takeover: Takeover | undefined): boolean =>
  takeover !== undefined && (takeover.metadata.ownerReferences ?? []).length === 0;

/** A twin that a deploy has resumed needs it too. The admission policy is not in force just after an API server has started. */
const needsHold = (f: TakeoverFacts, owner: LockedCronJob): boolean =>
  refers(f, owner) || f.cronJob?.spec.suspend !== true;

export const isGoingBack = (owner: LockedCronJob): boolean => markIn(owner) === "back";

/** Its ledger, if it is given back, and no replica can start a run of it any more. */
function atRest(f: TakeoverFacts, owner: LockedCronJob): Ledger | undefined {
  if (!isGoingBack(owner) || owner.spec.suspend !== true) return undefined;
  const ledger = f.ledgerOf(owner);
  if (ledger?.suspended !== true) return undefined;
  // The controller deals with a Job in its status by the policy of the CronJob. A rule of the reference holds until the run ends.
  const isHandedOver = (run: Run): boolean =>
    f.cronJob !== undefined &&
    lastingRuleOf(owner, f.cronJob) === undefined &&
    !hasUnsettled(run) &&
    isListed(f.cronJob, f.jobsOf(owner.metadata.name), run);
  return activeRuns(ledger).every(isHandedOver) ? ledger : undefined;
}

/** `lockedcron migrate` has copied the CronJob of its name. */
export const isCopy = ({ metadata }: LockedCronJob): boolean => doneUntilOf({ metadata }) > 0;

function keeps(f: TakeoverFacts, owner: LockedCronJob): boolean {
  if (refers(f, owner)) {
    return f.cronJob === undefined ? !isGoingBack(owner) : atRest(f, owner) === undefined;
  }
  return owner.spec.cronJobRef === undefined && (isCopy(owner) || owner.spec.suspend !== true);
}

function wants(f: TakeoverFacts, owner: LockedCronJob): boolean {
  const { spec } = owner;
  if (spec.cronJobRef !== undefined)
    return refers(f, owner) && !isGoingBack(owner) && !isRefused(f, owner);
  // A person has gone back by hand.
  const isOver = spec.suspend === true && f.cronJob?.spec.suspend !== true;
  return isCopy(owner) && !isOver;
}

/**
 * Whether the CronJob may stay with its controller if its zone is unknown, or the operator's Job is refused. It may not beside a copy,
 * nor beside a fleet that runs the job: eu has run Saturday, and the controller of a standby in us would start Saturday as soon as its
 * CronJob is resumed. A reference that has only lost its Takeover must get it again, or its hold would stay.
 */
function mayStay(f: TakeoverFacts, owner: LockedCronJob): boolean {
  const { cronJobRef, fleet } = owner.spec;
  const isHeld = f.cronJob !== undefined && holdIn(f.cronJob)?.uid === owner.metadata.uid;
  if (cronJobRef === undefined || isHeld) return false;
  const sight = fleet === undefined ? undefined : f.sightOf(owner);
  return sight === undefined || !isRunByFleet(sight);
}

function isRefused(f: TakeoverFacts, owner: LockedCronJob): boolean {
  if (f.cronJob === undefined || !mayStay(f, owner)) return false;
  return zoneRefusal(f.cronJob, f.ledgerOf(owner)) !== undefined;
}

/** The one that has the hold, or else the oldest. */
function firstOf(f: TakeoverFacts): LockedCronJob | undefined {
  if (f.cronJob === undefined) return undefined;
  const uid = holdIn(f.cronJob)?.uid;
  const age = ({ metadata }: LockedCronJob): number =>
    metadata.uid === uid ? 0 : parseTime(metadata.creationTimestamp);
  return f.users.filter((owner) => wants(f, owner)).toSorted((a, b) => age(a) - age(b))[0];
}
