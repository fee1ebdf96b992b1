/** These functions find and store the records of backfills and retries (docs/design/launch.md#requests). Pure. */
import { Reason } from "../../api/reasons.ts";
import { present } from "../../base/present.ts";
import type { Manual } from "../formats/run.ts";
import type {
  RequestProgress,
  RequestQueue,
  RequestRecord,
  RunRequest,
} from "../formats/request.ts";

/** So many requests of one job may be open. */
export const MAX_OPEN_REQUESTS = 100;
/** So many times of a request are fixed at once. */
export const MAX_FIXED_TIMES = 1_000;
/** The bound for the open requests as JSON, and again for those that have ended. etcd limits the size of a Ledger. */
export const MAX_REQUESTS_SIZE = 200_000;

/** What the runs of a request have in `manual`. That is `backfill` also for a retry, because `retry` there means an automatic try. */
export const asManual = ({ id }: { id: string }): Manual => ({ kind: "backfill", id });

export const isAccepted = (record: RequestRecord): record is RunRequest => "kind" in record;

/** The requests that this ledger has accepted. */
export const requestsIn = (ledger: RequestQueue | undefined): RunRequest[] =>
  ledger?.requests?.filter(isAccepted) ?? [];

export const findRecord = (
  ledger: RequestQueue | undefined,
  id: string | undefined,
): RequestRecord | undefined => ledger?.requests?.find((record) => record.id === id);

export function findRequest(ledger: RequestQueue | undefined, id: string): RunRequest | undefined {
  const record = findRecord(ledger, id);
  return record && isAccepted(record) ? record : undefined;
}

/** The newest time that this request has started or passed, ms; undefined if the ledger knows of none. */
export const reachedBy = (ledger: RequestQueue, id: string): number | undefined =>
  findRecord(ledger, id)?.reached;

/** Whether the request has ended. A state that is not known here is an end too. */
export const isOver = (record: RequestRecord | undefined): boolean =>
  record !== undefined && record.state !== "Open" && record.state !== "Unknown";

/**
 * No time up to the result starts for the request any more, ms; undefined if it has not begun. Checkpoints and fleets get this one
 * number, and no state. So for a backfill of January that is cancelled after the 10th it is the 31st, or they would go on with the 11th.
 */
export function closedUpTo(record: RequestRecord): number | undefined {
  const { reached, to = -Infinity } = record;
  if (!isOver(record)) return reached;
  // Another cluster, or a lost version of the ledger, may have begun the request.
  const mayHaveBegunElsewhere =
    !isAccepted(record) ||
    record.reason === Reason.MayHaveRun ||
    record.reason === Reason.RequestDone;
  return reached !== undefined || mayHaveBegunElsewhere ? Math.max(reached ?? to, to) : undefined;
}

export const isOpenRequest = ({ state }: Pick<RunRequest, "state">): boolean => state === "Open";

/** Whether the request has times left, or a job after this one may have some. */
export const isCancellable = (request: RunRequest): boolean =>
  isOpenRequest(request) || (request.downstream !== undefined && !request.downstream.isCancelled);

/** Such as `retry 5f1c`. */
export const requestName = ({ kind, id }: Pick<RunRequest, "kind" | "id">): string =>
  `${kind.toLowerCase()} ${id}`;

/** The ledger with this record as its last one, instead of any other with that id. */
export const withLastRecord = <L extends RequestQueue>(ledger: L, record: RequestRecord): L => ({
  ...ledger,
  requests: [...(ledger.requests ?? []).filter(({ id }) => id !== record.id), record],
});

/** Adds the request, or replaces the accepted one in its place. */
export function withStoredRequest<L extends RequestQueue>(ledger: L, request: RunRequest): L {
  const { requests = [] } = ledger;
  const place = requests.findIndex((record) => record.id === request.id && isAccepted(record));
  return place < 0
    ? withLastRecord(ledger, request)
    : { ...ledger, requests: requests.with(place, request) };
}

/**
 * The ledger in which the request has come up to this time. A request that has ended does not change.
 * @param state for a request that is not accepted
 */
export function withReached<L extends RequestQueue>(
  ledger: L,
  id: string,
  reached: number,
  state: RequestProgress["state"] = "Open",
): L {
  if (isOver(findRecord(ledger, id))) return ledger;
  const request = findRequest(ledger, id);
  const next = { ...ledger, lastBackfill: id };
  return request
    ? withStoredRequest(next, { ...request, reached })
    : withLastRecord(next, { id, state, reached });
}

/** What remains of a request that has ended, when the ledger has no room for more, or has never had more. */
export const progressAtEnd = (
  { id, to }: Pick<RunRequest, "id" | "to">,
  reached: number | undefined,
): RequestProgress => ({ id, state: "Done", to, ...present({ reached }) });
