/** What the CronJob of a reference needs right before and after the POST of a Job (docs/design/extensions.md#falling-back). */
import type { CronJob } from "../../api/cron-job.ts";
import { keyOf } from "../../api/names.ts";
import { messageOf } from "../../base/text.ts";
import type { Run } from "../../domain/formats/run.ts";
import { isGuarded } from "../../domain/takeover/guard.ts";
import { holdOf, lastTimeOf } from "../../domain/takeover/hold.ts";
import { mustListFirst } from "../../domain/takeover/lease.ts";
import {
  referenceOf,
  type ControllerLease,
  type Resolved,
} from "../../domain/takeover/reference.ts";
import { resources } from "../../kube/kinds.ts";
import type { StepExtensions } from "../context/context.ts";
import type { SharedOptions } from "../context/options.ts";
import type { Keeper } from "./keeper.ts";
import type { References } from "./references.ts";
import { patchLease } from "./steps.ts";

type HookOptions = Pick<SharedOptions, "client" | "correctedClock">;

/** A lease that was taken out of a Takeover, and the version without it. */
interface Removed {
  lease: ControllerLease;
  resourceVersion: string;
}

export function createBeforePost(
  o: HookOptions,
  references: Pick<References, "owners">,
  keeper: Pick<Keeper, "writeStatus">,
): StepExtensions["beforePost"] {
  return async (key, run) => {
    const owner = references.owners.cached(key);
    const { cronJob, lease } = referenceOf(owner) ?? {};
    if (owner === undefined || cronJob === undefined) return {};
    const { namespace, name } = cronJob.metadata;
    const place = { namespace, name };
    let removed: Removed | undefined;
    try {
      if (!(await isOurs(o, owner, cronJob, run))) {
        return { wait: `the controller of CronJob ${name} may start a run` };
      }
      // ORDER: before the POST. After a crash the controller would not know of the Job, and start the next time beside it.
      if (lease !== undefined && mustListFirst(owner, cronJob)) {
        const { metadata } = await patchLease(o.client, place, undefined);
        removed = { lease, resourceVersion: metadata.resourceVersion };
      }
    } catch (error) {
      return { wait: `CronJob ${name}: ${messageOf(error)}` };
    }
    // CRASH WINDOW lease removed -> lease restored: the CronJob waits until a replica is back.
    async function afterPost(): Promise<void> {
      if (!(await keeper.writeStatus(keyOf(namespace, name))) || removed === undefined) return;
      // If this fails, the keeper writes a lease.
      await patchLease(o.client, place, removed.lease, removed.resourceVersion).catch(
        () => undefined,
      );
    }
    return { afterPost };
  };
}

/** Whether the controller has not started this run, and cannot start it now. */
async function isOurs(
  { client, correctedClock }: HookOptions,
  owner: Resolved,
  cronJob: CronJob,
  { tick, manual }: Run,
): Promise<boolean> {
  if (manual !== undefined) return true;
  const hold = holdOf(owner, cronJob);
  if (hold === undefined || !isGuarded(owner, correctedClock.now())) return false;
  if (!hold.byPolicy || tick <= lastTimeOf(cronJob)) return true;
  // The watch may be behind, and the Job of the controller gone again.
  const { namespace, name } = cronJob.metadata;
  const live = await client.get(resources.cronJobs, { namespace, name });
  return holdOf(owner, live)?.after === hold.after;
}
