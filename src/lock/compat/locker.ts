import { randomUUID } from "node:crypto";
import { present } from "../../base/present.ts";
import { NotAcquiredError } from "../errors.ts";
import {
  acquireAll,
  type AcquireParts,
  type AcquirePort,
  type Keys,
  unlessAborted,
} from "../hold/acquisition.ts";
import { nullIfHeld, runAndRelease } from "../hold/locker.ts";
import type * as Lock from "../index.ts";
import { MARKER_LEASE_MS } from "../node/marker.ts";
import { checkMs } from "../options/checks.ts";
import { LockConfigError, throwWithCode } from "./errors.ts";
import type { AcquireOptions, FencingSource, Locker, LockHandle } from "./types.ts";

/** @param reconnects how often a node was connected again */
export function createLocker(parts: AcquireParts, reconnects: () => number): Locker {
  async function lockAll(keys: Keys, options: AcquireOptions): Promise<LockHandle> {
    // These options have always taken null as "not given".
    const given: AcquireOptions = Object.fromEntries(
      Object.entries(options).filter(([, one]) => one !== null),
    );
    const { maxHoldMs, value, fencing } = given;
    if (maxHoldMs !== undefined) checkMs("maxHoldMs", maxHoldMs, 1);
    if (fencing !== undefined && Array.isArray(keys) && new Set(keys).size > 1) {
      const text =
        "gives a token for one key, and several are locked; ask it for each key under the lock";
      throw new LockConfigError("BadOption", "fencing", text);
    }
    // Without the name of the process: `lockedcron-lock` shortens locks with such values to its own maxLeaseMs.
    const values =
      value === undefined ? { nextValue: randomUUID } : ownValue(parts.port, value, reconnects);
    const began = parts.clock.monotonic();
    const { leaseMs, watchdog, waitMs = 0, retryIntervalMs, signal } = given;
    const terms = present({ leaseMs, autoRenew: watchdog, waitMs, retryIntervalMs, signal });
    const held = await acquireAll({ ...parts, ...values, maxHoldMs }, keys, terms);
    if (fencing === undefined) return handleOf(held, undefined);
    try {
      return handleOf(
        held,
        await tokenOf(held, fencing, given, () => parts.clock.monotonic() - began),
      );
    } catch (error) {
      await held.release();
      throw error;
    }
  }
  const acquire = (keys: Keys, options: AcquireOptions = {}): Promise<LockHandle> =>
    lockAll(keys, options).catch(throwWithCode);

  return {
    acquire,
    multi: async (keys, options) => acquire([...keys], options),
    tryLock: (key, options) => acquire(key, { ...options, waitMs: 0 }).catch(nullIfHeld),
    using: async (keys, options, work) => runAndRelease(await acquire(keys, options), work),
  };
}

/**
 * Uses the value of the caller while that is safe, and adds a random suffix afterwards:
 * - On a new connection, the delete of an earlier try may arrive after the next try.
 * - A value that is there already belongs to another holder.
 */
function ownValue(
  port: AcquirePort,
  own: string,
  reconnects: () => number,
): Pick<AcquireParts, "port" | "nextValue"> {
  const before = reconnects();
  let isTaken = false;
  return {
    nextValue: () => (isTaken || reconnects() > before ? `${own}/${randomUUID()}` : own),
    port: {
      ...port,
      async tryAcquire(key, value, leaseMs) {
        const result = await port.tryAcquire(key, value, leaseMs);
        const { perNode } = result;
        const votes = perNode.filter((verdict) => "mine" in verdict).length;
        if (votes === 0) return result;
        isTaken = true;
        return { outcome: "held", holder: { value, votes, pttlMs: leaseMs }, perNode };
      },
    },
  };
}

async function tokenOf(
  held: Lock.LockHandle,
  source: FencingSource,
  { leaseMs = MARKER_LEASE_MS, signal }: AcquireOptions,
  waitedMs: () => number,
): Promise<bigint> {
  const [key = ""] = held.keys;
  const limit = AbortSignal.timeout(leaseMs);
  const end = signal === undefined ? limit : AbortSignal.any([signal, limit]);
  const token = end.aborted ? "aborted" : await unlessAborted(source.next(key), end);
  if (token === "aborted") {
    if (limit.aborted)
      throw new Error(`fencing: the source gave no token within the lease, ${leaseMs} ms`);
    const wait = { key, holder: null, perNode: [], waitedMs: waitedMs(), tries: 1 };
    throw new NotAcquiredError("aborted", wait, signal?.reason);
  }
  // ORDER: after the token. Otherwise the next holder may have got its token first.
  held.assertHeld();
  return token;
}

/** Its functions also work without the object, as in `const { release } = held`. */
function handleOf(held: Lock.LockHandle, token: bigint | undefined): LockHandle {
  return {
    keys: held.keys,
    value: held.value,
    token,
    get signal() {
      return held.signal;
    },
    remainingMs: () => held.remainingMs(),
    isHeld: () => held.isHeld(),
    assertHeld: () => held.assertHeld(),
    extend: (leaseMs) => held.extend(leaseMs).catch(throwWithCode),
    reenter: () => handleOf(held.reenter(), token),
    release: () => held.release(),
    [Symbol.asyncDispose]: () => held[Symbol.asyncDispose](),
  };
}
