/** What the periods of a job are judged by. */
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { DoneSpans } from "../formats/done-spans.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Schedule } from "../schedule/index.ts";

export interface PeriodRecords {
  owner: LockedCronJob;
  /** Without it, there is no open time and no active run. */
  ledger?: Ledger | undefined;
  /** With each line of `past`. Default: those of the ledger, or else what the lines add up to. */
  done?: DoneSpans | undefined;
  /** Oldest first. */
  past: readonly PastRun[];
  /** The present one. It helps only where a line lacks its period. */
  schedule?: Schedule | undefined;
}
