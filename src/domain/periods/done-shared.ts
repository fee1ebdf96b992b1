/**
 * The ledgers of a fleet keep the same done spans (docs/design/extensions.md#periods-in-a-fleet). The register puts their changes
 * in one order. A ledger has the last version that it has learned, and its own changes on top of that.
 *
 * A union of two copies would not do. If both have Monday, it cannot tell one run that both clusters know from two runs. Pure.
 */
import { orNone, present } from "../../base/present.ts";
import type { Ledger } from "../formats/ledger.ts";
import { withList } from "../ledger/open-times.ts";
import { hasChangesOf, changesOfBoth } from "./open-times/shared.ts";
import { changeBetween, withChange } from "./done-changes.ts";
import type { DoneSpans, LearnedSpans, SharedSpans, SpanLists } from "../formats/done-spans.ts";

const NOTHING_LEARNED: LearnedSpans = { spans: {}, changes: {} };

/** The learned version, with the changes that this ledger has noted since. */
const notedSpans = ({ spans, own = [] }: LearnedSpans): SpanLists =>
  own.reduce((next, change) => withChange(next, change, true), spans);

const withLearned = ({ counted }: DoneSpans, learned: LearnedSpans): DoneSpans =>
  present({ ...notedSpans(learned), counted, learned });

/**
 * Notes how the spans differ from what was noted before, as a further change of this ledger. The first change of a ledger is all
 * that it has done alone, or has read from its History.
 */
export function withOwnChange(done: DoneSpans, now: number): DoneSpans {
  const { learned = NOTHING_LEARNED } = done;
  const change = changeBetween(notedSpans(learned), done);
  if (change === undefined) return done;
  const { own = [], changes } = learned;
  // The register counts a change only if it is newer than the last one of its cluster, so `at` rises even if the clock goes back.
  const at = Math.max(now, own.at(-1)?.at ?? 0, ...Object.values(changes)) + 1;
  return withLearned(done, { ...learned, own: [...own, { ...change, at }] });
}

export function withSpansNoted(ledger: Ledger, now: number): Ledger {
  const { done } = ledger.openTimes ?? {};
  return done === undefined ? ledger : withList(ledger, { done: withOwnChange(done, now) });
}

/** Whether the spans have changed while the job ran outside the fleet. The next write notes that change. */
export const hasUnnotedChange = (done: DoneSpans): boolean =>
  changeBetween(notedSpans(done.learned ?? NOTHING_LEARNED), done) !== undefined;

/**
 * The newer one of the register's version and the learned version. They can only diverge if the register has lost its spans. If
 * both then have Monday, nothing tells one run that both know from two runs, so Monday becomes unknown.
 */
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
  const knowsLastTold =
    at === (learned.changes[cluster] ?? 0) || own.some((change) => change.at === at);
  if (knowsLastTold || last === undefined) return present({ ...newest, own: orNone(untold) });
  // The register has a change of this cluster that this ledger has not made, so the ledger was lost or restored. It may have read
  // Monday from its History again, which its cluster has told before. That must not count as a second run.
  const spans = untold.reduce((next, change) => withChange(next, change, false), newest.spans);
  const change = changeBetween(newest.spans, spans);
  return present({ ...newest, own: change && [{ ...change, at: last.at }] });
}

/** The spans of the register, with all that this ledger knows; undefined if the register lacks nothing. */
export function spansToTell(
  { learned = NOTHING_LEARNED }: DoneSpans,
  told: SharedSpans = NOTHING_LEARNED,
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

/** Whether the register has a change that this ledger has neither made nor learned. */
export function lacksSpans(
  { learned = NOTHING_LEARNED }: DoneSpans,
  told: SharedSpans,
  cluster: string,
): boolean {
  const newestOwn = learned.own?.at(-1)?.at ?? 0;
  const known = changesOfBoth(learned, { changes: { [cluster]: newestOwn } });
  return !hasChangesOf({ changes: known }, told);
}

/**
 * The register's spans, with the changes of this ledger that they lack.
 * ORDER: after `withOwnChange`, because a change of `done` that is not noted would be lost.
 */
export function withLearnedSpans(done: DoneSpans, told: SharedSpans, cluster: string): DoneSpans {
  return withLearned(done, rebased(done.learned ?? NOTHING_LEARNED, told, cluster));
}
