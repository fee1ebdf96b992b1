/** Finds the namespaces whose reconciles hang, as behind a webhook that does not answer. */
import type { Clock, Timers } from "../../base/clock.ts";

export interface SlowNamespaces {
  has(namespace: string): boolean;
  /** @returns what to call at the end of the reconcile */
  began(namespace: string): () => void;
  /** Its earlier reconciles no longer count. */
  forget(namespace: string): void;
}

/** A namespace is slow while one of its reconciles has run for so long, ms. */
const SLOW_MS = 500;
/** After so long a reconcile, the next ones of its namespace are expected to hang, too, ms. */
const HANG_MS = 4_000;
/** For how long they are. That covers the next hourly runs, ms. */
const REMEMBER_MS = 7_200_000;

/** @param onSlow a reconcile has become slow */
export function createSlowNamespaces(
  clock: Pick<Clock, "monotonic">,
  timers: Timers,
  onSlow: () => void,
): SlowNamespaces {
  /** How many slow reconciles each one has now, and until when it is slow without any; monotonic, ms. */
  const known = new Map<string, { running: number; until: number }>();

  function has(namespace: string): boolean {
    const own = known.get(namespace);
    return own !== undefined && (own.running > 0 || clock.monotonic() < own.until);
  }

  /** @returns what to call at the end of the reconcile */
  function becameSlow(namespace: string, beganAt: number): () => void {
    for (const other of known.keys()) if (!has(other)) known.delete(other);
    const own = known.get(namespace) ?? { running: 0, until: -Infinity };
    known.set(namespace, own);
    own.running++;
    onSlow();
    return () => {
      own.running--;
      if (clock.monotonic() - beganAt >= HANG_MS) own.until = clock.monotonic() + REMEMBER_MS;
    };
  }

  return {
    has,
    forget(namespace) {
      const own = known.get(namespace);
      if (own !== undefined) own.until = -Infinity;
    },
    began(namespace) {
      const at = clock.monotonic();
      let end = timers.after(SLOW_MS, () => void (end = becameSlow(namespace, at)));
      return () => end();
    },
  };
}
