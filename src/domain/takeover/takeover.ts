/** What to do next for one CronJob: who has it, and whether its controller is kept quiet (docs/design/cronjobs.md#a-reference). Pure. */
import type { CronJob, Takeover } from "../../api/cron-job.ts";
import { DONE_UNTIL_ANNOTATION, keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import type { JobView } from "../job/job.ts";
import { backlogOf, handOverAt } from "../ledger/backlog.ts";
import { activeRuns, hasUnsettled, type Ledger, type Run } from "../ledger/ledger.ts";
import { parseSpec, type CalendarOf } from "../schedule/index.ts";
import {
  expiryOf,
  holdIn,
  holdOf,
  lastTimeOf,
  LEAD_MS,
  nextHold,
  openAfter,
  openTimeOf,
  SETTLE_MS,
  timeUpTo,
  type Hold,
} from "./hold.ts";
import {
  leaseFor,
  leaseIn,
  mustListFirst,
  nextLeadOf,
  nextLease,
  RENEW_MS,
  type ControllerLease,
} from "./lease.ts";
import { markIn } from "./move.ts";
import { isMadeFor, specWith } from "./reference.ts";
import { lastingRuleOf, namesCollide, ownRuleOf } from "./rules.ts";
import { isListed, statusNews, type StatusNews } from "./true-status.ts";

export interface TakeoverFacts {
  name: string;
  cronJob: CronJob | undefined;
  takeover: Takeover | undefined;
  /** The LockedCronJobs that name it or have its name, and are not being deleted. Their references are not resolved. */
  users: readonly LockedCronJob[];
  /** Whether this LockedCronJob lives, whatever it names. */
  lives(name: string, uid: string): boolean;
  ledgerOf(owner: LockedCronJob): Ledger | undefined;
  /** The Jobs of the LockedCronJob with this name, also of a deleted one. */
  jobsOf(name: string): readonly JobView[];
  /** Whether the admission policy is in force for this scheduled time; undefined until a dry run has told. */
  isPolicyInForce(time: number): boolean | undefined;
  isClusterPaused: boolean;
  calendarOf: CalendarOf;
  now: number;
}

/** `by` is the LockedCronJob that the step is for. */
export type TakeoverStep =
  | { do: "nothing"; at: number }
  /** Creates the Takeover. */
  | { do: "take"; by: string; owner: LockedCronJob; lease: ControllerLease | undefined }
  /** Asks whether the admission policy is in force for this time. */
  | { do: "probe"; by: string; time: number }
  /** Writes the status, and the hold with it. `isNew`: it renews none. */
  | { do: "status"; by: string; news: StatusNews; hold: Hold | undefined; isNew: boolean }
  /** undefined: the policy refuses the controller without an end. */
  | { do: "lease"; by: string; lease: ControllerLease | undefined }
  /** Makes the CronJob the owner of a Job from before the reference, or of an older release. */
  | { do: "adopt"; by: string; owner: LockedCronJob; job: JobView }
  /** Deletes the Jobs of a deleted reference. The garbage collector does not, because the CronJob owns them. */
  | { do: "collect"; by: string; jobs: JobView[] }
  /** Ends the hold. The CronJob controller continues after `until`, ms. */
  | { do: "release"; by: string; until: number }
  /** Deletes the Takeover. */
  | { do: "drop"; by: string }
  /** Removes the ended hold. This write wakes a controller that backs off after refusals. */
  | { do: "wake"; by: string };

/** No replica can have started a time that is so far ahead, ms. */
const NOT_BEGUN_MS = 2_000;
const IDLE: TakeoverStep = { do: "nothing", at: Infinity };

/** What stays of a hold until the Takeover is gone. It names no uid. */
export const endedHold = (by: string): Hold => ({
  by,
  uid: "",
  until: 0,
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
  if (takeover === undefined) return take(f) ?? wake ?? IDLE;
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
  return { do: "take", by: owner.metadata.name, owner, lease };
}

/** A start by the CronJob controller would break no rule. */
const isPlain = (f: TakeoverFacts, owner: LockedCronJob): boolean =>
  refers(f, owner) && ownRuleOf(owner, { ...f, ledger: f.ledgerOf(owner) }) === undefined;

const fallsBack = (f: TakeoverFacts, owner: LockedCronJob): boolean =>
  owner.spec.cronJobRef?.fallback === true && isPlain(f, owner);

/** The next step for the LockedCronJob that has the CronJob. */
function keep(f: TakeoverFacts, owner: LockedCronJob, cronJob: CronJob): TakeoverStep {
  const by = owner.metadata.name;
  const current = holdOf(owner, cronJob);
  const news = statusNews(
    cronJob,
    refers(f, owner) ? f.jobsOf(by) : [],
    knownTimes(f, owner, cronJob),
  );
  // ORDER: first. Until the status has a new Job, the controller would start the next time beside it.
  if (current !== undefined && news !== undefined) return statusStep(cronJob, current, news);
  // ORDER: before the hold, whose write wakes the controller.
  const lease = leaseStep(f, owner, cronJob);
  if (lease.do !== "nothing") return lease;
  const byPolicy = isPolicyEnough(f, owner, cronJob);
  if (byPolicy === undefined) return { do: "probe", by, time: openTimeOf(cronJob, f.now) ?? 0 };
  const hold = nextHold(owner, cronJob, f.now, byPolicy);
  if (hold !== undefined) {
    return { do: "status", by, news: { lastScheduleTime: hold.until }, hold, isNew: !current };
  }
  const job = refers(f, owner) ? f.jobsOf(by).find((one) => isToAdopt(one, owner)) : undefined;
  if (job !== undefined) return { do: "adopt", by, owner, job };
  return { do: "nothing", at: Math.min(lease.at, nextLeadOf(cronJob, f.now)) };
}

/** Whether the next time needs no early hold; undefined until a dry run has told. */
function isPolicyEnough(
  f: TakeoverFacts,
  owner: LockedCronJob,
  cronJob: CronJob,
): boolean | undefined {
  if (!isPlain(f, owner) || !namesCollide(owner, cronJob)) return false;
  const open = openTimeOf(cronJob, f.now);
  if (open !== undefined) return f.isPolicyInForce(open);
  // A time whose deadline has passed needs neither.
  return holdOf(owner, cronJob)?.byPolicy === true || expiryOf(cronJob) <= f.now + LEAD_MS;
}

function knownTimes(f: TakeoverFacts, owner: LockedCronJob, cronJob: CronJob): StatusNews {
  const ledger = refers(f, owner) ? f.ledgerOf(owner) : undefined;
  const { concurrencyPolicy } = cronJob.spec;
  // For a time that the operator has skipped, the controller would delete the active Job, and only then be refused.
  const isAtRisk =
    concurrencyPolicy === "Replace" &&
    ledger !== undefined &&
    ledger.runs.length > 0 &&
    ledger.runs.every(({ jobUID }) => jobUID !== undefined);
  const skipped = isAtRisk ? timeUpTo(cronJob, handOverAt(ledger)) : 0;
  return {
    lastScheduleTime: Math.max(ledger?.lastLaunched ?? 0, skipped),
    lastSuccessfulTime: parseTime(owner.status?.lastSuccessfulTime),
  };
}

/** The hold moves with the status, unless the controller has written that since. */
export function statusStep(
  cronJob: CronJob,
  before: Hold,
  news: StatusNews,
): Extract<TakeoverStep, { do: "status" }> {
  const { lastScheduleTime: until } = news;
  const moves = until !== undefined && before.until === lastTimeOf(cronJob);
  const hold = moves ? { ...before, until } : undefined;
  return { do: "status", by: before.by, news, hold, isNew: false };
}

function leaseStep(
  f: TakeoverFacts,
  owner: LockedCronJob,
  cronJob: CronJob,
): Extract<TakeoverStep, { do: "lease" | "nothing" }> {
  const [by, lease] = [owner.metadata.name, leaseIn(f.takeover)];
  const idle = { do: "nothing", at: Infinity } as const;
  if (!fallsBack(f, owner))
    return lease === undefined ? idle : { do: "lease", by, lease: undefined };
  const open = openTimeOf(cronJob, f.now);
  const ledger = f.ledgerOf(owner);
  const runs = ledger === undefined ? [] : activeRuns(ledger);
  const isUnlisted = (run: Run): boolean =>
    (run.jobUID !== undefined || hasUnsettled(run)) && !isListed(cronJob, f.jobsOf(by), run);
  if (lease === undefined && mustListFirst(owner, cronJob) && runs.some(isUnlisted)) return idle;
  // The API server may take the Job of the controller, although it refuses ours.
  if (open !== undefined && runs.some(({ tick, refusal }) => tick === open && refusal)) {
    return lease === undefined ? { do: "lease", by, lease: leaseFor(open) } : idle;
  }
  if (lease !== undefined && open === undefined) return idle;
  const next = nextLease(owner, cronJob, lease, f.now);
  if (next !== undefined) return { do: "lease", by, lease: next };
  return { do: "nothing", at: (lease?.until ?? Infinity) - RENEW_MS };
}

const isToAdopt = (job: JobView, { metadata }: LockedCronJob): boolean =>
  job.ownerUid === metadata.uid &&
  (job.cronJobUid ?? job.outcome ?? job.placeholder) === undefined &&
  !job.deleting;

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
    if (jobs.length > 0 && !f.lives(by, uid) && !isOrphan(f.takeover)) {
      // The name of a new Job keeps the controller from its time, until the controller has seen the status.
      const at = Math.max(...jobs.map(({ createdAt }) => createdAt)) + SETTLE_MS + 1_000;
      return f.now < at ? { do: "nothing", at } : { do: "collect", by, jobs };
    }
    // An old copy of a living LockedCronJob may still start the time that it holds.
    const isOpen = isIntact && !f.lives(by, uid) && last > f.now + NOT_BEGUN_MS;
    return { do: "release", by, until: isOpen ? openAfter(cronJob, f.now, last) : last };
  }
  const ledger = refers(f, owner) ? atRest(f, owner) : f.ledgerOf(owner);
  if (ledger === undefined || (keeps(f, owner) && needsHold(f, owner))) return undefined;
  const done = Math.max(handOverAt(ledger), hold.after, isIntact ? 0 : last);
  // The CronJob has times that were never to run: excluded ones, and the second 02:30 when the clocks go back.
  const { namespace, name } = owner.metadata;
  const own = parseSpec(specWith(owner.spec, cronJob.spec), keyOf(namespace, name), f.calendarOf);
  const backlog = own.ok ? backlogOf(ledger, own.schedule) : undefined;
  const isIdle = done < f.now && backlog?.schedule.lastFire(backlog.from, f.now) === null;
  const until = timeUpTo(cronJob, isIdle ? openAfter(cronJob, f.now, done) : done);
  return { do: "release", by, until };
}

