/** A run waits for a pod on a lost node. Kubernetes does not replace such a pod, and no later run starts beside it. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Run } from "../formats/run.ts";
import type { LostPod } from "../job/evidence.ts";
import { no, type Verdict } from "./verdict.ts";

interface Facts {
  owner: LockedCronJob;
  lostPods?: readonly LostPod[];
  now: number;
}

export function nodeLost({ lostPods = [], now }: Facts, runs: readonly Run[]): Verdict | undefined {
  // Each replica has to name the same pod, or they would overwrite each other's status.
  const pods = lostPods.toSorted((a, b) => a.name.localeCompare(b.name));
  for (const { name, node, jobUid, from } of pods) {
    const run = runs.find(({ jobUID }) => jobUID === jobUid);
    if (run === undefined || from > now) continue;
    const wait = `Job ${run.jobName} waits for pod ${name}, because node ${node} does not answer`;
    return no(Reason.NodeLost, `${wait}. The program may still be running there`);
  }
  return undefined;
}

/** When the next pod counts as lost, which changes no object, ms. */
export const nextLossAt = ({ lostPods = [], now }: Facts): number =>
  Math.min(...lostPods.map(({ from }) => (from > now ? from : Infinity)));
