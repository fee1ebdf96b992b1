/** Several ledgers keep the same list of open times, and a version vector tells which of two lists is newer. Pure. */
import { orNone, present } from "../../../base/present.ts";
import type { Ledger } from "../../formats/ledger.ts";
import { runsAtWork } from "../../ledger/retries.ts";
import { restoredAt } from "../../ledger/ledger.ts";
import {
  between,
  doubted,
  isRepeatable,
  lastOf,
  openAt,
  opened,
  withList,
  withUnknown,
} from "../../ledger/open-times.ts";
import type { OpenRange, SharedTimes } from "../../formats/open-times.ts";
import { oldFieldsOf } from "../../legacy/cursor.ts";

export function sharedOf(list: SharedTimes = {}): SharedTimes {
  const { ranges, unknown, skips, changes } = list;
  return present({ ranges, unknown, skips, ...oldFieldsOf(list), changes });
}

/** The first list has each change of the second. */
export const hasChangesOf = (
  { changes: own = {} }: SharedTimes = {},
  { changes = {} }: SharedTimes = {},
): boolean => Object.entries(changes).every(([writer, at]) => at <= (own[writer] ?? 0));

export const changesOfBoth = (
  { changes: a = {} }: SharedTimes,
  { changes: b = {} }: SharedTimes,
): Record<string, number> =>
  Object.fromEntries(
    Object.keys({ ...a, ...b }).map((writer) => [writer, Math.max(a[writer] ?? 0, b[writer] ?? 0)]),
  );

const timesAtWork = (ledger: Ledger | undefined): number[] =>
  ledger === undefined ? [] : runsAtWork(ledger).map(({ tick }) => tick);

/** The others do not see the runs of this ledger, and must not repeat a time beside them. */
export function withClaimsNoted(ledger: Ledger, before: Ledger | undefined): Ledger {
  const { openTimes: list } = ledger;
  if (list?.ranges === undefined) return ledger;
  const active = timesAtWork(ledger);
  const ranges = [...timesAtWork(before), ...active]
    .flatMap((tick) => openAt(list, tick) ?? [])
    .map((range): OpenRange =>
      present({ ...range, isClaimed: active.includes(range.first) || undefined }),
    );
  return { ...ledger, openTimes: opened(list, ranges) };
}

const contentsOf = (list: SharedTimes | undefined): string =>
  JSON.stringify({ ...sharedOf(list), changes: undefined });

/** @param before the version that the step has seen. What the step has learned from other ledgers is no change of this one */
export function withChangeNoted(ledger: Ledger, before: Ledger | undefined, now: number): Ledger {
  const { changes } = ledger.openTimes ?? {};
  const old = changes && before?.turn && before.openTimes;
  const hasLearned =
    old && !hasChangesOf(old, ledger.openTimes) && restoredAt(before) === restoredAt(ledger);
  if (hasLearned || contentsOf(old) === contentsOf(ledger.openTimes)) return ledger;
  // A restored ledger is a new writer, because it may lack its own later changes.
  const writer = `${ledger.owner.slice(0, 8)}.${restoredAt(ledger)}`;
  return withList(ledger, {
    changes: { ...changes, [writer]: Math.max(now, (changes?.[writer] ?? 0) + 1) },
  });
}

/** If both have changed, a time that only one of them lists may have been done, so it is in doubt. */
export function merged(own: SharedTimes, other: SharedTimes): SharedTimes {
  if (hasChangesOf(own, other)) return own;
  if (hasChangesOf(other, own) && (own.changes !== undefined || contentsOf(own) === "{}"))
    return other;
  // Each ledger gets the same result.
  const [a, b] = contentsOf(own) < contentsOf(other) ? [own, other] : [other, own];
  const common = (a.ranges ?? []).flatMap((range) =>
    between(b.ranges, range.first, lastOf(range)).filter(
      (one) =>
        isRepeatable(one) && isRepeatable(range) && one.ms === range.ms && openAt(a, one.first),
    ),
  );
  const skips = new Map([...(a.skips ?? []), ...(b.skips ?? [])].map((skip) => [skip.tick, skip]));
  const all =
    b.unknown && JSON.stringify(a.unknown) !== JSON.stringify(b.unknown)
      ? withUnknown(a, b.unknown)
      : a;
  return present({
    ...opened(doubted(opened(all, b.ranges ?? []), "InDoubt"), common),
    skips: orNone([...skips.values()].toSorted((one, next) => one.tick - next.tick)),
    ...oldFieldsOf(a, b),
    changes: changesOfBoth(a, b),
  });
}
