/** The Job controller, and the controller for ttlSecondsAfterFinished. test/run-locks/pod-ends.ts holds it to the real one. */
import type { Job, Pod } from "../../../src/api/types.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Work } from "../plan.ts";
import type { Stored } from "./api-server.ts";
import { isTerminal, startKubelet } from "./kubelet.ts";
import type { Stage } from "./stage.ts";
import { stamp } from "./time.ts";

const SYNC_MS = 40;
const LOST_MS = 8_000;
/** The Job controller tries again to create a pod, later and later. */
const FIRST_RETRY_MS = 1_000;
const LAST_RETRY_MS = 60_000;
const DEFAULT_BACKOFF_LIMIT = 6;
/** From a failed pod to its replacement. It doubles with each failure. */
const REPLACEMENT_MS = { first: 10_000, most: 600_000 };
/** Of a pod whose containers report no end, that time counts from when it was last ready, and so may be over. */
const BATCH_MS = 1_000;

interface JobSpec {
  suspend?: boolean;
  parallelism?: number;
  /** Only 0 differs from `parallelism`. */
  completions?: number;
  ttlSecondsAfterFinished?: number;
  activeDeadlineSeconds?: number;
  backoffLimit?: number;
  podReplacementPolicy?: string;
  managedBy?: string;
  /** Only FailJob with the operator In. */
  podFailurePolicy?: { rules: { onExitCodes: { values: number[] } }[] };
  template: {
    metadata?: { labels?: object; annotations?: object };
    spec: { containers: { image?: string }[]; nodeSelector?: object };
  };
}

const UNSCHEDULABLE = { type: "PodScheduled", status: "False", reason: "Unschedulable" };

const BACKOFF = "BackoffLimitExceeded";

function ownerOf({ metadata }: Pod): Job {
  const { name, uid } = metadata.ownerReferences![0]!;
  return { metadata: { ...metadata, name, uid } } as Job;
}

const hasEnded = ({ status }: Job): boolean =>
  status?.conditions?.some(({ type }) => type !== "FailureTarget") === true;

const limitOf = ({ spec }: Job): number =>
  (spec as unknown as JobSpec).backoffLimit ?? DEFAULT_BACKOFF_LIMIT;

const restartsOf = ({ status }: Pod): number => status?.containerStatuses?.[0]?.restartCount ?? 0;

const isWrittenOff = (pod: Pod): boolean =>
  isTerminal(pod) && pod.status?.containerStatuses?.[0]?.state?.running !== undefined;

const deadlineOf = (job: Job | undefined): number | undefined =>
  (job?.spec as JobSpec | undefined)?.activeDeadlineSeconds;

