/**
 * The two wall clocks of a replica (docs/design/scheduling.md#clocks). `kind` makes the compiler refuse one in place of the other.
 * Both have the same monotonic clock, so a part that only measures durations takes either, as `clock: Pick<Clock, "monotonic">`.
 */
import { elapsedSince, stampOf, type Stamp, type Clock } from "../../base/clock.ts";

/** The clock of this machine, for Leases and for ages. Only this one goes on while the machine is suspended. */
export interface LocalClock extends Clock {
  readonly kind: "local";
}

/** The local clock without what is known to be wrong with it. It is the clock of all decisions, and of all times in a ledger. */
export interface CorrectedClock extends Clock {
  readonly kind: "corrected";
  /** How far the local clock is ahead of the API server's, as far as that is proven, ms; see SkewMeter. */
  skewMs(): number;
}

export interface Clocks {
  localClock: LocalClock;
  correctedClock: CorrectedClock;
}

export function createClocks(machine: Clock, skewMs: () => number = () => 0): Clocks {
  const { now, monotonic } = machine;
  return {
    localClock: { kind: "local", now, monotonic },
    correctedClock: { kind: "corrected", now: () => now() - skewMs(), monotonic, skewMs },
  };
}

/** An age needs the local clock. The corrected clock takes a suspend of the machine for skew until the API server answers again. */
export const localStamp: (clock: LocalClock) => Stamp = stampOf;
export const localAgeMs: (stamp: Stamp, clock: LocalClock) => number = elapsedSince;
