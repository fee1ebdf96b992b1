/** One pulse a second finds the keys that are due by the wall clock, and watches over that clock. */
import { schedule, type ScheduledTask } from "node-cron";
import type { Key } from "../../api/names.ts";
import { systemClock, systemTimers, type Timers } from "../../base/clock.ts";
import { isClockWrong } from "../../domain/replicas/clock.ts";
import { burstMs, standByMs } from "../../domain/replicas/election.ts";
import type { CorrectedClock, LocalClock } from "../ports/clocks.ts";
import type { Agenda } from "./agenda.ts";
import { fairly, type KeyTraits } from "./priority-queue.ts";
import { burstOf, type Burst } from "./burst.ts";

/** Runs that are due first, then the rest of each launch, then what watches report, and last the work of other replicas. */
export const PRIORITY = { due: 100, dueLater: 90, followUp: 20, watch: 10, standBy: 0 };
/** The replica that ranks first starts a due run. The others check later that it has started. */
export const duePriority = (rank: number): number =>
  rank === 0 ? PRIORITY.due : PRIORITY.dueLater;
/** A replica that is behind with its own work leaves that of the others alone. They are as busy, and would only meet conflicts. */
export const ownFirst = (rank: number, priority: number): number =>
  rank === 0 ? priority : PRIORITY.standBy;

/** After such a gap between two pulses the process was paused, ms. */
const PAUSED_MS = 5_000;
/** So many keys are added in one turn of the event loop. */
const KEYS_AT_ONCE = 200;
/** The ends and statuses of the runs of a burst take so many times as long as their launches. */
const WHOLE_LIFE = 30;

export interface Sweeper {
  beat(): void;
  /** The whole cluster is paused. The pause may end before the next pulse. */
  pauseSeen(): void;
  /** How many runs were due at once, as long as their work lasts. At least 1. With a key: see Burst. */
  dueAtOnce(key?: Key): number;
  /** Time of the last pulse, local clock, ms. */
  beatAt(): number;
  /** The process was paused, so its caches are old. That ends with the second pulse after it, when the watches have caught up. */
  isCatchingUp(): boolean;
}

/** We look at the clock so long before each pulse, ms. */
const GUARD_MS = 20;
/** A clock that is off by more than this was set, or the process was paused, ms. */
const JUMP_MS = 500;

/**
 * One pulse a second, on the second, in UTC. A pulse that is late, or missing after a pause, loses nothing.
 *
 * After the clock was set back, node-cron waits until the clock shows the next second again. After a pause, it goes through each
 * second of the pause. So the task starts again when the clock has jumped.
 */
export function startPulse(beat: () => void): () => Promise<void> {
  const begin = (): ScheduledTask =>
    schedule("* * * * * *", beat, { timezone: "UTC", name: "pulse", suppressMissedWarning: true });
  let task = begin();
  let cancel = guard();

  function guard(): () => void {
    const now = systemClock.now();
    const at = Math.ceil((now + 2 * GUARD_MS) / 1_000) * 1_000 - GUARD_MS;
    return systemTimers.after(at - now, () => {
      if (Math.abs(systemClock.now() - at) > JUMP_MS) {
        void task.destroy();
        task = begin();
        beat();
      }
      cancel = guard();
    });
  }

  return async () => {
    cancel();
    await task.destroy();
  };
}

interface SweeperOptions {
  /** It shows when the clock was set, and when the process was paused. */
  localClock: LocalClock;
  /** It says what is due. */
  correctedClock: CorrectedClock;
  timers: Timers;
  /** See standByMs. */
  rankDelayMs: number;
}

interface SweeperParts extends Pick<KeyTraits, "podPriorityOf"> {
  /** When runs are due. */
  agenda: Pick<Agenda, "due">;
  /** When there is other work, such as a deadline that ends. */
  chores: Pick<Agenda, "due">;
  /** An administrator has paused the whole cluster. */
  paused(): boolean;
  /** How many replicas go before this one for a key. */
  rank(key: Key): number;
  /** Every LockedCronJob. */
  keys(): Iterable<Key>;
  /** `waitMs` is left to the replicas that rank before this one. */
  add(key: Key, priority: number, waitMs?: number): void;
}

export function createSweeper(options: SweeperOptions, parts: SweeperParts): Sweeper {
  /** `at`: monotonic, ms. */
  let burst: Burst & { at: number } = { size: 1, sizeFor: () => 1, at: -Infinity };
  const isWithin = (times: number): boolean =>
    options.localClock.monotonic() - burst.at < times * burstMs(burst.size);
  let beatAt = options.localClock.now();
  let gapMs = 0;
  let wasWrong = false;
  let wasPaused = false;
  let isPauseNews = false;

  /** Another replica ranks first for most keys, and starts their runs. This one looks at them when that should be over. */
  function sweep(keys: readonly string[]): void {
    if (keys.length === 0) return;
    const due = burstOf(keys);
    // A few runs that become due during a burst do not end it.
    if (keys.length >= burst.size || !isWithin(1))
      burst = { ...due, at: options.localClock.monotonic() };
    addDue([...fairly(keys, parts.podPriorityOf)], due);
  }

  /** The first keys start while the others are still added. */
  function addDue(keys: readonly Key[], due: Burst, from = 0): void {
    const end = from + KEYS_AT_ONCE;
    for (const key of keys.slice(from, end)) {
      const rank = parts.rank(key);
      parts.add(key, duePriority(rank), standByMs(rank, due.sizeFor(key), options.rankDelayMs));
    }
    if (end < keys.length) options.timers.after(0, () => addDue(keys, due, end));
  }

  return {
    beat() {
      gapMs = options.localClock.now() - beatAt;
      beatAt = options.localClock.now();
      const wrong = isClockWrong({ clockSkewMs: options.correctedClock.skewMs() });
      const hasChanged = wasWrong !== wrong;
      wasWrong = wrong;
      const paused = parts.paused();
      const resumed = wasPaused && !paused;
      wasPaused = paused;
      // Tenants learn of the pause from status.pauses, and nothing else would wake a nightly job before its time.
      if (isPauseNews && paused)
        for (const key of parts.keys()) parts.add(key, ownFirst(parts.rank(key), PRIORITY.watch));
      isPauseNews = false;
      if (hasChanged || gapMs < 0) {
        // The moments in the agenda belong to another time, maybe days away.
        for (const key of parts.keys()) parts.add(key, PRIORITY.dueLater);
      } else if (resumed) {
        // Any of them may have a run that waits.
        sweep([...parts.keys()]);
      } else if (gapMs <= PAUSED_MS) {
        // After a pause, the next pulse sweeps (isCatchingUp).
        const now = options.correctedClock.now();
        sweep(parts.agenda.due(now));
        for (const key of parts.chores.due(now))
          parts.add(key, ownFirst(parts.rank(key), PRIORITY.followUp));
      }
    },
    pauseSeen() {
      wasPaused = true;
      isPauseNews = true;
    },
    dueAtOnce(key) {
      if (!isWithin(WHOLE_LIFE)) return 1;
      return key === undefined ? burst.size : burst.sizeFor(key);
    },
    beatAt: () => beatAt,
    isCatchingUp: () => Math.max(gapMs, options.localClock.now() - beatAt) > PAUSED_MS,
  };
}
