import { Registry } from "prom-client";
import {
  ELECTION_OUTCOMES,
  HOLD_ENDS,
  MISS_REASONS,
  RENEWAL_OUTCOMES,
  WAIT_OUTCOMES,
} from "./label-values.ts";
import { createMeters } from "./meters.ts";
import { collectProcessMetrics } from "./process-metrics.ts";

/**
 * Every metric of the product, as functions that may be passed on as hooks. No label of these has the name of a LockedCronJob or
 * free text. job-metrics.ts has the metrics of each LockedCronJob.
 */
export type Metrics = ReturnType<typeof createMetrics>;

export interface MetricsOptions {
  version?: string;
  commit?: string;
  /** The release of the time zone database that schedules are read with. */
  tzdata?: string;
  /** CPU, memory, garbage collection and event-loop lag of this process (`process_*`, `nodejs_*`). */
  processMetrics?: boolean;
}

type Meters = ReturnType<typeof createMeters>;

// From 5 ms, which is about the time that a start takes, to a run that starts minutes late.
const LATENCY = [0.005, 0.01, 0.015, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300];
const NETWORK = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
const WAITS = [0.01, 0.05, 0.25, 1, 5, 15, 60, 300, 900, 3_600, 14_400];
const HOLDS = [0.01, 0.1, 1, 10, 60, 600, 3_600, 21_600, 86_400];
const SHARES = [0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 1, 2, 10, 100, 1_000];
const RANKS = [0, 1, 2, 3, 5, 8];

/** The metrics have their own registry, so two operators in one process do not disturb each other. */
export function createMetrics({ processMetrics = true, ...info }: MetricsOptions = {}) {
  const registry = new Registry();
  if (processMetrics) collectProcessMetrics(registry);
  const contentType: string = registry.contentType;
  let jobs = async (): Promise<string> => "";
  return {
    ...define(registry, info),
    contentType,
    /** All metrics in the text format of Prometheus. */
    text: async (): Promise<string> => (await registry.metrics()) + (await jobs()),
    /** Adds the metrics of each LockedCronJob, as text. */
    addJobs(text: typeof jobs): void {
      jobs = text;
    },
  };
}

/** docs/reference/metrics.md is generated from these. */
export function metricRows() {
  const registry = new Registry();
  define(registry, {});
  return registry.getMetricsAsArray().map((metric) => {
    const { name, help, type, labelNames } = metric as typeof metric & { labelNames: string[] };
    return { name, type: String(type), labels: labelNames, help };
  });
}

function define(registry: Registry, info: MetricsOptions) {
  const meters = createMeters(registry);
  defineInfo(meters, info);
  const hooks = {
    ...defineRuns(meters),
    ...defineLocks(meters),
    ...defineController(meters),
    ...defineRedis(meters),
    ...defineFleet(meters),
  };
  meters.startAtZero("runs_missed_total", "reason", MISS_REASONS);
  meters.startAtZero("election_seconds", "outcome", ELECTION_OUTCOMES);
  meters.startAtZero("lock_wait_seconds", "outcome", WAIT_OUTCOMES);
  meters.startAtZero("lock_hold_seconds", "end", HOLD_ENDS);
  meters.startAtZero("lock_hold_lease_ratio", "end", HOLD_ENDS);
  meters.startAtZero("lock_renewals_total", "outcome", RENEWAL_OUTCOMES);
  return hooks;
}

function defineInfo({ gauge }: Meters, info: MetricsOptions): void {
  const { version = "unknown", commit = "unknown", tzdata = "unknown" } = info;
  gauge(
    "build_info",
    "Always 1. The version and the commit are in the labels.",
    "version",
    "commit",
  )(1, { version, commit });
  gauge(
    "tzdata_info",
    "Always 1. The release of the time zone database is in the label. All replicas should have the same.",
    "version",
  )(1, { version: tzdata });
}

