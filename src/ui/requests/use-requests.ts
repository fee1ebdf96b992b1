import type { LockedCronJob } from "../../api/types.ts";
import { knownLedger, jobsAfter } from "../../client/facts/requests.ts";
import type { Seen } from "../../client/facts/records.ts";
import { objectKey } from "../../kube/resources.ts";
import { ledgerOf, useCluster, type Cluster } from "../cluster/cluster.ts";
import { listedRequests, type Listed } from "./listed.ts";
import { requestsIn } from "../../domain/ledger/request-queue.ts";

/** The component is drawn again when they change. */
export const useRequests = (object: LockedCronJob): Listed[] => listedIn(useCluster(), object);

/** @param given a dialog has the version from when it was opened */
export function listedIn({ jobs, ledgers }: Cluster, given: LockedCronJob): Listed[] {
  const { objects } = jobs.found.value;
  const seenOf = (object: LockedCronJob): Seen => ({
    object,
    ledger: ledgerOf(object, ledgers.found.value.objects),
  });
  const seen = seenOf(objects.get(objectKey(given)) ?? given);
  const hasDownstream = requestsIn(knownLedger(seen)).some(({ downstream }) => downstream);
  return listedRequests(
    seen,
    hasDownstream ? jobsAfter(given, [...objects.values()]).map(seenOf) : [],
  );
}
