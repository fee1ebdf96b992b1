import { inspect, types } from "node:util";
import { LockConfigError } from "../errors.ts";
import type { LockHandle } from "../hold/handle.ts";
import { runAndRelease, type Work } from "../hold/locker.ts";
import { checkKey, checkLease, checkOptions, type OptionTypes } from "../options/checks.ts";
import { MOST_EARLY_MS } from "../scripts.ts";
import { type Candidate, elect, type ElectionParts } from "./election.ts";
import { createRunCoordinator, type RunCoordinator } from "./run-coordinator.ts";

export interface OnceOptions {
  /**
   * The lease of the lock, in milliseconds, and at most `maxLeaseMs`. It is renewed every third of it, unless the work blocks the
   * event loop. Default: `maxLeaseMs`, but at most 10 s.
   */
  readonly leaseMs?: number;
}

const OPTIONS: OptionTypes<OnceOptions> = { number: ["leaseMs"] };

type OnceWork = (signal: AbortSignal, lock: LockHandle) => unknown;

export interface Once {
  /**
   * Runs `work` on one of all instances that call it with this name and time, under the lock `name` as in `using`. It waits for
   * an earlier time that still runs, and for new nodes. A time whose work throws, or whose process dies, is not started again.
   * @param scheduledTime a whole second, and the same on all instances: the time of the schedule, not of the clock. A number is in
   * milliseconds.
   * @returns true when the work has run here, and false when another call has started it
   * @throws UndecidedError when it may have run nowhere; the error of `work`; LockLostError when the lock was lost before `work`
   * ended; LockConfigError
   */
  once(name: string, scheduledTime: Date | number, work: OnceWork): Promise<boolean>;
  once(
    name: string,
    scheduledTime: Date | number,
    options: OnceOptions,
    work: OnceWork,
  ): Promise<boolean>;
  /** `once` for `setRunCoordinator` of node-cron. */
  runCoordinator(): RunCoordinator;
}

export function createOnce(parts: ElectionParts): Once {
  const { clock, closing, defaultLeaseMs, mostMs } = parts;
  /** By name: resolves when the last call of this process has its decision. */
  const queues = new Map<string, Promise<unknown>>();

  /** The calls for one name take turns, so times that had to wait start in their order, and only the first of them polls. */
  function start(
    name: string,
    scheduledTime: Date | number,
    limit?: Candidate["limit"],
    leaseMs: number = defaultLeaseMs,
  ): Promise<LockHandle | null> {
    checkKey(name, "name");
    const at = parseTime(scheduledTime, clock.now());
    // ORDER: before the first try, which claims the time beside the lock. If the lock threw, nobody would withdraw that claim.
    checkLease(leaseMs, mostMs);
    const candidate = { name, at, leaseMs, began: clock.monotonic(), limit };
    const decide = (): Promise<LockHandle | null> => elect(parts, candidate);
    const decision = queues.get(name)?.then(decide) ?? decide();
    const leave = (): void => void (queues.get(name) === turn && queues.delete(name));
    const turn: Promise<void> = decision.then(leave, leave);
    queues.set(name, turn);
    // A call that waits at a shutdown needs the connections to hear that its time has started elsewhere.
    return closing.waitFor(decision);
  }

  return {
    async once(
      name: string,
      scheduledTime: Date | number,
      ...rest: [OnceWork] | [OnceOptions, OnceWork]
    ): Promise<boolean> {
      const [options, work] = rest.length === 2 ? rest : [{}, rest[0]];
      if (typeof work !== "function") {
        const text = `has the type ${typeof work}, not function; write once(name, scheduledTime, () => …), or once(name, scheduledTime, { leaseMs }, () => …)`;
        throw new LockConfigError("work", text);
      }
      checkOptions(options, OPTIONS);
      const held = await start(name, scheduledTime, undefined, options.leaseMs);
      if (held !== null) await closing.waitFor(runAndRelease(held, work as Work<unknown>));
      return held !== null;
    },
    runCoordinator: () => createRunCoordinator(start, closing),
  };
}

/** Times before 1973 are most likely in seconds. */
const LEAST_TIME = 1e11;

/** @returns ms since the epoch. @throws LockConfigError */
function parseTime(given: unknown, now: number): number {
  // Not `instanceof`: under Jest, a Date may come from another realm.
  const at = types.isDate(given) ? given.getTime() : given;
  if (typeof given === "number" && given > 0 && given < LEAST_TIME) {
    const text = `${given} is before 1973 in milliseconds since the epoch; if it is in seconds, multiply it by 1000`;
    throw new LockConfigError("scheduledTime", text);
  }
  if (typeof at !== "number" || !Number.isInteger(at) || at < LEAST_TIME) {
    const text = `${inspect(given, { depth: -1 })} is not a Date, or whole milliseconds since the epoch; give the time of the schedule, which is the same on all instances`;
    throw new LockConfigError("scheduledTime", text);
  }
  if (at > now + MOST_EARLY_MS) {
    const text = `${inspect(given)} is over a minute ahead; call once() when that time has come`;
    throw new LockConfigError("scheduledTime", text);
  }
  // With `new Date()`, one instance would ask for 03:00:00.003 and another for 03:00:00.007, and both would run the work.
  if (at % 1000 !== 0) {
    const text =
      `${new Date(at).toISOString()} is not a whole second. With new Date() or Date.now(), each instance would run the work; give ` +
      "the time of the schedule, such as context.date of node-cron. If all instances read this time from one record, round it down to a second";
    throw new LockConfigError("scheduledTime", text);
  }
  return at;
}
