/**
 * This file tells which times backfills and retries have still to start. A request is _asked_ while only an annotation has it, and
 * _accepted_ once the ledger has its times. `PendingBackfill` is the view that both share, for retries too. Pure.
 */
import { BACKFILL_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { withListed } from "../ledger/backlog.ts";
import type { Ledger } from "../formats/ledger.ts";
import { countAfter, periodAfter, periodsIn, type RunPeriod } from "../formats/period-ranges.ts";
import { overlapsOtherTime, spanOf } from "../formats/span.ts";
import { hasEnded, needsNoAcceptance, nextTrigger, hasDigest } from "./taken.ts";
import { backfillOf, type Trigger } from "./annotations.ts";
import type { Annotated } from "../objects/annotations.ts";
import type { Backfill, Downstream, RunRequest } from "../formats/request.ts";
import { queuedBackfills, queuedRequests, type QueuedBackfill } from "./queued-request.ts";
import { NO_TIMES } from "../schedule/schedule.ts";
import type { Schedule } from "../schedule/index.ts";
import {
  asManual,
  isOpenRequest,
  MAX_FIXED_TIMES,
  reachedBy,
  requestsIn,
} from "../ledger/request-queue.ts";

/** What an annotation asks for. Only the annotation of a command has a `uid`. */
export type AskedBackfill = Backfill & Partial<QueuedBackfill>;

/** Whether neither the ledger nor an annotation has a request, open or ended. Triggers do not count. */
export const hasNoRequests = (owner: Annotated, ledger: Ledger): boolean =>
  ledger.requests === undefined &&
  owner.metadata.annotations?.[BACKFILL_ANNOTATION] === undefined &&
  queuedRequests(owner).length === 0;

/** The backfill in the annotation `backfill`; undefined if there is none, or it is not valid. */
export function namedBackfill(owner: Annotated): Backfill | undefined {
  const parsed = backfillOf(owner);
  return parsed?.ok === true ? parsed.value : undefined;
}

/** What the annotations ask for, each id once. */
export function askedBackfills(owner: Annotated): AskedBackfill[] {
  const all = [...queuedBackfills(owner), namedBackfill(owner) ?? []].flat();
  return all.filter(({ id }, place) => all.findIndex((one) => one.id === id) === place);
}

export const unacceptedBackfills = (owner: LockedCronJob, ledger: Ledger): AskedBackfill[] =>
  askedBackfills(owner).filter((asked) => !needsNoAcceptance(owner, ledger, asked));

/** Where the times of a request come from until it is accepted. */
export function timesOfAsked(asked: AskedBackfill, schedule: Schedule): Schedule {
  if (asked.retry) return withListed([asked.to], asked.to, schedule);
  // The times of `retry --all` come from the list of open times, at the acceptance.
  if (asked.onlyOpen) return NO_TIMES;
  return scheduleFor(asked, schedule);
}

/** A backfill or a retry that has a time left to start. */
export interface PendingBackfill extends Pick<Backfill, "id" | "policy" | "to" | "upstream"> {
  downstream?: true | Downstream;
  /** The time that it starts next, ms. */
  next: number;
  /** Absent until the request is accepted. */
  request?: RunRequest;
  /** The time after one of its times; undefined when none is known. */
  after(tick: number): number | undefined;
  /** Whether this is one of the times that it has still to start. */
  has(tick: number): boolean;
}

/** The first fixed period that the request has not reached; undefined when none is left. The times in `later` may still follow. */
export const nextPeriod = ({ periods, reached = -Infinity }: RunRequest): RunPeriod | undefined =>
  periodAfter(periods, reached);

/** The fixed periods that the request has not reached. */
export const periodsLeft = ({ periods, reached = -Infinity }: RunRequest): RunPeriod[] =>
  periodsIn(periods).filter(({ tick }) => tick > reached);

/** How many times the request has still to start, or had not reached at its end. */
export const remainingOf = ({ remaining, periods, reached, later }: RunRequest): number =>
  remaining ?? countAfter(periods, reached ?? -Infinity) + (later?.count ?? 0);

/** Another cluster, or a version of the ledger that is lost, has ended the request. One that has begun here has its own digest. */
export function hasEndedElsewhere(
  owner: LockedCronJob,
  ledger: Ledger,
  request: RunRequest,
): boolean {
  const hasBegunHere = request.reached !== undefined || remainingOf(request) < request.total;
  return (
    hasEnded(owner, ledger, request) ||
    (!hasBegunHere && hasDigest(owner, ledger, asManual(request)))
  );
}

function pendingOfAccepted(request: RunRequest): PendingBackfill | [] {
  const { periods, later, to } = request;
  const next = nextPeriod(request)?.tick;
  if (next === undefined) return [];
  const after = (tick: number): number | undefined => periodAfter(periods, tick)?.tick;
  const has = (tick: number): boolean => {
    const isInRange = next <= tick && tick <= to;
    if (!isInRange) return false;
    const firstFixed = after(tick - 1);
    // Beyond the fixed periods, the times of a long request are not known yet, so each counts.
    return firstFixed === undefined ? later !== undefined : firstFixed === tick;
  };
  return { ...request, request, next, after, has };
}

/** A request that is not accepted, with the times that this schedule gives it after `reached`; undefined if it has none. */
export function pendingOfAsked(
  asked: AskedBackfill,
  reached: number | undefined,
  schedule: Schedule,
): PendingBackfill | undefined {
  const times = timesOfAsked(asked, schedule);
  function after(tick: number): number | undefined {
    const time = times.next(tick) ?? Infinity;
    return time > asked.to ? undefined : time;
  }
  const next = after(reached ?? asked.from - 1);
  if (next === undefined) return undefined;
  // With `@every`, a backfill may have other times than the schedule.
  const has = (tick: number): boolean =>
    tick === next || (tick <= asked.to && times.lastFire(next, tick) === tick);
  return { ...asked, next, after, has };
}

/**
 * The older backfill that has still to start another time with hours of the retry's next period. Saturday 02:00 has failed, the job is
 * moved to 04:00, and a backfill of Saturday 04:00 waits. If a later retry went first, the backfill would repeat its hours, although
 * its command has warned of no repetition. After the backfill, the retry leaves out a period of which a part is done.
 */
export function backfillAhead(ledger: Ledger, retry: RunRequest): RunRequest | undefined {
  const next = nextPeriod(retry);
  if (retry.kind !== "Retry" || retry.source === "Upstream" || next === undefined) return undefined;
  const span = spanOf(next);
  const requests = requestsIn(ledger);
  const place = requests.findIndex(({ id }) => id === retry.id);
  return requests.slice(0, place).find((request) => {
    // A follower's part of `retry --downstream` leaves no period out, so it counts as a backfill.
    const runsEachPeriod = request.kind === "Backfill" || request.source === "Upstream";
    if (!runsEachPeriod || !isOpenRequest(request)) return false;
    const after = Math.max(span.from, request.reached ?? -Infinity);
    const period = periodAfter(request.periods, after);
    return period !== undefined && overlapsOtherTime(period, span);
  });
}

const NONE: readonly PendingBackfill[] = [];

/**
 * The requests with times left, in the order in which they may start: retries, backfills, and then what is not accepted yet.
 * @param schedule without it, only the accepted requests are returned
 */
export function pendingBackfills(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: Schedule | undefined,
): readonly PendingBackfill[] {
  if (hasNoRequests(owner, ledger)) return NONE;
  const open = requestsIn(ledger).filter(
    (request) => isOpenRequest(request) && !hasEndedElsewhere(owner, ledger, request),
  );
  const first = new Set(
    open.filter((request) => request.kind === "Retry" && !backfillAhead(ledger, request)),
  );
  const accepted = open
    .toSorted((a, b) => Number(first.has(b)) - Number(first.has(a)))
    .flatMap(pendingOfAccepted);
  const asked = unacceptedBackfills(owner, ledger).flatMap((one) => {
    if (schedule === undefined) return [];
    return pendingOfAsked(one, reachedBy(ledger, one.id), schedule) ?? [];
  });
  return [...accepted, ...asked];
}

/** The next times of a request, oldest first, and at most MAX_FIXED_TIMES. */
export function timesLeft({ next, after }: Pick<PendingBackfill, "next" | "after">): number[] {
  const times = [next];
  for (
    let tick = after(next);
    tick !== undefined && times.length < MAX_FIXED_TIMES;
    tick = after(tick)
  )
    times.push(tick);
  return times;
}

/** The next trigger, or else a backfill whose next time has come. */
export const waitingRequest = (
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: Schedule,
  now: number,
): Trigger | PendingBackfill | undefined =>
  nextTrigger(owner, ledger) ??
  pendingBackfills(owner, ledger, schedule).find(({ next }) => next <= now);

/** The request that runs this time again on new results of the jobs in spec.after. */
export const repeatOf = (
  owner: LockedCronJob,
  ledger: Ledger,
  tick: number,
): RunRequest | undefined =>
  pendingBackfills(owner, ledger, undefined).find(({ upstream, has }) => upstream && has(tick))
    ?.request;

/**
 * The schedule that a backfill follows. With `--downstream`, a job with inherited times follows their origin, and not its records. So
 * it has the same periods, and records each time of a backfill that is cancelled there.
 */
export function scheduleFor(
  { from, upstream, recorded }: Pick<Backfill, "from" | "upstream" | "recorded">,
  times: Schedule,
): Schedule {
  const own = times.withRequested ?? times;
  const schedule = (upstream && own.listed === undefined ? own.origin : undefined) ?? own;
  // The times of `@every` depend on where their chain begins, so the chain of the origin has to begin at `from`.
  const followsOriginsInterval = schedule !== own && schedule.intervalSeconds !== null;
  const beginsAtFrom = recorded === true || followsOriginsInterval;
  return beginsAtFrom ? withListed([from], from, schedule) : schedule;
}
