/** What a replica remembers of the pods of runs. Users write them, so it keeps only what a decision needs. */
import { keyOf, NAME_LABEL, type Key } from "../../api/names.ts";
import type { DetailedPod } from "../../api/pod.ts";
import type { KubeObject } from "../../api/types.ts";
import { createRecent } from "../../base/recent.ts";
import { clipped } from "../../base/text.ts";
import { isStoppedByKubelet } from "../../domain/job/container-end.ts";
import type { LostPod } from "../../domain/job/evidence.ts";
import { reportOf, withOtherVersion, type PodReport } from "../../domain/job/pod-report.ts";
import { evictionClause, nodeLostAt } from "../../domain/job/pods.ts";
import { keptOfListedPod, keptOfPod } from "../caches/kept.ts";
import { isNewer } from "../caches/latest.ts";
import type { JobRef } from "../ports/interfaces.ts";
import { firstExitOf, JOB_UID_LABEL, lastCrashOf, newestExit, type TimedExit } from "./pods.ts";

export interface SeenPod extends KubeObject {
  jobUid: string;
  /** By its phase, as for LIVE_PODS. */
  hasEnded: boolean;
  report: PodReport;
  exit: TimedExit | undefined;
  /** Of all versions that this replica has seen. */
  crash: TimedExit | undefined;
  /** That Kubernetes has ended it, and why. */
  eviction: string | undefined;
  lost: LostPod | undefined;
}

/** Of all namespaces together. A forgotten pod still exists, or its Job has its end. */
export const MOST_PODS = 5_000;
/** Characters. Kubernetes can write long messages. */
const MAX_EVICTION = 250;

/** A kubelet that returns from a reboot may also refuse a pod that it has run before. */
function refusalClause(pod: DetailedPod, { isRefused }: PodReport): string | undefined {
  const { phase, reason } = pod.status ?? {};
  const isLate =
    phase === "Failed" && !isStoppedByKubelet(pod) && evictionClause(pod) === undefined;
  return reason !== undefined && (isRefused || isLate)
    ? `was refused by its kubelet (${reason})`
    : undefined;
}

export function seenOf(pod: DetailedPod): SeenPod {
  const { phase } = pod.status ?? {};
  const { name, labels, deletionGracePeriodSeconds } = pod.metadata;
  const jobUid = labels?.[JOB_UID_LABEL] ?? "";
  const report = reportOf(pod);
  const eviction = refusalClause(pod, report) ?? evictionClause(pod);
  const from = nodeLostAt(pod);
  return {
    ...keptOfPod(pod),
    jobUid,
    hasEnded: phase === "Succeeded" || phase === "Failed",
    report,
    exit: phase === "Failed" ? firstExitOf(keptOfListedPod(pod)) : undefined,
    crash: lastCrashOf(pod),
    eviction: eviction && clipped(eviction, MAX_EVICTION),
    lost:
      from === undefined
        ? undefined
        : {
            name,
            node: pod.spec?.nodeName ?? "",
            jobUid,
            from,
            isForced: deletionGracePeriodSeconds === 0,
          },
  };
}

export const ownerOf = ({ metadata: { namespace, labels } }: KubeObject): Key =>
  keyOf(namespace, labels?.[NAME_LABEL] ?? "");

export interface SeenPods {
  add(pod: SeenPod): void;
  of(job: JobRef): SeenPod[];
}

/**
 * The newer version counts, unless the older one is the first after an exit with 0, which shows whether a deletion came before that
 * end, or shows a refusal, whose time a later write would hide.
 */
function joined(older: SeenPod, newer: SeenPod): SeenPod {
  const { hasSucceeded, work, isRefused } = older.report;
  const isTelling = hasSucceeded || work === "Interrupted" || isRefused;
  const [last, other] = isTelling ? [older, newer] : [newer, older];
  return {
    ...last,
    report: withOtherVersion(last.report, other.report),
    crash: older.crash ? newestExit([older.crash, newer.crash]) : last.crash,
  };
}

/** What all versions of each pod show, from watches, lists and replays. */
export function createSeenPods(): SeenPods {
  const pods = createRecent<SeenPod>(MOST_PODS, unlist);
  const byJob = new Map<string, Set<SeenPod>>();
  const jobKeyOf = ({ metadata, jobUid }: SeenPod): string => keyOf(metadata.namespace, jobUid);

  function unlist(pod: SeenPod): void {
    const ofJob = byJob.get(jobKeyOf(pod));
    ofJob?.delete(pod);
    if (ofJob?.size === 0) byJob.delete(jobKeyOf(pod));
  }

  return {
    add(pod) {
      const { uid, resourceVersion } = pod.metadata;
      const known = pods.get(uid);
      const isOld =
        known !== undefined && !isNewer(resourceVersion, known.metadata.resourceVersion);
      const [older, newer] = isOld ? [pod, known] : [known, pod];
      const kept = older === undefined ? newer : joined(older, newer);
      if (known !== undefined) unlist(known);
      pods.set(uid, kept);
      byJob.set(jobKeyOf(kept), (byJob.get(jobKeyOf(kept)) ?? new Set<SeenPod>()).add(kept));
    },
    of: ({ namespace, uid }) => [...(byJob.get(keyOf(namespace, uid)) ?? [])],
  };
}

export interface LostPods {
  /** @param lost undefined if its node answers, or the pod is gone */
  note(pod: KubeObject, lost: LostPod | undefined): void;
  of(key: Key): LostPod[];
}

/** The pods on lost nodes, by their LockedCronJob. Such a pod may not change for days, so it must not age out like the others. */
export function createLostPods(onChange: (key: Key) => void): LostPods {
  const byOwner = new Map<Key, Map<string, LostPod>>();
  return {
    note(pod, lost) {
      const { uid } = pod.metadata;
      const key = ownerOf(pod);
      if (lost === undefined && byOwner.get(key)?.has(uid) !== true) return;
      const all = byOwner.get(key) ?? new Map<string, LostPod>();
      if (lost === undefined) all.delete(uid);
      else all.set(uid, lost);
      if (all.size === 0) byOwner.delete(key);
      else byOwner.set(key, all);
      onChange(key);
    },
    of: (key) => [...(byOwner.get(key)?.values() ?? [])],
  };
}
