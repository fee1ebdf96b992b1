/** A row of the proof. */
import { memoized } from "../../base/memo.ts";
import { leavesPeriod } from "../../domain/ledger/lines.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { MAX_LISTED_TIMES } from "../../domain/formats/open-times.ts";
import type { OutcomeState } from "../../domain/history/outcome.ts";
import { coverage, type Piece } from "../../domain/periods/coverage.ts";
import type { PeriodRecords } from "../../domain/history/records.ts";
import { ALL_TIME, type TimeSpan } from "../../domain/formats/span.ts";
import type { Records } from "../facts/records.ts";
import { writtenTimes } from "../facts/schedule.ts";

/** `Repeated`: its period, or a part of it, was done more than once. */
export type PeriodState = OutcomeState | "Repeated" | "Active" | "Waiting";

export interface PeriodRow extends RunPeriod {
  state: PeriodState;
  successes: number;
  /** The line that counts. */
  line?: PastRun | undefined;
  /** The Job of a manual run that may have done its work. */
  manualJob?: string | undefined;
  /** What its period lacks, if other runs have done a part of it. */
  missing?: TimeSpan[] | undefined;
  /** The parts of its period that were done more than once. */
  repeated?: TimeSpan[] | undefined;
  /** The row stands for all the times of its period, whose lines are gone. It is this span, or a part of it. */
  span?: TimeSpan & { runs?: number };
  /** It lies before the job's first period, and has no record, or a person's word on a span. */
  isEarly?: true;
}

/** One more than a report may have, so that a cut shows. */
export const MOST_ROWS = MAX_LISTED_TIMES + 1;

export const isLeftToLaterRun = ({ line }: Pick<PeriodRow, "line">): boolean => leavesPeriod(line);

/** It lies before the job's first period, and no person has closed it. */
export const isEarlyUnknown = ({ isEarly, state }: PeriodRow): boolean =>
  isEarly === true && state === "Unknown";

/** Its own run is active, or has still to start. */
export const isUnderWay = (row: PeriodRow): boolean =>
  row.state === "Active" || (row.state === "Waiting" && !isLeftToLaterRun(row));

export const periodRecordsOf = memoized(({ object, ledger, past }: Records): PeriodRecords => ({
  owner: object,
  ledger,
  past,
  schedule: writtenTimes(object),
}));

/** The coverage of all time. The rows, refusals and warnings of one command share it. */
export const coverageOf = memoized((records: Records): readonly Piece[] =>
  coverage(periodRecordsOf(records), ALL_TIME),
);