/** @param workOf what the next pod of this Job does */
export function startNodes(stage: Stage, workOf: (job: Job) => Work) {
  const { time, api, fault } = stage;
  const kubelet = startKubelet(stage);
  /** The uids of the pods that the status of their Job has. */
  const counted = new Set<string>();
  /** The Job controller sees a pod that ends within SYNC_MS only as ended. By its uid. */
  const ended = new Map<string, Pod>();
  /** Why each Job is going to fail, by its uid. */
  const failures = new Map<string, string>();
  /** How many pods each Job that goes on has had, by its uid. */
  const made = new Map<string, number>();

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
    const {
      suspend,
      parallelism = 1,
      completions,
      template,
      managedBy,
    } = job.spec as unknown as JobSpec;
    if (suspend === true || managedBy !== undefined || hasEnded(job)) return;
    if (failures.has(job.metadata.uid)) return;
    if (completions === 0) return finish(job, undefined, { startTime: stamp(time.now) });
    if (parallelism === 0) return;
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
    // No node has a label.
    const nodeName = template.spec.nodeSelector === undefined ? "node" : undefined;
    const kept = podsOf(job).filter(({ metadata }) => !counted.has(metadata.uid)).length;
    const active = parallelism - (job.status?.succeeded ?? 0);
    const first = made.get(uid) ?? 0;
    made.set(uid, first + active - kept);
    for (let index = first; index < first + active - kept; index++) {
      const pod = api.create(resources.pods, {
        metadata: {
          name: `${name}-${uid.slice(3, 8)}${index || ""}`,
          namespace,
          labels,
          annotations: template.metadata?.annotations,
          ownerReferences: [owner],
        },
        spec: { ...template.spec, nodeName },
        status: {
          phase: "Pending",
          ...(nodeName === undefined && { conditions: [UNSCHEDULABLE] }),
        },
      } as unknown as Stored) as Pod;
      if (nodeName) kubelet.start(pod, template.spec.containers[0]?.image, () => workOf(job));
    }
    setStatus("jobs", job, { startTime, active, ...(kept === 0 && { ready: 0 }) });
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

  const podsOf = (job: Job): Pod[] =>
    ([...api.table("pods").objects.values()] as Pod[]).filter(
      ({ metadata }) => metadata.ownerReferences?.[0]?.uid === job.metadata.uid,
    );
  const livePodsOf = (job: Job): Pod[] => podsOf(job).filter((pod) => !isTerminal(pod));

  /**
   * Counts these pods, replaces the failed ones, and ends the Job when none is alive. A pod counts once, however it ends later.
   * @param reason why the Job fails, whatever its backoffLimit is
   */
  function count(job: Job, pods: readonly Pod[], reason?: string): void {
    const { uid } = job.metadata;
    const { parallelism = 1 } = job.spec as unknown as JobSpec;
    let { succeeded = 0, failed = 0 } = job.status ?? {};
    function add({ metadata, status }: Pod): void {
      if (counted.has(metadata.uid)) return;
      counted.add(metadata.uid);
      if (status?.phase === "Succeeded") succeeded++;
      else failed++;
    }
    pods.forEach(add);
    const why = reason ?? (failed > limitOf(job) ? BACKOFF : undefined);
    if (why !== undefined && !failures.has(uid)) failures.set(uid, why);
    const failure = failures.get(uid);
    const stopped = failure === undefined ? [] : livePodsOf(job);
    stopped.forEach(add);
    for (const { metadata } of stopped) api.delete("pods", metadata);
    const counts = { succeeded: succeeded || null, failed: failed || null };
    const live = livePodsOf(job);
    if (live.length === 0 && (failure !== undefined || succeeded >= parallelism))
      return finish(job, failure, counts);
    const isReplaced = failure === undefined && failed > (job.status?.failed ?? 0);
    const active = live.filter(({ metadata }) => !counted.has(metadata.uid)).length;
    setStatus("jobs", job, {
      ...counts,
      ...(failure && { conditions: [{ type: "FailureTarget", status: "True", reason: failure }] }),
      ...(isReplaced && { active: active || null, ready: active }),
    });
    const { first, most } = REPLACEMENT_MS;
    const backOffMs = Math.min(first * 2 ** (failed - 1), most);
    if (isReplaced)
      time.after(pods.some(isWrittenOff) ? BATCH_MS : backOffMs, () => createPod(job));
  }

  function applyLimit(patched: Job): void {
    const job = current("jobs", patched);
    if (job === undefined || hasEnded(job)) return;
    if ((job.status?.failed ?? 0) > limitOf(job)) return count(job, []);
    for (const pod of livePodsOf(job)) if (restartsOf(pod) > 0) sync(pod);
  }

  function finish(job: Job, failure: string | undefined, counts: object): void {
    made.delete(job.metadata.uid);
    const at = stamp(time.now);
    const how = { status: "True", reason: failure ?? "CompletionsReached", lastTransitionTime: at };
    const types = failure === undefined ? ["Complete"] : ["FailureTarget", "Failed"];
    setStatus("jobs", job, {
      active: null,
      ready: 0,
      conditions: types.map((type) => ({ type, ...how })),
      ...counts,
      ...(failure === undefined && { completionTime: at }),
    });
    expire(job);
  }

  /** @param pod has ended, was restarted, or is deleted */
  function sync(pod: Pod): void {
    const job = current("jobs", ownerOf(pod));
    if (job === undefined || hasEnded(job)) return;
    const { podFailurePolicy, podReplacementPolicy } = job.spec as unknown as JobSpec;
    const isDeleted = pod.metadata.deletionTimestamp !== undefined;
    const isOver = isTerminal(pod) || current("pods", pod) === undefined;
    if (
      isDeleted &&
      job.metadata.deletionTimestamp !== undefined &&
      !failures.has(job.metadata.uid)
    )
      return isOver ? setStatus("jobs", job, { active: null, ready: 0 }) : undefined;
    // Without one of these policies, a pod has failed from its deletion on.
    const waitsForEnd = podFailurePolicy !== undefined || podReplacementPolicy === "Failed";
    if (isDeleted && !isOver && waitsForEnd) return;
    if (pod.status?.phase === "Succeeded") return count(job, [pod]);
    if (!isDeleted && !isOver)
      return restartsOf(pod) >= limitOf(job) ? count(job, [pod], BACKOFF) : undefined;
    const { exitCode = 0 } = pod.status?.containerStatuses?.[0]?.state?.terminated ?? {};
    const isFinal = podFailurePolicy?.rules.some(({ onExitCodes }) =>
      onExitCodes.values.includes(exitCode),
    );
    count(job, [pod], isFinal === true ? "PodFailurePolicy" : undefined);
  }

  function exceedDeadline(patched: Job): void {
    const job = current("jobs", patched);
    if (job === undefined || hasEnded(job)) return;
    // The deadline does not run while the Job is suspended.
    if ((job.spec as unknown as JobSpec).suspend !== true)
      count(job, podsOf(job), "DeadlineExceeded");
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
    else if (after && limitOf(after) !== limitOf(before))
      time.after(SYNC_MS, () => applyLimit(after));
    const seconds = deadlineOf(after);
    if (seconds === undefined || seconds === deadlineOf(before)) return;
    const end = Date.parse(after!.status?.startTime ?? stamp(time.now)) + seconds * 1000;
    time.after(Math.max(SYNC_MS, end - time.now), () => exceedDeadline(after!));
  });
  api.on<Pod>("pods", ({ before, after }) => {
    if (after?.metadata.ownerReferences === undefined) return;
    const { phase } = after.status ?? {};
    if (phase === "Running" && before?.status?.phase !== phase)
      setStatus("jobs", ownerOf(after), { ready: 1 });
    if (isTerminal(after)) ended.set(after.metadata.uid, after);
    const isRestarted = restartsOf(after) > 0;
    if (isTerminal(after) || isRestarted || after.metadata.deletionTimestamp !== undefined)
      time.after(SYNC_MS, () => sync(ended.get(after.metadata.uid) ?? after));
  });

  return {
    /** The kubelets do not have the containers of the restored pods, and their Jobs fail. */
    restored(): void {
      counted.clear();
      ended.clear();
      failures.clear();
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
          if (pod.metadata.ownerReferences !== undefined) kubelet.lose(pod as Pod);
        for (const job of jobs as Job[]) {
          const now = current("jobs", job);
          if (now === undefined || unseen.includes(job)) continue;
          if (!hasEnded(now)) finish(now, BACKOFF, { failed: 1 });
        }
      });
    },
  };
}
