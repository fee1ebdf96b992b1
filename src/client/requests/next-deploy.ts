/** Whether the next deploy undoes a request, because the manifest states the same annotation. */
import { CONFIRMED_ANNOTATION, REVIEWED_ANNOTATION, STOP_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { fieldAt } from "../../base/is-record.ts";
import { parseJson } from "../../base/json.ts";
import type { Change } from "../../domain/requests/change.ts";
import {
  annotationPath,
  managersOf,
  owns,
  type Path,
} from "../../domain/objects/managed-fields.ts";
import { isApplier, LAST_APPLIED } from "../../domain/requests/managers.ts";
import { shownNote } from "../../domain/suspend/note.ts";

/** A value of the manifest, which each deploy of this field manager writes again. */
interface Stated {
  manager: string;
  value: unknown;
}

/** Helm 3 writes only what differs between two versions of its chart, so it states nothing in this sense. */
function statedAt(object: LockedCronJob, path: Path): Stated | undefined {
  const entries = managersOf(object);
  const appliers = entries.filter(isApplier);
  const owner = appliers.find((entry) => owns(entry, path));
  if (owner !== undefined) return statedBy(owner.manager, fieldAt(object, path));
  if (appliers.some((entry) => owns(entry, ["spec"]))) return undefined;
  const writer = entries.find((entry) => owns(entry, annotationPath(LAST_APPLIED)));
  const manifest = parseJson(object.metadata.annotations?.[LAST_APPLIED] ?? "");
  return statedBy(writer?.manager ?? "kubectl apply", fieldAt(manifest, path));
}

const statedBy = (manager: string | undefined, value: unknown): Stated | undefined =>
  value === undefined ? undefined : { manager: manager ?? "", value };

/** The requests that end when their annotation gets another value. A trigger or a backfill has an annotation of its own. */
const LASTING = [STOP_ANNOTATION, CONFIRMED_ANNOTATION, REVIEWED_ANNOTATION];

/** Says that the next deploy undoes the change, and what to do; undefined when it does not. */
export function deployWarning(
  object: LockedCronJob,
  { annotations }: NonNullable<Change["body"]>,
): string | undefined {
  for (const name of LASTING.filter((one) => one in annotations)) {
    const stated = statedAt(object, annotationPath(name));
    if (stated === undefined || stated.value === annotations[name]) continue;
    return `the next deploy by ${shownNote(stated.manager)} replaces this request, because the manifest has the annotation ${name}. Make the request in the manifest, or do not deploy until it is carried out.`;
  }
  return undefined;
}
