/**
 * A backfill or a retry that the operator has accepted (docs/design/launch.md#requests). Its cursor is in `backfill` or `backfills` of
 * the ledger, where older replicas, checkpoints and fleets know it. Pure.
 */
import type { RequestStatus } from "../../api/status.ts";
import type { Requested } from "../history/past-run.ts";
import type { PeriodRange } from "../ledger/period-ranges.ts";
import type { Backfill, Manual } from "../manual/manual.ts";

/** So many requests of one job may be open. */
export const MAX_OPEN_REQUESTS = 100;
/** So many times of a request are fixed at once. */
export const MAX_FIXED_TIMES = 1_000;
/** Of the open requests as JSON, and again of those that have ended. etcd limits the size of a Ledger. */
export const MAX_REQUESTS_SIZE = 200_000;

export interface RunRequest
  extends
    Omit<Backfill, "recorded">,
    Pick<RequestStatus, "kind" | "state" | "total" | "skipped" | "reason" | "message"> {
  /** `Annotation`: only `lockedcron.io/backfill` has asked for it. `Upstream`: it was adopted from a job in spec.after. `List`: it has the open times of a range, and is not in that annotation. */
  source: "Command" | "Annotation" | "Upstream" | "List";
  /** As in its annotation. */
  onlyOpen?: true;
  unfinished?: true;
  /** When it was accepted by the job that was asked, ms. */
  at: number;
  /** After its end, only `downstream` needs them. */
  periods: PeriodRange[];
  /** So many times follow `periods`. They are fixed by this schedule when they are next. */
  later?: { schedule: string; count: number };
  /** After its end: the times that it never reached. */
  remaining?: number;
  requested?: Requested;
  /** `lockedcron.io/backfill` had its id, so another id there cancels it. */
  isNamed?: true;
  /** At its acceptance, the schedule had still to decide the times after this one, ms. */
  decided?: number;
  /** The job's token at the acceptance of a request without `token`. Of the newer runs, only one with the period of a skipped time takes its place. */
  acceptedToken?: number;
  /** The Jobs of runs that had passed spec.after at its adoption. A mutex may still raise their tokens. */
  claimed?: string[];
  downstream?: Downstream;
}

export interface Downstream {
  /** The job that was asked. */
  origin: string;
  /** The jobs that came after it then. No other one adopts the request. */
  jobs: string[];
  /** The jobs after this one cancel their parts, also if this part is done. */
  isCancelled?: true;
}

/** The part of a ledger. */
export interface Queue {
  /** The backfills and retries that are open, and those that have ended last. */
  requests?: RunRequest[];
  /** It adopts no request that was accepted until then, because it may have done so and forgotten it, ms. */
  adoptsAfter?: number;
}

export const asManual = ({ id }: { id: string }): Manual => ({ kind: "backfill", id });

export const findRequest = (ledger: Queue | undefined, id: string): RunRequest | undefined =>
  ledger?.requests?.find((request) => request.id === id);

export const isOpenRequest = ({ state }: Pick<RunRequest, "state">): boolean => state === "Open";

/** It has times left, or a job after it may have some. */
export const isCancellable = (request: RunRequest): boolean =>
  isOpenRequest(request) || (request.downstream !== undefined && !request.downstream.isCancelled);

/** Such as `retry 5f1c`. */
export const requestName = ({ kind, id }: Pick<RunRequest, "kind" | "id">): string =>
  `${kind.toLowerCase()} ${id}`;

/** Adds the request, or replaces it in its place. */
export function withStoredRequest<L extends Queue>(ledger: L, request: RunRequest): L {
  const { requests = [] } = ledger;
  const place = requests.findIndex(({ id }) => id === request.id);
  return {
    ...ledger,
    requests: place < 0 ? [...requests, request] : requests.with(place, request),
  };
}
