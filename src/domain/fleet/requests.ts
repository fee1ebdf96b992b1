/**
 * The triggers, backfills and resumes that a cluster and the register have carried out, as one memory. Of a backfill or a retry, the
 * register has only the id and a `cursor`: no time up to it starts for that request any more. Pure.
 */
import { orNone, present } from "../../base/present.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RequestRecord } from "../formats/request.ts";
import { MAX_REQUESTS } from "../ledger/ledger.ts";
import {
  asManual,
  closedUpTo,
  isAccepted,
  isOver,
  reachedBy,
  requestsIn,
  withReached,
} from "../ledger/request-queue.ts";
import { MAX_PROGRESS, withEndedElsewhere } from "../requests/end.ts";
import { digestOf, limitedDigests } from "../requests/taken.ts";
import type { Shared } from "./state.ts";

type Requests = Pick<Shared, "triggers" | "backfills" | "resumes" | "done">;

/** What has no room any more stays as a digest. @param newer its order counts */
export function mergeRequests(older: Requests, newer: Requests): Requests {
  const triggers = inOrder(older.triggers, newer.triggers);
  const resumes = inOrder(older.resumes, newer.resumes).slice(-MAX_REQUESTS);
  const ids = inOrder(
    older.backfills.map(({ id }) => id),
    newer.backfills.map(({ id }) => id),
  );
  const done = limitedDigests([
    ...(older.done ?? []),
    ...(newer.done ?? []),
    ...triggers.slice(0, -MAX_REQUESTS).map((id) => digestOf({ kind: "trigger", id })),
    ...ids.slice(0, -MAX_PROGRESS).map((id) => digestOf({ kind: "backfill", id })),
  ]);
  return {
    triggers: triggers.slice(-MAX_REQUESTS),
    backfills: ids
      .slice(-MAX_PROGRESS)
      .map((id) => ({ id, cursor: Math.max(cursorIn(older, id), cursorIn(newer, id)) })),
    ...present({ resumes: orNone(resumes), done: orNone(done) }),
  };
}

/**
 * The requests of the ledger in the form of the register. A backfill is among them only if the register does not know how far it is.
 * So the register keeps the order in which its requests have last moved, and forgets the one that has rested longest.
 */
export function requestsToTell(ledger: Ledger, shared: Shared): Requests {
  const { triggers = [], resumes, taken: done, requests = [], lastBackfill } = ledger;
  const rank = (record: RequestRecord): number =>
    record.id === lastBackfill ? 2 : Number(!isOver(record));
  const backfills = requests
    .toSorted((a, b) => rank(a) - rank(b))
    .map((record) => ({ id: record.id, cursor: closedUpTo(record) ?? -Infinity }))
    .filter(({ id, cursor }) => cursor > cursorIn(shared, id) && !isForgotten(shared, id));
  return { triggers, backfills, ...present({ resumes, done }) };
}

/** The ledger with the requests of the fleet. */
export function withRequests(before: Ledger, shared: Shared): Ledger {
  const own = { ...requestsToTell(before, shared), backfills: [] };
  const { triggers, resumes, done: taken } = mergeRequests(own, shared);
  const requests = before.requests?.filter(
    (record) => isAccepted(record) || !isForgotten(shared, record.id),
  );
  let ledger = { ...before, ...present({ triggers: orNone(triggers), resumes, taken, requests }) };
  // Another cluster may have gone on with such a request, and nothing tells how far.
  for (const request of requestsIn(ledger))
    if (isForgotten(shared, request.id)) ledger = withEndedElsewhere(ledger, request);
  for (const { id, cursor } of shared.backfills)
    if (cursor > (reachedBy(ledger, id) ?? -Infinity)) ledger = withReached(ledger, id, cursor);
  return ledger;
}

const cursorIn = ({ backfills }: Requests, id: string): number =>
  backfills.find((one) => one.id === id)?.cursor ?? -Infinity;

/** Whether newer backfills have taken the place of this one in the register, which has kept only its digest. */
const isForgotten = (shared: Shared, id: string): boolean =>
  shared.backfills.length >= MAX_PROGRESS &&
  cursorIn(shared, id) === -Infinity &&
  shared.done?.includes(digestOf(asManual({ id }))) === true;

const inOrder = (older: readonly string[] = [], newer: readonly string[] = []): string[] => [
  ...older.filter((id) => !newer.includes(id)),
  ...newer,
];
