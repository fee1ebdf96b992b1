import { useEffect, useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import type { FailedLog } from "../../domain/formats/history.ts";
import { resources } from "../../kube/kinds.ts";
import { historyIn } from "../cluster/histories.ts";
import { useMirror } from "../cluster/use-mirror.ts";
import { useRecords } from "../runs/use-runs.ts";

/** The operator adds a log to the History some time after the run has ended, and the ledger does not show when. So this watches it. */
export function useKeptLogs(object: LockedCronJob): readonly FailedLog[] {
  const { namespace, name } = object.metadata;
  const { history } = useRecords(object);
  const { found } = useMirror(resources.histories, {
    namespace,
    fieldSelector: `metadata.name=${name}`,
  });
  const [stored] = found.value.objects.values();
  const [watched, setWatched] = useState<readonly FailedLog[]>();
  useEffect(() => {
    let isNewest = true;
    void historyIn(stored).then(({ logs }) => isNewest && setWatched(stored && logs));
    return () => void (isNewest = false);
  }, [stored]);
  return watched ?? history?.logs ?? [];
}
