/** What the manifest of a LockedCronJob states, as far as the object shows it, and whether its next deploy undoes a change. */
import {
  CONFIRMED_ANNOTATION,
  DEPLOYED_ANNOTATION,
  REVIEWED_ANNOTATION,
  STOP_ANNOTATION,
} from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { fieldAt, isRecord } from "../../base/is-record.ts";
import { parseJson } from "../../base/json.ts";
import { present } from "../../base/present.ts";
import type { Change } from "../../domain/requests/change.ts";
import {
  annotationPath,
  managersOf,
  owns,
  type Path,
} from "../../domain/objects/managed-fields.ts";
import { isApplier, LAST_APPLIED } from "../../domain/requests/managers.ts";
import { fieldsOf } from "../../domain/requests/annotations.ts";
import { shownNote, suspensionOf } from "../../domain/suspend/suspension.ts";
import { asWritten } from "../../domain/takeover/reference.ts";

type Body = NonNullable<Change["body"]>;

/** A value of the manifest, which each deploy of this field manager writes again. */
interface Stated {
  manager: string;
  value: unknown;
}

/** Helm 3 writes only what differs between two versions of its chart, so it states nothing in this sense. */
function statedAt(object: LockedCronJob, path: Path): Stated | undefined {
  const entries = managersOf(object);
  const appliers = entries.filter(isApplier);
  const { annotations = {} } = object.metadata;
  const owner = appliers.find((entry) => owns(entry, path));
  if (owner !== undefined) return statedBy(owner.manager, fieldAt(object, path));
  if (!appliers.some((entry) => owns(entry, ["spec"]))) {
    const writer = entries.find((entry) => owns(entry, annotationPath(LAST_APPLIED)));
    const manifest = parseJson(annotations[LAST_APPLIED] ?? "");
    return statedBy(writer?.manager ?? "kubectl apply", fieldAt(manifest, path));
  }
  const noted = fieldsOf(annotations[DEPLOYED_ANNOTATION] ?? "");
  const applier = appliers.find(({ manager }) => manager === noted?.["manager"]);
  return applier && statedBy(applier.manager, fieldAt(noted, path));
}

const statedBy = (manager: string | undefined, value: unknown): Stated | undefined =>
  value === undefined ? undefined : { manager: manager ?? "", value };

/** What the manifest says of suspensions. */
function statedSpec(object: LockedCronJob): { manager: string; spec: object } | undefined {
  const suspend = statedAt(object, ["spec", "suspend"]);
  const until = statedAt(object, ["spec", "suspendUntil"]);
  const { manager } = suspend ?? until ?? {};
  const spec = present({
    suspend: typeof suspend?.value === "boolean" ? suspend.value : undefined,
    suspendUntil: typeof until?.value === "string" ? until.value : undefined,
  });
  return manager === undefined ? undefined : { manager, spec };
}

function withSpec(object: LockedCronJob, patch: object = {}): LockedCronJob {
  const fields = Object.entries({ ...object.spec, ...patch }).filter(([, value]) => value !== null);
  return { ...object, spec: Object.fromEntries(fields) };
}

/** Until when the job is suspended with these fields, ms; 0: it is not. */
const untilWith = (object: LockedCronJob, patch: object | undefined, now: number): number =>
  suspensionOf(withSpec(object, patch), now)?.until ?? 0;

/** Until when the job is suspended after its next deploy, ms; 0: it is not. */
export function suspendedAfterDeploy(object: LockedCronJob, now: number): number {
  return untilWith(object, statedSpec(object)?.spec, now);
}

/** A write takes a field from the tool that applies it, and then only this annotation tells the next command what the manifest states. */
export function deployedAnnotation(seen: LockedCronJob, { spec }: Body): Record<string, string> {
  const object = asWritten(seen);
  const stated = spec && statedSpec(object);
  const isApplied = managersOf(object).some(
    (entry) => isApplier(entry) && entry.manager === stated?.manager,
  );
  if (!isApplied || !isRecord(spec) || stated === undefined) return {};
  const isTaken = Object.entries(stated.spec).some(
    ([name, value]) => name in spec && spec[name] !== value,
  );
  return isTaken ? { [DEPLOYED_ANNOTATION]: JSON.stringify(stated) } : {};
}

/** The requests that end when their annotation gets another value. A trigger or a backfill has an annotation of its own. */
const LASTING = [STOP_ANNOTATION, CONFIRMED_ANNOTATION, REVIEWED_ANNOTATION];

/**
 * Says that the next deploy undoes the change, and what to do; undefined when it does not.
 * @param body undefined if the job is suspended or resumed already
 */
export function deployWarning(
  seen: LockedCronJob,
  body: Body | undefined,
  now: number,
): string | undefined {
  const object = asWritten(seen);
  if (body === undefined || body.spec !== undefined) return suspendWarning(object, body?.spec, now);
  for (const name of LASTING.filter((one) => one in body.annotations)) {
    const stated = statedAt(object, annotationPath(name));
    if (stated === undefined || stated.value === body.annotations[name]) continue;
    return `the next deploy by ${shownNote(stated.manager)} replaces this request, because the manifest has the annotation ${name}. Make the request in the manifest, or do not deploy until it is carried out.`;
  }
  return undefined;
}

function suspendWarning(
  object: LockedCronJob,
  patch: object | undefined,
  now: number,
): string | undefined {
  const stated = statedSpec(object);
  if (stated === undefined) return undefined;
  const wanted = untilWith(object, patch, now);
  const deployed = untilWith(object, { ...patch, ...stated.spec }, now);
  const fields = Object.entries(stated.spec).map(([name, value]) => `${name}: ${String(value)}`);
  const deploy = `the next deploy by ${shownNote(stated.manager)}`;
  const because = `because the manifest says ${shownNote(fields.join(" and "))}`;
  if (deployed > wanted) {
    return `${deploy} suspends the job again, ${because}. Change that in the manifest.`;
  }
  const hasEnd = "suspendUntil" in stated.spec;
  if (deployed === wanted || (deployed > 0 && !hasEnd)) return undefined;
  const orUntil = hasEnd
    ? ""
    : ", or suspend the job until a time (--until), which no deploy changes";
  return `${deploy} ${deployed > 0 ? "shortens" : "ends"} this suspension, ${because}. Set suspend: true in the manifest${orUntil}.`;
}
