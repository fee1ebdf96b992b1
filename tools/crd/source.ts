/**
 * The schema of the job template comes from the OpenAPI document of the API server. This folder has a copy of the few schemas
 * that we need, so that the generators need no cluster. `make kubernetes-schema` renews it.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { reachable, type OpenApiDocument } from "./openapi.ts";

export const EXTRACT = path.join(import.meta.dirname, "openapi-batch-v1.json");

export const JOB_TEMPLATE = "io.k8s.api.batch.v1.JobTemplateSpec";
export const OBJECT_REFERENCE = "io.k8s.api.core.v1.ObjectReference";

/** An extract of the document. `from` names the document. */
export interface Extract extends OpenApiDocument {
  from: string;
}

export function readExtract(): Extract {
  return JSON.parse(readFileSync(EXTRACT, "utf8")) as Extract;
}

/** Names the document of a version by the file in which Kubernetes releases it, where a reader of the CRD can look it up. */
export const originOf = (version: string): string =>
  `k8s.io/kubernetes ${version} api/openapi-spec/v3/apis__batch__v1_openapi.json`;

/** The text of EXTRACT, from the document for batch/v1 of that version of Kubernetes. */
export function renderExtract(document: OpenApiDocument, version: string): string {
  const { schemas } = document.components;
  const extract: Extract = {
    from: originOf(version),
    components: {
      schemas: Object.fromEntries(
        reachable(document, [JOB_TEMPLATE, OBJECT_REFERENCE]).map((name) => [name, schemas[name]!]),
      ),
    },
  };
  return `${JSON.stringify(extract, sortKeys, 1)}\n`;
}

/** Sorted keys keep the diff small when the document changes. */
function sortKeys(_key: string, value: unknown): unknown {
  if (!value || typeof value !== "object" || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
