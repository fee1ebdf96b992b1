/** These types hold what the rules of periods are given. */
import type { LockedCronJob } from "../../api/types.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Schedule } from "../schedule/index.ts";
import { needsEachTime } from "../ledger/open-times.ts";

/** What a write of the ledger knows beside its new version. */
export interface TimesFacts {
  /** undefined when the LockedCronJob is gone. */
  owner: LockedCronJob | undefined;
  /** The version that the write replaces. */
  before: Ledger;
  /** undefined when the schedule is not valid. */
  schedule: Schedule | undefined;
}

/** What the books are changed by. */
export interface WriteFacts extends TimesFacts {
  /** The results of `before` with those of the History, if that was read. */
  past?: readonly PastRun[] | undefined;
  now: number;
}

export interface BookFacts extends WriteFacts {
  /** Those of this write, each with its period. */
  results: readonly PastRun[];
}

/** The books of a deleted job go to its successor, which may need each time. */
export const hasOwnWork = ({ owner }: Pick<TimesFacts, "owner">): boolean =>
  owner === undefined || needsEachTime(owner);

/** What the period of a time is chosen from. */
export interface PeriodFacts {
  owner: LockedCronJob;
  ledger: Ledger;
  schedule: Schedule;
  /** The lines of past runs, oldest first. Default: those of the ledger. */
  past?: readonly PastRun[] | undefined;
}

/** What the work of a manual run is judged by. */
export interface ManualFacts {
  owner: LockedCronJob;
  ledger: Ledger;
  /** undefined when the schedule is not valid. */
  schedule: Schedule | undefined;
  /** The lines of past runs, oldest first. Default: those of the ledger. */
  past?: readonly PastRun[] | undefined;
}

export interface ScheduleEdit extends NeededAfter {
  before: Ledger;
  /** `before`, with the edit. */
  after: Ledger;
  old: Schedule;
  edited: Schedule;
}

export interface NeededAfter {
  /** A dependent job that gets its times from this one needs each time. */
  isNeededAfter?: boolean;
  /** The past times that such jobs have still to run. */
  timesAfter?: readonly number[];
}
