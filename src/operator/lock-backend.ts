/** What elects a replica for a run before the ledger decides: a majority of Redis nodes, or nothing. */
import type { Config } from "../config.ts";
import type { Locks, MarkStore } from "../controller/ports/interfaces.ts";
import type { LockBackend } from "../domain/status/conditions.ts";
import { present } from "../base/present.ts";
import {
  describeHealth,
  type Inspection,
  type LockHealth,
  type LockObserver,
} from "../lock/index.ts";
import type { Health, Logger, Metrics } from "../telemetry/index.ts";
import { testLock } from "./redis-check.ts";
import { locksOf, openRedis, reportNodes } from "./redis-lock.ts";
import { createMarkStore } from "./redis-marks.ts";

export interface Backend extends AsyncDisposable {
  readonly locks: Locks;
  /** Keeps high-water marks outside of etcd; undefined without Redis. */
  markStore(log: Logger): MarkStore | undefined;
  /** As the conditions of LockedCronJobs show it. */
  state(): LockBackend;
  /** Reports in readiness, metrics and log, and calls `changed` when `state` has changed. @returns how to stop that */
  report(telemetry: Telemetry, changed: () => void): () => void;
  /** Tries it as a replica would use it. @returns what was tested; @throws Error that says what is wrong */
  test(): Promise<string>;
  /** What the Redis nodes say of a lock; undefined without Redis. */
  inspect(key: string): Promise<Inspection | undefined>;
}

export interface Telemetry {
  log: Logger;
  metrics: Metrics;
  health: Health;
}

/** How often the gauges of the nodes are set, ms. Their values are read every ten seconds. */
const GAUGE_MS = 5_000;

export function createBackend(config: Config, observer?: LockObserver): Backend {
  return config.lockBackend === "kubernetes" ? LEDGER : redisBackend(config, observer);
}

const LEDGER_ALONE = "the ledger alone decides (--lock-backend kubernetes)";

/**
 * Every replica that tries is elected, and the ledger accepts one claim. Because of their ranks the others rarely try. Redis would
 * save some refused writes, and remember them after a restore of etcd.
 */
const LEDGER: Backend = {
  locks: {
    tryAcquire: () => Promise.resolve({ outcome: "won", isValid: () => true }),
    extendMany: (entries) => Promise.resolve(entries.map(() => "renewed" as const)),
    release: () => Promise.resolve(),
  },
  markStore: () => undefined,
  state: () => ({ quorum: true, message: LEDGER_ALONE }),
  report({ health }) {
    health.set("redis-quorum", { ok: true, reason: `not needed: ${LEDGER_ALONE}` });
    return () => {};
  },
  test: () => Promise.resolve("not needed, the ledger alone elects"),
  inspect: () => Promise.resolve(undefined),
  [Symbol.asyncDispose]: () => Promise.resolve(),
};

function redisBackend(config: Config, observer?: LockObserver): Backend {
  const { lock, group } = openRedis(config, observer);
  let said = "";

  function onHealth({ log, metrics, health }: Telemetry, state: LockHealth, changed: () => void) {
    health.set("redis-quorum", { ok: state.quorum, reason: describeHealth(state) });
    for (const node of state.nodes) {
      metrics.redisNodeUp({ node: node.node, up: node.state === "up" });
    }
    const summary = [
      state.quorum,
      ...state.nodes.map((n) => `${n.state} ${n.reason ?? ""} ${n.concern?.reason ?? ""}`),
    ].join();
    // A node that is connecting is up or down in a moment.
    if (summary === said || state.nodes.some((n) => n.state === "connecting")) return;
    said = summary;
    const fields = { event: "RedisHealth", reason: describeHealth(state) };
    if (state.quorum) log.info("Redis majority reachable", fields);
    else
      log.warn("no Redis majority", {
        ...fields,
        next: "spec.lock.onQuorumLoss decides whether runs start",
      });
    changed();
  }

  return {
    locks: locksOf(lock),
    markStore: (log) => createMarkStore(group, log),
    state() {
      const { quorum, needed, nodes } = lock.health();
      const message = quorum
        ? `a majority of the ${nodes.length} Redis nodes is reachable`
        : `fewer than ${needed} of ${nodes.length} Redis nodes are reachable`;
      const seen = nodes.map(({ node, state, reason, since }) =>
        present({ node, state, reason, since }),
      );
      return { quorum, message, nodes: seen };
    },
    report(telemetry, changed) {
      const unsubscribe = lock.onHealth((state) => onHealth(telemetry, state, changed));
      onHealth(telemetry, lock.health(), changed);
      const gauges = setInterval(() => reportNodes(lock.health(), telemetry.metrics), GAUGE_MS);
      return () => {
        clearInterval(gauges);
        unsubscribe();
      };
    },
    test: () => testLock(lock, config.lockPrefix),
    inspect: (key) => lock.inspect(key),
    [Symbol.asyncDispose]: () => lock.close(),
  };
}
