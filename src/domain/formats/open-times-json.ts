/**
 * These schemas check the list of open times and the done spans, in a ledger, a checkpoint and the register of a fleet. The schema of
 * `Requested` is here too, because a planned skip has one.
 */
import * as v from "valibot";
import type { OpenState } from "../../api/status.ts";
import type { Requested, TimeRange } from "./past-run.ts";
import type {
  Counted,
  DoneSpans,
  DoubtfulSpan,
  LearnedSpans,
  OwnChange,
  RepeatedSpan,
  SharedSpans,
  SpanLists,
  SucceededSpan,
} from "./done-spans.ts";
import type { TimeSpan } from "./span.ts";
import { anyName, flag, instant, integer, number, openObject, text, texts } from "./schema.ts";
import type { FormerDate, OpenRange, OpenTimes, PlannedSkip, SharedTimes } from "./open-times.ts";

export const REQUESTED = openObject<Requested>()({
  unverifiedUser: v.optional(text),
  verifiedUser: v.optional(text),
  tool: v.optional(text),
  env: v.optional(texts),
  args: v.optional(flag),
  date: v.optional(text),
  lacksDate: v.optional(flag),
  note: v.optional(text),
});

const RANGE = openObject<OpenRange>()({
  first: instant,
  ms: integer(0, Number.MAX_SAFE_INTEGER),
  count: integer(1, Number.MAX_SAFE_INTEGER),
  state: anyName<OpenState>(),
  job: v.optional(text),
  manualJob: v.optional(text),
  isClaimed: v.optional(flag),
});

const SPAN_FIELDS = { from: number, to: number };
const SPANS = v.optional(v.array(openObject<TimeSpan>()(SPAN_FIELDS)));

const LIST_FIELDS = {
  succeeded: v.optional(v.array(openObject<SucceededSpan>()({ ...SPAN_FIELDS, runs: number }))),
  again: v.optional(
    v.array(openObject<RepeatedSpan>()({ ...SPAN_FIELDS, isUnasked: v.optional(flag) })),
  ),
  confirmed: SPANS,
  givenUp: SPANS,
  inDoubt: v.optional(
    v.array(
      openObject<DoubtfulSpan>()({
        ...SPAN_FIELDS,
        tick: number,
        job: text,
        toldAt: v.optional(number),
      }),
    ),
  ),
  unknown: SPANS,
};
const ALL_LISTS = openObject<SpanLists>()(LIST_FIELDS);
const SHARED_SPAN_FIELDS = { spans: ALL_LISTS, changes: v.record(text, number) };
const OWN_CHANGE = openObject<OwnChange>()({ before: ALL_LISTS, after: ALL_LISTS, at: number });

export const SHARED_SPANS = openObject<SharedSpans>()(SHARED_SPAN_FIELDS);

const DONE_SPANS = openObject<DoneSpans>()({
  ...LIST_FIELDS,
  learned: v.optional(
    openObject<LearnedSpans>()({ ...SHARED_SPAN_FIELDS, own: v.optional(v.array(OWN_CHANGE)) }),
  ),
  counted: v.optional(
    openObject<Counted>()({
      line: v.optional(number),
      token: number,
      active: v.optional(v.array(number)),
      isShort: v.optional(flag),
    }),
  ),
});

const SHARED_TIME_FIELDS = {
  ranges: v.optional(v.array(RANGE)),
  unknown: v.optional(openObject<TimeRange>()({ first: instant, last: instant, count: number })),
  skips: v.optional(v.array(openObject<PlannedSkip>()({ tick: instant, by: REQUESTED }))),
  changes: v.optional(v.record(text, number)),
};

export const SHARED_TIMES = openObject<SharedTimes>()(SHARED_TIME_FIELDS);
export const OPEN_TIMES = openObject<OpenTimes>()({
  ...SHARED_TIME_FIELDS,
  since: v.optional(instant),
  done: v.optional(DONE_SPANS),
  formerDates: v.optional(v.array(openObject<FormerDate>()({ tick: instant, date: text }))),
});
