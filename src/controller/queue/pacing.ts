/**
 * The large jobs of a namespace are reconciled one after the other, with pauses. Most of what they cost comes after the answer, in
 * the watches, which all namespaces share (docs/design/scheduling.md#fairness).
 */
import type { Clock, Timers } from "../../base/clock.ts";

export interface Pacing {
  isWaiting(namespace: string): boolean;
  /** @returns what to call at the end of the reconcile, with whether other large jobs of the namespace wait */
  began(namespace: string, size: number): (othersWait: boolean) => void;
  stop(): void;
}

/** A job of this size pauses for as long as its reconcile took, and a larger one for longer. */
const EVEN_SIZE = 65_536;
/** However slow the answers are, a namespace gets through so many characters each ms. */
const LEAST_RATE = 512;

/** @param onFree the next large job of some namespace may start */
export function createPacing(
  clock: Pick<Clock, "monotonic">,
  timers: Timers,
  onFree: () => void,
): Pacing {
  /** How to cancel the timer that ends the wait of each namespace. */
  const waits = new Map<string, () => void>();

  function wait(namespace: string, ms: number): void {
    waits.get(namespace)?.();
    waits.delete(namespace);
    if (ms < 1) onFree();
    else
      waits.set(
        namespace,
        timers.after(ms, () => wait(namespace, 0)),
      );
  }

  return {
    isWaiting: (namespace) => waits.has(namespace),
    began(namespace, size) {
      const [at, mostMs] = [clock.monotonic(), size / LEAST_RATE];
      wait(namespace, mostMs);
      const own = waits.get(namespace);
      return (othersWait) => {
        if (waits.get(namespace) !== own) return;
        const runMs = clock.monotonic() - at;
        wait(namespace, othersWait ? Math.min((runMs * size) / EVEN_SIZE, mostMs - runMs) : 0);
      };
    },
    stop: () => waits.forEach((cancel) => cancel()),
  };
}
