import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Clock } from "../../base/clock.ts";
import { LockConfigError, NotAcquiredError } from "../errors.ts";
import { isClosed } from "../reasons.ts";
import { checkEntry, checkMs, checkOptions, type OptionTypes } from "../options/checks.ts";
import { quorumOf } from "../quorum.ts";
import type {
  AcquireResult,
  Grant,
  LockObserver,
  NodeVerdict,
  NotAcquiredReason,
} from "../types.ts";
import type { Alarms } from "./alarms.ts";
import { Handle, type LockHandle } from "./handle.ts";
import { Hold, type HoldPort } from "./hold.ts";
import { type Quarantine, watchQuarantine } from "./quarantine.ts";

/** One key or several. Several are locked together or not at all. They share one deadline, and are lost together. */
export type Keys = string | readonly string[];

export interface AcquireOptions {
  /**
   * Milliseconds. Default: `maxLeaseMs`, but at most 10 s, and the lock is renewed every third of it. A lock with a given lease
   * ends with it, unless `extend` is called.
   */
  readonly leaseMs?: number;
  /** Renew the lock until it is released. Default: true when `leaseMs` is not given, and for `using`. */
  readonly autoRenew?: boolean;
  /**
   * How long to try while another client has the lock or no majority votes. 0: one try. Default: 15 s, and the time that new or
   * restarted nodes need before they vote.
   */
  readonly waitMs?: number;
  /** Delay between tries, milliseconds. The real delay is 50 % to 150 % of it, so that clients do not collide again. */
  readonly retryIntervalMs?: number;
  /** Ends the wait. Has no effect on a held lock. */
  readonly signal?: AbortSignal;
}

const OPTIONS: OptionTypes<AcquireOptions> = {
  number: ["leaseMs", "waitMs", "retryIntervalMs"],
  boolean: ["autoRenew"],
  object: ["signal"],
};

interface AcquirePort extends HoldPort {
  tryAcquire(key: string, value: string, leaseMs: number): Promise<AcquireResult>;
}

export interface AcquireParts {
  readonly port: AcquirePort;
  readonly defaultLeaseMs: number;
  readonly clock: Clock;
  readonly alarms: Alarms;
  readonly random: () => number;
  readonly observer?: LockObserver;
}

export const DEFAULT_WAIT_MS = 15_000;
export const DEFAULT_RETRY_MS = 100;
/** When clients share the votes, each tries again after a random part of this time. So one of them is first. */
const SPLIT_RETRY_MS = 20;
const SPLIT_RETRIES = 10;

/** Shows which process has a lock. */
export const OWNER = `${hostname()}:${process.pid}`;

/** An acquisition that has not succeeded yet. */
interface Wait {
  readonly keys: readonly string[];
  readonly began: number;
  tries: number;
  failure?: Failure;
}

interface Failure {
  readonly key: string;
  readonly result: Exclude<AcquireResult, { outcome: "acquired" }>;
}

