/** Objects of the cluster in the forms that `kubectl get -o` prints for programs. */
import type { KubeObject } from "../../../kube/index.ts";
import { yamlOf } from "../../../client/yaml/write.ts";

/** What is printed of an object, as JSON, which needs less memory than the object. */
export const printedOf = (object: KubeObject): string =>
  JSON.stringify({ ...object, metadata: { ...object.metadata, managedFields: undefined } });

const EMPTY = { apiVersion: "v1", items: [], kind: "List", metadata: { resourceVersion: "" } };

/**
 * The text of a List, one object at a time: 5,000 jobs at once would need some hundred MB.
 * @param objects each from `printedOf`
 */
export const objectList = (objects: readonly string[], format: "json" | "yaml"): Iterable<string> =>
  format === "json" ? jsonList(objects) : yamlList(objects);

function* jsonList(objects: readonly string[]): Generator<string> {
  const [head, tail] = JSON.stringify(EMPTY, null, 2).split("[]");
  yield `${head}[`;
  for (const [i, object] of objects.entries()) {
    const item = `\n${JSON.stringify(JSON.parse(object), null, 2)}`.replaceAll("\n", "\n    ");
    yield i === 0 ? item : `,${item}`;
  }
  yield `${objects.length === 0 ? "" : "\n  "}]${tail}\n`;
}

function* yamlList(objects: readonly string[]): Generator<string> {
  const [head, tail = ""] = yamlOf(EMPTY).split(" []\n");
  yield `${head}${objects.length === 0 ? " []" : ""}\n`;
  for (const object of objects) yield yamlOf([JSON.parse(object)], { indentSeq: false });
  yield tail;
}
