/** The quorum lock over Redis, as the controller uses it. */
import { readFileSync } from "node:fs";
import type { Config, RedisNode, TlsFiles } from "../config.ts";
import type { Locks } from "../controller/ports/interfaces.ts";
import { DEFAULT_LEASE_SECONDS } from "../domain/ledger/lock-terms.ts";
import { present } from "../base/present.ts";
import type {
  LockHealth,
  LockObserver,
  NodeVerdict,
  QuorumLock,
  QuorumLockOptions,
} from "../lock/index.ts";
import { listIdOf } from "../lock/options/list.ts";
import { parseNodes } from "../lock/options/node-config.ts";
import { createLockAndNodes } from "../lock/quorum-lock.ts";
import { quorumOf } from "../lock/quorum.ts";
import type { Logger, Metrics } from "../telemetry/index.ts";

/** All users of the operator's nodes must have these options. */
const TERMS = {
  // A node that lost a lock with a longer lease votes too early. That is harmless, because the ledger decides. An hour
  // without a majority after two restarts would not be.
  maxLeaseMs: DEFAULT_LEASE_SECONDS * 1000,
  // A new installation elects at once. After a loss of all data the ledger still accepts only one claim.
  fenced: true,
} as const;

/** The lock, and its connections. */
export function openRedis(config: Config, observer: LockObserver = {}) {
  return createLockAndNodes({
    clientName: "lockedcron",
    nodes: config.redis.map(nodeOf),
    ...(config.redisPrevious !== undefined && {
      previous: { nodes: config.redisPrevious.map(nodeOf) },
    }),
    ...TERMS,
    observer,
  });
}

/** The options with which another program locks on the operator's nodes, without passwords and files. */
export function sharedOptions({ redis }: Pick<Config, "redis">): QuorumLockOptions {
  const tlsFor = (files?: TlsFiles) => files && present({ servername: files.serverName });
  const nodes = redis.map((node) => {
    const login = { username: node.username, tls: tlsFor(node.tls) };
    if ("url" in node) return present({ url: node.url, ...login });
    const { name, masterName, sentinels, sentinelUsername, db, natMap } = node;
    const sentinelTls = tlsFor(node.sentinelTls);
    return present({
      name,
      masterName,
      sentinels,
      sentinelUsername,
      sentinelTls,
      db,
      natMap,
      ...login,
    });
  });
  // With the name of the list, the program may reach the nodes by other addresses.
  return { nodes, listId: listIdOf(parseNodes(nodes)), ...TERMS };
}

export function lockObserver(log: Logger, metrics: Metrics): LockObserver {
  return {
    nodeReply: ({ node, rttMs }) => metrics.redisRtt({ node, seconds: rttMs / 1000 }),
    attempt({ operation, outcome, durationMs, perNode }) {
      metrics.lockOperation({ operation, outcome, seconds: durationMs / 1000 });
      for (const verdict of perNode) {
        // PENDING is no failure: the answer was not needed any more.
        if ("reason" in verdict && verdict.reason !== "PENDING") {
          metrics.lockNodeFailure({ node: verdict.node, reason: verdict.reason });
        } else if (verdict.outcome === "quarantined") {
          metrics.lockNodeFailure({ node: verdict.node, reason: "QUARANTINED" });
        }
      }
    },
  };
}

/** The last answers of each node to INFO and TIME. */
export function reportNodes(state: LockHealth, metrics: Metrics): void {
  for (const { node, facts } of state.nodes) {
    if (facts === undefined) continue;
    metrics.redisFacts({
      node,
      cpuSeconds: facts.cpuSeconds,
      memoryBytes: facts.usedMemoryBytes,
      uptimeSeconds: facts.uptimeSeconds,
      clockOffsetSeconds:
        facts.clockOffsetMs === undefined ? undefined : facts.clockOffsetMs / 1000,
    });
  }
}

function nodeOf(node: RedisNode): QuorumLockOptions["nodes"][number] {
  const tls = tlsOf(node.tls);
  return "url" in node
    ? present({ ...node, tls })
    : present({ ...node, tls, sentinelTls: tlsOf(node.sentinelTls) });
}

/** The files are read for each connection, so that certificates can change. */
function tlsOf(files: TlsFiles | undefined) {
  if (files === undefined) return undefined;
  const read = (file?: string) => (file === undefined ? undefined : readFileSync(file, "utf8"));
  return () =>
    present({
      ca: read(files.caFile),
      cert: read(files.certFile),
      key: read(files.keyFile),
      servername: files.serverName,
    });
}

export function locksOf(lock: QuorumLock): Locks {
  return {
    async tryAcquire(key, value, leaseMs) {
      const result = await lock.tryAcquire(key, value, leaseMs);
      if (result.outcome === "acquired") {
        return { outcome: "won", isValid: () => result.grant.isValid() };
      }
      if (result.outcome !== "held") return { outcome: result.outcome, isValid: () => false };
      return present({
        outcome: result.outcome,
        isValid: () => false,
        holder: result.holder?.value ?? otherThan(value, result.perNode),
        stuck: isStuck(result.perNode) ? true : undefined,
      });
    },
    extendMany: (entries) =>
      // In one turn of the event loop, so they travel together. A bad entry fails alone.
      Promise.all(
        entries.map(({ key, value, leaseMs }) =>
          lock.extend(key, value, leaseMs).then(
            ({ outcome }) => outcome,
            () => "noQuorum" as const,
          ),
        ),
      ),
    release: (key, value, leaseMs) => lock.release(key, value, leaseMs),
  };
}

/**
 * A try ends as soon as it cannot win. The votes of replicas that try for the same run can then hide the majority of the holder.
 * @returns a value on any node that is not of the run of `value`
 */
function otherThan(value: string, perNode: readonly NodeVerdict[]): string | undefined {
  const [runId] = value.split("#");
  const holders = perNode.flatMap((one) => (one.outcome === "held" ? [one.holder] : []));
  return holders.find((holder) => !holder.startsWith(`${runId}#`));
}

/** Keys without a time to live are on so many nodes that no lock can get a majority until a person deletes them. */
function isStuck(perNode: readonly NodeVerdict[]): boolean {
  const forever = perNode.filter((verdict) => verdict.outcome === "held" && verdict.pttlMs === -1);
  return perNode.length - forever.length < quorumOf(perNode.length);
}
