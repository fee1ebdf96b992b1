import type { LockedCronJob } from "../../api/types.ts";
import { readKept, requireRecords } from "../../client/cluster/records.ts";
import type { Records } from "../../client/facts/records.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { historyIn } from "./histories.ts";

/** The ledger and the history of a job, from the API server and not from the page's watches. */
export const readRecords = (client: KubeClient, object: LockedCronJob): Promise<Records> =>
  requireRecords(readKept(client, object, historyIn), "This needs the history of the job");
