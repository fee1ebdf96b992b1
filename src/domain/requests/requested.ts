/**
 * This file tells who has asked for a manual run and what the request has changed, for the history. It also makes the annotations in which
 * a command names its user. Pure.
 */
import {
  BACKFILL_ANNOTATION,
  BACKFILL_BY_ANNOTATION,
  TRIGGER_ANNOTATION,
  TRIGGER_BY_ANNOTATION,
} from "../../api/names.ts";
import type { ObjectMeta } from "../../api/types.ts";
import { annotationPath, managersOf, owns } from "../objects/managed-fields.ts";
import { fieldsOf, queuedTriggers } from "./annotations.ts";
import type { Annotated } from "../objects/annotations.ts";
import type { Changes } from "../formats/changes.ts";
import type { Manual } from "../formats/run.ts";
import type { Requested } from "../formats/past-run.ts";
import { orNone, present } from "../../base/present.ts";
import { requestsOf, singleRequests } from "./taken.ts";
import { boundSuffix } from "./bound-request.ts";
import { queuedRequests, queuedWithId } from "./queued-request.ts";

/** The single annotations, and those that name their users. */
const ANNOTATIONS = {
  trigger: { request: TRIGGER_ANNOTATION, by: TRIGGER_BY_ANNOTATION },
  backfill: { request: BACKFILL_ANNOTATION, by: BACKFILL_BY_ANNOTATION },
} as const;

/** The API server allows no longer name of a field manager. */
const MAX_NAME = 128;

const shortName = (name: unknown): string | undefined =>
  typeof name !== "string" || name === ""
    ? undefined
    : (name.length > MAX_NAME ? `${name.slice(0, MAX_NAME - 1)}…` : name).toWellFormed();

/**
 * The annotations that name the user of the requests in a patch. The name stands beside the id of its request, so a later request by
 * kubectl does not get the name.
 * @param uid of the LockedCronJob, to bind the requests to it: see bound-request.ts
 */
export function userAnnotations(
  patch: Annotated,
  user: string | undefined,
  uid?: string,
): Record<string, string | null> {
  const named: Record<string, string | null> = {};
  // The admission policy compares the whole name, and escapes control characters in another way than JSON.
  const canBind =
    uid !== undefined && user !== undefined && shortName(user) === user && !/\p{Cc}/u.test(user);
  for (const { kind, id } of singleRequests(patch)) {
    if (kind === "retry") continue;
    named[ANNOTATIONS[kind].by] =
      user === undefined ? null : JSON.stringify({ id, user: shortName(user) });
  }
  for (const { annotation } of [...queuedTriggers(patch), ...queuedRequests(patch)]) {
    const text = JSON.stringify({
      ...fieldsOf(patch.metadata.annotations?.[annotation] ?? ""),
      user: shortName(user),
    });
    // A request that the name would make too long goes without it.
    if (fieldsOf(text) === undefined) continue;
    named[annotation] = canBind ? null : text;
    if (canBind) named[annotation + boundSuffix(uid)] = text;
  }
  return named;
}

/** What the line of a trigger says of its changes. */
export const requestedOfTrigger = ({ env = {}, args }: Changes = {}): Requested =>
  present({ env: orNone(Object.keys(env)), args: args && (true as const) });

/** The user and the tool of a request, and which changes it has, without their values; undefined when nothing is known. */
export function requestedOf(owner: Annotated, manual: Manual): Requested | undefined {
  const { kind, id, changes } = manual;
  if (kind === "retry") return undefined;
  const { annotation: own } =
    (kind === "trigger"
      ? queuedTriggers(owner).find(({ trigger }) => trigger.ok && trigger.value.id === id)
      : queuedWithId(owner, id)) ?? {};
  const { request, by } = own === undefined ? ANNOTATIONS[kind] : { request: own, by: own };
  // In a fleet, a trigger may come from another cluster.
  const isAskedHere =
    own !== undefined || requestsOf(owner).some((one) => one.kind === kind && one.id === id);
  const userFields = fieldsOf(owner.metadata.annotations?.[by] ?? "{}");
  const namesThisRequest = userFields?.id === id;
  // The annotation of a request that a manifest could have too loses its manager (see managers.ts). That of the user keeps it.
  const byManager = namesThisRequest ? managerOf(owner.metadata, by) : undefined;
  const requested = present({
    unverifiedUser: isAskedHere && namesThisRequest ? shortName(userFields.user) : undefined,
    tool: isAskedHere ? shortName(managerOf(owner.metadata, request) ?? byManager) : undefined,
    ...requestedOfTrigger(changes),
  });
  return Object.keys(requested).length === 0 ? undefined : requested;
}

/** The program that wrote the present value. If several have applied the same value, it is not known who was first. */
function managerOf(metadata: Annotated["metadata"], annotation: string): unknown {
  const path = annotationPath(annotation);
  const owners = managersOf({ metadata }).filter((entry) => owns(entry, path));
  return owners.length === 1 ? owners[0]?.manager : undefined;
}

/** The part of `managedFields` that `requestedOf` needs. Most LockedCronJobs have no request, and keep nothing. */
export function requestManagers(metadata: ObjectMeta): { managedFields?: object[] } {
  const queued = [...queuedTriggers({ metadata }), ...queuedRequests({ metadata })].map(
    ({ annotation }) => annotation,
  );
  const single = Object.values(ANNOTATIONS).flatMap(({ request, by }) => [request, by]);
  const entries = [...single, ...queued].flatMap((request) => {
    const manager = metadata.annotations?.[request] && managerOf(metadata, request);
    const fieldsV1 = { "f:metadata": { "f:annotations": { [`f:${request}`]: {} } } };
    return manager ? [{ manager, fieldsV1 }] : [];
  });
  return entries.length === 0 ? {} : { managedFields: entries };
}

/** The request, with what the history gets of it. */
export const withRequested = (owner: Annotated, manual: Manual): Manual => ({
  ...manual,
  ...present({ requested: requestedOf(owner, manual) }),
});
