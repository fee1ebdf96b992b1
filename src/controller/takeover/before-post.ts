/** The last check before the POST of a scheduled run of a reference. */
import type { Run } from "../../domain/ledger/ledger.ts";
import { messageOf } from "../../base/text.ts";
import { isGuarded } from "../../domain/takeover/guard.ts";
import { holdOf, lastTimeOf } from "../../domain/takeover/hold.ts";
import { referenceOf, type Resolved } from "../../domain/takeover/reference.ts";
import { resources } from "../../kube/kinds.ts";
import type { SharedOptions } from "../options.ts";

/** @returns why the POST must not leave now */
export async function whyNoPost(
  { client, correctedClock }: Pick<SharedOptions, "client" | "correctedClock">,
  owner: Resolved,
  { tick, manual }: Run,
): Promise<string | undefined> {
  const { cronJob } = referenceOf(owner) ?? {};
  if (cronJob === undefined || manual !== undefined) return undefined;
  const hold = holdOf(owner, cronJob);
  const changed = `the controller of CronJob ${cronJob.metadata.name} may have started a run`;
  if (hold === undefined || !isGuarded(owner, correctedClock.now())) return changed;
  if (!hold.byPolicy || tick <= lastTimeOf(cronJob)) return undefined;
  try {
    // The watch may be behind, and the Job of the controller gone again.
    const { namespace, name } = cronJob.metadata;
    const live = await client.get(resources.cronJobs, { namespace, name });
    return holdOf(owner, live)?.after === hold.after ? undefined : changed;
  } catch (error) {
    return `CronJob ${cronJob.metadata.name}: ${messageOf(error)}`;
  }
}
