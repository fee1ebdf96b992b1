/**
 * This file remembers which triggers and backfills were carried out, so that an annotation which stays or comes back starts nothing twice.
 * The ledger has the newest ids, the cursors of the newest backfills, and digests of the others. The LockedCronJob has the digests of its
 * present requests in the annotation `taken`, so that they stay with each copy of it. Pure.
 */
import {
  TAKEN_ANNOTATION,
  TRIGGER_BY_ANNOTATION,
  TRIGGER_POLICY_ANNOTATION,
} from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { hash32 } from "../../base/hash.ts";
import {
  MAX_QUEUED_REQUESTS,
  queuedBackfills,
  queuedRequests,
  type AnyQueued,
  type Resolution,
  type Stopper,
} from "./queued-request.ts";
import { asManual, findRequest, isCancellable } from "../ledger/request-queue.ts";
import { activeExternalJobs } from "../ledger/external-jobs.ts";
import { MAX_REQUESTS } from "../ledger/ledger.ts";
import type { BackfillProgress, Ledger } from "../formats/ledger.ts";
import { aliasOf, manualJobName, triggeredJob } from "../ledger/run-kind.ts";
import {
  backfillOf,
  fieldsOf,
  queuedTriggers,
  triggerOf,
  triggersOf,
  type Parsed,
  type Trigger,
} from "./annotations.ts";
import type { Annotated } from "../objects/annotations.ts";
import type { Backfill } from "../formats/request.ts";
import type { Manual } from "../formats/run.ts";

/** So many digests are kept. Each run writes the ledger, so it has to stay small. */
export const MAX_DONE = 500;
/** A request needs its digest until its annotation is removed, and so many annotations are read at once. */
const LEAST_RANDOM = MAX_QUEUED_REQUESTS;
/** The form of the ids that our commands make. No manifest brings such an id back. */
const RANDOM_ID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;
/** Begins the digest of such an id. */
const RANDOM_PREFIX = "_";

/** A hash of 48 bits that stands for the request, in `done` of the ledger and in the annotation `taken`. */
export function digestOf({ kind, id }: Manual): string {
  const bits = hash32(`${kind} ${id} 1`) * 2 ** 16 + (hash32(`${kind} ${id} 2`) >>> 16);
  return `${RANDOM_ID.test(id) ? RANDOM_PREFIX : ""}${bits.toString(36)}`;
}

/** The ledger with these digests of requests that are carried out. */
export function withDigests(ledger: Ledger, digests: readonly string[]): Ledger {
  const done = limitedDigests([...(ledger.done ?? []), ...digests]);
  return done.length === 0 ? ledger : { ...ledger, done };
}

/**
 * The digests that stay, each once. Beyond MAX_DONE, those of random ids leave first: a manifest with the trigger `release-7` may be
 * applied again after 500 triggers of the command, and must not start a second run.
 *
 * The newest random ones stay on top of that bound. After 500 triggers from manifests, the digest of a `confirm` would otherwise be
 * lost in the write that adds it, and the operator would record that confirmation again and again.
 */
export function limitedDigests(digests: readonly string[]): string[] {
  const all = [...new Set(digests)];
  if (all.length <= MAX_DONE) return all;
  const random = all.filter((digest) => digest.startsWith(RANDOM_PREFIX));
  const named = all.filter((digest) => !digest.startsWith(RANDOM_PREFIX)).slice(-MAX_DONE);
  const room = Math.max(LEAST_RANDOM, MAX_DONE - named.length);
  const kept = new Set([...named, ...random.slice(-room)]);
  return all.filter((digest) => kept.has(digest));
}

/** The cursor and the state of this backfill; undefined when the ledger has none. */
export const progressOf = (
  { backfill, backfills = [] }: Ledger,
  id: string,
): BackfillProgress | undefined => [backfill, ...backfills].find((b) => b?.id === id);

/** No time up to this one starts for the backfill any more, ms; undefined if the ledger has no progress of it. */
export const backfillCursorOf = (ledger: Ledger, id: string): number | undefined =>
  progressOf(ledger, id)?.cursor;

/** Whether the state is an end. An unknown state, which a future release may write, is an end too. */
export const isFinal = ({ state = "Open" }: Partial<BackfillProgress> = {}): boolean =>
  state !== "Open";

const digestOfEnd = (id: string): string => digestOf({ kind: "backfill", id: `ended ${id}` });

/**
 * Whether the backfill starts nothing any more, whatever the schedule is.
 * @param ledger undefined for people who may not read it
 */
export function hasEnded(
  owner: LockedCronJob,
  ledger: Ledger | undefined,
  { id, to }: Pick<Backfill, "id" | "to">,
): boolean {
  const progress = ledger && progressOf(ledger, id);
  return (
    isFinal(progress) ||
    (progress?.cursor ?? -Infinity) >= to ||
    takenIn(owner).includes(digestOfEnd(id))
  );
}

