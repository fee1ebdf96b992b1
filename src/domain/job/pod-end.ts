/** Whether the pods of a Job have done their work (docs/design/launch.md#the-pod-watch). Pure. */
import { POD_END_PREFIX } from "../../api/names.ts";
import type { Job } from "../../api/types.ts";
import { countsEachPod, isManagedElsewhere, trustsExitCode } from "./job.ts";
import type { PodReport } from "./pod-report.ts";

/** `Ignored` and `Fatal` pods are unfinished or unstarted, and match a rule of podFailurePolicy. Jobs store these words. */
// oxfmt-ignore
const ENDS = ["Finished", "Interrupted", "Unknown", "Fatal", "Ignored", "Unfinished", "Unstarted"] as const;
export type PodEnd = (typeof ENDS)[number];

/** The most ends that a Job stores. These take a quarter of the size that its annotations may have. */
export const MOST_STORED = 1_000;

export interface FailureRule {
  action: string;
  onExitCodes?: { containerName?: string | null; operator: string; values: number[] } | null;
  onPodConditions?: { type: string; status?: string }[] | null;
}

const ACTIONS: Readonly<Record<string, PodEnd>> = { Ignore: "Ignored", FailIndex: "Fatal" };

/** As in the Job controller, the first matching rule counts. The reason of the failed Job tells of FailJob. */
export function endOfPod(report: PodReport, job: Job | undefined): PodEnd {
  if (isInDoubt(report.work)) return report.work;
  const { rules = [] } = (job?.spec?.["podFailurePolicy"] ?? {}) as { rules?: FailureRule[] };
  return ACTIONS[rules.find((rule) => matches(rule, report))?.action ?? ""] ?? report.work;
}

function matches({ onExitCodes, onPodConditions }: FailureRule, report: PodReport): boolean {
  if (!onExitCodes) {
    return (onPodConditions ?? []).some(({ type, status = "True" }) =>
      report.conditions.includes(`${type}=${status}`),
    );
  }
  const { containerName, operator, values } = onExitCodes;
  return report.codes.some(
    ([name, code]) =>
      (containerName ?? name) === name && values.includes(code) === (operator === "In"),
  );
}

/** The ends that a Job has in its annotations, by the uid of the pod. */
export function storedEnds(job: Job | undefined): Map<string, PodEnd> {
  return new Map(
    Object.entries(job?.metadata.annotations ?? {})
      .filter(([name]) => name.startsWith(POD_END_PREFIX))
      .map(([name, word]) => [
        name.slice(POD_END_PREFIX.length),
        ENDS.find((end) => end === word) ?? "Unknown",
      ]),
  );
}

/** Whether the Job counts a pod whose end is neither stored nor reported. */
export function lacksEnds(job: Job | undefined, reports: readonly PodReport[]): boolean {
  const { succeeded = 0, failed = 0 } = job?.status ?? {};
  const reported = reports.filter(({ isFinal }) => isFinal).map(({ uid }) => uid);
  return new Set([...storedEnds(job).keys(), ...reported]).size < succeeded + failed;
}

/**
 * `Unseen`: the end of a pod is not known, but may still turn up. `Repeated`: the Job is complete, and Kubernetes has started the
 * program again after it may have finished.
 */
const DOUBTS = ["Finished", "Interrupted", "Unknown", "Unseen", "Repeated"] as const;
export type Doubt = (typeof DOUBTS)[number];

/** Only after `Unfinished` and `Unstarted` may a try follow. */
export type WorkOfRun = Exclude<PodEnd, "Ignored"> | Doubt;

export const isInDoubt = (work: WorkOfRun | PodEnd | undefined): work is Doubt =>
  DOUBTS.some((doubt) => doubt === work);

/**
 * Whether a further start of this pod's program, which Kubernetes is about to make or has made, may do the work twice. The Job also
 * waits for a pod that is deleted by force, whose node may still report a plain error.
 */
export const forbidsRepeat = (report: PodReport): boolean =>
  report.isRestartedInDoubt || (report.hasFailed && isInDoubt(report.work));

/**
 * Kubernetes counts a pod as failed from its deletion on, however it ends. So each failed pod needs a report.
 * @param job undefined: it is gone
 * @param leastPods how many pods to expect, whatever the Job counts. A deleted Job counts none
 */
