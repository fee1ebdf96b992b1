import { useEffect, useMemo } from "preact/hooks";
import { NAME_LABEL } from "../../api/names.ts";
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { externalPodsOf } from "../../client/facts/external.ts";
import { resources } from "../../kube/kinds.ts";
import { useCluster } from "../cluster/cluster.ts";
import { mirror } from "../cluster/mirror.ts";
import { useMirror } from "../cluster/use-mirror.ts";

/** The pods of its runs. None for users who may not read them. */
export function usePods(object: LockedCronJob): Pod[] {
  const { namespace, name } = object.metadata;
  const { client } = useCluster();
  const pods = useMirror(resources.pods, { namespace, labelSelector: `${NAME_LABEL}=${name}` });
  const labelSelector = externalPodsOf(object);
  const external = useMemo(
    () =>
      labelSelector === undefined
        ? undefined
        : mirror(client, resources.pods, { namespace, labelSelector }),
    [client, namespace, labelSelector],
  );
  useEffect(() => external?.close, [external]);
  return [...pods.found.value.objects.values(), ...(external?.found.value.objects.values() ?? [])];
}
