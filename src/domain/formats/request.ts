/** These types describe a backfill or a retry, as its annotation asks for it and as the ledger stores it (docs/design/launch.md#requests). */
import type { PeriodRange } from "./period-ranges.ts";
import type { RequestStatus } from "../../api/status.ts";
import type { Requested } from "./past-run.ts";

/** What the annotation `lockedcron.io/backfill` asks for. */
export interface Backfill {
  id: string;
  /** First and last scheduled time, both included, ms. */
  from: number;
  to: number;
  /** Whether its runs may run beside each other and beside others. */
  policy: "Forbid" | "Allow";
  /** Of `--downstream`: the jobs in spec.after whose times run again, too. Releases up to bd616cb6 refuse a request with this field. */
  upstream?: readonly Rerun[];
  /** This job's token before the request. A run with a higher one may take the place of the request: see requests/served.ts. */
  token?: number;
  /** `from` is a time of the history, and runs although an edit has removed it. Releases up to bd616cb6 refuse this field, too. */
  recorded?: true;
}

/** Of these times of a job, only a run with a higher token counts. */
export interface Rerun extends Pick<Backfill, "from" | "to"> {
  name: string;
  token: number;
  /** The times themselves. An annotation has only their range. */
  periods?: PeriodRange[];
}

/** A request that the operator has accepted. */
export interface RunRequest
  extends
    Omit<Backfill, "recorded">,
    Pick<RequestStatus, "kind" | "state" | "total" | "skipped" | "reason" | "message"> {
  /**
   * - `Annotation`: only `lockedcron.io/backfill` has asked for the request.
   * - `Upstream`: it was adopted from a job in spec.after.
   * - `List`: it has the open times of a range, and is not in that annotation.
   */
  source: "Command" | "Annotation" | "Upstream" | "List";
  /** As in its annotation. */
  onlyOpen?: true;
  unfinished?: true;
  /** When it was accepted by the job that was asked, ms. */
  at: number;
  /** The times that are fixed so far. After the end of the request, only `downstream` needs them. */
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
  /** The job's token at the acceptance of a request without `token`. Of the newer runs, only the scheduled one, or one with the period of a skipped time, takes its place. */
  acceptedToken?: number;
  /** The Jobs of runs that had passed spec.after at its adoption. A mutex may still raise their tokens. */
  claimed?: string[];
  downstream?: Downstream;
}

/** What a request with `--downstream` tells the jobs after its own. */
export interface Downstream {
  /** The job that was asked. */
  origin: string;
  /** The jobs that came after it then. No other one adopts the request. */
  jobs: string[];
  /** The jobs after this one cancel their parts, also if this part is done. */
  isCancelled?: true;
}

/** The part of a ledger that requests/accept.ts, after/adopt.ts, requests/end.ts and runs/cancel.ts write. */
export interface RequestQueue {
  /** The backfills and retries that are open, and those that have ended last. */
  requests?: RunRequest[];
  /** The job adopts no request that was accepted until then, ms, because it may have adopted and forgotten it. */
  adoptsAfter?: number;
}
