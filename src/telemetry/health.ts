/** Readiness: can this replica start runs? Liveness: a failure means that a restart would help. */
import { messageOf } from "../base/text.ts";
export type Probe = "readyz" | "livez";

export interface Check {
  ok: boolean;
  /** Why it failed, or details of a success. One line. */
  reason?: string;
}

export interface NamedCheck extends Check {
  name: string;
}

/** Collects the checks of all parts of the operator. */
export type Health = ReturnType<typeof createHealth>;

/** The readiness checks that must have run once before the operator can be ready. */
export const HEALTH_CHECKS = [
  "api-server",
  "crd",
  "rbac",
  "redis-quorum",
  "caches-synced",
  "membership",
] as const;

/** Those in `pending` fail until they are set for the first time. */
export function createHealth(pending: readonly string[] = []) {
  const checks = new Map<string, { probe: Probe; check: () => Check }>();

  /** Sets the result of a readiness check. */
  const set = (name: string, check: Check): void =>
    void checks.set(name, { probe: "readyz", check: () => check });

  function ask(check: () => Check): Check {
    try {
      return check();
    } catch (error) {
      return { ok: false, reason: messageOf(error) };
    }
  }

  for (const name of pending) set(name, { ok: false, reason: "not checked yet" });
  return {
    set,
    /** Adds a check that runs at each request. If it throws, it has failed, and the reason is the message. */
    watch: (name: string, probe: Probe, check: () => Check): void =>
      void checks.set(name, { probe, check }),
    remove: (name: string): void => void checks.delete(name),
    /** All checks of a probe, in the order in which they were added. */
    report: (probe: Probe): NamedCheck[] =>
      [...checks]
        .filter(([, entry]) => entry.probe === probe)
        .map(([name, entry]) => ({ name, ...ask(entry.check) })),
  };
}