/** Tries until it has all keys, or the wait is over. */
export async function acquireAll(
  parts: AcquireParts,
  given: Keys,
  options: AcquireOptions,
  defaults: AcquireOptions = {},
): Promise<LockHandle> {
  checkOptions(options, OPTIONS);
  const keys = parseKeys(given);
  const { port, clock, alarms, random, observer } = parts;
  const {
    leaseMs = parts.defaultLeaseMs,
    autoRenew = defaults.autoRenew ?? options.leaseMs === undefined,
    waitMs = defaults.waitMs ?? DEFAULT_WAIT_MS,
    retryIntervalMs = DEFAULT_RETRY_MS,
    signal,
  } = options;
  if (waitMs !== Infinity) checkMs("waitMs", waitMs, 0);
  checkMs("retryIntervalMs", retryIntervalMs, 0);
  for (const key of keys) checkEntry(key, "random", leaseMs);

  const wait: Wait = { keys, began: clock.monotonic(), tries: 0 };
  const isDefaultWait = (options.waitMs ?? defaults.waitMs) === undefined;
  let quarantine: Quarantine | undefined;
  let splits = 0;
  for (;;) {
    if (signal?.aborted === true) throw notAcquired(parts, wait, "aborted", signal.reason);
    wait.tries += 1;
    // A new value for each try, so that the deletes of the last try cannot hit this one.
    const value = `${OWNER}/${randomUUID()}`;
    const attempt = tryAll(port, keys, value, leaseMs);
    const got = await (signal === undefined ? attempt : unlessAborted(attempt, signal));
    if (got === "aborted") {
      // The attempt may still succeed.
      void attempt.then((late) => {
        if (isGranted(late)) for (const { key } of late) void port.release(key, value, leaseMs);
      });
      throw notAcquired(parts, wait, "aborted", signal?.reason);
    }
    if (isGranted(got)) {
      const { began, tries } = wait;
      observer?.waited?.({ outcome: "acquired", waitMs: clock.monotonic() - began, tries });
      return new Handle(new Hold({ port, clock, alarms, observer, grants: got, autoRenew }));
    }
    wait.failure = got;
    refuseOtherType(got);
    const { result } = got;
    if (result.outcome === "held" && result.holder === null && splits < SPLIT_RETRIES) {
      splits += 1;
      await sleep(SPLIT_RETRY_MS * random());
      continue;
    }
    const waitedMs = clock.monotonic() - wait.began;
    if (isDefaultWait) (quarantine ??= watchQuarantine()).saw(result, waitedMs);
    const leftMs = waitMs + (quarantine?.waitedMs() ?? 0) - waitedMs;
    if (leftMs <= 0 || isClosed(result.perNode)) throw notAcquired(parts, wait, reasonOf(result));
    const pauseMs = Math.min(leftMs, retryIntervalMs * (0.5 + random()));
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Each key once, because a lock excludes itself, and in the same order for all clients. @throws LockConfigError */
function parseKeys(given: Keys): readonly string[] {
  if (!Array.isArray(given)) return [given as string];
  const keys = [...new Set(given as readonly string[])].toSorted();
  if (keys.length === 0) throw new LockConfigError("keys", "is empty");
  return keys;
}

/** Tries all keys in one round trip. If one fails, the others are released. */
async function tryAll(
  port: AcquirePort,
  keys: readonly string[],
  value: string,
  leaseMs: number,
): Promise<readonly Grant[] | Failure> {
  const [first = ""] = keys;
  if (keys.length === 1) {
    const result = await port.tryAcquire(first, value, leaseMs);
    return result.outcome === "acquired" ? [result.grant] : { key: first, result };
  }
  const results = await Promise.all(keys.map((key) => port.tryAcquire(key, value, leaseMs)));
  const grants = results.flatMap((r) => (r.outcome === "acquired" ? [r.grant] : []));
  if (grants.length === keys.length && grants.every((grant) => grant.isValid())) return grants;
  for (const { key } of grants) void port.release(key, value, leaseMs);
  const failures = results.flatMap((result, i): Failure[] =>
    result.outcome === "acquired" ? [] : [{ key: keys[i] ?? "", result }],
  );
  // Report a missing quorum first, because an administrator has to fix it.
  const failure = failures.find(({ result }) => result.outcome === "noQuorum") ?? failures[0];
  // Without a failure, the first grant ran out before the last one came.
  const perNode = results[0]?.perNode ?? [];
  return failure ?? { key: first, result: { outcome: "noQuorum", reason: "tooSlow", perNode } };
}

function notAcquired(
  { clock, observer }: AcquireParts,
  { keys, began, tries, failure }: Wait,
  reason: NotAcquiredReason,
  cause?: unknown,
): NotAcquiredError {
  const waitedMs = clock.monotonic() - began;
  observer?.waited?.({ outcome: reason, waitMs: waitedMs, tries });
  const key = failure?.key ?? keys[0] ?? "";
  const holder = failure?.result.outcome === "held" ? failure.result.holder : null;
  const perNode = failure?.result.perNode ?? [];
  return new NotAcquiredError(reason, { key, holder, perNode, waitedMs, tries }, cause);
}

/** @throws LockConfigError when a majority has another type of value under the key, so that waiting cannot help */
export function refuseOtherType({ key, result: { perNode } }: Failure): void {
  const wrong = perNode.filter((verdict) => "reason" in verdict && verdict.reason === "WRONGTYPE");
  if (perNode.length - wrong.length >= quorumOf(perNode.length)) return;
  const text = `"${key}" is not a lock but another type of value on ${wrong.length} nodes; use a separate prefix for locks`;
  throw new LockConfigError("key", text, perNode);
}

function isGranted(got: readonly Grant[] | Failure): got is readonly Grant[] {
  return Array.isArray(got);
}

function reasonOf(result: Failure["result"]): NotAcquiredReason {
  if (result.outcome === "held") return "held";
  const count = (outcomes: readonly NodeVerdict["outcome"][]) =>
    result.perNode.filter(({ outcome }) => outcomes.includes(outcome)).length;
  const voting = count(["yes", "held"]);
  const needed = quorumOf(result.perNode.length);
  return voting < needed && voting + count(["unsafe"]) >= needed ? "unsafe" : "noQuorum";
}

/** The result, or "aborted" as soon as the signal aborts. */
async function unlessAborted<T>(attempt: Promise<T>, signal: AbortSignal): Promise<T | "aborted"> {
  const aborted = Promise.withResolvers<"aborted">();
  const onAbort = () => aborted.resolve("aborted");
  signal.addEventListener("abort", onAbort, { once: true });
  try {
    return await Promise.race([attempt, aborted.promise]);
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}
