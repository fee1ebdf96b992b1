/** Tests the Redis nodes as `lockedcron check` and `helm test` do. */
import { randomUUID } from "node:crypto";
import { describeHealth, type QuorumLock } from "../lock/index.ts";

const LEASE_MS = 30_000;
/** For Redis and DNS to start beside us, ms. */
const WAIT_MS = 30_000;

/** Takes and releases a lock. @returns what was tested; @throws Error that says what is wrong */
export async function testLock(lock: QuorumLock, prefix: string): Promise<string> {
  const health = await lock.ready(WAIT_MS);
  if (!health.quorum) throw new Error(describeHealth(health));
  // A majority works, and so hides the mistakes of the other nodes.
  await lock.check();
  // A node that is slow for a moment is no mistake.
  const held = await lock.acquire(`${prefix}:check:${randomUUID()}`, {
    leaseMs: LEASE_MS,
    waitMs: WAIT_MS,
  });
  await held.release();
  return `acquired and released (${describeHealth(lock.health())})`;
}
