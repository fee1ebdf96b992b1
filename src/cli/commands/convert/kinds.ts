/** A CronJob as a LockedCronJob, and the other way round. */
import { hasInheritedTimes } from "../../../domain/schedule/spec.ts";
import {
  API_VERSION,
  BACKFILL_ANNOTATION,
  BACKFILL_BY_ANNOTATION,
  DONE_UNTIL_ANNOTATION,
  HOLD_ANNOTATION,
  KIND,
  MOVED_BACK_ANNOTATION,
  QUEUED_REQUEST_PREFIX,
  QUEUED_TRIGGER_PREFIX,
  RESUME_ANNOTATION,
  TRIGGER_ANNOTATION,
  TRIGGER_BY_ANNOTATION,
} from "../../../api/names.ts";
import { isNativePolicy } from "../../../api/native-policy.ts";
import { PAUSE } from "../../../domain/formats/pause.ts";
import { fits } from "../../../domain/formats/schema.ts";
import { retryOfMove } from "../../../domain/takeover/retry.ts";
import { suspensionOf } from "../../../domain/suspend/suspension.ts";
import type { LockedCronJobSpec, ObjectMeta } from "../../../api/types.ts";
import { isRecord, valueAt } from "../../../base/is-record.ts";
import {
  comparePolicies,
  DST_POLICIES,
  parseSchedule,
  parseSpec,
  type DstPolicy,
} from "../../../domain/schedule/index.ts";
import schema from "../../crd-schema.json" with { type: "json" };
import { checkSchema, withoutNulls, type Schema } from "../lint/schema.ts";
import {
  deadlineToSet,
  isNativeField,
  lostByReference,
  lostFields,
  lostVariables,
  WITHOUT_OWN_FIELDS,
  WITHOUT_TRANSLATED_FIELDS,
  lossOf,
  type Loss,
} from "./fields.ts";
import { INHERITED, isUnfinished, leavesRetryOpen, patchNotes, UNFINISHED } from "./overlays.ts";
import { noteOnNew } from "./retries.ts";
import { LAST_APPLIED } from "../../../domain/requests/managers.ts";

export type Fields = Record<string, unknown>;

export interface Converted {
  /** The same object when it could not be converted. */
  object: Fields;
  lost: Loss[];
  /** What else people should know. */
  notes: string[];
}

export const OURS = { apiVersion: API_VERSION, kind: KIND };
export const NATIVE = { apiVersion: "batch/v1", kind: "CronJob" };
export const OTHER_DEFAULT =
  "this patch removes the policy, and the default is Allow in a CronJob and Forbid in a LockedCronJob. Set the policy instead";
/** The cluster writes these. They do not belong into a manifest. */
const SERVER_FIELDS = [
  "uid",
  "resourceVersion",
  "generation",
  "creationTimestamp",
  "managedFields",
  "selfLink",
];
const SERVER_ANNOTATIONS = [
  LAST_APPLIED,
  // Requests that were made of this object. A new one must not carry them out again.
  TRIGGER_ANNOTATION,
  TRIGGER_BY_ANNOTATION,
  BACKFILL_ANNOTATION,
  BACKFILL_BY_ANNOTATION,
  RESUME_ANNOTATION,
  DONE_UNTIL_ANNOTATION,
  MOVED_BACK_ANNOTATION,
  HOLD_ANNOTATION,
];
const PATCH =
  "has no schedule or no jobTemplate, so it is taken for a patch. If it is none, set concurrencyPolicy: the default " +
  "is Allow in a CronJob, and Forbid in a LockedCronJob";
const NO_POLICY =
  "has no restartPolicy, so it is taken for a patch. If it is none, set restartPolicy and concurrencyPolicy";

/** What a kustomization uses an object for. A patch must not get fields: they would replace those of its base. */
export type Role = "resource" | "patch";

/** How far ahead the runs are compared that clock changes add or remove. */
const CLOCK_YEARS = 2;
const TIMES_SHOWN = 4;

/** @param now in ms */
export function asOther(source: Fields, now: number, role?: Role): Converted {
  if (role === "patch") return asOtherPatch(source);
  const converted =
    source.kind === KIND ? toCronJob(source, now, role) : toLockedCronJob(source, role);
  return { ...converted, notes: [...converted.notes, ...clockNotes(source, converted, now)] };
}

/** Only the kind changes. */
function asOtherPatch(source: Fields): Converted {
  const spec = isRecord(source.spec) ? source.spec : {};
  const notes = spec.concurrencyPolicy === null ? [`spec.concurrencyPolicy: ${OTHER_DEFAULT}`] : [];
  if (source.kind !== KIND)
    return { object: { ...source, ...OURS }, lost: [], notes: [...notes, ...patchNotes(spec)] };
  const lost = Object.keys(spec)
    .filter((field) => !isNativeField(field))
    .map((field) => lossOf(field, "a CronJob has no such field. Remove it from this patch"));
  return { object: { ...source, ...NATIVE }, lost, notes };
}

