/** Objects of the cluster in the forms that `kubectl get -o` prints for programs. */
import type { KubeObject } from "../../../kube/index.ts";
import { yamlOf } from "../../../client/yaml/write.ts";

export function objectList(objects: readonly KubeObject[], format: "json" | "yaml"): string {
  const items = objects.map((object) => ({
    ...object,
    metadata: { ...object.metadata, managedFields: undefined },
  }));
  const list = { apiVersion: "v1", items, kind: "List", metadata: { resourceVersion: "" } };
  return format === "json"
    ? `${JSON.stringify(list, null, 2)}\n`
    : yamlOf(list, { indentSeq: false });
}
