/**
 * These functions find and store the backfills and retries that the operator has accepted (docs/design/launch.md#requests). The cursor
 * of a request is in `backfill` or `backfills` of the ledger, where checkpoints, fleets and releases up to 0.2.0 know it. Pure.
 */
import type { MayHaveRun } from "../formats/past-run.ts";
import type { Manual } from "../formats/run.ts";
import type { RequestQueue, RunRequest } from "../formats/request.ts";

/** So many requests of one job may be open. */
export const MAX_OPEN_REQUESTS = 100;
/** So many times of a request are fixed at once. */
export const MAX_FIXED_TIMES = 1_000;
/** The bound for the open requests as JSON, and again for those that have ended. etcd limits the size of a Ledger. */
export const MAX_REQUESTS_SIZE = 200_000;

/**
 * The id of a backfill that `restored --start` asks for. The ledger keeps the id and the cursor of a backfill, so they tell what it has
 * started when the history does not.
 */
export const restoredId = ({ at, first, last }: MayHaveRun): string =>
  `restored-${at}-${first}-${last}`;

/** Reads such an id: the time of the restore, and the first scheduled time. */
export const RESTORED_ID = /^restored-(\d+)-(\d+)-\d+(-again)*$/;

/** What the runs of a request have in `manual`. That is `backfill` also for a retry, because `retry` there means an automatic try. */
export const asManual = ({ id }: { id: string }): Manual => ({ kind: "backfill", id });

export const findRequest = (ledger: RequestQueue | undefined, id: string): RunRequest | undefined =>
  ledger?.requests?.find((request) => request.id === id);

export const isOpenRequest = ({ state }: Pick<RunRequest, "state">): boolean => state === "Open";

/** Whether the request has times left, or a job after this one may have some. */
export const isCancellable = (request: RunRequest): boolean =>
  isOpenRequest(request) || (request.downstream !== undefined && !request.downstream.isCancelled);

/** Such as `retry 5f1c`. */
export const requestName = ({ kind, id }: Pick<RunRequest, "kind" | "id">): string =>
  `${kind.toLowerCase()} ${id}`;

/** Adds the request, or replaces it in its place. */
export function withStoredRequest<L extends RequestQueue>(ledger: L, request: RunRequest): L {
  const { requests = [] } = ledger;
  const place = requests.findIndex(({ id }) => id === request.id);
  return {
    ...ledger,
    requests: place < 0 ? [...requests, request] : requests.with(place, request),
  };
}
