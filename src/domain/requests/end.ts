/** This file advances an accepted request and ends it. Only the state `Open` can change, so an end is final. Pure. */
import { clipped } from "../../base/text.ts";
import { MAX_REQUESTS } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { backfillCursorOf, withDropped, withEnd, withRequestTaken } from "./taken.ts";
import { nextPeriod, remainingOf } from "./open.ts";
import {
  asManual,
  findRequest,
  isOpenRequest,
  MAX_REQUESTS_SIZE,
  withStoredRequest,
} from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";
import { Reason } from "../../api/reasons.ts";

export type RequestEnd = Pick<RunRequest, "state" | "reason" | "message">;

const MAX_MESSAGE = 500;

/**
 * The ledger in which the request has ended. Releases up to 0.2.0, checkpoints and fleets do not know `requests`. They see the end as a
 * cursor at the end of the range, or as a digest if the request has not begun.
 */
export function withRequestEnded(before: Ledger, request: RunRequest, end: RequestEnd): Ledger {
  const { later: _, upstream: __, claimed: ___, decided: ____, ...kept } = request;
  const ended: RunRequest = {
    ...kept,
    ...end,
    periods: request.downstream ? request.periods : [],
    remaining: end.state === "Done" ? 0 : remainingOf(before, request),
  };
  // Another cluster, or a lost version of the ledger, may have begun the request.
  const mayHaveBegunElsewhere =
    end.reason === Reason.MayHaveRun || end.reason === Reason.RequestDone;
  const hasBegun = mayHaveBegunElsewhere || backfillCursorOf(before, request.id) !== undefined;
  const ledger = hasBegun ? withEnd(before, request) : withDropped(before, asManual(request));
  const others = (ledger.requests ?? []).filter(({ id }) => id !== request.id);
  return withoutOldRequests({ ...ledger, requests: [...others, ended] });
}

/** Drops the oldest ended requests until the others fit. */
function withoutOldRequests(ledger: Ledger & { requests: RunRequest[] }): Ledger {
  const ended = ledger.requests.filter((request) => !isOpenRequest(request));
  const [oldest] = ended;
  const hasRoom = ended.length <= MAX_REQUESTS && JSON.stringify(ended).length <= MAX_REQUESTS_SIZE;
  if (oldest === undefined || hasRoom) return ledger;
  const requests = ledger.requests.filter((request) => request !== oldest);
  // A job in spec.after may keep the request for longer than this ledger keeps its digest. Without `adoptsAfter`, this job would
  // then adopt the request again, and repeat its times.
  const adoptsAfter = Math.max(ledger.adoptsAfter ?? 0, oldest.at);
  return withoutOldRequests({
    ...ledger,
    requests,
    ...(oldest.source === "Upstream" && { adoptsAfter }),
  });
}

const hasTimesLeft = (ledger: Ledger, request: RunRequest): boolean =>
  request.later !== undefined || nextPeriod(ledger, request) !== undefined;

/** Ends an open request that has no time left. Call it when the cursor has moved, so that the write of the last time has the end too. */
export function withEndIfDone(ledger: Ledger, id: string): Ledger {
  const request = findRequest(ledger, id);
  return request?.state === "Open" && !hasTimesLeft(ledger, request)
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
  const ledger = withRequestTaken(before, asManual({ id }), tick);
  const request = findRequest(before, id);
  if (request?.state !== "Open") return ledger;
  const skipped = {
    skipped: (request.skipped ?? 0) + 1,
    reason: why.reason,
    message: clipped(why.message, MAX_MESSAGE),
  };
  return withEndIfDone(withStoredRequest(ledger, { ...request, ...skipped }), id);
}
