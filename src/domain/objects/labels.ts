/** All labels of a LockedCronJob whose metadata a replica keeps only in part. People select deleted jobs by them. */
import type { LockedCronJob, ObjectMeta } from "../../api/types.ts";

/** Characters of JSON. Users write them, and each replica holds those of all jobs. */
const MAX_KEPT_LABELS = 2_048;

export type WithLabels = LockedCronJob & { labelsJson?: string };

/** For the kept copy. @param metadata as the API server has sent it */
export function labelFacts({ labels = {} }: ObjectMeta): Pick<WithLabels, "labelsJson"> {
  const labelsJson = JSON.stringify(labels);
  return labelsJson.length > MAX_KEPT_LABELS ? {} : { labelsJson };
}

/** undefined: they were too long to be kept. */
export const allLabelsOf = ({ labelsJson }: WithLabels): Record<string, string> | undefined =>
  labelsJson === undefined ? undefined : (JSON.parse(labelsJson) as Record<string, string>);