/** Whether the ledger has the id of the trigger, or a cursor of the backfill. Digests do not count. */
export const hasIdOrCursor = (ledger: Ledger, { kind, id }: Manual): boolean =>
  kind === "trigger"
    ? ledger.triggers?.includes(id) === true
    : backfillCursorOf(ledger, id) !== undefined;

/** The ledger in which the trigger is carried out, or the backfill has come up to `cursor`. */
export function withRequestTaken(ledger: Ledger, { kind, id }: Manual, cursor: number): Ledger {
  if (kind !== "trigger") return withProgress(ledger, { id, cursor, state: "Open" });
  const all = [...(ledger.triggers ?? []), id];
  return withDigests(
    { ...ledger, triggers: all.slice(-MAX_REQUESTS) },
    digestsBeyondLimit(kind, all),
  );
}

/** The ledger with this progress, as that of its newest backfill. The progress of a backfill that has ended does not change. */
export function withProgress(ledger: Ledger, progress: BackfillProgress): Ledger {
  const { backfill, backfills = [] } = ledger;
  const { id } = progress;
  if (isFinal(progressOf(ledger, id))) return ledger;
  const next = { ...ledger, backfill: progress };
  if (backfill === undefined || backfill.id === id) return next;
  const all = [...backfills.filter((b) => b.id !== id), backfill];
  // An open request keeps its cursor, however many newer ones there are.
  const ids = all.map((b) => b.id).filter((one) => findRequest(ledger, one)?.state !== "Open");
  const gone = ids.slice(0, -MAX_REQUESTS);
  return withDigests(
    { ...next, backfills: all.filter((b) => !gone.includes(b.id)) },
    digestsBeyondLimit("backfill", ids),
  );
}

/**
 * The ledger in which the backfill has ended. Its cursor moves to the end of the range, because releases up to 0.2.0, checkpoints and
 * fleets know only the cursor. If a backfill of January is cancelled after the 10th, they would otherwise go on with the 11th.
 */
export function withEnd(ledger: Ledger, { id, to }: Pick<Backfill, "id" | "to">): Ledger {
  const { cursor = to } = progressOf(ledger, id) ?? {};
  const rest = cursor < to ? { cursor: to, last: cursor } : { cursor };
  return withProgress(ledger, { id, ...rest, state: "Done" });
}

/** The digests of the ids that the ledger has no room for. */
const digestsBeyondLimit = (kind: Manual["kind"], ids: readonly string[]): string[] =>
  ids.slice(0, -MAX_REQUESTS).map((id) => digestOf({ kind, id }));

/** What the annotations `trigger` and `backfill` ask for. */
export function singleRequests(owner: Annotated): Manual[] {
  const asked = { trigger: triggerOf(owner), backfill: backfillOf(owner) };
  return (["trigger", "backfill"] as const).flatMap((kind) => {
    const request = asked[kind];
    return request?.ok === true ? [{ kind, id: request.value.id }] : [];
  });
}

/** The triggers and backfills of all annotations, single and queued. */
export function requestsOf(owner: Annotated): Manual[] {
  const single = singleRequests(owner);
  const queued = queuedTriggers(owner).flatMap(({ trigger }): Manual[] =>
    trigger.ok ? [{ kind: "trigger", id: trigger.value.id }] : [],
  );
  const others = [...queued, ...queuedBackfills(owner).map(asManual)];
  return [
    ...single,
    ...others.filter(({ kind, id }) => !single.some((one) => one.kind === kind && one.id === id)),
  ];
}

const takenIn = ({ metadata }: LockedCronJob): string[] =>
  metadata.annotations?.[TAKEN_ANNOTATION]?.split(",") ?? [];

/** Whether the ledger or the object has the digest of the request. Then it has run or was dropped, and the ledger may lack its id. */
export function hasDigest(owner: LockedCronJob, ledger: Ledger, request: Manual): boolean {
  const digest = digestOf(request);
  return ledger.done?.includes(digest) === true || takenIn(owner).includes(digest);
}

/** Whether the request has begun or is over, by its id or by its digest. */
export const isTaken = (owner: LockedCronJob, ledger: Ledger, request: Manual): boolean =>
  hasIdOrCursor(ledger, request) || hasDigest(owner, ledger, request);

const asDropped = ({ kind, id }: Manual): Manual => ({ kind, id: `dropped ${id}` });

/** The ledger in which the request is over without a run. A second digest tells it from one that has run. */
export const withDropped = (ledger: Ledger, request: Manual): Ledger =>
  withDigests(ledger, [request, asDropped(request)].map(digestOf));

export const isDropped = ({ done }: Ledger, request: Manual): boolean =>
  done?.includes(digestOf(asDropped(request))) === true;

/** The triggers that the ledger has not taken, in their order. */
export const askedTriggers = (owner: LockedCronJob, ledger: Ledger): Parsed<Trigger>[] =>
  triggersOf(owner, (id) => !isTaken(owner, ledger, { kind: "trigger", id }));

/** The valid ones among those triggers. */
export const openTriggers = (owner: LockedCronJob, ledger: Ledger): Trigger[] =>
  askedTriggers(owner, ledger).flatMap((one) => (one.ok ? [one.value] : []));

