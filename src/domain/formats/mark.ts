/**
 * A checkpoint says what one version of a job's ledger had decided (docs/design/extensions.md#restores). mark-json.ts reads and
 * writes it, and restore/mark.ts makes it from a ledger.
 */
import type { MovedTime } from "./ledger.ts";
import type { OpenTimes } from "./open-times.ts";
import type { PeriodCursor } from "./cursor.ts";
import type { Pause } from "./pause.ts";
import type { Past } from "./past-run.ts";
import type { Manual } from "./run.ts";

/** The order of versions. Each claim raises the token, and each write the generation of the Ledger object. */
export interface Position {
  token: number;
  generation: number;
}

export interface Mark extends Position {
  /** The start of the uid of the LockedCronJob, after those of its newest predecessors. */
  owners: string[];
  /** As in the ledger. The checkpoint is also kept under each of these names, where it has `continuedBy`. */
  formerNames?: string[];
  /** The name of the job that it was made from. */
  continuedBy?: string;
  /** The schedule as the ledger has it, or the hash of a long schedule. */
  schedule: string;
  /** Each scheduled time up to this one got its Job, or was recorded as missed, ms. */
  settled: number;
  /** If later times are decided: up to this one all are, except those of the list, ms. */
  gaps?: { until: number; open: number[] };
  /** No POST was allowed for a later time, ms. */
  tried: number;
  /** The newest scheduled time that got its Job, ms. */
  launched: number;
  /** When the last run succeeded, ms. */
  succeeded?: number;
  failures: number;
  suspended?: boolean;
  /** As in the ledger. */
  pauses?: Pause[];
  moved?: boolean;
  movedTimes?: MovedTime[];
  /** Digests of the requests that were carried out. */
  taken: string[];
  /** The newest backfill, which may go on. No time up to `reached` starts for it any more, ms. */
  backfill?: { digest: string; reached: number };
  /** Digests of the backfills and retries that were open. */
  openRequests?: string[];
  /** The ids of the tries that had still to get their first POST. Any other one may have run. */
  retries?: string[];
  openTimes?: OpenTimes;
  cursor?: PeriodCursor;
  /** When the ledger was deleted, ms. Only such a mark shows that nothing came after it. */
  endedAt?: number;
  /** The History may lack these lines, so they would be lost with the ledger. */
  past?: Past | undefined;
  /** Only in the memory of a replica: this ledger is known to be of this cluster. */
  isHere?: boolean;
  /** Also only in memory, and with `endedAt`: the runs that had a Job and no result yet. */
  active?: readonly Trace[];
}

/** What a Job or a pod says of its run. Users may write it, and so block only their own runs. */
export interface Trace {
  name: string;
  uid: string;
  runId: string | undefined;
  /** The scheduled time, ms. */
  tick: number | undefined;
  token: number | undefined;
  manual?: Manual | undefined;
}
