import { afterEach, beforeEach } from "vitest";
import { createQuorumLock, type QuorumLock, type QuorumLockOptions } from "../../src/lock/index.ts";
import { type Bed, LEASE_MS, LockTime, PATIENT } from "./fixture.ts";

export interface Clients {
  readonly time: LockTime;
  /** @param create of another release */
  library(
    options?: Partial<QuorumLockOptions>,
    create?: typeof createQuorumLock,
  ): Promise<QuorumLock>;
}

/** Clients with their default leases, on empty servers. They look at a node only when a vote fails. */
export function clientsOn(bed: Bed): Clients {
  const time = new LockTime();
  const locks: AsyncDisposable[] = [];
  const blind = { nodeTimeoutMs: PATIENT.nodeTimeoutMs, factsMs: LEASE_MS, heartbeatMs: LEASE_MS };
  beforeEach(async () => {
    await bed.all("FLUSHALL");
  });
  afterEach(async () => {
    for (const lock of locks.splice(0)) await lock[Symbol.asyncDispose]();
  });
  return {
    time,
    async library(options, create = createQuorumLock) {
      const nodes = bed.servers.map(({ url }) => url);
      const lock = create({ ...time, ...blind, nodes, ...options });
      locks.push(lock);
      await lock.check().catch(() => undefined);
      return lock;
    },
  };
}
