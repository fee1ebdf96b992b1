/** The backfills and retries of a job, with what the jobs after it have made of them. Pure. */
import type { RequestStatus } from "../../api/status.ts";
import { knownLedger, shownRequests } from "../../client/facts/requests.ts";
import type { Seen } from "../../client/facts/records.ts";
import { isOpenIn } from "../../domain/after/adopt.ts";
import {
  findRequest,
  isCancellable,
  isOpenRequest,
  requestsIn,
} from "../../domain/ledger/request-queue.ts";
import { requestStatus } from "../../domain/requests/status.ts";

export interface Listed extends RequestStatus {
  /** The jobs after this one that have still to adopt or to finish it. */
  readonly openIn: readonly string[];
  /** Why the operator has refused it in jobs after this one. */
  readonly laterRefusals: readonly string[];
}

export const goesOn = (request: Listed): boolean =>
  isOpenRequest(request) || request.openIn.length > 0;

export const refusalsOf = ({ state, message = "", laterRefusals }: Listed): readonly string[] =>
  state === "Refused" ? [message] : laterRefusals;

/** @param later the jobs after it, through all steps */
export function listedRequests(seen: Seen, later: readonly Seen[]): Listed[] {
  const [ledger, shown] = [knownLedger(seen), shownRequests(seen)];
  const followers = later.map((one) => ({ owner: one.object, ledger: knownLedger(one) }));
  function withFollowers(status: RequestStatus): Listed {
    const own = findRequest(ledger, status.id);
    const [openIn, laterRefusals]: [string[], string[]] = [[], []];
    if (own?.downstream !== undefined && isCancellable(own)) {
      for (const follower of followers) {
        const [{ name }, part] = [follower.owner.metadata, findRequest(follower.ledger, own.id)];
        if (isOpenIn(follower, own)) openIn.push(name);
        if (part?.state === "Refused") laterRefusals.push(`${name}: ${part.message}`);
      }
    }
    return { ...status, openIn: openIn.toSorted(), laterRefusals };
  }
  // Only the newest ended ones are shown, and a follower may still work on an older one.
  const older = requestsIn(ledger)
    .filter(({ id }) => shown.every((one) => one.id !== id))
    .map((one) => withFollowers(requestStatus(one)));
  return [...older.filter(goesOn), ...shown.map(withFollowers)];
}
