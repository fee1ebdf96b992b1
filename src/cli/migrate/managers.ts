/**
 * Writes that leave no field to this command. Server-side apply refuses to change a field that another manager has written last,
 * so the next deploy of Helm 4 would fail. A field without a manager conflicts with no one.
 */
import { DONE_UNTIL_ANNOTATION } from "../../api/names.ts";
import { valueAt } from "../../domain/is-record.ts";
import { rfc3339 } from "../../domain/text.ts";
import type { KubeObject, ResourceType } from "../../kube/index.ts";
import { retryConflicts } from "../../kube/requests.ts";
import { change, FIELD_MANAGER } from "../cluster.ts";
import type { Move } from "./state.ts";

/** Of metadata.managedFields. */
interface Entry {
  manager?: string;
  operation?: "Apply" | "Update";
  apiVersion?: string;
  subresource?: string;
}

const entriesOf = ({ metadata }: KubeObject): Entry[] => (metadata.managedFields ?? []) as Entry[];

const isOurs = ({ manager, subresource }: Entry): boolean =>
  manager === FIELD_MANAGER && subresource === undefined;

export const writersOf = (object: KubeObject): string[] =>
  entriesOf(object).flatMap(({ manager = "", subresource }) => (subresource ? [] : [manager]));

/** The managers that use server-side apply. */
export const appliersOf = (object: KubeObject): Entry[] =>
  entriesOf(object).filter(({ operation, subresource }) => operation === "Apply" && !subresource);

/** @param field of the spec */
export const isOurField = (object: KubeObject, field: string): boolean =>
  entriesOf(object).some(
    (entry) => isOurs(entry) && valueAt(entry, `fieldsV1.f:spec.f:${field}`) !== undefined,
  );

/**
 * It takes a second write, because each write gets the fields that it changes.
 * @param written the answer to the last write
 * @param heirs get the same fields as in the object of the other kind. Then their next deploy also removes what it no longer has
 */
export async function releaseFields(
  move: Move,
  type: ResourceType,
  written: KubeObject,
  heirs: readonly Entry[] = [],
): Promise<void> {
  const { apiVersion } = type;
  // With an empty list, the first apply would give all fields to the manager "before-first-apply", and conflict with that.
  const ours = {
    manager: FIELD_MANAGER,
    operation: "Update",
    apiVersion,
    time: rfc3339(move.io.now()),
    fieldsType: "FieldsV1",
    fieldsV1: { "f:metadata": { "f:annotations": { [`f:${DONE_UNTIL_ANNOTATION}`]: {} } } },
  };
  const known = [written];
  await retryConflicts(async () => {
    const object = known.pop() ?? (await move.client.get(type, move));
    const managedFields = [
      ...heirs.map((entry) => ({ ...entry, apiVersion })),
      ...entriesOf(object).filter((entry) => !isOurs(entry)),
      ours,
    ];
    const { resourceVersion } = object.metadata;
    await change(move, type, { metadata: { resourceVersion, managedFields } });
  });
}

/** Merges `body` into an object. */
export async function edit(move: Move, type: ResourceType, body: object): Promise<void> {
  const written = await change(move, type, body);
  const entries = entriesOf(written);
  if (
    entries.length > 0 &&
    !entries.some((entry) => isOurs(entry) && valueAt(entry, "fieldsV1.f:spec"))
  )
    return;
  // CRASH WINDOW: the fields are still ours. A repeated command releases them.
  await releaseFields(move, type, written);
}
