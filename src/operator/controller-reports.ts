/** What the controller reports about its own work, as log lines, metrics and readiness checks. */
import { API_VERSION } from "../api/names.ts";
import { systemClock, type Clock } from "../base/clock.ts";
import type { ControllerOptions } from "../controller/context/options.ts";
import { isFence } from "../domain/replicas/replica.ts";
import { messageOf } from "../base/text.ts";
import type { WatchHealth } from "../controller/caches/watches.ts";
import { hasReason } from "../kube/errors.ts";
import type { Logger } from "../telemetry/index.ts";
import type { Telemetry } from "./lock-backend.ts";
import { WAY_OUT, type Troubles } from "./troubles.ts";

export function createHooks(
  o: Telemetry & { replica: string; onSuperseded(): void },
  troubles: Troubles,
): ControllerOptions["hooks"] {
  const { log, metrics, health } = o;
  const logTrouble = createReportTrouble("log of a failed run not read", log);
  const priorityTrouble = createLastingTrouble("PriorityTrouble", log);
  return {
    watchHealth: (watchHealth) => onWatchHealth(o, troubles, watchHealth),
    membershipHealth(trouble) {
      health.set("membership", { ok: trouble === undefined, ...(trouble && { reason: trouble }) });
      if (trouble === undefined) return;
      log.warn("cannot renew the membership Lease", {
        event: "MembershipTrouble",
        reason: trouble,
        next: "the other replicas start the runs until it works again",
      });
    },
    membershipTrouble: createLastingTrouble("MembershipTrouble", log),
    waitsFor: createWaitReport(o),
    rewound: () =>
      log.warn("the API server has older objects than before: etcd was restored", {
        event: "Rewound",
        next: "this replica reads everything again. Then look at: lockedcron restored --all-namespaces",
      }),
    gapFound: (sign) =>
      log.warn("the cluster was restored or switched off, and nothing remembers what has run", {
        event: "GapFound",
        sign,
        next: "jobs that need every run hold their overdue runs back. Look at: lockedcron restored --all-namespaces",
      }),
    superseded(by) {
      reportSuperseded(o, by);
      o.onSuperseded();
    },
    queue: {
      onAdd: metrics.queueAdd,
      onOutcome(_, outcome, runMs) {
        metrics.queueDone({ outcome: outcome.kind, seconds: runMs / 1000 });
        if (outcome.kind === "retry") metrics.queueRetry();
      },
      onStuck: (key, runMs) =>
        log.warn("a reconcile does not end", {
          event: "ReconcileStuck",
          key,
          seconds: runMs / 1000,
        }),
    },
    onLostFailed: (key, error) =>
      log.error("could not do what lock.onLost says", {
        event: "OnLostTrouble",
        key,
        error,
        next: "suspend or delete the Job by hand",
      }),
    prioritiesFailed: (error) =>
      priorityTrouble(
        "PriorityClasses not read",
        error,
        hasReason(error, "Forbidden")
          ? "all runs start, but not in the order of their PriorityClass. Set the chart's value rbac.priorityClasses=true, or grant list on priorityclasses"
          : "all runs start, in the order of the classes that were read before",
      ),
    podWatchFailed: (reason) =>
      log.warn("a watch fails", {
        event: "WatchTrouble",
        resource: "pods.v1",
        reason,
        next: "runs still start, but a run whose pod is removed may be in doubt, or count as a success. The operator needs list and watch on pods",
      }),
    statusFailed: createReportTrouble("status not written", log),
    takeoverFailed: createReportTrouble("cannot read or take over CronJobs", log),
    historyFailed: createReportTrouble("history not written", log),
    logFailed: (key, error) =>
      logTrouble(key, error, "the history may keep failed runs without their logs"),
    calendarFailed: (calendar, reason, next) =>
      log.warn("calendar not read", { event: "CalendarTrouble", calendar, reason, next }),
  };
}

/** A rollout takes less time, ms. */
const LONG_ROLLOUT_MS = 300_000;

