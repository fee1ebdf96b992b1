import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import { objectKey } from "../../kube/resources.ts";

/** The other jobs that have one of these in spec.after. */
export function followersOf(
  objects: readonly LockedCronJob[],
  all: Iterable<LockedCronJob>,
): LockedCronJob[] {
  const keys = new Set(objects.map(objectKey));
  return [...all].filter(
    (one) =>
      upstreamNames(one.spec).some((name) => keys.has(keyOf(one.metadata.namespace, name))) &&
      !keys.has(objectKey(one)),
  );
}
