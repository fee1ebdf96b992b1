import type { LockedCronJob } from "../../api/types.ts";
import { readLedger } from "../../client/cluster.ts";
import type { Records } from "../../client/view/may-have-run.ts";
import { addRuns } from "../../domain/history/history.ts";
import { readHistory } from "../../domain/history/object.ts";
import { runsOfLines } from "../../domain/history/past-run.ts";
import { Refusal } from "../../domain/manual/change.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { unpack } from "../cluster/histories.ts";

/** The ledger and the history of a job, from the API server and not from the page's watches. */
export async function readRecords(client: KubeClient, object: LockedCronJob): Promise<Records> {
  const { namespace, name } = object.metadata;
  // ORDER: the history is at least as new as the ledger, so no run is between the two.
  const ledger = await readLedger(client, object);
  if (ledger === undefined) throw new Refusal(`${name} has no Ledger yet, or you may not read it`);
  const fieldSelector = `metadata.name=${name}`;
  const { items } = await client.list(resources.histories, { namespace, fieldSelector });
  const { runs } = addRuns(await readHistory(items[0], unpack), ledger.past?.lines ?? []);
  return { object, ledger, past: runsOfLines(runs) };
}
