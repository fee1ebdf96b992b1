/**
 * The schema of `spec.jobTemplate`: the one that Kubernetes publishes for batch/v1, with the further checks that the API server
 * makes for a CronJob, as far as a CRD can express them. For the rest, the operator asks the API server about each new template.
 */
import {
  structuralSchema,
  type OpenApiDocument,
  type Replacements,
  type StructuralSchema,
} from "./openapi.ts";
import { JOB_TEMPLATE } from "./source.ts";

const stringMap = (description: string): StructuralSchema => ({
  type: "object",
  description,
  additionalProperties: { type: "string" },
});

/** Only labels and annotations reach the Job. The others are here because manifests contain them. */
const TEMPLATE_METADATA: StructuralSchema = {
  type: "object",
  properties: {
    annotations: stringMap("Annotations of the objects made from this template."),
    creationTimestamp: {
      type: "string",
      format: "date-time",
      description: "Has no effect. Older tools write it as null.",
    },
    finalizers: {
      type: "array",
      items: { type: "string" },
      "x-kubernetes-list-type": "set",
    },
    labels: stringMap("Labels of the objects made from this template."),
    name: { type: "string" },
    namespace: { type: "string" },
  },
};

/**
 * Many CronJobs have a quantity without quotes, such as `cpu: 0.5`. `x-kubernetes-int-or-string` refuses fractions. So this is a
 * node without type that accepts all numbers, and strings in the syntax of the API server.
 */
const QUANTITY: StructuralSchema = {
  "x-kubernetes-preserve-unknown-fields": true,
  not: { enum: [true, false] },
  maxItems: 0,
  maxProperties: 0,
  minLength: 1,
  pattern: "^ *[+-]?[0-9]*\\.?[0-9]*([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)? *$",
};

export const REPLACEMENTS: Replacements = {
  "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta": TEMPLATE_METADATA,
  "io.k8s.apimachinery.pkg.apis.meta.v1.Time": { type: "string", format: "date-time" },
  "io.k8s.apimachinery.pkg.util.intstr.IntOrString": { "x-kubernetes-int-or-string": true },
  "io.k8s.apimachinery.pkg.api.resource.Quantity": QUANTITY,
};

/** The document marks these as required, but the API server accepts a CronJob without them. */
const OPTIONAL: Record<string, string[]> = {
  "io.k8s.api.batch.v1.PodFailurePolicy": ["rules"],
  "io.k8s.api.core.v1.ClusterTrustBundleProjection": ["path"],
  "io.k8s.api.core.v1.HTTPHeader": ["value"],
  "io.k8s.api.core.v1.ISCSIVolumeSource": ["lun"],
  "io.k8s.api.core.v1.PreferredSchedulingTerm": ["preference"],
  "io.k8s.api.core.v1.ScaleIOVolumeSource": ["secretRef"],
  "io.k8s.api.core.v1.SleepAction": ["seconds"],
  "io.k8s.api.core.v1.Sysctl": ["value"],
};

/**
 * Lists with a key that a CronJob may have twice: the last `env` wins, and a port can have two names. A list-map refuses that, so
 * these are plain lists. The price is that server-side apply replaces each of them as a whole.
 */
const KEYS_MAY_REPEAT: Record<string, string[]> = {
  "io.k8s.api.core.v1.Container": ["env", "ports"],
  "io.k8s.api.core.v1.PodSpec": ["hostAliases", "imagePullSecrets"],
};

const nonNegative: StructuralSchema = { minimum: 0 };
const namedImage: StructuralSchema = { required: ["image", "name"] };

/** Additions to the schema at a path. Each comes from `pkg/apis/batch/validation` of Kubernetes. */
const ADDED: Record<string, StructuralSchema> = {
  "": { required: ["spec"] },
  spec: {
    required: ["template"],
    "x-kubernetes-validations": [
      {
        rule: "!has(self.selector)",
        message: "`selector` will be auto-generated",
        fieldPath: ".selector",
      },
      {
        rule: "!has(self.podFailurePolicy) || self.template.spec.restartPolicy == 'Never'",
        message: 'only "Never" is supported when podFailurePolicy is specified',
        fieldPath: ".template.spec.restartPolicy",
      },
    ],
  },
  "spec.activeDeadlineSeconds": nonNegative,
  "spec.backoffLimit": nonNegative,
  "spec.backoffLimitPerIndex": nonNegative,
  "spec.completions": nonNegative,
  "spec.manualSelector": { enum: [false] },
  "spec.maxFailedIndexes": nonNegative,
  "spec.parallelism": nonNegative,
  "spec.ttlSecondsAfterFinished": nonNegative,
  "spec.template": { required: ["spec"] },
  "spec.template.spec": { required: ["containers", "restartPolicy"] },
  "spec.template.spec.containers": { minItems: 1 },
  "spec.template.spec.containers[]": namedImage,
  "spec.template.spec.initContainers[]": namedImage,
  "spec.template.spec.restartPolicy": { enum: ["OnFailure", "Never"] },
};

