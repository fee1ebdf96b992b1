import { afterEach, beforeEach } from "vitest";
import * as adapter from "../../src/lock/compat/index.ts";
import * as library from "../../src/lock/index.ts";
import { type Bed, LEASE_MS, LockTime, PATIENT } from "./fixture.ts";

export const MARKER = "lockedcron:probe:incarnation";

export interface Both {
  readonly time: LockTime;
  library(options?: Partial<library.QuorumLockOptions>): Promise<library.QuorumLock>;
  adapter(options?: Partial<adapter.QuorumLockOptions>): Promise<adapter.QuorumLock>;
}

/** Clients of both imports with their default leases, on empty servers. They look at a node only when a vote fails. */
export function bothOn(bed: Bed): Both {
  const time = new LockTime();
  const locks: AsyncDisposable[] = [];
  const blind = { nodeTimeoutMs: PATIENT.nodeTimeoutMs, factsMs: LEASE_MS, heartbeatMs: LEASE_MS };
  const usual = () => ({ ...time, ...blind, nodes: bed.servers.map(({ url }) => url) });
  async function checked<L extends library.QuorumLock | adapter.QuorumLock>(lock: L): Promise<L> {
    locks.push(lock);
    await lock.check().catch(() => undefined);
    return lock;
  }
  beforeEach(async () => {
    await bed.all("FLUSHALL");
  });
  afterEach(async () => {
    for (const lock of locks.splice(0)) await lock[Symbol.asyncDispose]();
  });
  return {
    time,
    library: (options) => checked(library.createQuorumLock({ ...usual(), ...options })),
    adapter: (options) => checked(adapter.QuorumLock.create({ ...usual(), ...options })),
  };
}