/** No field of a CronJob is lost. */
function toLockedCronJob(source: Fields, role?: Role): Converted {
  const object = { ...withoutServerFields(source), ...OURS };
  const { spec } = source;
  if (!isRecord(spec)) return { object, lost: [], notes: [PATCH] };
  if (role === undefined) {
    const isWhole = isRecord(spec.jobTemplate) && typeof spec.schedule === "string";
    if (!isWhole) return { object, lost: [], notes: [PATCH] };
    const pod = valueAt(spec, "jobTemplate.spec.template.spec");
    if (isRecord(pod) && !pod.restartPolicy) return { object, lost: [], notes: [NO_POLICY] };
  }
  // The defaults differ. So an absent or empty policy is written out.
  const concurrencyPolicy = spec.concurrencyPolicy || "Allow";
  const { fields, notes } = retryOver(spec, role);
  return {
    object: { ...object, spec: { ...spec, concurrencyPolicy, ...fields } },
    lost: [],
    notes,
  };
}

function retryOver(spec: Fields, role?: Role): { fields: Fields; notes: string[] } {
  // Someone has begun the conversion by hand.
  if ("retry" in spec) return { fields: {}, notes: [] };
  if (isUnfinished(spec) && leavesRetryOpen(spec)) return { fields: {}, notes: [UNFINISHED] };
  const [retry, note] = [retryOfMove(spec), noteOnNew(spec)];
  const notes = note === undefined ? [] : [note.text];
  if (retry === undefined) return { fields: {}, notes };
  return { fields: { retry }, notes: role === "resource" ? [...notes, INHERITED] : notes };
}

function toCronJob(source: Fields, now: number, role?: Role): Converted {
  const problems: string[] = [];
  const spec = isRecord(source.spec) ? source.spec : {};
  checkSchema(schema.properties.spec as Schema, spec, [], ([field], message) => {
    // Overlays may complete the template of a base, and it is the same in both kinds.
    if (role === undefined || field !== "jobTemplate") problems.push(message);
  });
  const lacksTemplate = role === undefined && !spec.jobTemplate && !spec.cronJobRef;
  if (problems.length > 0 || lacksTemplate) {
    const lost = [{ message: "not converted: it is not valid. See lockedcron lint." }];
    return { object: source, lost, notes: [] };
  }
  const own = withoutNulls(spec) as LockedCronJobSpec;
  if (own.cronJobRef !== undefined) {
    const none = `not converted: it has no Job template, and refers to CronJob ${own.cronJobRef.name}. Keep that CronJob, run lockedcron migrate --back, and remove this manifest`;
    return {
      object: source,
      lost: [{ message: none }, ...lostByReference(own, undefined)],
      notes: [],
    };
  }
  const schedule = scheduleOver(source, own);
  const policies = policiesOver(own);
  // An export from the cluster has the pauses of the commands in its status.
  const pauses = [valueAt(source, "status.pauses")].flat().filter((one) => fits(PAUSE, one));
  const isSuspended =
    suspensionOf({ metadata: {} as ObjectMeta, spec: own }, now, { pauses }) !== undefined;
  const suspend = isSuspended ? { suspend: true } : {};
  const all = {
    ...spec,
    ...schedule.fields,
    ...policies.fields,
    ...suspend,
    ...timeLimitOver(spec, own),
  };
  const fields = Object.entries(all).filter(([, value]) => value !== undefined);
  return {
    object: { ...withoutServerFields(source), ...NATIVE, spec: Object.fromEntries(fields) },
    lost: [...schedule.lost, ...policies.lost, ...lostVariables(own)],
    notes: [],
  };
}

/** Fields of the new spec. Those that are undefined go. */
interface Part {
  fields: { [Field in keyof LockedCronJobSpec]?: LockedCronJobSpec[Field] | undefined };
  lost: Loss[];
}

