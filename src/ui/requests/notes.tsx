/** What the dialogs say of backfills and retries. */
import type { LockedCronJob } from "../../api/types.ts";
import { objectKey } from "../../kube/resources.ts";
import { toJob } from "../address.ts";
import { useCluster } from "../cluster/cluster.ts";
import { goesOn, refusalsOf } from "./listed.ts";
import { listedIn, useRequests } from "./use-requests.ts";

export function StillOpen({ objects }: { objects: readonly LockedCronJob[] }) {
  const cluster = useCluster();
  const busy = objects.filter((object) => listedIn(cluster, object).some(goesOn));
  if (busy.length === 0) return null;
  return (
    <p>
      <strong>An open backfill or retry goes on.</strong> You can cancel it under Requests, on the
      page of{" "}
      {busy.map((object, i) => (
        <span key={object.metadata.uid}>
          {i > 0 && ", "}
          <a href={toJob(object.metadata)} onClick={closeDialog}>
            {objectKey(object)}
          </a>
        </span>
      ))}
      .
    </p>
  );
}

/** That page may be the one behind the dialog, and then the address does not change. */
const closeDialog = ({ currentTarget }: { currentTarget: Element }): void =>
  currentTarget.closest("dialog")?.close();

/** The operator answers after the write. */
export function Refused({ object, id }: { object: LockedCronJob; id: string }) {
  const refusals = useRequests(object)
    .filter((one) => one.id === id)
    .flatMap(refusalsOf);
  if (refusals.length === 0) return null;
  return (
    <p class="wrong" role="alert">
      The operator says: {refusals.join("\n")}
    </p>
  );
}
