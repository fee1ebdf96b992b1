/**
 * Writes that leave no field to this command. Server-side apply refuses to change a field that another manager has written last,
 * so the next deploy of Helm 4 would fail. A field without a manager conflicts with no one.
 */
import { DONE_UNTIL_ANNOTATION } from "../../../api/names.ts";
import { rfc3339 } from "../../../base/text.ts";
import { isApplier } from "../../../domain/requests/managers.ts";
import { managersOf, owns, type ManagedFields } from "../../../domain/objects/managed-fields.ts";
import type { KubeObject, ResourceType } from "../../../kube/index.ts";
import { retryConflicts } from "../../../client/cluster/ask.ts";
import { change, cronJobs, FIELD_MANAGER } from "../../cluster/cluster.ts";
import type { Move } from "./state.ts";

const MARK = { "f:metadata": { "f:annotations": { [`f:${DONE_UNTIL_ANNOTATION}`]: {} } } };

const isOurs = ({ manager, subresource }: ManagedFields): boolean =>
  manager === FIELD_MANAGER && subresource === undefined;

export const writersOf = (object: KubeObject): string[] =>
  managersOf(object).flatMap(({ manager = "", subresource }) => (subresource ? [] : [manager]));

/** The other managers that use server-side apply. */
export const appliersOf = (object: KubeObject): ManagedFields[] =>
  managersOf(object).filter((entry) => isApplier(entry) && !isOurs(entry));

/** @param field of the spec */
export const isOurField = (object: KubeObject, field: string): boolean =>
  managersOf(object).some((entry) => isOurs(entry) && owns(entry, ["spec", field]));

/**
 * It takes a second write, because each write gets the fields that it changes.
 * @param written the answer to the last write
 * @param heirs get the same fields as in the object of the other kind. Then their next deploy also removes what it no longer has
 */
export async function releaseFields(
  move: Move,
  type: ResourceType,
  written: KubeObject,
  heirs: readonly ManagedFields[] = [],
): Promise<void> {
  const inherited = heirs.map((entry) => ({ ...entry, apiVersion: type.apiVersion }));
  // With an empty list, the first apply would give all fields to the manager "before-first-apply", and conflict with that.
  const ours = { operation: "Update", fieldsV1: MARK } as const;
  await setManagers(move, type, written, (others) => [...inherited, ...others], ours);
}

/**
 * Resumes a CronJob and removes its mark, in a write that needs no other one after it. The CronJob controller starts a missed run
 * at once. If it meets a write before it has recorded that, it never does, and starts the time again when the Job is deleted.
 */
export async function resumeCronJob(move: Move): Promise<void> {
  const { client, namespace, name } = move;
  const withoutSuspend = ({ fieldsV1 = {}, ...entry }: ManagedFields): ManagedFields => {
    const spec = fieldsV1["f:spec"];
    return {
      ...entry,
      fieldsV1: { ...fieldsV1, "f:spec": spec && { ...spec, "f:suspend": undefined } },
    };
  };
  const ours = {
    operation: "Apply",
    fieldsV1: { ...MARK, "f:spec": { "f:suspend": {} } },
  } as const;
  await setManagers(move, cronJobs, undefined, (others) => others.map(withoutSuspend), ours);
  // An apply removes the fields that only its manager has, and that it leaves out. The empty maps keep the fields beside them.
  const { apiVersion, kind } = cronJobs;
  const body = { apiVersion, kind, metadata: { namespace, name, annotations: {} }, spec: {} };
  const how = { fieldManager: FIELD_MANAGER };
  const { spec } = await client.patch(cronJobs, move, { type: "apply", body }, how);
  if (spec.suspend === true)
    throw new Error(`a deploy has just suspended CronJob ${name}. Repeat this command`);
}

/** @param newest the object, if it was just read or written */
async function setManagers(
  move: Move,
  type: ResourceType,
  newest: KubeObject | undefined,
  othersOf: (others: ManagedFields[]) => ManagedFields[],
  ours: ManagedFields,
): Promise<void> {
  const { apiVersion } = type;
  const time = rfc3339(move.io.now());
  const known = [newest];
  await retryConflicts(async () => {
    const object = known.pop() ?? (await move.client.get(type, move));
    const managedFields = [
      ...othersOf(managersOf(object).filter((entry) => !isOurs(entry))),
      { ...ours, manager: FIELD_MANAGER, apiVersion, time, fieldsType: "FieldsV1" },
    ];
    const { resourceVersion } = object.metadata;
    await change(move, type, { metadata: { resourceVersion, managedFields } });
  });
}

/** Merges `body` into an object. */
export async function edit(move: Move, type: ResourceType, body: object): Promise<void> {
  const written = await change(move, type, body);
  const entries = managersOf(written);
  if (entries.length > 0 && !entries.some((entry) => isOurs(entry) && owns(entry, ["spec"])))
    return;
  // CRASH WINDOW: the fields are still ours. A repeated command releases them.
  await releaseFields(move, type, written);
}
