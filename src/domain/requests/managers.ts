/**
 * This file is about who owns the fields that people write (metadata.managedFields). Helm 4 refuses to change a field of another manager,
 * and Flux removes those of kubectl. Both leave a field without a manager alone, unless the manifest states it. So on an object that a tool
 * deploys, what a person has written loses its manager. Otherwise a suspension on Monday could fail Tuesday's deploy. Pure.
 */
import { PERSON_MANAGERS } from "../../api/managers.ts";
import {
  BACKFILL_BY_ANNOTATION,
  DONE_UNTIL_ANNOTATION,
  QUEUED_REQUEST_PREFIX,
  QUEUED_TRIGGER_PREFIX,
  TRIGGER_BY_ANNOTATION,
} from "../../api/names.ts";
import { isRecord, valueAt } from "../../base/is-record.ts";
import type { Annotated } from "../objects/annotations.ts";
import { type ManagedFields, managersOf, owns } from "../objects/managed-fields.ts";

export const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

const isPerson = ({ manager, operation, subresource }: ManagedFields): boolean =>
  operation === "Update" &&
  subresource === undefined &&
  Object.values<unknown>(PERSON_MANAGERS).includes(manager);

/** Whether the manager uses server-side apply. */
export const isApplier = ({ operation, subresource }: ManagedFields): boolean =>
  operation === "Apply" && subresource === undefined;

/** Whether the manager uses server-side apply, or is Helm 3, whose release Helm 4 may continue with it. */
const mayApply = (entry: ManagedFields): boolean => isApplier(entry) || entry.manager === "helm";

/** No manifest has these annotations. Their manager tells the history which program has made a request. */
const staysOwned = (field: string): boolean =>
  field.startsWith(`f:${QUEUED_TRIGGER_PREFIX}`) ||
  field.startsWith(`f:${QUEUED_REQUEST_PREFIX}`) ||
  [TRIGGER_BY_ANNOTATION, BACKFILL_BY_ANNOTATION, DONE_UNTIL_ANNOTATION].some(
    (name) => field === `f:${name}`,
  );

function ownedAnnotations({ fieldsV1 }: ManagedFields): Record<string, unknown> {
  const owned = valueAt(fieldsV1, "f:metadata.f:annotations");
  return isRecord(owned) ? owned : {};
}

/** Whether a deploy could conflict with what a person has written. */
export function hasFieldsToDisown(object: Annotated): boolean {
  const entries = managersOf(object);
  const mayConflict = (entry: ManagedFields): boolean =>
    owns(entry, ["spec"]) ||
    owns(entry, ["metadata", "labels"]) ||
    Object.keys(ownedAnnotations(entry)).some((field) => field !== "." && !staysOwned(field));
  return entries.some(mayApply) && entries.filter(isPerson).some(mayConflict);
}

/** The managedFields in which no deploy conflicts with a person. */
const releasedFields = (object: Annotated): ManagedFields[] =>
  managersOf(object).flatMap((entry) => {
    if (!isPerson(entry)) return entry;
    const kept = Object.entries(ownedAnnotations(entry)).filter(([field]) => staysOwned(field));
    const fieldsV1 = { "f:metadata": { "f:annotations": Object.fromEntries(kept) } };
    return kept.length === 0 ? [] : { ...entry, fieldsV1 };
  });

/** The merge patch that releases the fields; undefined when there are none. It applies only to this version. */
export function disownPatch(
  object: Annotated & { metadata: { resourceVersion?: string | undefined } },
): object | undefined {
  if (!hasFieldsToDisown(object)) return undefined;
  const { resourceVersion } = object.metadata;
  return { metadata: { resourceVersion, managedFields: releasedFields(object) } };
}
