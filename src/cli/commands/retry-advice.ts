/** A command recommends `retry` only if the history allows it. The status alone does not show an earlier or a later success. */
import { whyPartlyDone } from "../../client/view/partly-done.ts";
import { whyNoRetry } from "../../client/requests/retry.ts";
import type { Named } from "../cluster/cluster.ts";
import type { Action } from "../../client/view/actions.ts";
import { rfc3339 } from "../../base/text.ts";
import { Refusal } from "../../domain/manual/change.ts";
import { recordsOf } from "./history.ts";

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
