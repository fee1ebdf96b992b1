/**
 * This file parses the annotations `request.*`. Each holds one thing that a command or the page has asked for: a backfill or a retry, a
 * cancellation, a person's word on times, a change of the pauses, or the name of the person who stops Jobs. Pure.
 */
import * as v from "valibot";
import {
  fits,
  flag,
  integer,
  number,
  openObject,
  text as anyText,
  texts,
} from "../formats/schema.ts";
import { PAUSE_REQUEST, type PauseRequest } from "../formats/pause.ts";
import {
  BACKFILL_ANNOTATION,
  PAUSE_REQUEST_PREFIX,
  QUEUED_REQUEST_PREFIX,
} from "../../api/names.ts";
import type { TimeSpan } from "../formats/span.ts";
import { backfillOfFields, fieldsOf, type Parsed } from "./annotations.ts";
import type { Annotated } from "../objects/annotations.ts";
import type { Backfill } from "../formats/request.ts";

export interface QueuedBackfill extends Backfill {
  /** The uid of the LockedCronJob that was asked. A copy of that object does not carry the request out. */
  uid: string;
  /** `hash32` of the schedule that the person saw. */
  schedule?: number;
  /** The request repeats the run of the time `to`, unless that time has succeeded. */
  retry?: true;
  downstream?: true;
  /** The request repeats a time only while that is open. Without `retry`, it has each open time of its range, or those of `times`. */
  onlyOpen?: true;
  times?: number[];
  /** A person has checked that the work of its times is not done. */
  unfinished?: true;
}

const ACTIONS = ["Confirm", "GiveUp", "Skip", "Unskip"] as const;
export const MAX_NOTE = 200;
/** The spans of one confirmation have to fit into one annotation. */
export const MAX_CONFIRMED_SPANS = 20;

/** A person's word on the open times of a span, or on one time that the schedule has still to start. */
export interface Resolution extends Pick<QueuedBackfill, "uid" | "id" | "from" | "to"> {
  action: (typeof ACTIONS)[number];
  /** The token of the ledger that the person saw. */
  token: number;
  note?: string;
  /** The word is on one time, which the list of open times lacks. */
  isUnlisted?: true;
  /** Where the period of that time begins, as the person saw it, ms. */
  previous?: number;
  /** What the person saw as unknown or repeated. */
  spans?: TimeSpan[];
}

/** Names the person who has put these Jobs into the annotation `stop`. */
export interface Stopper extends Pick<Resolution, "uid" | "id" | "token"> {
  stop: string[];
}

export interface Cancellation {
  uid: string;
  /** The id of the request to cancel. */
  cancel: string;
  user?: string;
}

export type AnyQueued = QueuedBackfill | Cancellation | Resolution | Stopper | PauseRequest;

export interface QueuedRequest {
  annotation: string;
  parsed: Parsed<AnyQueued>;
}

const time = integer(0, 8.64e15);
/** A line of the history has no finer time. */
const wholeSecond = v.pipe(time, v.multipleOf(1000));
const RESOLUTION = openObject<Resolution>()({
  uid: anyText,
  id: anyText,
  from: time,
  to: time,
  action: v.picklist(ACTIONS),
  token: number,
  note: v.optional(v.pipe(anyText, v.maxLength(MAX_NOTE))),
  isUnlisted: v.optional(flag),
  previous: v.optional(time),
  spans: v.optional(v.array(openObject<TimeSpan>()({ from: time, to: wholeSecond }))),
});
const STOPPER = openObject<Stopper>()({ uid: anyText, id: anyText, token: number, stop: texts });
const TIMES = v.optional(v.array(time));

/** So many annotations are read at once: a full queue, and a cancellation of each. */
export const MAX_QUEUED_REQUESTS = 200;

/** The names of the annotations that are read, oldest request first. */
export const requestNames = (annotations: Readonly<Record<string, string>>): string[] =>
  Object.keys(annotations)
    .filter((name) => name.startsWith(QUEUED_REQUEST_PREFIX))
    .toSorted()
    .slice(0, MAX_QUEUED_REQUESTS);

const NONE: readonly QueuedRequest[] = [];
/** Each version of the annotations is parsed once, because `require: All` asks for the queue for each of up to a thousand times. */
const parsedQueues = new WeakMap<object, readonly QueuedRequest[]>();

/** The annotations `request.*`, oldest first, with those that are not valid. */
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
  const fields = fieldsOf(text) ?? {};
  const { uid, user, cancel, schedule, retry, downstream, onlyOpen, times, unfinished, ...range } =
    fields;
  if (annotation.startsWith(PAUSE_REQUEST_PREFIX) && fits(PAUSE_REQUEST, fields))
    return { ok: true, value: v.parse(PAUSE_REQUEST, fields) };
  if (fits(RESOLUTION, fields)) return { ok: true, value: v.parse(RESOLUTION, fields) };
  if (fits(STOPPER, fields)) return { ok: true, value: v.parse(STOPPER, fields) };
  if (typeof uid === "string" && typeof cancel === "string")
    return { ok: true, value: { uid, cancel, ...(typeof user === "string" && { user }) } };
  const backfill = backfillOfFields(range);
  if (typeof uid !== "string" || backfill === undefined || !fits(TIMES, times)) {
    const message = `annotation ${annotation} "${text.slice(0, 200)}" is no request of the command lockedcron. Remove it, and use that command or the annotation ${BACKFILL_ANNOTATION}`;
    return { ok: false, message };
  }
  const options = {
    ...(typeof schedule === "number" && { schedule }),
    ...(retry === true && ({ retry } as const)),
    ...(downstream === true && ({ downstream } as const)),
    ...(onlyOpen === true && ({ onlyOpen } as const)),
    ...(unfinished === true && ({ unfinished } as const)),
    ...(times && { times: [...new Set(times)].toSorted((a, b) => a - b) }),
  };
  return { ok: true, value: { ...backfill, uid, ...options } };
}

export const queuedBackfills = (owner: Annotated): (QueuedBackfill & { annotation: string })[] =>
  queuedRequests(owner).flatMap(({ annotation, parsed }) =>
    parsed.ok && "policy" in parsed.value ? { ...parsed.value, annotation } : [],
  );

export function cancellationOf(owner: Annotated, id: string): Cancellation | undefined {
  for (const { parsed } of queuedRequests(owner))
    if (parsed.ok && "cancel" in parsed.value && parsed.value.cancel === id) return parsed.value;
  return undefined;
}

export const queuedResolutions = (owner: Annotated): Resolution[] =>
  queuedRequests(owner).flatMap(({ parsed }) =>
    parsed.ok && "action" in parsed.value ? parsed.value : [],
  );

export const queuedStops = (owner: Annotated): Stopper[] =>
  queuedRequests(owner).flatMap(({ parsed }) =>
    parsed.ok && "stop" in parsed.value ? parsed.value : [],
  );

/**
 * The annotation of the request with this id, which names its person. If several have the id, and any of them may be the one that counts,
 * the answer is undefined: a name must not vouch for what another person has added under the same id.
 */
export function queuedWithId(owner: Annotated, id: string): QueuedRequest | undefined {
  const all = queuedRequests(owner).filter(
    ({ parsed }) => parsed.ok && "id" in parsed.value && parsed.value.id === id,
  );
  // The first backfill of an id is the one that is accepted.
  const areAllBackfills = all.every(({ parsed }) => parsed.ok && "policy" in parsed.value);
  return all.length === 1 || areAllBackfills ? all[0] : undefined;
}
