/** One replica of the operator: the API server, Redis, telemetry and the controller, wired together. */
import { randomBytes } from "node:crypto";
import { systemClock, systemTimers } from "./base/clock.ts";
import type { Config } from "./config.ts";
import { OPTIONS } from "./config/options.ts";
import { createClocks } from "./controller/ports/clocks.ts";
import { createController } from "./controller/wiring/controller.ts";
import type { Controller } from "./controller/context/options.ts";
import type { MarkStore, StepHook } from "./controller/ports/interfaces.ts";
import { tzdataVersion } from "./domain/schedule/index.ts";
import { createSkewMeter, type SkewMeter } from "./kube/transport/clock-skew.ts";
import type { EventRecorder } from "./kube/events/events.ts";
import {
  createEventRecorder,
  createKubeClient,
  loadKubeConfig,
  type KubeClient,
} from "./kube/index.ts";
import { createBackend, type Backend, type Telemetry } from "./operator/lock-backend.ts";
import { clusterPrefix } from "./domain/ledger/lock-terms.ts";
import { createClockWatch } from "./operator/clock.ts";
import { clusterId } from "./operator/cluster-id.ts";
import { connectFleet, type FleetConnection } from "./operator/fleet.ts";
import { createHooks } from "./operator/controller-reports.ts";
import { runMigration } from "./operator/migration.ts";
import { createNotifier, type Notifier } from "./operator/notifier/index.ts";
import { lockObserver } from "./operator/redis-lock.ts";
import { createObserver, createPauseReport, eventsAtLevel } from "./operator/run-reports.ts";
import { createTroubles, type Troubles } from "./operator/troubles.ts";
import { deletedJobsText, jobMetricsText } from "./telemetry/index.ts";

export interface OperatorOptions extends Telemetry {
  config: Config;
  /** Another process has the Lease of this one, which has to end. */
  onSuperseded: () => void;
  /**
   * For tests: what to do at a step of the protocol, a client that loses answers, and a shorter wait for requests of dead
   * processes (ControllerOptions.requestBoundMs).
   */
  onStep?: StepHook;
  wrapClient?: (client: KubeClient) => KubeClient;
  requestBoundMs?: number;
  /** For the benchmark that measures what marks cost. */
  wrapMarkStore?: (store: MarkStore) => MarkStore;
}

export interface Operator {
  /** Resolves when it starts runs; rejects only when the signal aborts first. */
  start(signal: AbortSignal): Promise<void>;
  stop(): Promise<void>;
}

/** How often gauges are set and slow checks are made, ms. */
const GAUGE_MS = 1_000;
/** A pulse that is this late means that the event loop is blocked, ms. */
const PULSE_DEAD_MS = 15_000;

export function createOperator(o: OperatorOptions): Operator {
  const { config, log, metrics, health } = o;
  const troubles = createTroubles(health);
  const skew = createSkewMeter(systemClock);
  const client = createClient(o, skew);
  const writeAllStatuses = (): void => controller?.lockBackendChanged();
  const events = createEvents(o, client);
  const backend = createBackend(config, lockObserver(log, metrics));
  const clock = createClockWatch({ client, skew, health, metrics, log });
  const reportPause = createPauseReport(metrics, log, config.namespace);
  let controller: Controller | undefined;
  let gauges: NodeJS.Timeout | undefined;
  let notifier: Notifier | undefined;
  let fleet: FleetConnection | undefined;

  async function start(signal: AbortSignal): Promise<void> {
    signal.addEventListener("abort", backend.report(o, writeAllStatuses), { once: true });
    const cluster = config.clusterId ?? (await clusterId(client, troubles, log, signal));
    const lockPrefix = clusterPrefix(config.lockPrefix, cluster);
    const migrated = await runMigration({
      client,
      namespace: config.namespace,
      watchNamespaces: config.watchNamespaces,
      sharedMutexNamespaces: config.sharedMutexNamespaces,
      lockPrefix,
      log,
      events,
      troubles,
      signal,
    });
    await clock.settle(signal);
    notifier = createNotifier({ config, cluster, log, metrics, events });
    // ORDER: unique before the process writes anything. A replica that restarts is another process.
    const process = `${config.replica}/${randomBytes(6).toString("hex")}`;
    const specs = () => controller?.fleetSpecs();
    fleet = connectFleet(config, { clusterId: cluster, process, log, metrics, specs });
    const parts = { process, lockPrefix, client: migrated, skew, backend, fleet };
    const running = controllerOf(o, { ...parts, events, troubles, notifier });
    controller = running;
    // Also with --job-metrics 0: the alert on restores needs one of them.
    metrics.addJobs(() => jobsText(running, config.jobMetrics));
    gauges = setInterval(() => {
      clock.beat();
      reportPause(running.stats().pause);
      running.setGauges();
    }, GAUGE_MS);
    await running.start(signal);
    reportStarted(o, troubles, running);
  }

  async function stop(): Promise<void> {
    health.set("shutdown", { ok: false, reason: "shutting down" });
    health.remove("pulse");
    health.remove("progress");
    log.info("shutting down", { event: "Stopping", next: "finishing what is in flight" });
    clearInterval(gauges);
    const left = await controller?.stop(config.shutdownGraceSeconds * 1000);
    await Promise.all([events.flush(2_000), notifier?.stop(2_000)]);
    await events[Symbol.asyncDispose]();
    await backend[Symbol.asyncDispose]();
    await fleet?.[Symbol.asyncDispose]();
    await client[Symbol.asyncDispose]();
    log.info("stopped", { event: "Stopped", handedOver: left?.unfinished.length ?? 0 });
  }

  return { start, stop };
}

