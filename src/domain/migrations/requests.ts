/**
 * This file reads what releases up to 0.4.0 have stored of backfills and retries. They keep the progress of a request apart from its
 * record, as a cursor. Releases up to 0.2.0 have only that cursor and the annotation `backfill`. Pure.
 */
import * as v from "valibot";
import { isRecord } from "../../base/is-record.ts";
import { orNone, present } from "../../base/present.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { RequestProgress, Rerun, RunRequest } from "../formats/request.ts";
import { number, openObject, text, texts } from "../formats/schema.ts";
import { findRecord, isOver, progressAtEnd, requestsIn } from "../ledger/request-queue.ts";
import { parseInstant } from "../schedule/index.ts";

interface OldProgress {
  id: string;
  /** The end of a backfill has moved it to the end of the range. */
  cursor: number;
  /** Any other than `Open` is an end. Releases up to 0.2.0 and a rebuild store none. */
  state?: string;
  /** Its last time, if its end has moved the cursor beyond that. */
  last?: number;
}

export interface OldRequestFields {
  /** The newest backfill, and the ones before it, oldest first. */
  backfill?: OldProgress;
  backfills?: OldProgress[];
  /** Today's `yielded` and `taken`. */
  passed?: string[];
  done?: string[];
}

const OLD_PROGRESS = openObject<OldProgress>()({
  id: text,
  cursor: number,
  state: v.optional(text),
  last: v.optional(number),
});

export const OLD_REQUEST_FIELDS = openObject<OldRequestFields>()({
  backfill: v.optional(OLD_PROGRESS),
  backfills: v.optional(v.array(OLD_PROGRESS)),
  passed: v.optional(texts),
  done: v.optional(texts),
});

/** The ledger with one record for each request. A cursor without a record waits for its annotation to be accepted. */
export function withMigratedRequests(old: Ledger & OldRequestFields): Ledger {
  const { backfill, backfills = [], passed: yielded, done: taken, ...ledger } = old;
  const cursors = new Map([...backfills, backfill ?? []].flat().map((one) => [one.id, one]));
  const requests = [
    ...[...cursors.values()].filter(({ id }) => !findRecord(ledger, id)).map(asRecord),
    ...requestsIn(ledger).map((request) => withProgress(request, cursors.get(request.id))),
  ];
  const lastBackfill = backfill?.id;
  return { ...ledger, ...present({ requests: orNone(requests), lastBackfill, yielded, taken }) };
}

function asRecord({ id, cursor, state, last = cursor }: OldProgress): RequestProgress {
  if (state === undefined) return { id, state: "Unknown", reached: cursor };
  return state === "Open"
    ? { id, state, reached: cursor }
    : progressAtEnd({ id, to: cursor }, last);
}

function withProgress(request: RunRequest, progress: OldProgress | undefined): RunRequest {
  if (progress === undefined) return request;
  const { cursor, state, last = cursor } = progress;
  if (!isOver(request)) return { ...request, reached: cursor };
  // It was cancelled here before it began, and the cursor is that of another cluster, which goes on.
  const isOfOtherCluster = state === "Open" && request.remaining === request.total;
  return isOfOtherCluster ? request : { ...request, reached: last };
}

/** The fields of a checkpoint, with today's names for those of its requests. The caller checks them. */
export function withMigratedMarkRequests(stored: Record<string, unknown>): Record<string, unknown> {
  if (!("done" in stored)) return stored;
  const { done: taken, open: openRequests, backfill: old, ...rest } = stored;
  const backfill = isRecord(old) ? { digest: old.digest, reached: old.cursor } : old;
  return { ...rest, ...present({ taken, openRequests, backfill }) };
}

/**
 * `upstream` of the annotation `backfill`, which the command of release 0.2.0 has written for `--downstream`, and which stays on the
 * object; undefined when it is not valid.
 * @param range that of the backfill, for an entry that has none of its own
 */
export function rerunsOfAnnotation(upstream: unknown, range: object): Rerun[] | undefined {
  const reruns = Array.isArray(upstream)
    ? upstream.map((one) => rerunOf({ ...range, ...(isRecord(one) && one) }))
    : [undefined];
  return reruns.every((one) => one !== undefined) ? reruns : undefined;
}

function rerunOf({ name, token, ...times }: Record<string, unknown>): Rerun | undefined {
  const [from = null, to = null] = [times.from, times.to].map((time) =>
    typeof time === "string" ? parseInstant(time) : null,
  );
  if (typeof name !== "string" || !v.is(number, token)) return undefined;
  return from === null || to === null ? undefined : { name, token, from, to };
}

/**
 * Whether such an entry repeats a time of its range. It names no periods, and its range may also have times of an earlier schedule,
 * which the request does not repeat.
 * @param isPresentTime the present schedule has the time, or it is not known to lack it
 */
export const rangeRepeats = ({ from, to }: Rerun, isPresentTime: boolean): boolean =>
  from === to || isPresentTime;
