/**
 * The done spans say what work is done (docs/design/scheduling.md#done-spans). A ledger, a checkpoint and a fleet store them in this form.
 * open-times-json.ts has their schema, and ledger/done-spans.ts changes them.
 */
import type { TimeSpan } from "./span.ts";

/** Each list is oldest first. The other lists lie over `succeeded`, so that no span of it is split and loses its number of runs. */
export interface DoneSpans {
  succeeded?: SucceededSpan[];
  /** What was done more than once. */
  again?: RepeatedSpan[];
  confirmed?: TimeSpan[];
  givenUp?: TimeSpan[];
  /** These may overlap each other. */
  inDoubt?: DoubtfulSpan[];
  /** Spans whose records are lost or beyond the bound. A backfill of such a span may be its second run, so only a person closes it. */
  unknown?: TimeSpan[];
  counted?: Counted;
  /** Only in a fleet. */
  learned?: LearnedSpans;
}

export interface SucceededSpan extends TimeSpan {
  /** The successes in all of it. */
  runs: number;
}

export interface RepeatedSpan extends TimeSpan {
  /** Nobody had asked for the repetition. */
  isUnasked?: true;
}

/** The period of a run that may have finished, or the work that a manual run was told. */
export interface DoubtfulSpan extends TimeSpan {
  tick: number;
  job: string;
  /** Only of such a manual run: when it succeeded, ms. */
  toldAt?: number;
}

/** Which lines of this ledger the spans have. A rebuild, or a write that cannot read the History, leaves some out: see periods/uncounted.ts. */
export interface Counted {
  /** A hash of the newest line. Absent if lines may be lost. */
  line?: number;
  /** The spans have the result of each run up to this token, except those of `active`. */
  token: number;
  active?: number[];
  /** Older successes may be only in the History: see periods/short-books.ts. */
  isShort?: true;
}

export const SPAN_LISTS = [
  "succeeded",
  "again",
  "confirmed",
  "givenUp",
  "inDoubt",
  "unknown",
] as const;

export type SpanLists = Pick<DoneSpans, (typeof SPAN_LISTS)[number]>;

/** Only the spans that differ, and what their writer knew: the successes under a new confirmation, and the confirmations under a new result. */
export interface SpansChange {
  before: SpanLists;
  after: SpanLists;
}

/** The spans as the register of a fleet has them: see periods/done-shared.ts. */
export interface SharedSpans {
  spans: SpanLists;
  /** A version vector: `at` of the newest change of each cluster, by its name. */
  changes: Record<string, number>;
}

export interface OwnChange extends SpansChange {
  /** When the change was made, ms. It grows with each change. */
  at: number;
}

/** The version of the register's spans that a ledger has last learned. */
export interface LearnedSpans extends SharedSpans {
  /** The changes of this ledger that `spans` lacks, oldest first. */
  own?: OwnChange[];
}
