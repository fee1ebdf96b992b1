/** These functions tell from metadata.managedFields who owns a field of an object. Pure. */
import type { Annotated } from "./annotations.ts";
import { valueAt, fieldAt } from "../../base/is-record.ts";

export interface ManagedFields {
  manager?: string;
  operation?: "Apply" | "Update";
  apiVersion?: string;
  subresource?: string;
  time?: string;
  fieldsV1?: Record<string, object | undefined>;
}

/** The names that lead to a field, such as `["spec", "suspend"]`. */
export type Path = readonly string[];

export const annotationPath = (name: string): Path => ["metadata", "annotations", name];

/** The entries of metadata.managedFields. */
export function managersOf({ metadata }: Annotated): ManagedFields[] {
  const entries = valueAt(metadata, "managedFields");
  return Array.isArray(entries) ? (entries as ManagedFields[]) : [];
}

/** Whether the manager of this entry owns the field, or a field inside it. */
export const owns = ({ fieldsV1 }: ManagedFields, path: Path): boolean =>
  fieldAt(
    fieldsV1,
    path.map((name) => `f:${name}`),
  ) !== undefined;
