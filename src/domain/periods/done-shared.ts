/**
 * The ledgers of a fleet keep the same done spans (docs/design/extensions.md#periods-in-a-fleet). The register puts their changes in
 * one order. A ledger has the last version that it has learned, and its own changes on top of that. Pure.
 */
import { orNone, present } from "../../base/present.ts";
import type { Ledger } from "../formats/ledger.ts";
import { withList } from "../ledger/open-times.ts";
import { hasChangesOf, changesOfBoth } from "./open-times/shared.ts";
import { changeBetween, withChange } from "./done-changes.ts";
import type { DoneSpans, LearnedSpans, SharedSpans, SpanLists } from "../formats/done-spans.ts";

const NONE: LearnedSpans = { spans: {}, changes: {} };

const notedSpans = ({ spans, own = [] }: LearnedSpans): SpanLists =>
  own.reduce((next, change) => withChange(next, change, true), spans);

const withLearned = ({ counted }: DoneSpans, learned: LearnedSpans): DoneSpans =>
  present({ ...notedSpans(learned), counted, learned });

/** The first change of a ledger is all that it has done alone, or has read from its History. */
export function withOwnChange(done: DoneSpans, now: number): DoneSpans {
  const { learned = NONE } = done;
  const change = changeBetween(notedSpans(learned), done);
  if (change === undefined) return done;
  const { own = [], changes } = learned;
  const at = Math.max(now, own.at(-1)?.at ?? 0, ...Object.values(changes)) + 1;
  return withLearned(done, { ...learned, own: [...own, { ...change, at }] });
}

export function withSpansNoted(ledger: Ledger, now: number): Ledger {
  const { done } = ledger.openTimes ?? {};
  return done === undefined ? ledger : withList(ledger, { done: withOwnChange(done, now) });
}

/** The job has run outside the fleet. The next write notes that. */
export const hasUnnotedChange = (done: DoneSpans): boolean =>
  changeBetween(notedSpans(done.learned ?? NONE), done) !== undefined;

/** Two versions can only diverge if the register has lost its spans. Nothing then tells a run that both know from two runs. */
function newerOf(told: SharedSpans, { spans, changes }: SharedSpans): SharedSpans {
  if (hasChangesOf(told, { changes })) return told;
  if (hasChangesOf({ changes }, told)) return { spans, changes };
  return {
    spans: withChange(told.spans, { before: {}, after: spans }, false),
    changes: changesOfBoth(told, { changes }),
  };
}

/** The newest version, and the changes of this ledger that it lacks. */
function rebased(learned: LearnedSpans, told: SharedSpans, cluster: string): LearnedSpans {
  const { own = [] } = learned;
  const newest = newerOf(told, learned);
  const at = newest.changes[cluster] ?? 0;
  const untold = own.filter((change) => change.at > at);
  const last = untold.at(-1);
  const isKnown = at === (learned.changes[cluster] ?? 0) || own.some((change) => change.at === at);
  if (isKnown || last === undefined) return present({ ...newest, own: orNone(untold) });
  // This ledger was lost or restored, and may have recorded runs a second time that its cluster has told before.
  const spans = untold.reduce((next, change) => withChange(next, change, false), newest.spans);
  const change = changeBetween(newest.spans, spans);
  return present({ ...newest, own: change && [{ ...change, at: last.at }] });
}

/** The spans of the register, with all that this ledger knows. @returns undefined if they lack nothing */
export function spansToTell(
  { learned = NONE }: DoneSpans,
  told: SharedSpans = NONE,
  cluster: string,
): SharedSpans | undefined {
  const at = learned.own?.at(-1)?.at;
  const changes = changesOfBoth(learned, { changes: at === undefined ? {} : { [cluster]: at } });
  if (hasChangesOf(told, { changes })) return undefined;
  return {
    spans: notedSpans(rebased(learned, told, cluster)),
    changes: changesOfBoth(told, { changes }),
  };
}

/** The register has a change that is not of this ledger, and is new to it. */
export const lacksSpans = (
  { learned = NONE }: DoneSpans,
  told: SharedSpans,
  cluster: string,
): boolean =>
  !hasChangesOf(
    { changes: changesOfBoth(learned, { changes: { [cluster]: learned.own?.at(-1)?.at ?? 0 } }) },
    told,
  );

/** ORDER: `done` has no change that `withOwnChange` has not noted. */
export function withLearnedSpans(done: DoneSpans, told: SharedSpans, cluster: string): DoneSpans {
  return withLearned(done, rebased(done.learned ?? NONE, told, cluster));
}