interface ControllerParts {
  process: string;
  lockPrefix: string;
  client: KubeClient;
  skew: SkewMeter;
  backend: Backend;
  fleet: FleetConnection | undefined;
  events: EventRecorder;
  troubles: Troubles;
  notifier: Notifier;
}

function controllerOf(o: OperatorOptions, parts: ControllerParts): Controller {
  const { config, log, metrics, health, onSuperseded } = o;
  const { backend, troubles } = parts;
  const { localClock, correctedClock } = createClocks(systemClock, parts.skew.skewMs);
  const markStore = backend.markStore(log);
  return createController({
    replica: config.replica,
    podName: config.podName,
    process: parts.process,
    namespace: config.namespace,
    watchNamespaces: config.watchNamespaces,
    sharedMutexNamespaces: config.sharedMutexNamespaces,
    lockPrefix: parts.lockPrefix,
    mayHaveTwin: config.clusterId !== undefined,
    workers: config.workers,
    rankDelayMs: config.rankDelayMs,
    electionLeaseMs: config.electionLeaseMs,
    takeOverAfterMs: config.takeOverAfterMs,
    membershipLeaseSeconds: config.membershipLeaseSeconds,
    keepFailedLogs: config.keepFailedLogs,
    takeoverByLabel: config.takeoverByLabel === "true",
    localClock,
    correctedClock,
    timers: systemTimers,
    random: Math.random,
    client: parts.client,
    locks: backend.locks,
    markStore: markStore && (o.wrapMarkStore?.(markStore) ?? markStore),
    lockBackend: backend.state,
    fleet: parts.fleet,
    events: eventsAtLevel(parts.events, config.logLevel),
    observe: createObserver(log, metrics, troubles, parts.notifier),
    metrics,
    hooks: createHooks({ log, metrics, health, replica: config.replica, onSuperseded }, troubles),
    onStep: o.onStep,
    requestBoundMs: o.requestBoundMs,
  });
}

function reportStarted({ health, log }: Telemetry, troubles: Troubles, running: Controller): void {
  health.set("caches-synced", { ok: true });
  troubles.checked("api-server", "crd", "rbac");
  health.watch("pulse", "livez", () => pulseOf(running));
  health.watch("progress", "livez", () => progressOf(running));
  const fields = { event: "Started", tzdata: tzdataVersion, ...running.stats() };
  log.info("the replica has started", fields);
}

function pulseOf(controller: Controller) {
  const lateMs = systemClock.now() - controller.stats().pulseAt;
  return { ok: lateMs < PULSE_DEAD_MS, reason: `last timer tick ${Math.round(lateMs)} ms ago` };
}

function progressOf(controller: Controller) {
  const reason = controller.standstill();
  return reason === undefined ? { ok: true } : { ok: false, reason };
}

function createClient({ config, metrics, wrapClient }: OperatorOptions, skew: SkewMeter) {
  const client = createKubeClient({
    config: () => loadKubeConfig({ file: config.kubeconfig, context: config.context }),
    userAgent: "lockedcron",
    timeoutMs: config.kubeTimeoutMs,
    // Workers that hang must leave connections to the others.
    maxInFlight: 2 * Math.max(config.workers, OPTIONS.workers.fallback),
    onCall: ({ verb, resource, result, ms }) =>
      metrics.kubeRequest({ verb, resource, code: result, seconds: ms / 1000 }),
    onServerTime: skew.observe,
  });
  return wrapClient?.(client) ?? client;
}

function createEvents({ config, log }: OperatorOptions, client: KubeClient): EventRecorder {
  return createEventRecorder({
    client,
    component: "lockedcron",
    instance: config.replica,
    onDropped: (reason, message) => log.warn("event not written", { reason, dropped: message }),
  });
}

const jobsText = async (controller: Controller, max: number): Promise<string> =>
  (await jobMetricsText(controller.facts(), max)) + deletedJobsText(controller.deletedJobs(), max);
