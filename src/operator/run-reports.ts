/** What happens to runs, as log lines, metrics, events and readiness checks. */
import { EventReason, Reason } from "../api/reasons.ts";
import { systemClock, type Clock } from "../base/clock.ts";
import type { EventSink, Observer } from "../controller/ports/interfaces.ts";
import { clusterPausedMessage, type Suspension } from "../domain/suspend/suspension.ts";
import { isKubeError, type KubeError } from "../kube/index.ts";
import type { Logger, LogLevel, Metrics } from "../telemetry/index.ts";
import { createLockWaits } from "./lock-waits.ts";
import { WAY_OUT, type Troubles } from "./troubles.ts";

/** Metric and log of the switch that pauses the whole cluster. @returns what to call now and then */
export function createPauseReport(
  metrics: Metrics,
  log: Logger,
  namespace: string,
): (pause: Suspension | undefined) => void {
  let before: string | undefined;
  return (pause) => {
    metrics.paused(pause === undefined ? 0 : 1);
    const message = pause && clusterPausedMessage(pause);
    if (message === before) return;
    before = message;
    const event = Reason.ClusterPaused;
    if (message === undefined) log.info("the pause of the cluster is over: runs start", { event });
    else
      log.warn(message, {
        event,
        next: `to resume: lockedcron resume --cluster --operator-namespace ${namespace}`,
      });
  };
}

/** Leaves out the event that each healthy run has, unless the operator logs at level debug. */
export function eventsAtLevel(events: EventSink, level: LogLevel): EventSink {
  if (level === "debug") return events;
  return {
    event(regarding, type, reason, message) {
      if (reason !== EventReason.LockAcquired) events.event(regarding, type, reason, message);
    },
  };
}

/** Quotas, admission policies and namespaces that are being deleted are reasons for Forbidden, too. */
const lacksRight = ({ reason, message }: KubeError): boolean =>
  reason === "Forbidden" && / is forbidden: User "[^"]*" cannot /.test(message);

/** What is refused is tried again within some minutes, ms. */
const REFUSED_MS = 600_000;

/** One log line for each thing that happens, and the metrics. */
export function createObserver(
  log: Logger,
  metrics: Metrics,
  troubles: Troubles,
  notifier: Pick<Observer, "started" | "past">,
  clock: Pick<Clock, "monotonic"> = systemClock,
): Observer {
  const waits = createLockWaits(metrics, clock);

  /** A missing right shows in readiness until the same action works, or is not tried any more. */
  function noteRights(action: string, error: unknown): void {
    if (isKubeError(error) && lacksRight(error)) {
      troubles.set(action, "rbac", `${error.message}; ${WAY_OUT.rbac}`, REFUSED_MS);
    } else if (error === undefined) {
      troubles.clear(action);
    }
  }

  return {
    step({ key, action, reason, message, outcome, tick, error, ...rest }) {
      noteRights(action, error);
      const time = tick === undefined ? {} : { tick: new Date(tick) };
      const fields = { event: action, key, reason, outcome, ...time, ...rest };
      if (error !== undefined) log.warn(message, { ...fields, error, next: "retrying" });
      // "Launched" reports it.
      else if (outcome === "created") log.debug(message, fields);
      else log.info(message, fields);
    },
    elected({ key, runId, tick, outcome, ms }) {
      waits.elected(runId, outcome, ms);
      metrics.election({ outcome, seconds: ms / 1000 });
      log.info(`election ${outcome}`, { event: "Elected", key, tick: new Date(tick), outcome, ms });
    },
    launched({ key, tick, latencyMs, rank, ...run }) {
      waits.launched(run.runId);
      if (latencyMs !== undefined) {
        metrics.tickLaunched({ latencySeconds: latencyMs / 1000, rank });
      }
      const fields = { event: "Launched", key, tick: new Date(tick), latencyMs, rank, ...run };
      log.info("Job created", fields);
    },
    missed({ key, reason, count }) {
      metrics.tickMissed({ reason, count });
      const message = count === 1 ? "1 run was missed" : `${count} runs were missed`;
      log.warn(message, { event: "Missed", key, reason, count });
    },
    started: notifier.started,
    past: notifier.past,
    mutexWait({ key, outcome, ms, reason }) {
      const failure = reason === Reason.NoQuorum ? "noQuorum" : "held";
      metrics.lockWait({ outcome: outcome === "taken" ? "acquired" : failure, seconds: ms / 1000 });
      metrics.mutexWait({ outcome, seconds: ms / 1000 });
      const message =
        outcome === "taken" ? "mutexes taken" : "run missed: its mutexes were not free in time";
      log.info(message, { event: "MutexWait", key, outcome, ms });
    },
    mutexBusy({ key, mutex }) {
      metrics.mutexBusy();
      log.info("a run waits for a mutex", { event: "MutexBusy", key, mutex });
    },
  };
}
