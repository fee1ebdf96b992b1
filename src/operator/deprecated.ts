/**
 * What `import … from "lockedcron"` gives: a replica inside another program. That program brings its own settings, log, metrics and
 * health checks. It cannot know those that were added after it was written, so they are optional here.
 */
import type { Config } from "../config.ts";
import { FIELDS, OPTIONS } from "../config/options.ts";
import type { StepHook } from "../controller/interfaces.ts";
import { present } from "../base/present.ts";
import type { KubeClient } from "../kube/index.ts";
import {
  createOperator as createReplica,
  type Operator,
  type OperatorOptions as ReplicaOptions,
} from "../operator.ts";
import { createMetrics, type Health, type Logger, type Metrics } from "../telemetry/index.ts";

export type { Operator };

type LaterSetting = "keepFailedLogs" | "jobMetrics" | "takeoverByLabel";
/** Those of the first release. This list never grows. */
type FirstMetric =
  | "tickLaunched"
  | "tickMissed"
  | "election"
  | "claimConflict"
  | "takeover"
  | "jobCreate"
  | "lockWait"
  | "lockHold"
  | "mutexWait"
  | "mutexBusy"
  | "lockTakenOver"
  | "lockHeld"
  | "lockRenewal"
  | "runsActive"
  | "lockedCronJobs"
  | "clockSkew"
  | "replicasLive"
  | "queueDepth"
  | "queueAdd"
  | "queueRetry"
  | "queueDone"
  | "kubeRequest"
  | "watchRestart"
  | "redisNodeUp"
  | "redisRtt"
  | "redisFacts"
  | "lockOperation"
  | "lockNodeFailure"
  | "contentType"
  | "text";
type Step = Exclude<Parameters<StepHook>[0], "mutexesTaken"> | "fenced";
type WithOptional<T, K extends keyof T> = Omit<T, K> & Partial<Pick<T, K>>;

interface ParentLogger extends Logger {
  child?(fields: NonNullable<Parameters<Logger["info"]>[1]>): ParentLogger;
}

/** @deprecated Run the command `lockedcron operator`. */
export interface OperatorOptions extends Omit<
  ReplicaOptions,
  "config" | "log" | "metrics" | "health" | "onStep" | "wrapClient"
> {
  config: WithOptional<Config, LaterSetting>;
  log: ParentLogger;
  metrics: WithOptional<Metrics, Exclude<keyof Metrics, FirstMetric>>;
  health: Health & { readonly ready?: () => boolean };
  /** For tests. `fenced`: the run has taken its mutexes. */
  onStep?: (point: Step, key: string) => Promise<void>;
  wrapClient?: (client: KubeClient) => Partial<KubeClient>;
}

/** @deprecated Run the command `lockedcron operator`. */
export function createOperator(options: OperatorOptions): Operator {
  const defaults = Object.fromEntries(FIELDS.map((field) => [field, OPTIONS[field].fallback]));
  const config = { ...present(defaults), ...present(options.config) } as Config;
  const { log, health, onSuperseded, requestBoundMs, wrapMarkStore } = options;
  return createReplica({
    config,
    log,
    health,
    onSuperseded,
    ...present({ requestBoundMs, wrapMarkStore }),
    metrics: completed(options.metrics),
    async onStep(point, key) {
      await options.onStep?.(point === "mutexesTaken" ? "fenced" : point, key);
    },
    wrapClient: (client) => ({ ...client, ...options.wrapClient?.(client) }),
  });
}

/** What the program does not measure goes to a registry that nothing reads. */
function completed(given: OperatorOptions["metrics"]): Metrics {
  const hooks = Object.entries(createMetrics({ processMetrics: false })).map(
    ([name, unread]): [string, unknown] => {
      const own: unknown = Reflect.get(given, name);
      return [name, typeof own === "function" ? own.bind(given) : (own ?? unread)];
    },
  );
  return Object.fromEntries(hooks) as Metrics;
}