function scheduleOver({ metadata }: Fields, spec: LockedCronJobSpec): Part {
  const { namespace = "default", name = "" } = isRecord(metadata) ? metadata : {};
  if (hasInheritedTimes(spec)) {
    const why = "a CronJob needs one. Add that of the first job in spec.after";
    return { fields: {}, lost: [lossOf("schedule", why)] };
  }
  const parsed = parseSpec(spec, `${String(namespace)}/${String(name)}`);
  if (!parsed.ok) {
    const message = `spec.schedule was not converted: ${parsed.message}`;
    return { fields: {}, lost: [{ field: "spec.schedule", message }] };
  }
  const [first, ...more] = parsed.schedule.resolved;
  if (first === undefined) return { fields: {}, lost: [] };
  if (parsed.schedule.listed !== undefined) {
    const wayOut = "Give it a schedule, set suspend, and start it with kubectl create job --from";
    const why = `Kubernetes refuses ${first.schedule} in a CronJob. ${wayOut}`;
    return { fields: {}, lost: [lossOf("schedule", why)] };
  }
  // The CronJob gets only the first one.
  const only = parseSchedule(first.schedule, { seconds: "auto" });
  const { subMinute, intervalSeconds, hasLastOrNth } = only.ok ? only.schedule : parsed.schedule;
  const lost: Loss[] = [];
  let { schedule } = first;
  if (subMinute && intervalSeconds === null) {
    const [seconds, ...minutes] = schedule.trim().split(/\s+/);
    schedule = minutes.join(" ");
    if (seconds !== "0") {
      const why = `a CronJob has no seconds, and ${JSON.stringify(first.schedule)} does`;
      lost.push(lossOf("schedule", why));
    }
  }
  if (hasLastOrNth) {
    const why =
      "a CronJob has neither L nor #, and Kubernetes will refuse this one. " +
      "Run it on the days 28-31 for L, or 15-21 for FRI#3, and let the job check the date";
    lost.push(lossOf("schedule", why));
  }
  for (const other of more) {
    const why = `a CronJob has one schedule. Create another CronJob for ${JSON.stringify(other.schedule)} in ${other.timeZone}`;
    lost.push(lossOf("schedules", why));
  }
  const hasZone = first.timeZone !== "UTC" || spec.timeZone !== undefined;
  const timeZone = hasZone ? first.timeZone : undefined;
  // Each H is a number by now.
  return { fields: { schedule, timeZone, ...WITHOUT_TRANSLATED_FIELDS }, lost };
}

function policiesOver(spec: LockedCronJobSpec): Part {
  const { concurrencyPolicy = "Forbid" } = spec;
  const isNative = isNativePolicy(concurrencyPolicy);
  const policy = `a CronJob has no ${concurrencyPolicy}. It is Forbid now, which starts only the latest missed run`;
  return {
    fields: { ...WITHOUT_OWN_FIELDS, concurrencyPolicy: isNative ? concurrencyPolicy : "Forbid" },
    lost: [...(isNative ? [] : [lossOf("concurrencyPolicy", policy)]), ...lostFields(spec, spec)],
  };
}

/** @param written `spec` with its nulls, which stay in the template */
function timeLimitOver(written: Fields, spec: LockedCronJobSpec): Fields {
  const activeDeadlineSeconds = deadlineToSet(spec, spec.jobTemplate);
  if (activeDeadlineSeconds === undefined) return {};
  const template = isRecord(written.jobTemplate) ? written.jobTemplate : {};
  const job = isRecord(template.spec) ? template.spec : {};
  return { jobTemplate: { ...template, spec: { ...job, activeDeadlineSeconds } } };
}

export function withoutServerFields(source: Fields): Fields {
  const { metadata, ...object } = without(source, ["status"]);
  if (!isRecord(metadata)) return object;
  const { annotations, ...rest } = without(metadata, SERVER_FIELDS);
  const queued = Object.keys(annotations ?? {}).filter(
    (name) => name.startsWith(QUEUED_TRIGGER_PREFIX) || name.startsWith(QUEUED_REQUEST_PREFIX),
  );
  const own = isRecord(annotations) ? without(annotations, [...SERVER_ANNOTATIONS, ...queued]) : {};
  const hasOwn = Object.keys(own).length > 0;
  return { ...object, metadata: hasOwn ? { ...rest, annotations: own } : rest };
}

function without(fields: Fields, names: readonly string[]): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !names.includes(name)));
}

/** Lines about the runs that clock changes add or remove after a conversion; none when all runs stay the same. */
function clockNotes(source: Fields, { object }: Converted, now: number): string[] {
  if (!isRecord(object.spec) || object.kind === source.kind) return [];
  const { schedule, timeZone } = object.spec;
  const when = {
    schedule: typeof schedule === "string" ? schedule : "",
    timeZone: typeof timeZone === "string" ? timeZone : undefined,
  };
  const until = now + CLOCK_YEARS * 365 * 86_400_000;
  const policies = { before: dstPolicyOf(source), after: dstPolicyOf(object) };
  const { added, removed } = comparePolicies(when, policies, now, until);
  if (added.length + removed.length === 0) return [];
  const isNative = object.kind !== KIND;
  return [
    `${isNative ? "a CronJob may skip or repeat a run when clocks change" : "clock changes no longer skip or repeat a run"}. In the next ${CLOCK_YEARS} years:`,
    ...timesLine("new runs", added),
    ...timesLine("no runs any more", removed),
    ...(isNative ? [] : ["  To keep the runs of the CronJob, set spec.dstPolicy to Kubernetes."]),
  ];
}

function dstPolicyOf({ kind, spec }: Fields): DstPolicy {
  if (kind !== KIND) return "Kubernetes";
  const own = isRecord(spec) ? spec.dstPolicy : undefined;
  return DST_POLICIES.find((policy) => policy === own) ?? "RunOnce";
}

function timesLine(what: string, times: readonly string[]): string[] {
  if (times.length === 0) return [];
  const more = times.length > TIMES_SHOWN ? ` and ${times.length - TIMES_SHOWN} more` : "";
  return [`  ${what}: ${times.slice(0, TIMES_SHOWN).join(", ")}${more}`];
}
