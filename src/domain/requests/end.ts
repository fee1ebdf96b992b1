/** How a request advances and ends. Only `Open` can change, so an end stays. Pure. */
import { clipped } from "../../base/text.ts";
import { MAX_REQUESTS } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { cursorOf, withDropped, withEnd, withRequest } from "./taken.ts";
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

/** Older replicas, checkpoints and fleets see the end as a cursor at the end of the range, or as a digest. */
export function withRequestEnded(before: Ledger, request: RunRequest, end: RequestEnd): Ledger {
  const { later: _, upstream: __, claimed: ___, decided: ____, ...kept } = request;
  const ended: RunRequest = {
    ...kept,
    ...end,
    periods: request.downstream ? request.periods : [],
    remaining: end.state === "Done" ? 0 : remainingOf(before, request),
  };
  // Another cluster, or a lost version of the ledger, may have begun it.
  const isElsewhere = end.reason === Reason.MayHaveRun || end.reason === Reason.RequestDone;
  const hasBegun = isElsewhere || cursorOf(before, request.id) !== undefined;
  const ledger = hasBegun ? withEnd(before, request) : withDropped(before, asManual(request));
  const others = (ledger.requests ?? []).filter(({ id }) => id !== request.id);
  return withoutOldRequests({ ...ledger, requests: [...others, ended] });
}

function withoutOldRequests(ledger: Ledger & { requests: RunRequest[] }): Ledger {
  const ended = ledger.requests.filter((request) => !isOpenRequest(request));
  const [oldest] = ended;
  const hasRoom = ended.length <= MAX_REQUESTS && JSON.stringify(ended).length <= MAX_REQUESTS_SIZE;
  if (oldest === undefined || hasRoom) return ledger;
  const requests = ledger.requests.filter((request) => request !== oldest);
  // The job before it may keep the request for longer than this ledger keeps its digest.
  const adoptsAfter = Math.max(ledger.adoptsAfter ?? 0, oldest.at);
  return withoutOldRequests({
    ...ledger,
    requests,
    ...(oldest.source === "Upstream" && { adoptsAfter }),
  });
}

/** After its cursor has moved. The write that takes the last time also has the end. */
export function withEndIfDone(ledger: Ledger, id: string): Ledger {
  const request = findRequest(ledger, id);
  return request?.state === "Open" && (request.later ?? nextPeriod(ledger, request)) === undefined
    ? withRequestEnded(ledger, request, { state: "Done" })
    : ledger;
}

/** The next time of the request gets no Job from it. */
export function withTimeSkipped(
  before: Ledger,
  id: string,
  tick: number,
  why: { reason: string; message: string },
): Ledger {
  const [ledger, request] = [withRequest(before, asManual({ id }), tick), findRequest(before, id)];
  if (request?.state !== "Open") return ledger;
  const skipped = {
    skipped: (request.skipped ?? 0) + 1,
    reason: why.reason,
    message: clipped(why.message, MAX_MESSAGE),
  };
  return withEndIfDone(withStoredRequest(ledger, { ...request, ...skipped }), id);
}

const MAX_MESSAGE = 500;