/** The trigger that starts next. A trigger that may run beside other runs passes those that wait. */
export function nextTrigger(owner: LockedCronJob, ledger: Ledger): Trigger | undefined {
  const open = openTriggers(owner, ledger);
  return open.find(({ policy }) => policy === "Override") ?? open[0];
}

/** Whether the backfill needs no acceptance: the ledger has it, or knows that it has ended. */
export function needsNoAcceptance(
  owner: LockedCronJob,
  ledger: Ledger,
  asked: Backfill & { downstream?: true },
): boolean {
  const { id, to, downstream } = asked;
  if (findRequest(ledger, id) !== undefined) return true;
  // A replica of a release up to 0.2.0 may have run all its times. With `--downstream` the followers have still to adopt the request,
  // so a cursor at the end of the range is no end.
  if (hasEnded(owner, ledger, { id, to: downstream ? Infinity : to })) return true;
  return backfillCursorOf(ledger, id) === undefined && hasDigest(owner, ledger, asManual(asked));
}

/** Whether the ledger has recorded this request of `confirm` or `skip`. In a copy of the LockedCronJob, it counts as recorded and does nothing. */
export const isResolved = (owner: LockedCronJob, ledger: Ledger, asked: Resolution): boolean =>
  asked.uid !== owner.metadata.uid || hasDigest(owner, ledger, asManual(asked));

/**
 * Whether each stopped run has its line, so that the name of the person is no longer needed. A ledger with a lower token than the person
 * saw may not know those runs yet.
 */
function hasStopped(owner: LockedCronJob, ledger: Ledger, { uid, stop, token }: Stopper): boolean {
  const { name } = owner.metadata;
  const jobs = [
    ...ledger.runs.map(({ jobName }) => jobName),
    ...activeExternalJobs(ledger).map((job) => aliasOf(name, job.uid)),
    ...(ledger.retries ?? []).map(({ id, tick }) =>
      manualJobName(name, { kind: "retry", id }, tick),
    ),
    ...openTriggers(owner, ledger).map(({ id }) => triggeredJob(name, id)),
  ];
  const isOfOtherObject = uid !== owner.metadata.uid;
  if (isOfOtherObject) return true;
  return ledger.token >= token && !jobs.some((job) => stop.includes(job));
}

/** Whether an annotation `request.*` has done its work, and can be removed. */
function isCarriedOut(owner: LockedCronJob, ledger: Ledger, asked: AnyQueued): boolean {
  if ("action" in asked) return isResolved(owner, ledger, asked);
  if ("stop" in asked) return hasStopped(owner, ledger, asked);
  if ("id" in asked) return needsNoAcceptance(owner, ledger, asked);
  // The rest is about a cancellation.
  const request = findRequest(ledger, asked.cancel);
  if (request !== undefined) return !isCancellable(request);
  return (
    asked.uid !== owner.metadata.uid ||
    isFinal(progressOf(ledger, asked.cancel)) ||
    hasDigest(owner, ledger, asManual({ id: asked.cancel }))
  );
}

/**
 * The changes of the annotations after the ledger has taken requests. `taken` names each present request that stays, and the
 * end of the backfill. A queued request is removed, and so is the annotation `trigger-policy`, which must not apply to the next one.
 */
export function afterTaken(owner: LockedCronJob, ledger: Ledger): Record<string, string | null> {
  const taken = singleRequests(owner).filter((request) => isTaken(owner, ledger, request));
  const newlyTaken = taken.filter((request) => !takenIn(owner).includes(digestOf(request)));
  const changes: Record<string, string | null> = {};
  const ended = taken.filter(
    ({ kind, id }) => kind === "backfill" && isFinal(progressOf(ledger, id)),
  );
  const digests = [...taken.map(digestOf), ...ended.map(({ id }) => digestOfEnd(id))];
  if (digests.some((digest) => !takenIn(owner).includes(digest)))
    changes[TAKEN_ANNOTATION] = digests.join();
  for (const { annotation, trigger } of queuedTriggers(owner)) {
    if (trigger.ok && isTaken(owner, ledger, { kind: "trigger", id: trigger.value.id }))
      changes[annotation] = null;
  }
  for (const { annotation, parsed } of queuedRequests(owner))
    if (parsed.ok && isCarriedOut(owner, ledger, parsed.value)) changes[annotation] = null;
  const { [TRIGGER_POLICY_ANNOTATION]: policy, [TRIGGER_BY_ANNOTATION]: by = "{}" } =
    owner.metadata.annotations ?? {};
  // The command of release 3fed74e7 has left `trigger-policy` in place, beside the name of its user.
  const isSpent = (request: Manual): boolean =>
    request.kind === "trigger" && (newlyTaken.includes(request) || fieldsOf(by)?.id === request.id);
  if (policy !== undefined && taken.some(isSpent)) changes[TRIGGER_POLICY_ANNOTATION] = null;
  return changes;
}
