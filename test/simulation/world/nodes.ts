/** The Job controller, the controller for ttlSecondsAfterFinished, and the kubelet. Each Job has one pod and one try. */
import type { Job, Pod } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Work } from "../plan.ts";
import type { ApiServer, Stored } from "./api-server.ts";
import { stamp, type Time } from "./time.ts";

export const MISSING_IMAGE = "report:missing";

const SYNC_MS = 40;
const START_MS = 900;
const LOST_MS = 8_000;

interface JobSpec {
  suspend?: boolean;
  parallelism?: number;
  ttlSecondsAfterFinished?: number;
  template: {
    metadata?: { labels?: object; annotations?: object };
    spec: { containers: { image?: string }[] };
  };
}

/** @param workOf what the next pod of this Job does */
export function startNodes(time: Time, api: ApiServer, workOf: (job: Job) => Work) {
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

  function createPod(created: Job): void {
    const job = current("jobs", created);
    if (job === undefined || job.metadata.deletionTimestamp !== undefined) return;
    const { suspend, parallelism, template } = job.spec as unknown as JobSpec;
    if (suspend === true || parallelism === 0) return;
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
    setStatus("jobs", job, { startTime: stamp(time.now), active: 1, ready: 0 });
    const canStart = template.spec.containers[0]?.image !== MISSING_IMAGE;
    time.after(START_MS, () => (canStart ? run(job, pod) : failToPull(pod)));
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
      if (!isWanted(pod)) return;
      exit(pod, work.fails ? 1 : 0);
      time.after(SYNC_MS, () => finish(job, work.fails));
    });
  }

  function exit(pod: Stored, exitCode: number): void {
    const reason = exitCode === 0 ? "Completed" : "Error";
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
      time.after(LOST_MS, () => {
        for (const pod of pods!) if (pod.metadata.ownerReferences !== undefined) exit(pod, 137);
        for (const job of jobs as Job[]) {
          const now = current("jobs", job);
          if (now !== undefined && now.status?.conditions === undefined) finish(now, true);
        }
      });
    },
  };
}
