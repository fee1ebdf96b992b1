/** Reads the mark of a run half a second before it is due, so that its launch does not wait for it. No restore is as fast. */
import type { Key } from "../../api/names.ts";
import type { Timers } from "../../base/clock.ts";
import { localAgeMs, localStamp, type CorrectedClock, type LocalClock } from "../ports/clocks.ts";
import type { Marks } from "../context/context.ts";
import type { Agenda } from "../queue/agenda.ts";

export interface EarlyMarks extends Pick<Marks, "recall"> {
  /** Once a second. */
  beat(): void;
}

const LEAD_MS = 500;
/** An older answer does not count, ms. */
const FRESH_MS = 1_000;
/** The later launches of a burst would find their answers too old. */
const MOST_KEYS = 32;

export function createEarlyMarks(o: {
  marks: Pick<Marks, "recall">;
  /** When runs are due. The sweeper has taken the keys of this second from it before `beat`. */
  agenda: Pick<Agenda, "peek">;
  correctedClock: CorrectedClock;
  localClock: LocalClock;
  timers: Timers;
  rank(key: Key): number;
}): EarlyMarks {
  /** The keys for which a majority has answered, and when they were asked for. */
  let fresh = { keys: new Set<Key>(), at: localStamp(o.localClock) };

  function readAll(keys: readonly Key[]): void {
    const asked = { keys: new Set<Key>(), at: localStamp(o.localClock) };
    fresh = asked;
    for (const key of keys)
      void o.marks.recall(key).then((isSure) => isSure && asked.keys.add(key));
  }

  return {
    beat() {
      const keys = o.agenda.peek(o.correctedClock.now() + 1_000).filter((key) => o.rank(key) === 0);
      if (keys.length > 0) o.timers.after(LEAD_MS, () => readAll(keys.slice(0, MOST_KEYS)));
    },
    async recall(key) {
      const ageMs = localAgeMs(fresh.at, o.localClock);
      return (fresh.keys.delete(key) && ageMs < FRESH_MS) || o.marks.recall(key);
    },
  };
}
