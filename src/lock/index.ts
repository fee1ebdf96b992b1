/**
 * A lock on a majority of independent Redis masters, usable without the operator (docs/lock.md).
 *
 * @example
 * const lock = createQuorumLock({ nodes: ["redis://r1:6379", "redis://r2:6379", "redis://r3:6379"] });
 * await lock.using("nightly", async (signal) => {
 *   // … stop when `signal` aborts …
 * });
 * await lock.close();
 */
export { createQuorumLock, type QuorumLock } from "./quorum-lock.ts";
export type { NodeOptions, QuorumLockOptions, SentinelNodeOptions } from "./options/options.ts";
export { LockConfigError, LockLostError, NotAcquiredError } from "./errors.ts";
export { describeHealth } from "./health.ts";
export type { AcquireOptions } from "./hold/acquisition.ts";
export type { LockHandle } from "./hold/handle.ts";
export type { Locker } from "./hold/locker.ts";
export type * from "./types.ts";
