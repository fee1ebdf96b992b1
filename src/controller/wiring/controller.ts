/**
 * The controller of one replica. After a restore of etcd, all that it has read is from a time that no longer exists, and its
 * watches wait for versions that will not come. So it begins again, as a new process would, and keeps only the marks.
 */
import type { WatchHealth } from "../caches/watches.ts";
import { createInstance, type Instance } from "./instance.ts";
import { createMemory } from "../marks/memory.ts";
import type { Controller, ControllerOptions } from "../context/options.ts";

export function createController(o: ControllerOptions): Controller {
  const memory = createMemory(o.localClock);
  const started = Promise.withResolvers<void>();
  /** The watches that have reported an error. A new watch reports nothing while it is well. */
  const broken = new Map<string, WatchHealth>();
  let signal: AbortSignal | undefined;
  let restarts = 0;
  let current = begin();

  function begin(): Instance {
    const n = restarts;
    const whileCurrent =
      <A extends unknown[]>(hook: (...args: A) => void) =>
      (...args: A): void =>
        n === restarts ? hook(...args) : undefined;
    return createInstance(o, {
      // ORDER: another name. The restored ledgers have attempts under the old one, which this instance would take for unsent.
      process: n === 0 ? o.process : `${o.process}-${n}`,
      memory,
      onWatchHealth: whileCurrent(watchHealth),
      onMembershipHealth: whileCurrent(o.hooks.membershipHealth),
      onSuperseded: whileCurrent(o.hooks.superseded),
      onRewound: whileCurrent(restart),
    });
  }

  function watchHealth(health: WatchHealth): void {
    if (health.lastError === undefined) broken.delete(health.watch);
    else broken.set(health.watch, health);
    o.hooks.watchHealth(health);
  }

  function restart(): void {
    if (signal === undefined) return;
    restarts++;
    o.hooks.rewound?.();
    current.abandon();
    for (const { lastError: _, ...health } of broken.values()) watchHealth(health);
    current = begin();
    start(signal);
  }

  function start(until: AbortSignal): void {
    const one = current;
    one.start(until).then(() => one === current && started.resolve(), started.reject);
  }

  return {
    start(until) {
      signal = until;
      // The signal outlives each instance, so none of them may listen to it.
      until.addEventListener("abort", () => started.reject(until.reason), { once: true });
      if (until.aborted) started.reject(until.reason);
      start(until);
      return started.promise;
    },
    stop(graceMs) {
      signal = undefined;
      return current.stop(graceMs);
    },
    lockBackendChanged: () => current.lockBackendChanged(),
    standstill: () => current.standstill(),
    stats: () => current.stats(),
    setGauges: () => current.setGauges(),
    facts: () => current.facts(),
    deletedJobs: () => current.deletedJobs(),
    fleetSpecs: () => current.fleetSpecs(),
  };
}
