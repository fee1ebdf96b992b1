/** This file advances a request and ends it. Only an open request can change, so an end is final. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { clipped } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Backfill, RunRequest } from "../formats/request.ts";
import { hasAllTimes } from "../ledger/backlog.ts";
import { MAX_REQUESTS } from "../ledger/ledger.ts";
import {
  asManual,
  closedUpTo,
  findRecord,
  findRequest,
  isAccepted,
  isOver,
  MAX_REQUESTS_SIZE,
  progressAtEnd,
  reachedBy,
  requestName,
  requestsIn,
  withLastRecord,
  withReached,
  withStoredRequest,
} from "../ledger/request-queue.ts";
import type { Schedule } from "../schedule/index.ts";
import { namedBackfill, nextPeriod, pendingOfAsked, remainingOf } from "./open.ts";
import { digestOf, withDigests, withDropped } from "./taken.ts";

export type RequestEnd = Pick<RunRequest, "state" | "reason" | "message">;

const MAX_MESSAGE = 500;
/** Of so many requests the ledger keeps only the progress. The register of a fleet has as many. */
export const MAX_PROGRESS = MAX_REQUESTS + 1;

/** The ledger in which the request has ended. Checkpoints and fleets see the end of one that has not begun as a digest. */
export function withRequestEnded(before: Ledger, request: RunRequest, end: RequestEnd): Ledger {
  const { later: _, upstream: __, claimed: ___, decided: ____, ...kept } = request;
  const ended: RunRequest = {
    ...kept,
    ...end,
    ...present({ reached: reachedBy(before, request.id) }),
    periods: request.downstream ? request.periods : [],
    remaining: end.state === "Done" ? 0 : remainingOf(request),
  };
  const ledger = closedUpTo(ended) === undefined ? withDropped(before, asManual(request)) : before;
  return withoutOldRequests(withLastRecord(ledger, ended));
}

/** The ledger in which a request is over whose end this ledger has not decided. It need not be accepted. */
export function withEndedElsewhere(ledger: Ledger, asked: Pick<Backfill, "id" | "to">): Ledger {
  const record = findRecord(ledger, asked.id);
  if (isOver(record)) return ledger;
  if (record === undefined || !isAccepted(record))
    return withoutOldRequests(withLastRecord(ledger, progressAtEnd(asked, record?.reached)));
  const message = endedElsewhereText(record);
  return withRequestEnded(ledger, record, { state: "Done", reason: Reason.RequestDone, message });
}

export const endedElsewhereText = (request: RunRequest): string =>
  `${requestName(request)} has ended in another cluster, or before a restore`;

/**
 * Ends the backfill of the annotation if only its progress is known, and the schedule by which it ran has no time left for it. Call it
 * before that schedule is forgotten. A daily backfill of January that is over would otherwise go on when the job becomes hourly.
 */
export function withEndIfExhausted(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: Schedule | undefined,
): Ledger {
  const asked = namedBackfill(owner);
  const record = findRecord(ledger, asked?.id);
  if (asked === undefined || record === undefined || isAccepted(record)) return ledger;
  if (schedule === undefined || !hasAllTimes(ledger, schedule)) return ledger;
  return pendingOfAsked(asked, record.reached, schedule)
    ? ledger
    : withEndedElsewhere(ledger, asked);
}

/** The oldest ended requests shrink to their progress until the others fit. Of the oldest progress, only a digest stays. */
function withoutOldRequests(ledger: Ledger): Ledger {
  const { requests = [] } = ledger;
  const ended = requestsIn(ledger).filter(isOver);
  const [oldest] = ended;
  const hasRoom = ended.length <= MAX_REQUESTS && JSON.stringify(ended).length <= MAX_REQUESTS_SIZE;
  if (oldest === undefined || hasRoom) {
    const gone = requests.filter((record) => !isAccepted(record)).slice(0, -MAX_PROGRESS);
    const kept = requests.filter((record) => !gone.includes(record));
    return withDigests({ ...ledger, requests: kept }, gone.map(asManual).map(digestOf));
  }
  const rest = closedUpTo(oldest) === undefined ? [] : [progressAtEnd(oldest, oldest.reached)];
  // A job in spec.after may keep the request for longer than this ledger keeps its digest. Without `adoptsAfter`, this job would
  // then adopt the request again, and repeat its times.
  const adoptsAfter = Math.max(ledger.adoptsAfter ?? 0, oldest.at);
  return withoutOldRequests({
    ...ledger,
    requests: requests.flatMap((record) => (record === oldest ? rest : [record])),
    ...(oldest.source === "Upstream" && { adoptsAfter }),
  });
}

export const hasTimesLeft = (request: RunRequest): boolean =>
  request.later !== undefined || nextPeriod(request) !== undefined;

/** Ends an open request that has no time left. Call it when the request has moved, so that the write of the last time has the end too. */
export function withEndIfDone(ledger: Ledger, id: string): Ledger {
  const request = findRequest(ledger, id);
  return request?.state === "Open" && !hasTimesLeft(request)
    ? withRequestEnded(ledger, request, { state: "Done" })
    : ledger;
}

/** The ledger in which the request has passed its next time without a Job. The request counts such times, and keeps the last reason. */
export function withTimeSkipped(
  before: Ledger,
  id: string,
  tick: number,
  why: { reason: string; message: string },
): Ledger {
  const ledger = withReached(before, id, tick);
  const request = findRequest(ledger, id);
  if (request?.state !== "Open") return ledger;
  const skipped = {
    skipped: (request.skipped ?? 0) + 1,
    reason: why.reason,
    message: clipped(why.message, MAX_MESSAGE),
  };
  return withEndIfDone(withStoredRequest(ledger, { ...request, ...skipped }), id);
}