function defineRuns({ calls, counter, distribution, duration }: Meters) {
  const launched = calls("runs_started_total", "Runs whose Job this replica created.");
  const tickMissed = counter(
    "runs_missed_total",
    "Scheduled runs that did not start, by reason. `JobAlreadyActive` and `QueueFull` follow from the concurrency policy.",
    "reason",
  );
  const latency = distribution(
    "run_start_delay_seconds",
    LATENCY,
    "From the scheduled time until the Job exists.",
  );
  const launchRank = distribution(
    "launch_rank",
    RANKS,
    "Rank of this replica for the runs that it started. The replica with rank 0 tries first.",
  );
  return {
    /** `latencySeconds`: from the scheduled time until the API server confirmed the Job. */
    tickLaunched({ latencySeconds, rank }: { latencySeconds: number; rank?: number }): void {
      launched();
      latency(latencySeconds);
      if (rank !== undefined) launchRank(rank);
    },
    tickMissed,
    election: duration(
      "election_seconds",
      NETWORK,
      "Duration of the elections by Redis, by outcome.",
      "outcome",
    ),
    claimConflict: calls(
      "claim_conflicts_total",
      "Claims that failed because another replica had changed the ledger.",
    ),
    takeover: calls("takeovers_total", "Claims of other replicas that this replica completed."),
    jobCreate: counter("job_create_total", "Attempts to create a Job, by outcome.", "outcome"),
    notification: counter(
      "notifications_total",
      "Heartbeats and CloudEvents, by outcome: `sent`, `failed`, or `dropped` because too many were waiting.",
      ...(["kind", "outcome"] as const),
    ),
  };
}

function defineLocks({ calls, counter, distribution, duration, gauge }: Meters) {
  const hold = duration(
    "lock_hold_seconds",
    HOLDS,
    "How long runs held their locks, by how that ended: `released`, `maxHold` or `taken`.",
    "end",
  );
  const share = distribution(
    "lock_hold_lease_ratio",
    SHARES,
    "The holding time divided by the lease. Above 1, the lock lasted only because it was renewed.",
    "end",
  );
  return {
    lockWait: duration(
      "lock_wait_seconds",
      [...NETWORK, 60, 300, 900, 3_600, 14_400, 86_400],
      "How long runs waited for their lock or for their mutexes, by outcome: `acquired`, `held` or `noQuorum`.",
      "outcome",
    ),
    lockHold(o: { end: string; seconds: number; shareOfLease: number }): void {
      hold(o);
      share(o.shareOfLease, o);
    },
    mutexWait: duration(
      "mutex_wait_seconds",
      WAITS,
      "How long runs waited for their mutexes, by outcome.",
      "outcome",
    ),
    mutexBusy: calls("mutex_busy_total", "Runs that had to wait for a mutex."),
    lockTakenOver: calls(
      "lock_takeovers_total",
      "Runs whose lock this replica renews in place of a lost replica.",
    ),
    lockHeld: duration(
      "run_lock_hold_seconds",
      WAITS,
      "How long runs held their lock. Recorded when the run has ended.",
    ),
    lockRenewal: counter("lock_renewals_total", "Renewals of run locks, by outcome.", "outcome"),
    runsActive: gauge("runs_active", "Active runs whose lock this replica renews."),
  };
}

