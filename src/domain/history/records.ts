/** This type holds the records by which the periods of a job are judged. */
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { DoneSpans } from "../formats/done-spans.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Schedule } from "../schedule/index.ts";

export interface PeriodRecords {
  owner: LockedCronJob;
  /** Without a ledger, there is no open time and no active run. */
  ledger?: Ledger | undefined;
  /** Spans that have each line of `past`. Default: the spans of the ledger, or else what the lines add up to. */
  done?: DoneSpans | undefined;
  /** The lines of past runs, oldest first. */
  past: readonly PastRun[];
  /** The present schedule. It helps only where a line lacks its period. */
  schedule?: Schedule | undefined;
}
