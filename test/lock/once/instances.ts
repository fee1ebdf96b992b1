/** Instances of a program with the library's own leases and waits, each with a clock that the test can move. */
import { afterEach, beforeEach, vi } from "vitest";
import {
  createQuorumLock,
  type QuorumLock,
  type QuorumLockOptions,
  UndecidedError,
} from "../../../src/lock/index.ts";
import { until } from "../../../tools/until.ts";
import { type Bed, LIST, PATIENT } from "../fixture.ts";

export interface Instance extends QuorumLock {
  /** The tries for a lock so far. */
  tries(): number;
  /** Moves the monotonic clock. */
  pass(ms: number): void;
  /** Moves the wall clock. */
  shift(ms: number): void;
  /** From now on two seconds pass after each try that ends without a lock. */
  hurry(): Instance;
}

/** Longer than the wait of any new node. */
const QUARANTINE_MS = 31_000;
const SINCE = "lockedcron:probe:since";

/** Each test begins on empty servers. @returns what connects an instance, without waiting for the votes of new nodes */
export function instancesOn(bed: Bed) {
  const locks: QuorumLock[] = [];
  beforeEach(async () => {
    await bed.all("FLUSHALL");
  });
  afterEach(async () => {
    await Promise.all(locks.splice(0).map((lock) => lock.close()));
  });
  return async (options: Partial<QuorumLockOptions> = {}): Promise<Instance> => {
    let [passedMs, shiftMs, stepMs, tries] = [0, 0, 0, 0];
    const lock = createQuorumLock({
      nodes: bed.servers.map(({ url }) => url),
      listId: LIST,
      nodeTimeoutMs: PATIENT.nodeTimeoutMs,
      reconnectMaxMs: PATIENT.reconnectMaxMs,
      heartbeatMs: PATIENT.heartbeatMs,
      clock: { now: () => Date.now() + shiftMs, monotonic: () => performance.now() + passedMs },
      ...options,
      observer: {
        ...options.observer,
        attempt({ operation, outcome }) {
          if (operation === "acquire") tries += 1;
          if (outcome !== "acquired" && operation !== "extend") passedMs += stepMs;
        },
      },
    });
    locks.push(lock);
    await lock.check();
    const instance: Instance = {
      ...lock,
      tries: () => tries,
      pass: (ms) => void (passedMs += ms),
      shift: (ms) => void (shiftMs += ms),
      hurry() {
        stepMs = 2_000;
        return instance;
      },
    };
    return instance;
  };
}

/** @returns a list that has the process warnings of the present test, which are not printed */
export function catchWarnings(): string[] {
  const warnings: string[] = [];
  beforeEach(() => {
    warnings.length = 0;
    const spy = vi
      .spyOn(process, "emitWarning")
      .mockImplementation((one) => void warnings.push(String(one)));
    return () => spy.mockRestore();
  });
  return warnings;
}

/** Lets time pass until all nodes vote for this instance. */
export async function voting(connecting: Instance | Promise<Instance>): Promise<Instance> {
  const instance = await connecting;
  await until("all nodes vote", () => {
    const { nodes } = instance.health();
    if (nodes.some(({ state }) => state === "quarantined")) instance.pass(QUARANTINE_MS);
    return nodes.every(({ state }) => state === "up");
  });
  return instance;
}

/** The next whole second, which is after all that has happened so far. */
export const comingTime = (): number => Math.floor(Date.now() / 1000) * 1000 + 1000;

/** Waits for `comingTime`, so use `pastTime` unless the test needs a time after a server got its seat. */
export async function nextTime(): Promise<number> {
  const at = comingTime();
  await until("the time has come", () => Date.now() > at);
  return at;
}

let lastPastTime = 0;

/** Another scheduled time of the last half hour on each call. The servers vote on it after `ageServers`. */
export function pastTime(): number {
  lastPastTime = Math.max(lastPastTime + 1000, comingTime() - 1_800_000);
  return lastPastTime;
}

/** As if the servers had had their data for two hours. Only the instances that connect afterwards see that. */
export async function ageServers(
  bed: Pick<Bed, "servers">,
  connect: () => Promise<Instance>,
): Promise<void> {
  // A client takes the seats that a flush has deleted.
  await (await connect()).close();
  for (const server of bed.servers) {
    const since = String(await server.command("GET", SINCE));
    await server.command("SET", SINCE, since.replace(/^\S+/, String(Date.now() - 7_200_000)));
  }
}

/** The result of `once`, or the reason of its `UndecidedError`. */
export function outcomeOf(call: Promise<boolean>): Promise<boolean | string> {
  return call.catch((error: unknown) => {
    if (error instanceof UndecidedError) return error.reason;
    throw error;
  });
}

/** Waits until the instance has tried so often again, so that it is known to wait. */
export async function triesOn(instance: Instance, more = 3): Promise<void> {
  const before = instance.tries();
  await until("it tries on", () => instance.tries() >= before + more);
}

/** Work that goes on until `end` is called. */
export function openWork() {
  const [begun, ended] = [Promise.withResolvers<AbortSignal>(), Promise.withResolvers<void>()];
  return {
    begun: begun.promise,
    end: () => ended.resolve(),
    work: (signal: AbortSignal): Promise<void> => {
      begun.resolve(signal);
      return ended.promise;
    },
  };
}
