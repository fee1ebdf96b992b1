/** What the API server refuses in the metadata of every object. The schema of a CRD says nothing of it. */
import type { ObjectMeta } from "../../../api/types.ts";
import { isRecord } from "../../../base/is-record.ts";
import { annotations, labelKey, labels, objectName, optional, shortName } from "./forms.ts";
import { checkSchema, withoutNulls, type Report, type Schema } from "./schema.ts";

const TEXT: Schema = { type: "string" };
const TEXTS: Schema = { type: "object", additionalProperties: TEXT };
const OWNER: Schema = {
  type: "object",
  required: ["apiVersion", "kind", "name", "uid"],
  properties: {
    apiVersion: TEXT,
    kind: TEXT,
    name: TEXT,
    uid: TEXT,
    controller: { type: "boolean" },
    blockOwnerDeletion: { type: "boolean" },
  },
};
const METADATA: Schema = {
  type: "object",
  properties: {
    name: TEXT,
    generateName: TEXT,
    namespace: TEXT,
    labels: TEXTS,
    annotations: TEXTS,
    finalizers: { type: "array", items: TEXT },
    ownerReferences: { type: "array", items: OWNER },
    uid: TEXT,
    selfLink: TEXT,
    resourceVersion: TEXT,
    generation: { type: "integer" },
    creationTimestamp: TEXT,
    deletionTimestamp: TEXT,
    deletionGracePeriodSeconds: { type: "integer" },
    managedFields: { type: "array" },
  },
};

type Metadata = Partial<ObjectMeta> & { generateName?: string };

/** All but the form of the name, for which a LockedCronJob has its own rule. */
export function checkMetadata(metadata: unknown, error: Report): void {
  const wrong = new Set<unknown>();
  checkSchema(METADATA, metadata, ["metadata"], (path, message) => {
    wrong.add(path[1]);
    error(path, message);
  });
  if (!isRecord(metadata)) return;
  const sound = Object.entries(metadata).filter(([name]) => !wrong.has(name));
  const own = withoutNulls(Object.fromEntries(sound)) as Metadata;
  const prefix = own.generateName?.replace(/-$/, "") ?? "";
  optional(objectName)(prefix, ["metadata", "generateName"], error);
  optional(shortName)(own.namespace ?? "", ["metadata", "namespace"], error);
  labels(own.labels ?? {}, ["metadata", "labels"], error);
  annotations(own.annotations ?? {}, ["metadata", "annotations"], error);
  for (const [i, name] of (own.finalizers ?? []).entries()) {
    labelKey(name, ["metadata", "finalizers", i], error);
  }
}
