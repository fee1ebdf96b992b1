import type { NodeFacts } from "../types.ts";
import { NodeError, type NodeFailure } from "../reasons.ts";

/** Reads the default sections of INFO. @throws NodeError when the server cannot vote */
export function parseInfo(info: string): NodeFacts {
  // INFO has some hundred lines, of which few are needed.
  const text = (name: string) => new RegExp(`^${name}:(.*)`, "m").exec(info)?.[1] ?? "";
  const number = (name: string) => Number(text(name));

  if (text("run_id") === "") {
    throw new NodeError("PROTOCOL", "INFO has no run_id: this is not a Redis server");
  }
  if (text("loading") === "1") throw new NodeError("LOADING", "it is loading its data");
  if (text("cluster_enabled") === "1") {
    throw new NodeError(
      "CLUSTER",
      "it runs in cluster mode; list independent masters with cluster-enabled no",
    );
  }
  if ((text("redis_mode") || text("server_mode")) === "sentinel") {
    throw new NodeError("READONLY", "it is a sentinel; list it in sentinels, with a masterName");
  }
  if (text("role") !== "master") throw new NodeError("READONLY", "it is a replica; list masters");
  return {
    version: text("redis_version"),
    runId: text("run_id"),
    role: text("role"),
    uptimeSeconds: number("uptime_in_seconds"),
    usedMemoryBytes: number("used_memory"),
    maxMemoryBytes: number("maxmemory"),
    evictionPolicy: text("maxmemory_policy"),
    cpuSeconds: number("used_cpu_user") + number("used_cpu_sys"),
    replicationId: text("master_replid"),
    connectedReplicas: number("connected_slaves"),
    promoted: number("second_repl_offset") > 0,
  };
}

/** With a larger difference (ms) NTP does not work on one side, and that clock will jump when it is corrected. */
export const CLOCKS_APART_MS = 1_000;

const SET_POLICY = "set it to noeviction, in redis.conf or in the settings of your provider";

const evicts = ({ maxMemoryBytes, evictionPolicy }: NodeFacts): boolean =>
  maxMemoryBytes > 0 && !["noeviction", ""].includes(evictionPolicy);

/** For a node that may vote, although it evicts keys when it is full. */
export function evictionConcern(facts: NodeFacts): NodeFailure | null {
  if (!evicts(facts)) return null;
  return {
    reason: "EVICTION",
    message: `maxmemory-policy ${facts.evictionPolicy} stops its votes for one lease after each evicted key; ${SET_POLICY}`,
  };
}

/** A problem that an administrator should look at, although the node's votes are reliable today. */
export function concernOf({ clockOffsetMs = 0 }: NodeFacts): NodeFailure | null {
  if (Math.abs(clockOffsetMs) <= CLOCKS_APART_MS) return null;
  const where = clockOffsetMs > 0 ? "ahead of" : "behind";
  return {
    reason: "CLOCK",
    message: `its wall clock is over a second ${where} ours, and a jump to correct it ends locks early or late; run NTP on both machines`,
  };
}

/** A TIME answer that took longer (ms) says too little about the clock. */
const MAX_RTT_MS = 500;

/** How many milliseconds the node's clock is ahead of our clock; undefined when the answer to TIME does not say. */
export function clockOffset(answer: unknown, nowMs: number, rttMs: number): number | undefined {
  if (rttMs > MAX_RTT_MS) return undefined;
  const [seconds, micros] = Array.isArray(answer) ? (answer as unknown[]).map(Number) : [];
  if (seconds === undefined || micros === undefined) return undefined;
  return seconds * 1000 + micros / 1000 - (nowMs - rttMs / 2);
}

/**
 * Why the votes of a node are not reliable; null when they are (docs/design/lock.md#incarnations).
 * @param seesEvictions whether scripts can read the number of evicted keys
 */
export function unsafety(
  facts: NodeFacts,
  { seesEvictions, fenced }: { seesEvictions: boolean; fenced: boolean },
): NodeFailure | null {
  const policy = facts.evictionPolicy;
  // Servers without INFO in scripts also hide their memory limit, so only the policy counts there.
  if (seesEvictions ? !evicts(facts) : policy === "noeviction") return null;
  // These policies never delete the seat, and each vote sees an eviction. But CONFIG RESETSTAT can hide one.
  if (seesEvictions && fenced && policy.startsWith("volatile-")) return null;
  return {
    reason: "EVICTION",
    message:
      policy === ""
        ? "it may delete locks: INFO has no maxmemory_policy, and scripts cannot read evicted_keys; use a Redis that shows one of them"
        : `maxmemory-policy ${policy} can delete locks; ${SET_POLICY}`,
  };
}
