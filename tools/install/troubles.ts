/** What the objects of a release say: whether it is ready, and why not. */

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
}

interface ContainerStatus {
  readonly ready?: boolean;
  readonly restartCount?: number;
  readonly state?: { readonly waiting?: { readonly reason?: string; readonly message?: string } };
}

/** A Deployment, a StatefulSet or a Pod. */
export interface Item {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly uid?: string;
    readonly generation?: number;
    readonly deletionTimestamp?: string;
    readonly labels?: Readonly<Record<string, string>>;
  };
  readonly spec?: { readonly replicas?: number };
  readonly status?: {
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly updatedReplicas?: number;
    readonly readyReplicas?: number;
    readonly phase?: string;
    readonly conditions?: readonly Condition[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

export interface Trouble {
  readonly item: Item;
  /** `pull` and `crash` seldom pass by themselves. `unready` is normal for a while. */
  readonly cause: "pull" | "crash" | "schedule" | "refused" | "unready";
  readonly reason: string;
  readonly message?: string | undefined;
}

const PULL = /^(ErrImagePull|ImagePullBackOff|ErrImageNeverPull|InvalidImageName)$/;
const CRASHES = 3;

function podTrouble(item: Item): Trouble | undefined {
  const { phase = "Pending", conditions = [], ...status } = item.status ?? {};
  if (phase === "Succeeded" || item.metadata.deletionTimestamp !== undefined) return undefined;
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const unready = containers.filter(({ ready }) => ready !== true);
  const waits = unready.flatMap(({ state }) => state?.waiting ?? []);
  const pull = waits.find(({ reason = "" }) => PULL.test(reason));
  if (pull) return { item, cause: "pull", reason: pull.reason ?? "", message: pull.message };
  if (unready.some(({ restartCount = 0 }) => restartCount >= CRASHES)) {
    return { item, cause: "crash", reason: "CrashLoopBackOff" };
  }
  const scheduled = conditions.find(({ type }) => type === "PodScheduled");
  if (scheduled?.status === "False") {
    return { item, cause: "schedule", reason: "Unschedulable", message: scheduled.message };
  }
  if (containers.length > 0 && unready.length === 0) return undefined;
  const reason = waits[0]?.reason ?? (phase === "Running" ? "not ready" : phase);
  return { item, cause: "unready", reason, message: waits[0]?.message };
}

function workloadTrouble(item: Item): Trouble | undefined {
  const { observedGeneration = 0, conditions = [], ...counts } = item.status ?? {};
  const { replicas = 0, updatedReplicas = 0, readyReplicas = 0 } = counts;
  const wanted = item.spec?.replicas ?? 1;
  const isSeen = observedGeneration >= (item.metadata.generation ?? 0);
  if (isSeen && [replicas, updatedReplicas, readyReplicas].every((count) => count === wanted)) {
    return undefined;
  }
  const refusal = conditions.find(({ type }) => type === "ReplicaFailure");
  if (refusal) return { item, cause: "refused", reason: "FailedCreate", message: refusal.message };
  const reason = `${updatedReplicas} of ${wanted} pods are up to date, and ${readyReplicas} ready`;
  return { item, cause: "unready", reason };
}

export const troublesOf = (items: readonly Item[]): Trouble[] =>
  items.flatMap((item) => (item.kind === "Pod" ? podTrouble(item) : workloadTrouble(item)) ?? []);

/** Each workload has its new pods, all ready, and no old ones. */
export function isRolledOut(items: readonly Item[]): boolean {
  const workloads = items.filter(({ kind }) => kind !== "Pod");
  return workloads.length > 0 && troublesOf(workloads).length === 0;
}
