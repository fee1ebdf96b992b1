/** What the periods of a job are judged by. */
import type { LockedCronJob } from "../../api/types.ts";
import type { PastRun } from "../history/past-run.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { Schedule } from "../schedule/index.ts";
import type { DoneSpans } from "./done.ts";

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

/** What a write of the ledger knows beside its new version. */
export interface TimesFacts {
  /** undefined when the LockedCronJob is gone. */
  owner: LockedCronJob | undefined;
  /** The version that the write replaces. */
  before: Ledger | undefined;
  /** undefined when it is not valid. */
  schedule: Schedule | undefined;
}
