/** The jobs that come after the one that a command names. */
import type { LockedCronJob } from "../../api/types.ts";
import { openText, openTimesCommand } from "../../client/advice/open-times.ts";
import { jobsAfter } from "../../client/facts/requests.ts";
import { resources } from "../../kube/kinds.ts";
import type { Io } from "../framework/command.ts";
import type { Named } from "./cluster.ts";

export const readFollowers = async (
  { client, namespace }: Named,
  object: LockedCronJob,
): Promise<LockedCronJob[]> =>
  jobsAfter(object, (await client.list(resources.lockedCronJobs, { namespace })).items);

/** A time that a later job has missed stays open there when its cause is repaired. */
export async function tellOpenFollowers(
  named: Named,
  object: LockedCronJob,
  io: Io,
): Promise<void> {
  // The request is written. A script that saw a failure would send it again.
  for (const follower of await readFollowers(named, object).catch(() => [])) {
    const { count = 0 } = follower.status?.openTimes ?? {};
    if (count > 0)
      await io.out(
        `In ${follower.metadata.name}, ${openText(count)}. For what stays open there: ${openTimesCommand(follower)}\n`,
      );
  }
}
