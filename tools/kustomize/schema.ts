/**
 * The OpenAPI schema from which Kustomize learns how to merge lists. A schema in `openapi:` takes the place of the one that is built
 * in. So this one also has the kinds of Kubernetes, but of each only the way to lists that merge.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { GROUP, KIND, API_VERSION } from "../../src/api/names.ts";
import type { StructuralSchema } from "../crd/openapi.ts";

export interface Definition {
  $ref?: string;
  type?: string;
  properties?: Record<string, Definition>;
  items?: Definition;
  [extension: `x-kubernetes-${string}`]: unknown;
}

export type Definitions = Record<string, Definition>;

export const SCHEMA: string = path.resolve(
  import.meta.dirname,
  "../../examples/kustomize/openapi.json",
);

export function readDefinitions(): Definitions {
  return (JSON.parse(readFileSync(SCHEMA, "utf8")) as { definitions: Definitions }).definitions;
}

const REFERENCE = "#/definitions/";
const STRATEGY = "x-kubernetes-patch-strategy";
const GVK = "x-kubernetes-group-version-kind";
const KEPT = [STRATEGY, "x-kubernetes-patch-merge-key", "x-kubernetes-list-map-keys"] as const;
const OURS = `${GROUP.split(".").toReversed().join(".")}.${KIND}`;

/** Of the definitions of Kubernetes, what Kustomize needs to merge. */
export function onlyMerges(all: Definitions): Definitions {
  const useful = new Set<string>();
  const prune = (definition: Definition): Definition | undefined => {
    const { $ref, items, properties = {} } = definition;
    const fields = Object.entries(properties).flatMap(([name, field]) => {
      const kept = prune(field);
      return kept === undefined ? [] : [[name, kept] as const];
    });
    const keptItems = items && prune(items);
    const merges = String(definition[STRATEGY]).includes("merge");
    const result: Definition = {
      ...($ref !== undefined && useful.has($ref.replace(REFERENCE, "")) && { $ref }),
      ...(fields.length > 0 && { properties: Object.fromEntries(fields) }),
      // Kustomize looks for keys only in a list whose items are described.
      ...((keptItems !== undefined || merges) && { type: "array", items: keptItems ?? {} }),
      ...(merges && Object.fromEntries(KEPT.map((name) => [name, definition[name]]))),
    };
    return Object.keys(result).length > 0 ? result : undefined;
  };
  // Definitions refer to each other, also in circles.
  for (let known = -1; known < useful.size;) {
    known = useful.size;
    for (const [name, definition] of Object.entries(all)) if (prune(definition)) useful.add(name);
  }
  const kept = Object.entries(all).filter(([name]) => useful.has(name));
  return Object.fromEntries(kept.map(([name, one]) => [name, { ...prune(one), [GVK]: one[GVK] }]));
}

/** The lists of a LockedCronJob itself that have keys. */
function ownMerges(schema: StructuralSchema): Definition | undefined {
  const keys = schema["x-kubernetes-list-map-keys"];
  if (keys !== undefined) {
    return { type: "array", items: {}, [STRATEGY]: "merge", "x-kubernetes-list-map-keys": keys };
  }
  const fields = Object.entries(schema.properties ?? {})
    .map(([name, field]) => [name, name === "jobTemplate" ? JOB : ownMerges(field)] as const)
    .filter((entry): entry is [string, Definition] => entry[1] !== undefined);
  return fields.length > 0 ? { properties: Object.fromEntries(fields) } : undefined;
}

const JOB: Definition = { $ref: `${REFERENCE}io.k8s.api.batch.v1.JobTemplateSpec` };
const METADATA: Definition = {
  $ref: `${REFERENCE}io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta`,
};

/**
 * @param kubernetes may have an older definition of a LockedCronJob
 * @param crd the schema of the CRD
 */
export function renderSchema(kubernetes: Definitions, crd: StructuralSchema): string {
  const ours: Definition = {
    properties: { metadata: METADATA, spec: ownMerges(crd.properties?.spec ?? {}) ?? {} },
    [GVK]: [{ group: GROUP, kind: KIND, version: API_VERSION.split("/")[1] }],
  };
  return render({ ...kubernetes, [OURS]: ours });
}

/** The schema with other kinds of Kubernetes, and the LockedCronJob that it has now. */
export function renderKinds(kubernetes: Definitions): string {
  return render({ ...kubernetes, [OURS]: readDefinitions()[OURS] ?? {} });
}

/** One line for each definition. */
function render(definitions: Definitions): string {
  const lines = Object.entries(definitions).map(
    ([name, definition]) => `${JSON.stringify(name)}: ${JSON.stringify(definition)}`,
  );
  return `{"definitions": {\n${lines.join(",\n")}\n}}\n`;
}
