/** Reads the ledger and the history of the job that a command names. */
import { readKept, requireRecords } from "../../client/cluster/records.ts";
import type { Records, Seen } from "../../client/facts/records.ts";
import type { HistoryContents } from "../../domain/formats/history.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { historyIn } from "../../kube/history.ts";
import { lockedCronJobs, type Named } from "./cluster.ts";
import { lookFor } from "./request.ts";

export async function historyOf({
  client,
  namespace,
  name,
}: Named): Promise<HistoryContents & Seen> {
  const object = withReference(await client.get(lockedCronJobs, { namespace, name }));
  return readKept(client, object, historyIn);
}

/** @param why for people who may not read the history */
export function recordsOf(
  named: Named,
  why = "retry needs the history, to see whether the run has succeeded",
): Promise<Records> {
  return requireRecords(historyWithLedger(named), why);
}

/** A script may follow `kubectl apply` before the operator has created the ledger. */
async function historyWithLedger(named: Named): Promise<HistoryContents & Seen> {
  const kept = await historyOf(named);
  if (kept.ledger !== undefined) return kept;
  await lookFor(named, kept.object, ({ ledger }) => ledger !== undefined);
  return historyOf(named);
}
