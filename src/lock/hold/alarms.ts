import { performance } from "node:perf_hooks";

export interface Alarm {
  /** On `performance.now()`. May be changed before `set`. */
  dueAt: number;
  /** Index in the list of waiting alarms; -1 when it is not set. */
  place: number;
  ring(): void;
  /** Asks the work under the hold to stop. */
  interrupt(reason: Error): void;
}

/**
 * One timer for all holds of a lock. Most holds end long before their first alarm, and a timer for each would add a tenth
 * to the cost of a lock.
 */
export type Alarms = ReturnType<typeof createAlarms>;

export function createAlarms() {
  // An array without order, because a Set with many changes keeps its outgrown tables alive until the next full garbage
  // collection.
  const waiting: Alarm[] = [];
  let timer: NodeJS.Timeout | undefined;
  let armedFor = Infinity;
  let isClosed = false;
  let onIdle: (() => void) | undefined;

  function arm(dueAt: number): void {
    if (dueAt >= armedFor) return;
    clearTimeout(timer);
    armedFor = dueAt;
    timer = setTimeout(fire, Math.max(0, Math.ceil(dueAt - performance.now())));
    if (isClosed) timer.unref();
  }

  function fire(): void {
    armedFor = Infinity;
    timer = undefined;
    const now = performance.now();
    let next = Infinity;
    for (const alarm of waiting.filter(({ dueAt }) => dueAt <= now)) {
      // An alarm that rang before may have cancelled it.
      if (take(alarm)) alarm.ring();
    }
    for (const { dueAt } of waiting) next = Math.min(next, dueAt);
    if (next < Infinity) arm(next);
  }

  function take(alarm: Alarm): boolean {
    const { place } = alarm;
    if (place < 0) return false;
    const last = waiting.pop();
    if (last !== undefined && last !== alarm) {
      waiting[place] = last;
      last.place = place;
    }
    alarm.place = -1;
    if (waiting.length === 0) onIdle?.();
    return true;
  }

  return {
    set(alarm: Alarm): void {
      if (alarm.place < 0) alarm.place = waiting.push(alarm) - 1;
      // A timer without alarms must not keep the process alive.
      if (waiting.length === 1 && !isClosed) timer?.ref();
      arm(alarm.dueAt);
    },
    cancel(alarm: Alarm): void {
      if (take(alarm) && waiting.length === 0) timer?.unref();
    },
    /** A hold has its alarm set from its start to its end, so these are all open holds. */
    waiting: waiting as readonly Alarm[],
    /** The listener is called whenever the last alarm is taken, also if it is set again in the same turn. */
    whenIdle(listener: () => void): void {
      onIdle = listener;
    },
    close(): void {
      isClosed = true;
      // Locks that are still held are told when they end, if the process lives for so long.
      timer?.unref();
      if (waiting.length > 0) return;
      clearTimeout(timer);
      timer = undefined;
      armedFor = Infinity;
    },
  };
}
