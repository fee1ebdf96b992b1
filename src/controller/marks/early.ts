/** Reads the mark of a run half a second before it is due, so that its launch does not wait for it. No restore is as fast. */
import type { Key } from "../../api/names.ts";
import type { Timers } from "../../base/clock.ts";
import { elapsedMs, instantOf, type CorrectedClock, type LocalClock } from "../clocks.ts";
import type { Marks } from "../context.ts";
import { createAgenda, type Agenda } from "../queue/agenda.ts";

export interface EarlyMarks extends Pick<Agenda, "set" | "delete">, Pick<Marks, "recall"> {
  /** Once a second. */
  beat(): void;
}

const LEAD_MS = 500;
/** An older answer does not count, ms. */
const FRESH_MS = 1_000;
/** The later launches of a burst would find their answers too old. */
const MOST_KEYS = 32;

export function createEarlyMarks(o: {
  marks: { read(key: Key): Promise<boolean> };
  /** It says what is due. */
  correctedClock: CorrectedClock;
  /** It says how old an answer is. */
  localClock: LocalClock;
  timers: Timers;
  rank(key: Key): number;
}): EarlyMarks {
  const agenda = createAgenda();
  /** The keys for which a majority has answered, and when they were asked for. */
  let fresh = { keys: new Set<Key>(), at: instantOf(o.localClock) };

  function readAll(keys: readonly Key[]): void {
    const asked = {
      keys: new Set<Key>(),
      at: instantOf(o.localClock),
    };
    fresh = asked;
    for (const key of keys) void o.marks.read(key).then((isSure) => isSure && asked.keys.add(key));
  }

  return {
    set: agenda.set,
    delete: agenda.delete,
    beat() {
      const keys = agenda.due(o.correctedClock.now() + 1_000).filter((key) => o.rank(key) === 0);
      if (keys.length > 0) o.timers.after(LEAD_MS, () => readAll(keys.slice(0, MOST_KEYS)));
    },
    async recall(key) {
      const ageMs = elapsedMs(o.localClock, fresh.at);
      if (!fresh.keys.delete(key) || ageMs >= FRESH_MS) await o.marks.read(key);
    },
  };
}
