/** The times that backfills and retries have still to start. Pure. */
import { BACKFILL_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { withListed } from "../ledger/backlog.ts";
import type { Ledger } from "../formats/ledger.ts";
import { countAfter, periodAfter, periodsIn, type RunPeriod } from "../formats/period-ranges.ts";
import {
  cursorOf,
  hasEnded,
  isAnswered,
  nextTrigger,
  scheduleFor,
  wasDoneBefore,
} from "./taken.ts";
import { backfillOf, type Trigger } from "./annotations.ts";
import type { Annotated } from "../objects/annotations.ts";
import type { Backfill, Downstream, RunRequest } from "../formats/request.ts";
import { queuedBackfills, queuedRequests, type QueuedBackfill } from "./queued-request.ts";
import { NO_TIMES, type Schedule } from "../schedule/schedule.ts";
import { asManual, isOpenRequest, MAX_FIXED_TIMES } from "../ledger/request-queue.ts";

/** What an annotation asks for. Only that of a command has a `uid`. */
export type AskedBackfill = Backfill & Partial<QueuedBackfill>;

export const hasNoRequests = (owner: Annotated, ledger: Ledger): boolean =>
  (ledger.requests ?? owner.metadata.annotations?.[BACKFILL_ANNOTATION]) === undefined &&
  queuedRequests(owner).length === 0;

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
  askedBackfills(owner).filter((asked) => !isAnswered(owner, ledger, asked));

/** Where the times of a request come from until it is accepted. */
export const timesOfAsked = (asked: AskedBackfill, schedule: Schedule): Schedule =>
  asked.retry
    ? withListed([asked.to], asked.to, schedule)
    : asked.onlyOpen
      ? NO_TIMES
      : scheduleFor(asked, schedule);

export interface PendingBackfill extends Pick<Backfill, "id" | "policy" | "to" | "upstream"> {
  downstream?: true | Downstream;
  /** The time that it starts next, ms. */
  next: number;
  /** Absent until it is accepted. */
  request?: RunRequest;
  /** The time after one of its times; undefined when none is known. */
  after(tick: number): number | undefined;
  has(tick: number): boolean;
}

export const nextPeriod = (ledger: Ledger, { id, periods }: RunRequest): RunPeriod | undefined =>
  periodAfter(periods, cursorOf(ledger, id) ?? -Infinity);

export function periodsLeft(ledger: Ledger, { id, periods }: RunRequest): RunPeriod[] {
  const cursor = cursorOf(ledger, id) ?? -Infinity;
  return periodsIn(periods).filter(({ tick }) => tick > cursor);
}

export const remainingOf = (ledger: Ledger, request: RunRequest): number =>
  request.remaining ??
  countAfter(request.periods, cursorOf(ledger, request.id) ?? -Infinity) +
    (request.later?.count ?? 0);

/** Another cluster, or a version of the ledger that is lost, has ended it. */
export const hasEndedElsewhere = (
  owner: LockedCronJob,
  ledger: Ledger,
  request: RunRequest,
): boolean =>
  hasEnded(owner, ledger, request) ||
  (cursorOf(ledger, request.id) === undefined && wasDoneBefore(owner, ledger, asManual(request)));

function ofAccepted(ledger: Ledger, request: RunRequest): PendingBackfill | [] {
  const { periods, later, to } = request;
  const next = nextPeriod(ledger, request)?.tick;
  if (next === undefined) return [];
  const after = (tick: number): number | undefined => periodAfter(periods, tick)?.tick;
  const has = (tick: number): boolean =>
    next <= tick && tick <= to && (after(tick - 1) ?? (later && tick)) === tick;
  return { ...request, request, next, after, has };
}

export function pendingOfAsked(
  asked: AskedBackfill,
  cursor: number | undefined,
  schedule: Schedule,
): PendingBackfill | undefined {
  const times = timesOfAsked(asked, schedule);
  function after(tick: number): number | undefined {
    const time = times.next(tick) ?? Infinity;
    return time > asked.to ? undefined : time;
  }
  const next = after(cursor ?? asked.from - 1);
  if (next === undefined) return undefined;
  // With `@every`, a backfill may have other times than the schedule.
  const has = (tick: number): boolean =>
    tick === next || (tick <= asked.to && times.lastFire(next, tick) === tick);
  return { ...asked, next, after, has };
}

const NONE: readonly PendingBackfill[] = [];

/** In the order in which they may start: retries, backfills, and then what is not accepted yet. */
export function pendingBackfills(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: Schedule | undefined,
): readonly PendingBackfill[] {
  if (hasNoRequests(owner, ledger)) return NONE;
  const accepted = (ledger.requests ?? [])
    .filter((request) => isOpenRequest(request) && !hasEndedElsewhere(owner, ledger, request))
    .toSorted((a, b) => Number(b.kind === "Retry") - Number(a.kind === "Retry"))
    .flatMap((request) => ofAccepted(ledger, request));
  const asked = unacceptedBackfills(owner, ledger).flatMap(
    (one) => (schedule && pendingOfAsked(one, cursorOf(ledger, one.id), schedule)) ?? [],
  );
  return [...accepted, ...asked];
}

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
