/**
 * Compares all ledgers with their marks, and writes the marks again. So a restore is found before the next run is due, a Redis
 * node that was wiped is filled, and only the marks of deleted jobs expire.
 */
import type { Key } from "../../api/names.ts";
import type { Timers } from "../../base/clock.ts";
import { isAhead, markOf } from "../../domain/restore/mark.ts";
import type { MutexRecord } from "../ports/interfaces.ts";
import type { LedgerStore } from "../ledger/store.ts";
import type { RecordStore } from "../caches/records.ts";
import type { MarkBook } from "./book.ts";
import type { Memory } from "./memory.ts";

export interface MarkSweep {
  /** Now, and then each hour. */
  start(): void;
  /** Redis has changed. */
  again(): void;
  stop(): void;
}

const INTERVAL_MS = 3_600_000;
/** So many keys share a call. Elections go on between two calls. */
const AT_ONCE = 100;

export function createMarkSweep(o: {
  marks: MarkBook;
  memory: Memory;
  ledgers: Pick<LedgerStore, "all" | "cached">;
  records: Pick<RecordStore<MutexRecord>, "all">;
  timers: Timers;
  /** A mark knows more than the cached ledger. */
  onAhead(key: Key): void;
}): MarkSweep {
  const { marks, memory } = o;
  let state: "new" | "idle" | "busy" | "busyAndAsked" | "stopped" = "new";
  let cancel: (() => void) | undefined;

  async function exchange(key: Key): Promise<void> {
    await marks.recall(key);
    const [mark, record] = [memory.get(key), o.ledgers.cached(key)];
    if (record?.contents.state !== "present") {
      if (mark?.endedAt !== undefined) await marks.renew(key, mark);
      return;
    }
    const { ledger } = record.contents;
    const isBehind = mark !== undefined && isAhead(mark, ledger, record.generation);
    if (isBehind) o.onAhead(key);
    // A new replica may know less than this one.
    await marks.renew(key, isBehind ? mark : markOf(ledger, record.generation));
  }

  const renewToken = ({ mutex, token }: MutexRecord): Promise<void> =>
    marks.raiseToken(mutex, Math.max(token, memory.tokens.get(mutex) ?? 0));

  async function round(): Promise<void> {
    const mutexes = new Map(o.records.all());
    memory.prune(
      (key) => o.ledgers.cached(key) !== undefined,
      (mutex) => mutexes.has(mutex),
    );
    const keys = new Set([...o.ledgers.all(), ...memory.all()].map(([key]) => key));
    const steps = [
      ...Array.from(keys, (key) => () => exchange(key)),
      ...Array.from(mutexes.values(), (record) => () => renewToken(record)),
    ];
    for (let from = 0; from < steps.length; from += AT_ONCE) {
      if (state === "stopped") return;
      await Promise.all(steps.slice(from, from + AT_ONCE).map((step) => step()));
    }
  }

  function begin(): void {
    cancel?.();
    state = "busy";
    void round().finally(() => {
      if (state === "busyAndAsked") begin();
      else if (state === "busy") {
        state = "idle";
        cancel = o.timers.after(INTERVAL_MS, begin);
      }
    });
  }

  return {
    start: begin,
    again() {
      if (state === "idle") begin();
      else if (state === "busy") state = "busyAndAsked";
    },
    stop() {
      state = "stopped";
      cancel?.();
    },
  };
}
