/**
 * Decides what becomes of the backfills and retries of a lost ledger. A request goes on only if its times and its progress are known.
 * A backfill of Monday to Friday has reached Wednesday: without that progress it would run Monday again, so it is cancelled. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { withEntry } from "../ledger/ledger.ts";
import type { Entry, Ledger } from "../formats/ledger.ts";
import { digestOf, withDigests } from "../requests/taken.ts";
import { manualJobName } from "../ledger/run-kind.ts";
import type { RestoreFacts } from "./facts.ts";
import { withRequestEnded } from "../requests/end.ts";
import { namedBackfill, remainingOf, unacceptedBackfills } from "../requests/open.ts";
import {
  asManual,
  findRequest,
  isOpenRequest,
  reachedBy,
  requestName,
  requestsIn,
} from "../ledger/request-queue.ts";
import { requestOfStatus } from "../requests/status.ts";

/**
 * The rebuilt ledger, in which each request has ended that the status shows as ended, or that cannot go on.
 * @param last the last version that this process saw, or what a predecessor has left
 */
export function withKnownRequests(
  rebuilt: Ledger,
  last: Ledger | undefined,
  { owner, jobs, now, replica }: RestoreFacts,
): Ledger {
  const isCurrent = last !== undefined && last.token >= rebuilt.token;
  const shown = (owner.status?.requests ?? []).map(requestOfStatus);
  // A namesake adopts nothing from before its creation, so only a lost ledger needs `adoptsAfter`.
  const mayHaveAdopted =
    !isCurrent && owner.spec.after !== undefined && owner.status?.token !== undefined;
  let ledger = mayHaveAdopted ? { ...rebuilt, adoptsAfter: now } : rebuilt;
  for (const request of shown.filter((one) => !isOpenRequest(one))) {
    if (isOpenRequest(findRequest(ledger, request.id) ?? { state: "Open" }))
      ledger = withRequestEnded(ledger, request, request);
  }
  const open = [
    ...requestsIn(ledger),
    ...shown.filter(({ id }) => !findRequest(ledger, id)),
  ].filter(isOpenRequest);
  const begun = jobs.flatMap(({ manual }) => (manual?.kind === "backfill" ? manual.id : []));
  for (const request of open) {
    const { id, periods, kind } = request;
    const hasNotBegun = (): boolean =>
      remainingOf(request) === request.total && open.length === 1 && !begun.includes(id);
    const hasProgress = isCurrent || rebuilt.lastBackfill === id || hasNotBegun();
    // A backfill that is still in the annotation `backfill` is accepted again, and gets its times then.
    const hasTimes = periods.length > 0 || (kind === "Backfill" && namedBackfill(owner)?.id === id);
    if (hasProgress && hasTimes) continue;
    const message = `${requestName(request)} has ended, because the Ledger was deleted`;
    const why = { reason: Reason.LedgerMissing, message };
    const job = manualJobName(owner.metadata.name, asManual(request), request.to);
    const entry: Entry = { at: now, tick: request.to, decision: "Missed", replica, job, ...why };
    ledger = withEntry(withRequestEnded(ledger, request, { state: "Cancelled", ...why }), entry);
  }
  // These annotations would be accepted as new, and would repeat the times that their Jobs have run.
  const begunWithoutProgress = unacceptedBackfills(owner, ledger).filter(
    ({ id }) => begun.includes(id) && reachedBy(ledger, id) === undefined,
  );
  return withDigests(ledger, begunWithoutProgress.map(asManual).map(digestOf));
}
