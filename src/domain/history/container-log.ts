/** Which logs the containers of a run have, for the command line and the page. */
import { Reason } from "../../api/reasons.ts";
import type { ContainerStatus, Job, Pod } from "../../api/types.ts";
import { valueAt } from "../../base/is-record.ts";
import { NOT_FOUND } from "../job/container-end.ts";
import { API_EVICTION, PREEMPTION, containersOf, TIME_LIMITS } from "../job/pods.ts";

/** A container that has started. After a restart it is another one. */
export interface LogSource {
  pod: string;
  container: string;
  restarts: number;
  isInit: boolean;
  /** The container has started again since, so the API server must be asked for the previous log. */
  isPrevious: boolean;
  end?: NonNullable<ContainerStatus["state"]>["terminated"];
}

/** Codes for colours. */
export const COLOUR = /(?!\s)\p{Cc}\[[\d;]*m/gu;

export const LOG_RIGHTS =
  "You need permission to list pods and to get pods/log, which the role view grants";

/** In the order in which they started. */
export function sourcesIn({ metadata, status = {} }: Pod): LogSource[] {
  const inits = status.initContainerStatuses?.length ?? 0;
  return containersOf(status).flatMap((container, i) => {
    const { name, restartCount = 0, state = {}, lastState = {} } = container;
    const { running, terminated } = state;
    const last = lastState.terminated;
    const source = (restarts: number, isPrevious: boolean, end: LogSource["end"]): LogSource => ({
      pod: metadata.name,
      container: name,
      isInit: i < inits,
      restarts,
      isPrevious,
      ...(end !== undefined && { end }),
    });
    // While a container waits for its restart, the newest log is that of the last one.
    if (running === undefined && terminated === undefined) {
      return last === undefined ? [] : [source(restartCount, false, last)];
    }
    const current = source(restartCount, false, terminated);
    return last === undefined ? [current] : [source(restartCount - 1, true, last), current];
  });
}

/** The kubelet also reports an end for a container that it has never created. */
export const hasLog = (pod: Pod): boolean =>
  sourcesIn(pod).some(({ end }) => end?.reason !== NOT_FOUND);

/** What is known of a run whose pods have no log. */
export interface Logless {
  job: string;
  outcome: string | undefined;
  /** The Job is still there, so no history limit has taken its pods. */
  hasJob?: boolean;
  reason?: string | undefined;
  exitReason?: string | undefined;
  /** Of its Job, or else of today's template; undefined if neither can be read. */
  spec?: Job["spec"] | undefined;
  /** All that the operator keeps for this LockedCronJob. */
  logs: readonly { job: string; container: string; text: string }[];
}

const ON_FAILURE =
  "With restartPolicy: OnFailure, Kubernetes deletes the pod when its Job fails. To keep the log, set restartPolicy: Never in the Job template.";

/** The Job controller deletes the pods that are active when their Job fails, so no history limit keeps them. */
export function whyDeletedAtEnd({ reason = "", exitReason, spec }: Logless): string | undefined {
  if (exitReason === API_EVICTION) return "The log was deleted with the evicted pod.";
  if (exitReason === PREEMPTION) return "The log was deleted with the preempted pod.";
  if (TIME_LIMITS.includes(reason)) return "Kubernetes deletes a pod that runs into a time limit.";
  const restarts = valueAt(spec, "template.spec.restartPolicy") === "OnFailure";
  return reason === "BackoffLimitExceeded" && restarts ? ON_FAILURE : undefined;
}

/** Each setting that may have taken the pods. */
function whyDeleted(run: Logless): string[] {
  const { outcome, reason, spec, hasJob } = run;
  const cause = whyDeletedAtEnd(run);
  if (cause !== undefined) return [cause];
  if (hasJob === true || outcome === "Stopped" || reason === Reason.NeverStarted) return [];
  const limit = `spec.${outcome === "Failed" ? "failed" : "successful"}JobsHistoryLimit`;
  const ttl = spec?.["ttlSecondsAfterFinished"] === undefined ? "" : " and ttlSecondsAfterFinished";
  return [
    `A deleted Job takes its pods with it. To keep more old Jobs, raise ${limit}${ttl}, in the object that has the Job template.`,
    ...(spec === undefined && reason === "BackoffLimitExceeded" ? [ON_FAILURE] : []),
  ];
}

/** Why no lines of this run are kept, and what helps the next time. */
export function whyNotKept(run: Logless): string[] {
  const { job, outcome, logs } = run;
  const causes = whyDeleted(run);
  if (outcome !== "Failed" && outcome !== "Stopped") return causes;
  const why = logs.find((log) => log.job === job)?.text;
  if (why !== undefined) return [...causes, `The operator could keep no lines of it: ${why}.`];
  // With keepFailedLogs, each such run leaves an entry. People who read this may not see the settings of the operator.
  const rule =
    logs.length > 0
      ? "The operator keeps the last lines of the newest failed or stopped runs only, a moment after their end."
      : "No lines of it are kept so far. The operator keeps them for runs that end while keepFailedLogs is set in the Helm chart.";
  return [...causes, rule];
}
