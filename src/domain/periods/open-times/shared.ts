/**
 * The ledgers of a fleet keep the same list of open times (docs/design/launch.md#open-times). This file notes each change in a
 * version vector, which tells which of two lists is newer, and merges two lists. Pure.
 */
import { orNone, present } from "../../../base/present.ts";
import type { Ledger } from "../../formats/ledger.ts";
import { runsAtWork } from "../../ledger/retries.ts";
import { restoredAt } from "../../ledger/ledger.ts";
import {
  between,
  withTimesInDoubt,
  isRepeatable,
  lastOf,
  openAt,
  withTimesOpen,
  withList,
  withUnknown,
} from "../../ledger/open-times.ts";
import type { OpenRange, SharedTimes } from "../../formats/open-times.ts";

/** The fields of the list that other ledgers get. */
export function sharedOf(list: SharedTimes = {}): SharedTimes {
  const { ranges, unknown, skips, changes } = list;
  return present({ ranges, unknown, skips, changes });
}

/** Whether the first list has each change of the second. */
export const hasChangesOf = (
  { changes: own = {} }: SharedTimes = {},
  { changes = {} }: SharedTimes = {},
): boolean => Object.entries(changes).every(([writer, at]) => at <= (own[writer] ?? 0));

/** The version vector with the newest change of each writer in either list. */
export const changesOfBoth = (
  { changes: a = {} }: SharedTimes,
  { changes: b = {} }: SharedTimes,
): Record<string, number> =>
  Object.fromEntries(
    Object.keys({ ...a, ...b }).map((writer) => [writer, Math.max(a[writer] ?? 0, b[writer] ?? 0)]),
  );

const timesAtWork = (ledger: Ledger | undefined): number[] =>
  ledger === undefined ? [] : runsAtWork(ledger).map(({ tick }) => tick);

/**
 * Marks the open times that have an active run in this ledger, and removes the mark at the run's end. Other clusters do not see
 * these runs. Without the mark, a second cluster could retry Saturday while this one is at work on it.
 */
export function withClaimsNoted(ledger: Ledger, before: Ledger | undefined): Ledger {
  const { openTimes: list } = ledger;
  if (list?.ranges === undefined) return ledger;
  const active = timesAtWork(ledger);
  const ranges = [...timesAtWork(before), ...active]
    .flatMap((tick) => openAt(list, tick) ?? [])
    .map((range): OpenRange =>
      present({ ...range, isClaimed: active.includes(range.first) || undefined }),
    );
  return { ...ledger, openTimes: withTimesOpen(list, ranges) };
}

const contentsOf = (list: SharedTimes | undefined): string =>
  JSON.stringify({ ...sharedOf(list), changes: undefined });

/**
 * Raises this ledger's entry in the version vector if the write has changed the list. What the step has learned from other
 * ledgers is no change of this ledger.
 * @param before the version that the step has seen
 */
export function withChangeNoted(ledger: Ledger, before: Ledger | undefined, now: number): Ledger {
  const { changes } = ledger.openTimes ?? {};
  const wasShared = changes !== undefined && before?.turn !== undefined;
  const old = wasShared ? before.openTimes : undefined;
  const hasLearned =
    before !== undefined &&
    old !== undefined &&
    !hasChangesOf(old, ledger.openTimes) &&
    restoredAt(before) === restoredAt(ledger);
  if (hasLearned || contentsOf(old) === contentsOf(ledger.openTimes)) return ledger;
  // A restored ledger is a new writer, because it may lack its own later changes.
  const writer = `${ledger.owner.slice(0, 8)}.${restoredAt(ledger)}`;
  return withList(ledger, {
    changes: { ...changes, [writer]: Math.max(now, (changes?.[writer] ?? 0) + 1) },
  });
}

/**
 * The newer one of two lists, or their merge if both have changed. If only one of the two then lists Saturday, the other cluster
 * may have repaired it, so Saturday is in doubt.
 */
export function mergeOpenTimes(own: SharedTimes, other: SharedTimes): SharedTimes {
  if (hasChangesOf(own, other)) return own;
  // A list without a version vector is not replaced unless it is empty, because the other list may lack its times.
  if (hasChangesOf(other, own) && (own.changes !== undefined || contentsOf(own) === "{}"))
    return other;
  // The lists are put in a fixed order, so that both ledgers get the same result.
  const [a, b] = contentsOf(own) < contentsOf(other) ? [own, other] : [other, own];
  const openInBoth = (a.ranges ?? []).flatMap((range) =>
    between(b.ranges, range.first, lastOf(range)).filter(
      (one) =>
        isRepeatable(one) && isRepeatable(range) && one.ms === range.ms && openAt(a, one.first),
    ),
  );
  const skips = new Map([...(a.skips ?? []), ...(b.skips ?? [])].map((skip) => [skip.tick, skip]));
  const withBothUnknown =
    b.unknown && JSON.stringify(a.unknown) !== JSON.stringify(b.unknown)
      ? withUnknown(a, b.unknown)
      : a;
  return present({
    ...withTimesOpen(withTimesInDoubt(withTimesOpen(withBothUnknown, b.ranges ?? [])), openInBoth),
    skips: orNone([...skips.values()].toSorted((one, next) => one.tick - next.tick)),
    changes: changesOfBoth(a, b),
  });
}
