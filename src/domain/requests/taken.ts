/**
 * This file remembers which triggers and backfills were carried out, so that an annotation which stays or comes back starts nothing twice.
 * The ledger has the ids of the newest triggers, the records of the newest backfills, and digests of the others. The LockedCronJob has the digests of its
 * present requests in the annotation `taken`, so that they stay with each copy of it. Pure.
 */
import { TAKEN_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { hash32 } from "../../base/hash.ts";
import {
  MAX_QUEUED_REQUESTS,
  queuedBackfills,
  queuedRequests,
  type AnyQueued,
  type QueuedBackfill,
  type Resolution,
  type Stopper,
} from "./queued-request.ts";
import {
  asManual,
  closedUpTo,
  findRecord,
  findRequest,
  isCancellable,
  isOver,
} from "../ledger/request-queue.ts";
import { activeExternalJobs } from "../ledger/external-jobs.ts";
import { MAX_REQUESTS } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { aliasOf, manualJobName, triggeredJob } from "../ledger/run-kind.ts";
import {
  backfillOf,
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

/** A hash of 48 bits that stands for the request, in `taken` of the ledger and in the annotation of that name. */
export function digestOf({ kind, id }: Manual): string {
  const bits = hash32(`${kind} ${id} 1`) * 2 ** 16 + (hash32(`${kind} ${id} 2`) >>> 16);
  return `${RANDOM_ID.test(id) ? RANDOM_PREFIX : ""}${bits.toString(36)}`;
}

/** The ledger with these digests of requests that are carried out. */
export function withDigests(ledger: Ledger, digests: readonly string[]): Ledger {
  const taken = limitedDigests([...(ledger.taken ?? []), ...digests]);
  return taken.length === 0 ? ledger : { ...ledger, taken };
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

const digestOfEnd = (id: string): string => digestOf({ kind: "backfill", id: `ended ${id}` });

/** Whether the ledger or the object has the end of this backfill. */
const hasStoredEnd = (owner: LockedCronJob, ledger: Ledger, id: string): boolean =>
  isOver(findRecord(ledger, id)) || takenIn(owner).includes(digestOfEnd(id));

/** Whether the backfill starts nothing any more, whatever the schedule is. */
export const hasEnded = (
  owner: LockedCronJob,
  ledger: Ledger,
  { id, to }: Pick<Backfill, "id" | "to">,
): boolean =>
  hasStoredEnd(owner, ledger, id) || (findRecord(ledger, id)?.reached ?? -Infinity) >= to;

/** Whether the ledger has the id of the trigger, or knows that the backfill has begun. Digests do not count. */
export function hasBegun(ledger: Ledger, { kind, id }: Manual): boolean {
  if (kind === "trigger") return ledger.triggers?.includes(id) === true;
  const record = findRecord(ledger, id);
  return record !== undefined && closedUpTo(record) !== undefined;
}

/** The ledger in which the trigger is carried out. The ids that it has no room for stay as digests. */
export function withTriggerTaken(ledger: Ledger, id: string): Ledger {
  const all = [...(ledger.triggers ?? []), id];
  return withDigests(
    { ...ledger, triggers: all.slice(-MAX_REQUESTS) },
    all.slice(0, -MAX_REQUESTS).map((old) => digestOf({ kind: "trigger", id: old })),
  );
}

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
  return ledger.taken?.includes(digest) === true || takenIn(owner).includes(digest);
}

/** Whether the request has begun or is over, by its id or by its digest. */
export const isTaken = (owner: LockedCronJob, ledger: Ledger, request: Manual): boolean =>
  hasBegun(ledger, request) || hasDigest(owner, ledger, request);

const asDropped = ({ kind, id }: Manual): Manual => ({ kind, id: `dropped ${id}` });

/** The ledger in which the request is over without a run. A second digest tells it from one that has run. */
export const withDropped = (ledger: Ledger, request: Manual): Ledger =>
  withDigests(ledger, [request, asDropped(request)].map(digestOf));

export const isDropped = ({ taken }: Ledger, request: Manual): boolean =>
  taken?.includes(digestOf(asDropped(request))) === true;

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
  asked: Backfill & Partial<Pick<QueuedBackfill, "uid" | "downstream">>,
): boolean {
  const { id, uid, downstream } = asked;
  if (findRequest(ledger, id) !== undefined || hasStoredEnd(owner, ledger, id)) return true;
  if (!hasBegun(ledger, asManual(asked))) return hasDigest(owner, ledger, asManual(asked));
  // Another cluster may have run all its times. The annotation `backfill` stays, so its end has to be stored all the same. With
  // `--downstream`, the followers have still to adopt the request.
  return uid !== undefined && !downstream && hasEnded(owner, ledger, asked);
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
  if ("ends" in asked) return hasDigest(owner, ledger, asManual(asked));
  if ("action" in asked) return isResolved(owner, ledger, asked);
  if ("stop" in asked) return hasStopped(owner, ledger, asked);
  if ("id" in asked) return needsNoAcceptance(owner, ledger, asked);
  // The rest is about a cancellation.
  const request = findRequest(ledger, asked.cancel);
  if (request !== undefined) return !isCancellable(request);
  return (
    asked.uid !== owner.metadata.uid ||
    isOver(findRecord(ledger, asked.cancel)) ||
    hasDigest(owner, ledger, asManual({ id: asked.cancel }))
  );
}

/**
 * The changes of the annotations after the ledger has taken requests. `taken` names each present request that stays, and the
 * end of the backfill. A queued request is removed.
 */
export function afterTaken(owner: LockedCronJob, ledger: Ledger): Record<string, string | null> {
  const taken = singleRequests(owner).filter((request) => isTaken(owner, ledger, request));
  const changes: Record<string, string | null> = {};
  const ended = taken.filter(
    ({ kind, id }) => kind === "backfill" && hasStoredEnd(owner, ledger, id),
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
  return changes;
}
