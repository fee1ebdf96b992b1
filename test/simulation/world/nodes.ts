/** The Job controller, the controller for ttlSecondsAfterFinished, and the kubelet. Each Job has one pod and one try. */
import type { Job, Pod } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Work } from "../plan.ts";
import type { Stored } from "./api-server.ts";
import type { Stage } from "./stage.ts";
import { stamp } from "./time.ts";

export const MISSING_IMAGE = "report:missing";

const SYNC_MS = 40;
const START_MS = 900;
const LOST_MS = 8_000;
/** The Job controller tries again to create a pod, later and later. */
const FIRST_RETRY_MS = 1_000;
const LAST_RETRY_MS = 60_000;

interface JobSpec {
  suspend?: boolean;
  parallelism?: number;
  ttlSecondsAfterFinished?: number;
  activeDeadlineSeconds?: number;
  template: {
    metadata?: { labels?: object; annotations?: object };
    spec: { containers: { image?: string }[] };
  };
}

const deadlineOf = (job: Job | undefined): number | undefined =>
  (job?.spec as JobSpec | undefined)?.activeDeadlineSeconds;

/** @param workOf what the next pod of this Job does */
export function startNodes({ time, api, fault }: Stage, workOf: (job: Job) => Work) {
  /** By the uid of the pod. */
  const works = new Map<string, Work>();

  /** This very object as it is now, if it still exists. */
  function current<T extends Stored>(plural: string, { metadata }: T): T | undefined {
    const found = api.find(plural, metadata);
    return found?.metadata.uid === metadata.uid ? (found as T) : undefined;
  }

  function setStatus(plural: string, object: Stored, status: object): void {
    if (current(plural, object) !== undefined) api.patch(plural, object.metadata, { status });
  }

  function createPod(created: Job, retryMs = FIRST_RETRY_MS): void {
    const job = current("jobs", created);
    if (job === undefined || job.metadata.deletionTimestamp !== undefined) return;
    const { suspend, parallelism, template } = job.spec as unknown as JobSpec;
    if (suspend === true || parallelism === 0 || job.status?.conditions !== undefined) return;
    const startTime = job.status?.startTime ?? stamp(time.now);
    if (fault("podQuota") !== undefined) {
      if (job.status?.startTime === undefined) {
        setStatus("jobs", job, { startTime, ready: 0 });
        warnOfQuota(job);
      }
      return void time.after(retryMs, () => createPod(job, Math.min(2 * retryMs, LAST_RETRY_MS)));
    }
    const { name, namespace, uid } = job.metadata;
    const labels = {
      ...template.metadata?.labels,
      "batch.kubernetes.io/controller-uid": uid,
      "batch.kubernetes.io/job-name": name,
    };
    const owner = { apiVersion: "batch/v1", kind: "Job", name, uid, blockOwnerDeletion: true };
    const pod = api.create(resources.pods, {
      metadata: {
        name: `${name}-${uid.slice(3, 8)}`,
        namespace,
        labels,
        annotations: template.metadata?.annotations,
        ownerReferences: [owner],
      },
      spec: { nodeName: "node" },
      status: { phase: "Pending" },
    } as unknown as Stored);
    setStatus("jobs", job, { startTime, active: 1, ready: 0 });
    const canStart = template.spec.containers[0]?.image !== MISSING_IMAGE;
    time.after(START_MS, () => (canStart ? run(job, pod) : failToPull(pod)));
  }

  function warnOfQuota({ metadata: { name, namespace, uid } }: Job): void {
    api.create(resources.events, {
      metadata: { name: `${name}.${uid}`, namespace },
      involvedObject: { kind: "Job", name, namespace, uid },
      type: "Warning",
      reason: "FailedCreate",
      message: "Error creating: pods is forbidden: exceeded quota: pods, requested: pods=1",
      lastTimestamp: stamp(time.now),
    } as unknown as Stored);
  }

  function failToPull(pod: Stored): void {
    const message = `Back-off pulling image "${MISSING_IMAGE}"`;
    const state = { waiting: { reason: "ImagePullBackOff", message } };
    setStatus("pods", pod, { containerStatuses: [{ name: "main", state }] });
  }

  const isWanted = (pod: Stored): boolean => {
    const now = current("pods", pod);
    return now !== undefined && now.metadata.deletionTimestamp === undefined;
  };

  function run(job: Job, pod: Stored): void {
    if (!isWanted(pod)) return;
    const work = workOf(job);
    works.set(pod.metadata.uid, work);
    const containerStatuses = [{ name: "main", state: { running: {} } }];
    setStatus("pods", pod, { phase: "Running", containerStatuses });
    setStatus("jobs", job, { ready: 1 });
    time.after(work.lastsMs, () => {
      // The phase of a pod whose container was lost in a restore is final.
      if (!isWanted(pod) || current("pods", pod as Pod)?.status?.phase === "Failed") return;
      exit(pod, work.fails ? 1 : 0);
      time.after(SYNC_MS, () => finish(job, work.fails));
    });
  }

  function exit(
    pod: Stored,
    exitCode: number,
    reason = exitCode === 0 ? "Completed" : "Error",
  ): void {
    const state = { terminated: { exitCode, reason, finishedAt: stamp(time.now) } };
    const phase = exitCode === 0 ? "Succeeded" : "Failed";
    setStatus("pods", pod, { phase, containerStatuses: [{ name: "main", state }] });
  }

  function finish(job: Job, fails: boolean): void {
    const at = stamp(time.now);
    const condition = fails
      ? { type: "Failed", reason: "BackoffLimitExceeded" }
      : { type: "Complete", reason: "CompletionsReached" };
    setStatus("jobs", job, {
      active: null,
      ready: 0,
      conditions: [{ ...condition, status: "True", lastTransitionTime: at }],
      ...(fails ? { failed: 1 } : { succeeded: 1, completionTime: at }),
    });
    expire(job);
  }

  /** A pod that is ended for the deadline counts as failed. The Job fails when that pod is over. */
  function exceedDeadline(patched: Job): void {
    const job = current("jobs", patched);
    if (job === undefined || job.status?.conditions !== undefined) return;
    // The deadline does not run while the Job is suspended.
    if ((job.spec as unknown as JobSpec).suspend === true) return;
    const pods = [...api.table("pods").objects.values()].filter(
      ({ metadata }) => metadata.ownerReferences?.[0]?.uid === job.metadata.uid,
    );
    for (const pod of pods) api.delete("pods", pod.metadata);
    if (pods.length > 0) setStatus("jobs", job, { failed: pods.length });
    const fail = (): void => {
      const how = {
        status: "True",
        reason: "DeadlineExceeded",
        lastTransitionTime: stamp(time.now),
      };
      const conditions = ["FailureTarget", "Failed"].map((type) => ({ type, ...how }));
      setStatus("jobs", job, { active: null, ready: 0, conditions, failed: pods.length || null });
      expire(job);
    };
    if (pods.length === 0) fail();
    else time.after((works.get(pods[0]!.metadata.uid)?.stopsMs ?? SYNC_MS) + SYNC_MS, fail);
  }

  function expire(job: Job): void {
    const { ttlSecondsAfterFinished: ttl } = job.spec as unknown as JobSpec;
    if (ttl === undefined) return;
    time.after(ttl * 1000 + SYNC_MS, () => {
      const now = current("jobs", job);
      if (now === undefined || now.metadata.deletionTimestamp !== undefined) return;
      api.delete("jobs", job.metadata, { propagationPolicy: "Foreground" });
    });
  }

  api.on<Job>("jobs", ({ before, after }) => {
    if (before === undefined) time.after(SYNC_MS, () => createPod(after!));
    const seconds = deadlineOf(after);
    if (seconds === undefined || seconds === deadlineOf(before)) return;
    const end = Date.parse(after!.status?.startTime ?? stamp(time.now)) + seconds * 1000;
    time.after(Math.max(SYNC_MS, end - time.now), () => exceedDeadline(after!));
  });
  api.on<Pod>("pods", ({ before, after }) => {
    if (after?.metadata.deletionTimestamp === undefined) return;
    if (before?.metadata.deletionTimestamp !== undefined) return;
    time.after(works.get(after.metadata.uid)?.stopsMs ?? SYNC_MS, () => {
      exit(after, 143);
      const { name, uid } = after.metadata.ownerReferences![0]!;
      const job = { metadata: { ...after.metadata, name, uid } };
      setStatus("jobs", job, { active: null, ready: 0 });
    });
  });

  return {
    /** The kubelets do not have the containers of the restored pods, and their Jobs fail. */
    restored(): void {
      const [jobs, pods] = ["jobs", "pods"].map((plural) => [
        ...api.table(plural).objects.values(),
      ]);
      // The Job controller has not seen these yet, so it gives them a pod. A suspended run fails, because the witness ends it.
      const unseen = (jobs as Job[]).filter(
        ({ spec, status }) =>
          status?.startTime === undefined && (spec?.suspend !== true || spec.parallelism === 0),
      );
      for (const job of unseen) time.after(SYNC_MS, () => createPod(job));
      time.after(LOST_MS, () => {
        for (const pod of pods!)
          if (pod.metadata.ownerReferences !== undefined) exit(pod, 137, "ContainerStatusUnknown");
        for (const job of jobs as Job[]) {
          const now = current("jobs", job);
          if (now === undefined || unseen.includes(job)) continue;
          if (now.status?.conditions === undefined) finish(now, true);
        }
      });
    },
  };
}
