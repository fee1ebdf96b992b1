import { useEffect, useMemo } from "preact/hooks";
import type { KubeObject, ResourceType } from "../../kube/resources.ts";
import type { Selection } from "../../kube/verbs.ts";
import { useCluster } from "./cluster.ts";
import { merged, type Merged } from "./merged.ts";
import { mirror, type Mirror } from "./mirror.ts";

/** For objects that only one view needs. They are watched only while it is open. */
export function useMirror<T extends KubeObject>(
  type: ResourceType<T>,
  { namespace, labelSelector, fieldSelector }: Selection,
): Mirror<T> {
  const { client } = useCluster();
  const opened = useMemo(
    () => mirror(client, type, { namespace, labelSelector, fieldSelector }),
    [client, type, namespace, labelSelector, fieldSelector],
  );
  useEffect(() => opened.close, [opened]);
  return opened;
}

/** As useMirror, for all namespaces that the page shows. */
export function useMerged<T extends KubeObject>(type: ResourceType<T>): Merged<T> {
  const { client, scope } = useCluster();
  const opened = useMemo(() => merged(client, type, scope), [client, type, scope]);
  useEffect(() => opened.close, [opened]);
  return opened;
}
