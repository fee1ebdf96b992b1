import { LockConfigError } from "../errors.ts";
import type { QuorumLockOptions } from "./options.ts";

/** A shorter lease is used up by clock drift, round trips and the resolution of timers. */
export const MIN_LEASE_MS = 100;
/** Of a lock that is renewed automatically. Also the longest lease, unless `maxLeaseMs` is given. */
export const DEFAULT_LEASE_MS = 10_000;
/** setTimeout fires at once above 2^31 - 1. */
export const MAX_LEASE_MS = 2 ** 31 - 1;

/** The names of all options, by the type of their value as `typeof` says it. */
export type OptionTypes<T> = Readonly<Partial<Record<string, readonly (keyof T & string)[]>>>;

/** For programs without types: a misspelt option would have no effect. @throws LockConfigError */
export function checkOptions<T extends object>(given: T, types: OptionTypes<T>): void {
  if (typeof given !== "object" || given === null) {
    const hint =
      typeof given === "number" ? `; for a lease, write { leaseMs: ${String(given)} }` : "";
    throw new LockConfigError("options", `has the type ${typeof given}, not object${hint}`);
  }
  for (const [name, value] of Object.entries(given)) {
    const type = Object.keys(types).find((one) => types[one]?.includes(name as keyof T & string));
    if (type === undefined) {
      const known = Object.values(types).flat().join(", ");
      throw new LockConfigError(name, `is not an option; the options are ${known}`);
    }
    const its = value === null ? "null" : typeof value;
    if (value !== undefined && its !== type) {
      const hint = name === "nodes" ? '; give a list, such as ["redis://r1"]' : "";
      throw new LockConfigError(name, `has the type ${its}, not ${type}${hint}`);
    }
  }
}

export function checkMs(field: string, value: number, min: number): number {
  if (Number.isFinite(value) && value >= min && value <= MAX_LEASE_MS) return value;
  throw new LockConfigError(
    field,
    `${typeof value === "string" ? JSON.stringify(value) : String(value)} is not a number of milliseconds from ${min} to ${MAX_LEASE_MS}`,
  );
}

/** @param mostMs the longest lease; 0 when it is not limited. @throws LockConfigError, before anything is sent */
export function checkEntry(key: string, value: string, leaseMs: number, mostMs = 0): void {
  checkKey(key);
  if (typeof value !== "string" || value === "") {
    throw new LockConfigError("value", "is empty; give each attempt a unique value");
  }
  checkLease(leaseMs, mostMs);
}

export function checkLease(leaseMs: number, mostMs = 0): void {
  if (!Number.isInteger(leaseMs) || leaseMs < MIN_LEASE_MS || leaseMs > MAX_LEASE_MS) {
    throw new LockConfigError(
      "leaseMs",
      `${String(leaseMs)} is not a whole number from ${MIN_LEASE_MS} to ${MAX_LEASE_MS}`,
    );
  }
  if (mostMs > 0 && leaseMs > mostMs) {
    const text = `${leaseMs} is longer than maxLeaseMs, ${mostMs}; renew the lock, or give all users of these nodes a longer maxLeaseMs`;
    throw new LockConfigError("leaseMs", text);
  }
}

export function checkKey(key: string, field = "key"): void {
  if (typeof key === "string" && key !== "") return;
  throw new LockConfigError(
    field,
    key === "" ? "is empty" : `has the type ${typeof key}, not string`,
  );
}

export type Timing = Readonly<ReturnType<typeof parseTiming>>;

export function parseTiming(options: QuorumLockOptions) {
  return {
    nodeTimeoutMs: checkMs("nodeTimeoutMs", options.nodeTimeoutMs ?? 500, 10),
    reconnectMaxMs: checkMs("reconnectMaxMs", options.reconnectMaxMs ?? 500, 10),
    heartbeatMs: checkMs("heartbeatMs", options.heartbeatMs ?? 1_000, 50),
    factsMs: checkMs("factsMs", options.factsMs ?? 10_000, 50),
  };
}
