/** How the ledger takes the requests of `suspend` and `resume`. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { rfc3339 } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Pause, PauseRequest } from "../formats/pause.ts";
import { asManual } from "../ledger/request-queue.ts";
import { afterRequests, MAX_PAUSES, pauseRequests } from "../suspend/commanded.ts";
import { digestOf, hasDigest, withDigests } from "./taken.ts";

export const newPauseRequests = (owner: LockedCronJob, ledger: Ledger): PauseRequest[] =>
  pauseRequests(owner).filter((request) => !hasDigest(owner, ledger, asManual(request)));

/** Whether a further pause has no room. A request that only replaces or ends some always has. */
export const isFull = (pauses: readonly Pause[], request: PauseRequest, now: number): boolean =>
  request.begins !== undefined && afterRequests(pauses, [request], now).length > MAX_PAUSES;

/** @param isVerified the API server has checked the name in the request */
export function withPauseRequest(
  { pauses: before = [], ...ledger }: Ledger,
  request: PauseRequest,
  { now, isVerified }: { now: number; isVerified: boolean },
): Ledger {
  const signed = (pause: Pause): Pause =>
    pause.id === request.id
      ? { from: rfc3339(now), ...pause, ...(isVerified && { verified: true }) }
      : pause;
  const accepted = isFull(before, request, now) ? [] : [request];
  const pauses = orNone(afterRequests(before, accepted, now).map(signed));
  // A person pauses and resumes at once, and a slow replica then sees only the first request. With its digest, it stays ended.
  const ids = [request.id, ...request.ends.slice(0, 2 * MAX_PAUSES)];
  // A paused job makes no claim. Without a token of its own, Tuesday's pause would not count against Monday's backup.
  const next = { ...ledger, token: ledger.token + 1, ...present({ pauses }) };
  return withDigests(
    next,
    ids.map((id) => digestOf(asManual({ id }))),
  );
}
