/** The annotations `request.*`. Each is a backfill, a retry or a cancellation that a command or the page has asked for. Pure. */
import { BACKFILL_ANNOTATION, QUEUED_REQUEST_PREFIX } from "../../api/names.ts";
import {
  backfillOfFields,
  fieldsOf,
  type Annotated,
  type Backfill,
  type Parsed,
} from "./manual.ts";

export interface QueuedBackfill extends Backfill {
  /** Of the LockedCronJob that was asked. A copy of it does not carry the request out. */
  uid: string;
  /** `hash32` of the schedule that the person saw. */
  schedule?: number;
  /** It repeats the run of the time `to`, unless that time has succeeded. */
  retry?: true;
  downstream?: true;
}

export interface Cancellation {
  uid: string;
  /** The id of the request. */
  cancel: string;
  user?: string;
}

export interface QueuedRequest {
  annotation: string;
  parsed: Parsed<QueuedBackfill | Cancellation>;
}

/** So many are read at once: a full queue, and a cancellation of each. */
export const MAX_QUEUED_REQUESTS = 200;

/** In the order of their times. */
export const requestNames = (annotations: Readonly<Record<string, string>>): string[] =>
  Object.keys(annotations)
    .filter((name) => name.startsWith(QUEUED_REQUEST_PREFIX))
    .toSorted()
    .slice(0, MAX_QUEUED_REQUESTS);

const NONE: readonly QueuedRequest[] = [];
/** `require: All` asks about each of a thousand times. */
const parsedQueues = new WeakMap<object, readonly QueuedRequest[]>();

export function queuedRequests({ metadata: { annotations } }: Annotated): readonly QueuedRequest[] {
  for (const name in annotations) {
    if (!name.startsWith(QUEUED_REQUEST_PREFIX)) continue;
    const queue =
      parsedQueues.get(annotations) ??
      requestNames(annotations).map((annotation) => ({
        annotation,
        parsed: parseRequest(annotation, annotations[annotation] ?? ""),
      }));
    parsedQueues.set(annotations, queue);
    return queue;
  }
  return NONE;
}

function parseRequest(annotation: string, text: string): QueuedRequest["parsed"] {
  const { uid, user, cancel, schedule, retry, downstream, ...range } = fieldsOf(text) ?? {};
  if (typeof uid === "string" && typeof cancel === "string")
    return { ok: true, value: { uid, cancel, ...(typeof user === "string" && { user }) } };
  const backfill = backfillOfFields(range);
  if (typeof uid !== "string" || backfill === undefined) {
    const message = `annotation ${annotation} "${text.slice(0, 200)}" is no request of the command lockedcron. Remove it, and use that command or the annotation ${BACKFILL_ANNOTATION}`;
    return { ok: false, message };
  }
  const options = {
    ...(typeof schedule === "number" && { schedule }),
    ...(retry === true && ({ retry } as const)),
    ...(downstream === true && ({ downstream } as const)),
  };
  return { ok: true, value: { ...backfill, uid, ...options } };
}

export const queuedBackfills = (owner: Annotated): (QueuedBackfill & { annotation: string })[] =>
  queuedRequests(owner).flatMap(({ annotation, parsed }) =>
    parsed.ok && "id" in parsed.value ? { ...parsed.value, annotation } : [],
  );

export function cancellationOf(owner: Annotated, id: string): Cancellation | undefined {
  for (const { parsed } of queuedRequests(owner))
    if (parsed.ok && "cancel" in parsed.value && parsed.value.cancel === id) return parsed.value;
  return undefined;
}
