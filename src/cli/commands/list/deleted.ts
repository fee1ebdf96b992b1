/** The deleted jobs of `list --problems`. */
import { span } from "../../../base/text.ts";
import { OF_DELETED_JOBS } from "../../../domain/formats/remains.ts";
import { deletedSince, openRunsIn } from "../../../domain/status/deleted.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { undefinedIfForbidden } from "../../../kube/errors.ts";
import { objectKey } from "../../../kube/resources.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import { listDeleted, toDeleteHistory, type Left } from "../../cluster/deleted.ts";
import type { Call } from "../../framework/command.ts";

/** Those that have the alert LockedCronJobDeleted. A person who may not list Histories gets none. */
export async function deletedProblems(
  cluster: Cluster,
  call: Call,
  living: readonly LockedCronJob[],
  now: number,
): Promise<Left[]> {
  const isProblem = (remains: Left["remains"]): boolean => deletedSince(remains, now) !== undefined;
  const listing = listDeleted(cluster, call, living, isProblem, OF_DELETED_JOBS);
  return (await undefinedIfForbidden(listing)) ?? [];
}

export function deletedText({ object, remains }: Left, now: number): string {
  const open = openRunsIn(remains);
  const had = [
    remains.hasDeadline === true && "a deadline",
    open > 0 && `${open} open ${open === 1 ? "run" : "runs"}`,
  ].filter(Boolean);
  const age = span(now - (remains.deletedAt ?? now));
  return `${objectKey(object)} had ${had.join(" and ")}, and was found deleted ${age} ago. Create it again, or accept that: ${toDeleteHistory(object)}\n`;
}
