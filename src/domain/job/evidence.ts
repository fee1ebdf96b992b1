/** What the pods of a Job say of its run, and why that can leave a doubt. Pure. */
import { clipped } from "../../base/text.ts";
import type { Doubt, WorkOfRun } from "./pod-end.ts";

export interface Exit {
  pod: string;
  container: string;
  exitCode: number;
  /** In the words of the kubelet, such as `OOMKilled`. */
  exitReason: string | undefined;
}

export interface Evidence {
  /** A success has none. */
  work?: WorkOfRun | undefined;
  /** Of the container whose log tells why it failed. */
  exit?: Exit | undefined;
  /** The pod that `work` comes from, if this replica has seen it. */
  pod?: { name: string; hasSucceeded: boolean; eviction: string | undefined } | undefined;
  /** Why the end of a pod could not be looked for. */
  error?: string | undefined;
}

/** A pod that stays until its node returns or is deleted. */
export interface LostPod {
  name: string;
  node: string;
  jobUid: string;
  /** From when it counts as lost, ms. */
  from: number;
  /** It was deleted by force, and only its Job keeps it. */
  isForced: boolean;
}

const DOUBTS: Readonly<Record<Doubt, (pod: string) => string>> = {
  Finished: (pod) => `a container of ${pod} exited with 0`,
  Interrupted: (pod) => `${pod} got SIGTERM, and its program exited with 0`,
  Unknown: (pod) =>
    `${pod} has no reliable exit code, as when its node is lost or restarts (runtimes then also report 255)`,
  Repeated: (pod) =>
    `Kubernetes has started the program again after ${pod} may have finished, and the work may be done twice`,
  Unseen: () => "a pod was removed, and its end is not known",
};

/** Why the work may be done, as a clause. */
export function doubtText(work: Doubt, { pod, error, exit }: Evidence): string {
  const doubt = DOUBTS[work](pod === undefined ? "a pod" : `pod ${pod.name}`);
  const text = work === "Finished" && exit && pod ? doubt + besideText(exit, pod.name) : doubt;
  const detail = pod?.eviction ? `the pod ${pod.eviction}` : error && clipped(error, 200);
  return detail ? `${text} (${detail})` : text;
}

/** What has failed beside the work that is done. That decides between a confirmation and a retry. */
const besideText = ({ pod, container, exitCode }: Exit, finished: string): string =>
  pod === finished
    ? `, and its container ${container} with ${exitCode}`
    : `, pod ${pod} exited with ${exitCode}, and a retry would repeat both`;