/** Tells of the wait for older replicas in /readyz, and in the log: when they change, and as a warning each five minutes. */
export function createWaitReport(
  { log, health }: Pick<Telemetry, "log" | "health">,
  clock: Pick<Clock, "monotonic"> = systemClock,
): (replicas: readonly string[]) => void {
  let last = { reason: "", at: 0 };
  return (replicas) => {
    if (replicas.length === 0) {
      health.remove("rollout");
      if (last.reason !== "")
        log.info(
          "this replica now starts runs, and older ones cannot read the ledgers that it writes",
          {
            event: "RolloutDone",
          },
        );
      last = { reason: "", at: 0 };
      return;
    }
    const reason = `replicas with an older ledger format are live: ${replicas.toSorted().join(", ")}`;
    const at = clock.monotonic();
    if (reason === last.reason && at - last.at < LONG_ROLLOUT_MS) return;
    health.set("rollout", { ok: true, reason });
    log[reason === last.reason ? "warn" : "info"](
      "this replica leaves all runs to older replicas",
      {
        event: "RolloutWaits",
        reason,
        next: "it takes over when they have ended. Until then you can undo the upgrade",
      },
    );
    last = { reason, at };
  };
}

/** A request that is repeated at least each minute has worked in between if it has not failed for this long, ms. */
const RECOVERED_MS = 180_000;

/** Logs the failure of a periodic request when it begins or its reason changes, and not while it lasts. */
export function createLastingTrouble(
  event: string,
  log: Logger,
  clock: Pick<Clock, "monotonic"> = systemClock,
): (what: string, error: unknown, next?: string) => void {
  let last = { what: "", reason: "", at: -Infinity };
  return (what, error, next) => {
    const [reason, at] = [messageOf(error), clock.monotonic()];
    const lasts = what === last.what && reason === last.reason && at - last.at < RECOVERED_MS;
    last = { what, reason, at };
    if (!lasts) log.warn(what, { event, reason, ...(next !== undefined && { next }) });
  };
}

function onWatchHealth(
  { log, metrics }: Telemetry,
  troubles: Troubles,
  { resource, watch, oneOfSeveral, lastError }: WatchHealth,
): void {
  if (lastError === undefined) {
    troubles.clear(`watch ${watch}`);
    log.info("watch recovered", { event: "WatchRecovered", resource });
    return;
  }
  const { reason, message, shouldLog } = lastError;
  metrics.watchRestart({ resource, reason });
  const missing = reason === "NotFound" && resource.endsWith(`.${API_VERSION}`);
  const check = missing ? "crd" : reason === "Forbidden" ? "rbac" : "api-server";
  // People delete namespaces. The replica still starts the runs of the others, so it is ready.
  const isGone = oneOfSeveral !== undefined && reason === "Forbidden";
  const next = isGone
    ? `its LockedCronJobs do not run. If you have deleted namespace ${oneOfSeveral}, remove it from watchNamespaces. Otherwise ${WAY_OUT.rbac}`
    : WAY_OUT[check];
  if (isGone) troubles.clear(`watch ${watch}`);
  else troubles.set(`watch ${watch}`, check, `${resource}: ${message}; ${next}`);
  if (!shouldLog) return;
  const fields = { event: "WatchTrouble", resource, reason: `${reason}: ${message}`, next };
  log.warn("a watch fails", fields);
}

/** Another process has this one's Lease: it has the same name, or it fenced this one. */
function reportSuperseded(
  { health, log, replica }: Telemetry & { replica: string },
  by: string,
): void {
  const fenced = isFence(by);
  const reason = fenced
    ? `this process was silent for so long that another replica took its Lease (${by})`
    : `process ${by} has the same replica name, ${replica}`;
  health.set("membership", { ok: false, reason });
  log.error("another process has replaced this one", {
    event: "Superseded",
    reason,
    next: fenced
      ? "this process ends; its pod starts a new one"
      : "this process ends; give each replica another --replica",
  });
}

/** While the API server is down, every report fails. One line in ten seconds is enough, ms. */
const REPORT_TROUBLE_MS = 10_000;

export function createReportTrouble(
  what: string,
  log: Logger,
  clock: Pick<Clock, "monotonic"> = systemClock,
): (key: string, error: unknown, next?: string) => void {
  let quietUntil = -Infinity;
  let others = 0;
  return (key, error, next = "retrying") => {
    if (clock.monotonic() < quietUntil) {
      others++;
      return;
    }
    quietUntil = clock.monotonic() + REPORT_TROUBLE_MS;
    log.warn(what, { event: "ReportTrouble", key, error, ...(others > 0 && { others }), next });
    others = 0;
  };
}