function defineController({ calls, counter, duration, gauge }: Meters) {
  const requests = counter(
    "kube_requests_total",
    "Requests to the API server. `code` is `ok` or the reason of the error.",
    ...(["verb", "resource", "code"] as const),
  );
  const requestTime = duration(
    "kube_request_seconds",
    NETWORK,
    "Duration of requests to the API server.",
    ...(["verb", "resource"] as const),
  );
  return {
    lockedCronJobs: gauge("lockedcronjobs", "LockedCronJobs that this replica watches."),
    paused: gauge(
      "paused",
      "1 while an administrator has paused all runs of the cluster, otherwise 0.",
    ),
    clockSkew: gauge(
      "clock_skew_seconds",
      "How far the clock of this replica is ahead of the API server's clock. A negative value means behind.",
    ),
    apiServerClockSpread: gauge(
      "api_server_clock_spread_seconds",
      "How far the clocks of the API servers that answer this replica are apart. 0 below a second.",
    ),
    replicasLive: gauge(
      "replicas_live",
      "Replicas with a valid membership Lease. 0: this replica cannot renew its own, so it starts no runs.",
    ),
    cronJobsNotTaken: gauge(
      "cronjobs_not_taken_over",
      "CronJobs that no LockedCronJob has taken over, except those whose label `lockedcron.io/takeover` is `false`. `lockedcron list -A` names them.",
    ),
    queueDepth: gauge("workqueue_depth", "LockedCronJobs that wait for a worker."),
    queueAdd: calls(
      "workqueue_adds_total",
      "Additions to the work queue. LockedCronJobs that were waiting already count, too.",
    ),
    queueRetry: calls("workqueue_retries_total", "LockedCronJobs queued again after an error."),
    queueDone: duration(
      "workqueue_work_seconds",
      NETWORK,
      "How long a worker needed for one LockedCronJob, by outcome.",
      "outcome",
    ),
    kubeRequest(o: { verb: string; resource: string; code: string; seconds: number }): void {
      requests(o);
      requestTime(o);
    },
    watchRestart: counter(
      "watch_restarts_total",
      "Watches that failed and started again, by reason.",
      ...(["resource", "reason"] as const),
    ),
  };
}

function defineRedis({ counter, duration, gauge, startAtZero }: Meters) {
  const up = gauge("redis_node_up", "1 while the Redis node answers, otherwise 0.", "node");
  const redisRtt = duration("redis_rtt_seconds", NETWORK, "Response time of a Redis node.", "node");
  const cpu = gauge("redis_node_cpu_seconds", "CPU time that the Redis process has used.", "node");
  const memory = gauge("redis_node_memory_bytes", "Memory that the Redis node uses.", "node");
  const uptime = gauge(
    "redis_node_uptime_seconds",
    "Time since the Redis process started.",
    "node",
  );
  const clock = gauge(
    "redis_node_clock_offset_seconds",
    "How far the clock of the Redis node is ahead of the clock of this replica. A negative value means behind.",
    "node",
  );
  return {
    /** `node`: its name in the configuration, which has no credentials. */
    redisNodeUp({ node, up: isUp }: { node: string; up: boolean }): void {
      up(isUp ? 1 : 0, { node });
      startAtZero("redis_rtt_seconds", "node", [node]);
    },
    redisRtt,
    /** From the answers of a node to INFO and TIME. */
    redisFacts(o: {
      node: string;
      cpuSeconds: number;
      memoryBytes: number;
      uptimeSeconds: number;
      clockOffsetSeconds: number | undefined;
    }): void {
      cpu(o.cpuSeconds, o);
      memory(o.memoryBytes, o);
      uptime(o.uptimeSeconds, o);
      if (o.clockOffsetSeconds !== undefined) clock(o.clockOffsetSeconds, o);
    },
    /** One call of the quorum lock. */
    lockOperation: duration(
      "lock_operation_seconds",
      NETWORK,
      "Duration of lock calls to the Redis nodes (acquire, extend, release), by outcome.",
      ...(["operation", "outcome"] as const),
    ),
    lockNodeFailure: counter(
      "lock_node_failures_total",
      "Lock calls in which the answer of a Redis node did not count, by reason.",
      ...(["node", "reason"] as const),
    ),
  };
}

function defineFleet({ gauge, gauges }: Meters) {
  const up = gauge(
    "fleet_vote_up",
    "1 while the voter counts for this replica, otherwise 0. Absent when the cluster is in no fleet.",
    "vote",
  );
  return {
    fleetVoteUp: ({ vote, up: isUp }: { vote: string; up: boolean }): void =>
      up(isUp ? 1 : 0, { vote }),
    /** For each cluster, by name. */
    fleetSilence: gauges(
      "fleet_cluster_silent_seconds",
      "Time since most voters had a new heartbeat of the cluster. Absent for drained clusters, and while this replica does not reach most voters.",
      "fleet_cluster",
    ),
  };
}
