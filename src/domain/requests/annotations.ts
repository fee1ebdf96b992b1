/**
 * This file parses the annotations that ask for manual runs: a trigger runs now, and a backfill runs a range of past times.
 * It also reads `stop`. queued-request.ts parses the annotations `request.*`. Pure.
 */
import { parseJson } from "../../base/json.ts";
import {
  BACKFILL_ANNOTATION,
  QUEUED_TRIGGER_PREFIX,
  STOP_ANNOTATION,
  TRIGGER_ANNOTATION,
} from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { areChanges, type Changes } from "../formats/changes.ts";
import { refusalOf } from "../job/container-changes.ts";
import { isRecord } from "../../base/is-record.ts";
import { parseInstant } from "../schedule/index.ts";
import { createRecent } from "../../base/recent.ts";
import { type Annotated, jobsNamedIn } from "../objects/annotations.ts";
import type { Backfill } from "../formats/request.ts";
import { rerunsOfAnnotation } from "../migrations/requests.ts";

export type Parsed<T> = { ok: true; value: T } | { ok: false; message: string };

export interface Trigger {
  id: string;
  /** Whether it obeys concurrencyPolicy, and waits for an active run. */
  policy: "Obey" | "Override";
  changes?: Changes;
}

const MAX_ID = 253;
/** The length of a request in JSON is limited, because it is parsed often, and the ledger keeps the changes of a trigger. */
const MAX_JSON = 2_000;
/** A word in braces, such as a GUID, is an id. */
const LIKE_JSON = /^\s*\{(?![\w-]+\})/;
const TRIGGER_FORM = `an id, or {"id": …, "policy": "Override", "env": {"NAME": "value"}, "args": ["value"]} with at most ${MAX_JSON} characters`;

/** The trigger in the annotation `trigger`, which holds one at a time; undefined when that is absent or empty. */
export function triggerOf({ metadata }: Annotated): Parsed<Trigger> | undefined {
  const text = metadata.annotations?.[TRIGGER_ANNOTATION];
  return text === undefined || text === "" ? undefined : parseTrigger(TRIGGER_ANNOTATION, text);
}

const isPolicy = (value: unknown): value is Trigger["policy"] =>
  value === "Obey" || value === "Override";

/**
 * Parses a plain id, or a trigger in JSON.
 * @param annotation its name, for the message
 */
export function parseTrigger(annotation: string, text: string): Parsed<Trigger> {
  const fields = LIKE_JSON.test(text) ? (fieldsOf(text) ?? {}) : { id: text };
  // bound-request.ts reads `user`.
  const { id, policy = "Obey", user: _, ...changes } = fields;
  // This message does not quote the JSON, because the values of variables may be secret.
  if (typeof id !== "string" || id === "" || !isPolicy(policy) || !areChanges(changes)) {
    return invalid(annotation, "{…}", TRIGGER_FORM);
  }
  if (id.length > MAX_ID) {
    return invalid(annotation, id.slice(0, 20) + "…", `an id of at most ${MAX_ID} characters`);
  }
  const hasChanges = Object.keys(changes).length > 0;
  return { ok: true, value: { id, policy, ...(hasChanges ? { changes } : {}) } };
}

/** So many queued triggers are read at once. The others follow when these are removed. */
export const MAX_QUEUED = 100;

/** The names of the annotations of the triggers that are read, in their order. */
export const queuedNames = (annotations: Readonly<Record<string, string>>): string[] =>
  Object.keys(annotations)
    .filter((name) => name.startsWith(QUEUED_TRIGGER_PREFIX))
    .toSorted()
    .slice(0, MAX_QUEUED);

/** The triggers that have an annotation of their own, in the order of the names of these annotations. */
export function queuedTriggers({
  metadata,
}: Annotated): { annotation: string; trigger: Parsed<Trigger> }[] {
  const { annotations = {} } = metadata;
  return queuedNames(annotations).map((name) => ({
    annotation: name,
    trigger: parseTrigger(name, annotations[name] ?? ""),
  }));
}

