/** While a LockedCronJob has a CronJob: its status, its hold and its lease (docs/design/extensions.md#takeovers). Pure. */
import type { CronJob } from "../../api/cron-job.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import type { JobView } from "../job/job.ts";
import { activeRuns, hasUnsettled } from "../ledger/ledger.ts";
import type { Run } from "../formats/run.ts";
import { refers, type TakeoverFacts, type TakeoverStep } from "./facts.ts";
import {
  expiryOf,
  holdIn,
  holdOf,
  lastTimeOf,
  LEAD_MS,
  nextHold,
  openTimeOf,
  type HeldCronJob,
  type Hold,
} from "./hold.ts";
import { leaseFor, leaseIn, mustListFirst, nextLeadOf, nextLease, RENEW_MS } from "./lease.ts";
import { passedTime } from "./passed.ts";
import { namesCollide, ownRuleOf, pauseRuleOf } from "./rules.ts";
import { isListed, statusNews, type StatusNews } from "./true-status.ts";

/** A start by the CronJob controller would break no rule. */
const isPlain = (f: TakeoverFacts, owner: LockedCronJob): boolean =>
  refers(f, owner) && ownRuleOf(owner, { ...f, ledger: f.ledgerOf(owner) }) === undefined;

export const fallsBack = (f: TakeoverFacts, owner: LockedCronJob): boolean =>
  owner.spec.cronJobRef?.fallback === true && isPlain(f, owner);

/** The next step for the LockedCronJob that has the CronJob. */
export function keep(f: TakeoverFacts, owner: LockedCronJob, cronJob: CronJob): TakeoverStep {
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
  const next = nextHold(owner, cronJob, f.now, byPolicy);
  if (next !== undefined) {
    const hold = withHealth(f, owner, cronJob, next);
    return { do: "status", by, news: { lastScheduleTime: hold.until }, hold, isNew: !current };
  }
  const hold = current && withHealth(f, owner, cronJob, current);
  if (hold?.hidesHealth !== current?.hidesHealth)
    return { do: "status", by, news: {}, hold, isNew: false };
  const job = refers(f, owner) ? f.jobsOf(by).find((one) => isToAdopt(one, owner)) : undefined;
  if (job !== undefined) return { do: "adopt", by, owner, job };
  return { do: "nothing", at: Math.min(lease.at, nextLeadOf(cronJob, f.now)) };
}

/**
 * During a pause, the hold passes Saturday 02:00, and no run succeeds. Argo CD takes a lastScheduleTime after the last success for a
 * failure. So it is told to ignore the CronJob until a run has started for the held time, or for a later one. An author's annotation stays.
 */
function withHealth(
  f: TakeoverFacts,
  owner: LockedCronJob,
  cronJob: HeldCronJob,
  given: Hold,
): Hold {
  const { hidesHealth: _, ...hold } = given;
  const [ledger, hides] = [f.ledgerOf(owner), holdIn(cronJob)?.hidesHealth];
  const isAhead = hold.until > Math.max(ledger?.lastLaunched ?? 0, hold.after);
  const begins = !cronJob.hasHealthAnnotation && pauseRuleOf(owner, { ...f, ledger }) !== undefined;
  return isAhead && (hides ?? begins) ? { ...hold, hidesHealth: true } : hold;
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
  const passed = ledger === undefined ? 0 : passedTime(f, owner, cronJob, ledger);
  return {
    lastScheduleTime: Math.max(ledger?.lastLaunched ?? 0, passed),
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