/** A template may never have it, and it would be a seventh of the schema. */
const REMOVED = ["spec.template.spec.ephemeralContainers"];

/** Fields of the pod that have the same fields as another one. Only the other one has descriptions below it. */
const EXPLAINED_AT: Record<string, string> = {
  initContainers: "containers",
  "affinity.podAntiAffinity": "podAffinity",
  "containers[].lifecycle.postStart": "preStop",
  "containers[].readinessProbe": "livenessProbe",
  "containers[].startupProbe": "livenessProbe",
};

/** Kubernetes has deprecated these kinds of volumes. Each keeps its description, and its fields have none. */
const DEPRECATED_VOLUMES: string[] = [
  "awsElasticBlockStore",
  "azureDisk",
  "azureFile",
  "cephfs",
  "cinder",
  "flexVolume",
  "flocker",
  "gcePersistentDisk",
  "gitRepo",
  "glusterfs",
  "photonPersistentDisk",
  "portworxVolume",
  "quobyte",
  "rbd",
  "scaleIO",
  "storageos",
  "vsphereVolume",
];

/** @throws Error when the document has something that a structural schema cannot express, or lacks a path of the tables above */
export function jobTemplateSchema(document: OpenApiDocument): StructuralSchema {
  const schema = structuralSchema(asAccepted(document), JOB_TEMPLATE, REPLACEMENTS);
  for (const path of REMOVED) {
    const [parent, name] = [path.slice(0, path.lastIndexOf(".")), path.split(".").at(-1)!];
    at(schema, path);
    delete at(schema, parent).properties![name];
  }
  for (const [path, addition] of Object.entries(ADDED)) Object.assign(at(schema, path), addition);
  for (const [path, other] of Object.entries(EXPLAINED_AT)) {
    const field = at(schema, `spec.template.spec.${path}`);
    dropDescriptionsBelow(field);
    field.description = `${field.description} Its fields are explained at ${other}.`;
  }
  for (const kind of DEPRECATED_VOLUMES)
    dropDescriptionsBelow(at(schema, `spec.template.spec.volumes[].${kind}`));
  return schema;
}

function dropDescriptionsBelow(schema: StructuralSchema): void {
  const { properties = {}, items, additionalProperties } = schema;
  for (const child of [...Object.values(properties), items, additionalProperties]) {
    if (!child) continue;
    delete child.description;
    dropDescriptionsBelow(child);
  }
}

/** The document with OPTIONAL and KEYS_MAY_REPEAT applied. */
function asAccepted(document: OpenApiDocument): OpenApiDocument {
  const changed = structuredClone(document);
  const schemas = changed.components.schemas;
  for (const [name, fields] of Object.entries(OPTIONAL)) {
    const schema = schemas[name];
    if (!fields.every((field) => schema?.required?.includes(field)))
      throw new Error(`${name} does not require ${fields.join(", ")}: drop it from OPTIONAL`);
    const rest = schema!.required!.filter((field) => !fields.includes(field));
    if (rest.length > 0) schema!.required = rest;
    else delete schema!.required;
  }
  for (const [name, lists] of Object.entries(KEYS_MAY_REPEAT))
    for (const list of lists) {
      const schema = schemas[name]?.properties?.[list];
      if (!schema?.["x-kubernetes-list-map-keys"])
        throw new Error(`${name}.${list} has no list keys: drop it from KEYS_MAY_REPEAT`);
      delete schema["x-kubernetes-list-map-keys"];
      schema["x-kubernetes-list-type"] = "atomic";
    }
  return changed;
}

/** The schema at a path such as `spec.containers[]`. */
function at(schema: StructuralSchema, path: string): StructuralSchema {
  let node = schema;
  for (const step of path === "" ? [] : path.split(/\.|(?=\[\])/)) {
    const next = step === "[]" ? node.items : node.properties?.[step];
    if (!next) throw new Error(`jobTemplate has no ${path} (${step} is missing)`);
    node = next;
  }
  return node;
}
