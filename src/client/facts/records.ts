/** All that is stored of one job, and a span of its scheduled times. */
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";

export type Readable = Seen & Partial<Pick<Records, "past" | "source">>;

export interface Records {
  object: LockedCronJob;
  ledger: Ledger;
  /** The run that ended last comes last. */
  past: readonly PastRun[];
  /** Of the job that this one has its times from. Only a backfill reads them. */
  source?: Records | undefined;
  unrecorded?: Seen["unrecorded"];
}

/** Both ends are included, ms. */
export interface Span {
  from: number;
  to: number;
}

export interface Seen {
  object: LockedCronJob;
  /** undefined for people who may not read it. */
  ledger?: Ledger | undefined;
  /** The external Jobs that only this copy of the ledger has. They may have ended, and `stop` does not know them. */
  unrecorded?: readonly string[] | undefined;
}
