import type { LockedCronJob } from "../../api/types.ts";
import { readLedger } from "../../client/cluster.ts";
import { readKept, requireRecords } from "../../client/records.ts";
import type { Records } from "../../client/view/may-have-run.ts";
import type { Seen } from "../../client/view/runs.ts";
import { runsOfLines } from "../../domain/history/past-run.ts";
import { undefinedIfForbidden } from "../../kube/errors.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { historyIn } from "../cluster/histories.ts";

/** The ledger and the history of a job, from the API server and not from the page's watches. */
export const readRecords = (client: KubeClient, object: LockedCronJob): Promise<Records> =>
  requireRecords(readKept(client, object, historyIn), "The plan needs the history of each job");

export type Readable = Seen & Partial<Pick<Records, "past">>;

/** As much of them as the person may read. */
export async function readAllowed(client: KubeClient, object: LockedCronJob): Promise<Readable> {
  const kept = await undefinedIfForbidden(readKept(client, object, historyIn));
  return kept === undefined
    ? { object, ledger: await readLedger(client, object) }
    : { object, ledger: kept.ledger, past: runsOfLines(kept.runs) };
}