/** Its LockedCronJob was deleted with --cascade=orphan. */
export const isOrphan = (takeover: Takeover | undefined): boolean =>
  takeover !== undefined && (takeover.metadata.ownerReferences ?? []).length === 0;

const refers = ({ name, cronJob }: TakeoverFacts, owner: LockedCronJob): boolean =>
  owner.spec.cronJobRef?.name === name && (cronJob === undefined || isMadeFor(owner, cronJob));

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
    lastingRuleOf(owner.spec) === undefined &&
    !hasUnsettled(run) &&
    isListed(f.cronJob, f.jobsOf(owner.metadata.name), run);
  return activeRuns(ledger).every(isHandedOver) ? ledger : undefined;
}

/** `lockedcron migrate` has copied the CronJob of its name. */
export const isCopy = ({ metadata }: LockedCronJob): boolean =>
  parseTime(metadata.annotations?.[DONE_UNTIL_ANNOTATION]) > 0;

function keeps(f: TakeoverFacts, owner: LockedCronJob): boolean {
  if (refers(f, owner)) {
    return f.cronJob === undefined ? !isGoingBack(owner) : atRest(f, owner) === undefined;
  }
  return owner.spec.cronJobRef === undefined && (isCopy(owner) || owner.spec.suspend !== true);
}

function wants(f: TakeoverFacts, owner: LockedCronJob): boolean {
  const { spec } = owner;
  if (spec.cronJobRef !== undefined) return refers(f, owner) && !isGoingBack(owner);
  // A person has gone back by hand.
  const isOver = spec.suspend === true && f.cronJob?.spec.suspend !== true;
  return isCopy(owner) && !isOver;
}

/** The one that has the hold, or else the oldest. */
function firstOf(f: TakeoverFacts): LockedCronJob | undefined {
  if (f.cronJob === undefined) return undefined;
  const uid = holdIn(f.cronJob)?.uid;
  const age = ({ metadata }: LockedCronJob): number =>
    metadata.uid === uid ? 0 : parseTime(metadata.creationTimestamp);
  return f.users.filter((owner) => wants(f, owner)).toSorted((a, b) => age(a) - age(b))[0];
}