export function workOfRun(
  job: Job | undefined,
  reports: readonly PodReport[],
  leastPods = 0,
): WorkOfRun {
  const known = new Map<string, PodEnd | "Unseen">(storedEnds(job));
  for (const report of reports) {
    if (report.isFinal || report.work !== "Unknown") known.set(report.uid, endOfPod(report, job));
    else if (!known.has(report.uid)) known.set(report.uid, "Unseen");
  }
  const ends = [...known.values()];
  const { succeeded = 0, failed = 0, conditions = [] } = job?.status ?? {};
  const expected = job !== undefined && isManagedElsewhere(job) ? 0 : Math.max(failed, leastPods);
  if (ends.includes("Interrupted")) return "Interrupted";
  if (succeeded > 0 || ends.includes("Finished")) return "Finished";
  if (ends.includes("Unknown") || reports.some(({ isRestartedInDoubt }) => isRestartedInDoubt))
    return "Unknown";
  // An ignored pod is not in the count, so it must not stand in for one that is.
  if (ends.includes("Unseen") || ends.filter((end) => end !== "Ignored").length < expected)
    return "Unseen";
  const isFatal =
    ends.includes("Fatal") || conditions.some(({ reason }) => reason === "PodFailurePolicy");
  if (isFatal) return "Fatal";
  // The Job may have had a pod that it does not count, and that nobody has seen.
  const isEachKnown = ends.length > 0 && (job === undefined || countsEachPod(job));
  return isEachKnown && ends.every((end) => end === "Unstarted") ? "Unstarted" : "Unfinished";
}

/**
 * Kubernetes counts an interrupted pod as succeeded, if it ends before the Job controller sees its deletion, or is not deleted at
 * all. So each success of a complete Job needs a pod that has finished by itself, and each failure a pod that has not.
 * @param job undefined: it is gone
 * @param stopped the uids of pods that the kubelet has stopped, as an event tells
 * @returns undefined when the run has succeeded
 */
export function doubtOfSuccess(
  job: Job | undefined,
  reports: readonly PodReport[],
  stopped: readonly string[] = [],
): Doubt | undefined {
  const known = storedEnds(job);
  for (const { uid, hasSucceeded, isFinal, work } of reports.filter((one) => !one.looksCleanedUp)) {
    // The replica that has stored an end may have seen an earlier version of the pod.
    if (hasSucceeded && (work === "Finished" || !known.has(uid))) known.set(uid, work);
    else if (work === "Interrupted" && !hasSucceeded) known.set(uid, work);
    else if (isFinal && !hasSucceeded) known.delete(uid);
  }
  const ends = Array.from(known, ([uid, end]) => (stopped.includes(uid) ? "Interrupted" : end));
  const finished = ends.filter((end) => end === "Finished").length;
  const { succeeded = 0, conditions = [] } = job?.status ?? { succeeded: 1 };
  // With a successPolicy, the Job controller itself stops the pods that it does not need.
  if (conditions.some(({ reason }) => reason === "SuccessPolicy") && finished > 0) return undefined;
  if (job !== undefined && mayHaveRepeated(job, reports)) return "Repeated";
  if (finished >= succeeded || (job !== undefined && trustsExitCode(job))) return undefined;
  if (ends.includes("Interrupted")) return "Interrupted";
  // The pods of a deleted Job are gone for that reason.
  const isDeleted = job === undefined || job.metadata.deletionTimestamp !== undefined;
  return isDeleted || finished >= MOST_STORED ? undefined : "Unseen";
}

/** Whether the pods of a complete Job may have done the work more often than it asks for. */
function mayHaveRepeated(job: Job, reports: readonly PodReport[]): boolean {
  // An author who writes TerminatingOrFailed has said that a repetition does no harm.
  if (job.spec?.["podReplacementPolicy"] !== "Failed") return false;
  if (reports.some(forbidsRepeat)) return true;
  const known = storedEnds(job);
  for (const report of reports) if (report.isFinal) known.set(report.uid, endOfPod(report, job));
  const { succeeded = 0, failed = 0 } = job.status ?? {};
  const undone = [...known.values()].filter((end) => !isInDoubt(end));
  // An ignored pod is not in the count, so it must not stand in for one that is.
  const lacksFailure = undone.filter((end) => end !== "Ignored").length < failed;
  return (lacksFailure && known.size < MOST_STORED) || known.size - undone.length > succeeded;
}
