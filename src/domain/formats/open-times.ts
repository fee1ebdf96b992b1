/**
 * The list of open times has the scheduled times that are not done (docs/design/launch.md#open-times). This is its stored form.
 * open-times-json.ts has its schema, and ledger/open-times.ts changes it.
 */
import type { OpenState } from "../../api/status.ts";
import type { Requested, TimeRange } from "./past-run.ts";
import type { DoneSpans } from "./done-spans.ts";

/** `count` periods of `ms` each, without a gap. The first one ends at `first`. A time without a period has 0 ms. */
export interface OpenRange {
  first: number;
  ms: number;
  count: number;
  state: OpenState;
  /** The Job of a run that may have finished, or that was at work on a result which is replaced. */
  job?: string;
  /** The Job of a manual run that may have done the work. */
  manualJob?: string;
  /** Only in a fleet: a cluster has claimed a new run of it. */
  isClaimed?: true;
}

/** A scheduled time that a person has asked to leave out, and that is not decided yet. */
export interface PlannedSkip {
  tick: number;
  by: Requested;
}

/** What the clusters of a fleet share of the list. */
export interface SharedTimes {
  /** Oldest first. No range reaches into the next one. */
  ranges?: OpenRange[];
  /** Up to `count` further times in this span are open. The list had no room for them, or could not name them. */
  unknown?: TimeRange;
  /** Oldest first. */
  skips?: PlannedSkip[];
  /** Only in a fleet. A version vector: when each ledger has last changed the list, ms. */
  changes?: Record<string, number>;
}

export interface OpenTimes extends SharedTimes {
  /** Each time that has become open since then is listed, ms. Absent until the next write, if results may be lost. */
  since?: number;
  /** Absent until a write has counted the lines that the job had before. */
  done?: DoneSpans;
  /** Oldest first. periods/former-dates.ts writes them at an edit of the schedule. */
  formerDates?: FormerDate[];
}

/** The date that a scheduled time had in an earlier zone of the job. */
export interface FormerDate {
  tick: number;
  date: string;
}

/** So many times are named in one step: a month of minutes. */
export const MAX_LISTED_TIMES = 50_000;