/**
 * The triggers of all annotations. A trigger that is both queued and in the annotation `trigger` counts once. A trigger whose changes the
 * spec does not allow is not valid.
 * @param isOpen leaves out the triggers for whose id it is false
 */
export function triggersOf(
  owner: LockedCronJob,
  isOpen = (_id: string): boolean => true,
): Parsed<Trigger>[] {
  const single = triggerOf(owner);
  const queued = queuedTriggers(owner);
  const isAlsoQueued =
    single?.ok === true &&
    queued.some(({ trigger }) => trigger.ok && trigger.value.id === single.value.id);
  const all =
    single === undefined || isAlsoQueued
      ? queued
      : [{ annotation: TRIGGER_ANNOTATION, trigger: single }, ...queued];
  const open = all.filter(({ trigger }) => !trigger.ok || isOpen(trigger.value.id));
  return open.map(({ annotation, trigger }) => {
    const refusal = trigger.ok ? refusalOf(owner.spec, trigger.value.changes) : undefined;
    return refusal === undefined
      ? trigger
      : { ok: false, message: `annotation ${annotation}: ${refusal}` };
  });
}

/** The Jobs that people have asked to stop. Some may be over. */
export const jobsToStop = (owner: Annotated): string[] => jobsNamedIn(owner, STOP_ANNOTATION);

/** Only the fields that people write. The commands add others: see `Backfill`. */
const BACKFILL_FORM =
  '{"id": …, "from": RFC 3339, "to": RFC 3339, "policy": "Forbid" (default) or "Allow"}';

/** The annotation stays after the end of its backfill, and each decision reads it several times. */
const parsedBackfills = createRecent<Backfill | undefined>(1_000);

/** The backfill in the annotation `backfill`; undefined when that is absent or empty. */
export function backfillOf({ metadata }: Annotated): Parsed<Backfill> | undefined {
  const text = metadata.annotations?.[BACKFILL_ANNOTATION];
  if (text === undefined || text === "") return undefined;
  if (text.length <= MAX_JSON && !parsedBackfills.has(text))
    parsedBackfills.set(text, backfillOfFields(fieldsOf(text) ?? {}));
  const value = parsedBackfills.get(text);
  return value
    ? { ok: true, value }
    : invalid(BACKFILL_ANNOTATION, text.slice(0, 200), BACKFILL_FORM);
}

/** undefined if a field is missing, wrong or unknown. */
export function backfillOfFields(fields: Record<string, unknown>): Backfill | undefined {
  const { id, from, to, policy = "Forbid", upstream, token, recorded, ...rest } = fields;
  const first = instantOf(from);
  const last = instantOf(to);
  if (typeof id !== "string" || id === "" || id.length > MAX_ID) return undefined;
  if (first === undefined || last === undefined || first > last) return undefined;
  if (policy !== "Forbid" && policy !== "Allow") return undefined;
  const hasUnknownField = Object.keys(rest).length > 0;
  if (hasUnknownField) return undefined;
  if (recorded !== undefined && recorded !== true) return undefined;
  const value: Backfill = { id, from: first, to: last, policy, ...(recorded && { recorded }) };
  if (isToken(token)) value.token = token;
  else if (token !== undefined) return undefined;
  if (upstream === undefined) return value;
  const reruns = rerunsOfAnnotation(upstream, { from, to });
  return reruns && { ...value, upstream: reruns };
}

/** JSON may have 1e999, which the ledger could not store. */
const isToken = (value: unknown): value is number => Number.isFinite(value);

/** The fields of a request in JSON; undefined when the text is not valid or too long. */
export function fieldsOf(text: string): Record<string, unknown> | undefined {
  if (text.length > MAX_JSON) return undefined;
  const fields = parseJson(text);
  return isRecord(fields) ? fields : undefined;
}

function instantOf(text: unknown): number | undefined {
  return typeof text === "string" ? (parseInstant(text) ?? undefined) : undefined;
}

function invalid<T>(annotation: string, value: string, want: string): Parsed<T> {
  return { ok: false, message: `annotation ${annotation} "${value}": write ${want}` };
}
