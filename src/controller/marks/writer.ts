/** Writes a checkpoint to Redis or to this process, under the name of its job and under the former ones (docs/design/extensions.md#renames). */
import { keyOf, splitKey, type Key } from "../../api/names.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { markText } from "../../domain/formats/mark-json.ts";
import type { Mark } from "../../domain/formats/mark.ts";
import { descendsFrom, MARK_TTL_MS } from "../../domain/restore/mark.ts";
import type { CorrectedClock } from "../ports/clocks.ts";
import type { MarkStore } from "../ports/interfaces.ts";
import type { Memory } from "./memory.ts";

export interface MarkWriterOptions {
  markStore?: MarkStore | undefined;
  memory: Memory;
  correctedClock: CorrectedClock;
  lockPrefix: string;
  last(key: Key): { ledger: Ledger } | undefined;
  /** See `answered` of MarkStore. */
  onAnswer?(key: Key, refusal: string | undefined): void;
}

interface MarkWriter {
  /** The key in Redis. */
  nameOf(key: Key): string;
  /** In this process only. */
  keep(key: Key, mark: Mark): void;
  /** @param replaces as for the store */
  raise(key: Key, mark: Mark, ttlMs: number, replaces?: string): Promise<void>;
  renew(key: Key, mark: Mark): Promise<void>;
}

/**
 * A rollback on Friday brings the old name back, or a restore the old job, and Monday's last checkpoint of that job would start Tuesday
 * again. So the former names get a copy. A name that other work has by now is left alone.
 */
function copiesForFormerNames(
  key: Key,
  mark: Mark,
  ledgerOf: (key: Key) => Ledger | undefined,
): [Key, Mark][] {
  if (mark.continuedBy !== undefined) return [];
  const { namespace, name } = splitKey(key);
  const isFree = (former: Key): boolean => {
    const ledger = ledgerOf(former);
    return ledger === undefined || descendsFrom(mark, ledger);
  };
  return (mark.formerNames ?? [])
    .map((former) => keyOf(namespace, former))
    .filter(isFree)
    .map((former) => [former, { ...mark, continuedBy: name }]);
}

export function createMarkWriter(o: MarkWriterOptions): MarkWriter {
  const { markStore: store, memory, correctedClock } = o;
  const nameOf = (key: Key): string => `${o.lockPrefix}:mark:${key}`;
  const answerTo = (key: Key) => (refusal?: string) => o.onAnswer?.(key, refusal);
  const copies = (key: Key, mark: Mark): [Key, Mark][] =>
    copiesForFormerNames(key, mark, (former) => o.last(former)?.ledger);

  function keep(key: Key, mark: Mark): void {
    for (const copy of copies(key, mark)) memory.keep(...copy);
    memory.keep(key, mark);
  }

  async function raise(key: Key, mark: Mark, ttlMs: number, replaces?: string): Promise<void> {
    if (store === undefined) return;
    await Promise.all([
      store.raise(nameOf(key), markText(mark), ttlMs, replaces, answerTo(key)),
      ...copies(key, mark).map(([at, copy]) => store.raise(nameOf(at), markText(copy), ttlMs)),
    ]);
  }

  async function renew(key: Key, mark: Mark): Promise<void> {
    const ttlMs = MARK_TTL_MS - Math.max(0, correctedClock.now() - (mark.endedAt ?? Infinity));
    if (ttlMs < 1) return;
    await raise(key, mark, Math.floor(ttlMs));
  }

  return { nameOf, keep, raise, renew };
}
