/** Virtual time. One timer rings at a time, and all promises settle before the next one. */
import type { Clock } from "../../../src/base/clock.ts";

/** Each history begins on a full hour. Plans count from here. */
export const BEGIN = Date.UTC(2027, 0, 14, 12);

export interface Time {
  now: number;
  /** @returns how to cancel it */
  after(ms: number, ring: () => void): () => void;
  /** No timer rings until this has settled. For what takes real time, such as loading a module. */
  pauseFor(real: Promise<unknown>): void;
  /** Rejects when a timer throws, or when the timers never come to rest. */
  runUntil(end: number): Promise<void>;
}

interface Timer {
  at: number;
  /** Timers of the same moment ring in the order in which they were set. */
  order: number;
  ring: (() => void) | undefined;
}

/** Far more than the longest history needs. */
const MOST_TIMERS = 400_000;
const SETTLED = Promise.resolve();
const realImmediate = setImmediate;

const isBefore = (a: Timer, b: Timer): boolean => (a.at - b.at || a.order - b.order) < 0;

export function createTime(mostTimers = MOST_TIMERS): Time {
  /** A binary heap. */
  const timers: Timer[] = [];
  const pauses: Promise<unknown>[] = [];
  let order = 0;

  function after(ms: number, ring: () => void): () => void {
    // As in Node, time passes even for a timer of 0 ms.
    const timer: Timer = { at: time.now + Math.max(1, Math.ceil(ms)), order: order++, ring };
    let i = timers.length;
    for (; i > 0 && isBefore(timer, timers[(i - 1) >> 1]!); i = (i - 1) >> 1) {
      timers[i] = timers[(i - 1) >> 1]!;
    }
    timers[i] = timer;
    return () => void (timer.ring = undefined);
  }

  function takeFirst(): Timer {
    const first = timers[0]!;
    const last = timers.pop()!;
    if (last === first) return first;
    let i = 0;
    for (let child = 1; child < timers.length; i = child, child = 2 * i + 1) {
      if (child + 1 < timers.length && isBefore(timers[child + 1]!, timers[child]!)) child++;
      if (isBefore(last, timers[child]!)) break;
      timers[i] = timers[child]!;
    }
    timers[i] = last;
    return first;
  }

  async function runUntil(end: number): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    // A tick that a promise asks for comes when no promise has anything left to do. This is far cheaper than setImmediate.
    const whenSettled = (): void => process.nextTick(ringNext);
    function ringNext(): void {
      if (pauses.length > 0) return void Promise.allSettled(pauses.splice(0)).then(whenSettled);
      while (timers.length > 0 && timers[0]!.at <= end) {
        const { at, ring } = takeFirst();
        if (ring === undefined) continue;
        time.now = at;
        try {
          if (order > mostTimers) throw new Error("the timers do not come to rest");
          ring();
        } catch (error) {
          return reject(error);
        }
        return void SETTLED.then(whenSettled);
      }
      time.now = end;
      resolve();
    }
    // The work queue uses it to let answers in.
    globalThis.setImmediate = ((run: () => void) => after(0, run)) as never;
    void SETTLED.then(whenSettled);
    try {
      await promise;
    } finally {
      globalThis.setImmediate = realImmediate;
      // Node reports a rejection that nothing handles only now.
      await new Promise(realImmediate);
    }
  }

  const time: Time = { now: BEGIN, after, pauseFor: (real) => void pauses.push(real), runUntil };
  return time;
}

/** A clock that goes on between two reads, as a real one does. It stays within the virtual millisecond. */
export function runningClock(time: Time): Clock {
  let last = 0;
  return {
    now: () => time.now,
    monotonic: () =>
      (last = Math.min(Math.max(last + 1e-5, time.now - BEGIN), time.now - BEGIN + 0.9)),
  };
}

/** As Kubernetes writes times: in whole seconds. */
export const stamp = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;
