import type { KubeObject } from "../../api/types.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import type { ResourceType } from "../../kube/resources.ts";

/** An object that may be absent. Unlike with a get, it is an error when the cluster does not know the type. */
export async function find<T extends KubeObject>(
  { client, namespace, name }: { client: KubeClient; namespace: string; name: string },
  type: ResourceType<T>,
): Promise<T | undefined> {
  const fieldSelector = `metadata.name=${name}`;
  return (await client.list(type, { namespace, fieldSelector })).items[0];
}
