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
  /** Of `--downstream`: the jobs in spec.after whose times run again, too. */
  upstream?: readonly Rerun[];
  /** This job's token before the request. A run with a higher one may take the place of the request: see requests/served.ts. */
  token?: number;
  /** `from` is a time of the history, and runs although an edit has removed it. */
  recorded?: true;
}

/** Of these times of a job, only a run with a higher token counts. */
export interface Rerun extends Pick<Backfill, "from" | "to"> {
  name: string;
  token: number;
  /** The times themselves. Absent in what migrations/requests.ts has read from an annotation. */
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
   * - `List`: it has the open times of a range.
   */
  source: "Command" | "Annotation" | "Upstream" | "List";
  /** As in its annotation. */
  onlyOpen?: true;
  unfinished?: true;
  /** When it was accepted by the job that was asked, ms. */
  at: number;
  /** The newest time that it has started or passed, ms. Absent until it has begun. */
  reached?: number;
  /** The times that are fixed so far. After the end of the request, only `downstream` needs them. */
  periods: PeriodRange[];
  /** So many times follow `periods`. They are fixed by this schedule when they are next. */
  later?: { schedule: string; count: number };
  /** After its end: the times that it never reached. */
  remaining?: number;
  requested?: Requested;
  /** `lockedcron.io/backfill` had its id, so it is cancelled when that annotation has another one or is gone. */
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

/**
 * A request of which the ledger knows only how far it is. Another cluster runs it, a checkpoint or a status has told of it, or it has ended
 * long ago. It starts nothing. If an annotation asks for its id, the acceptance goes on from here.
 */
export interface RequestProgress extends Pick<RunRequest, "id" | "reached"> {
  /** `Unknown`: the source does not tell whether it had times left, or by which schedule it ran. */
  state: "Open" | "Unknown" | "Done";
  /** With `Done`: the end of its range, ms. */
  to?: number;
}

/** All that a ledger knows of one backfill or retry. */
export type RequestRecord = RunRequest | RequestProgress;

/** The part of a ledger that requests/, after/adopt.ts and runs/cancel.ts write. */
export interface RequestQueue {
  /** One record for each id. The open requests are in the order of their acceptance, and the others in that of their end. */
  requests?: RequestRecord[];
  /** The id of the request that has last started or passed a time. */
  lastBackfill?: string;
  /** The job adopts no request that was accepted until then, ms, because it may have adopted and forgotten it. */
  adoptsAfter?: number;
}
