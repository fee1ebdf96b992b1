/** This file makes status.requests from a ledger, and reads a request back for a rebuilt ledger or a client. Pure. */
import type { RequestStatus } from "../../api/status.ts";
import type { LockedCronJobStatus } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import { nextPeriod, remainingOf } from "./open.ts";
import { findRecord, isOpenRequest, requestsIn } from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";

/** So many requests stay in the status after their end. */
const MOST_ENDED = 10;

export function requestStatus(request: RunRequest): RequestStatus {
  const {
    id,
    kind,
    state,
    at,
    from,
    to,
    total,
    skipped,
    reason,
    message,
    requested,
    source,
    downstream,
  } = request;
  const next = isOpenRequest(request) ? nextPeriod(request) : undefined;
  return present({
    id,
    kind,
    state,
    acceptedTime: rfc3339(at),
    from: rfc3339(from),
    to: rfc3339(to),
    total,
    remaining: remainingOf(request),
    skipped,
    next: next && rfc3339(next.tick),
    reason,
    message,
    user: requested?.unverifiedUser,
    origin: source === "Upstream" ? downstream?.origin : undefined,
    downstream: downstream && true,
  });
}

/** The requests that have ended last, and then all open ones. */
export function requestsStatus(ledger: Ledger): RequestStatus[] {
  const requests = requestsIn(ledger);
  const ended = requests.filter((request) => !isOpenRequest(request)).slice(-MOST_ENDED);
  return [...ended, ...requests.filter(isOpenRequest)].map(requestStatus);
}

/** status.backfill */
export function backfillStatus(ledger: Ledger): LockedCronJobStatus["backfill"] {
  const { id, reached } = findRecord(ledger, ledger.lastBackfill) ?? {};
  return id === undefined || reached === undefined ? undefined : { id, cursor: rfc3339(reached) };
}

/** The request as far as the status shows it. It has no periods, so it can start nothing. */
export function requestOfStatus(shown: RequestStatus): RunRequest {
  const { id, kind, state, total, remaining, skipped, reason, message, origin } = shown;
  return {
    id,
    kind,
    source: origin === undefined ? "Command" : "Upstream",
    state,
    at: parseTime(shown.acceptedTime),
    from: parseTime(shown.from),
    to: parseTime(shown.to),
    policy: "Forbid",
    periods: [],
    total,
    remaining,
    ...present({ skipped, reason, message }),
  };
}
