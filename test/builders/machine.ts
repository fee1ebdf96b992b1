import { createClocks, type Clocks } from "../../src/controller/ports/clocks.ts";
import { createSkewMeter } from "../../src/kube/transport/clock-skew.ts";

export interface Machine {
  clocks: Clocks;
  run(ms: number): void;
  /** Only its wall clock goes on. No answer of the API server comes, so that counts as skew. */
  suspend(ms: number): void;
}

/** A machine whose clock is right at `start`, with the real meter of its skew. */
export function aMachine(start: number): Machine {
  const time = { wall: start, monotonic: 0 };
  const clock = { now: () => time.wall, monotonic: () => time.monotonic };
  const meter = createSkewMeter(clock);
  // Two answers from both sides of a full second prove the time to the millisecond.
  meter.observe({ date: start - 1_000, sentAt: 0, receivedAt: 0 });
  meter.observe({ date: start, sentAt: 0, receivedAt: 0 });
  return {
    clocks: createClocks(clock, meter.skewMs),
    run(ms) {
      time.wall += ms;
      time.monotonic += ms;
    },
    suspend: (ms) => void (time.wall += ms),
  };
}
