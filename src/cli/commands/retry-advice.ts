/** A command recommends `retry` only if the history allows it. The status alone does not show an earlier or a later success. */
import type { LockedCronJob } from "../../api/types.ts";
import { refuseStuck } from "../../client/requests/manual-runs.ts";
import { whyPartlyDone } from "../../client/periods/partly-done.ts";
import { whyNoRetry } from "../../client/requests/retry.ts";
import type { Named } from "../cluster/cluster.ts";
import type { Action } from "../../client/advice/actions.ts";
import { rfc3339 } from "../../base/text.ts";
import { Refusal, refusalOf } from "../../domain/requests/change.ts";
import { recordsOf } from "../cluster/records.ts";

/** Why `retry` would refuse the action, or repeat work; undefined if it would not, or if the history cannot be read. */
export async function refusalOfRetry(
  named: Named,
  action: Omit<Action, "purpose">,
  now: number,
): Promise<string | undefined> {
  const { verb, name = named.name, job, tick, words = [] } = action;
  if (verb !== "retry" || words.includes("--all")) return undefined;
  const wanted = {
    run: job ?? (tick === undefined ? undefined : rfc3339(tick)),
    hasDownstream: words.includes("--downstream"),
    isUnfinished: words.includes("--unfinished"),
  };
  return recordsOf({ ...named, name }).then(
    (records) => whyPartlyDone(records, action, now) ?? whyNoRetry(records, wanted, now),
    (error: unknown) => (error instanceof Refusal ? error.message : undefined),
  );
}

/** Why this job can get no retry at all, as while its CronJob is deleted. That also holds for `--all`. */
export const whyStuck = (object: LockedCronJob, { verb, name }: Action): string | undefined =>
  verb === "retry" && name === undefined ? refusalOf(() => refuseStuck(object)) : undefined;
