/** Who asked for a manual run, and what it changed. Pure. */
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
import type { Manual } from "../formats/run.ts";
import type { Requested } from "../formats/past-run.ts";
import { orNone, present } from "../../base/present.ts";
import { requestsOf, singleRequests } from "./taken.ts";
import { boundBackfill, boundSuffix } from "./bound-request.ts";
import { queuedRequests, queuedWithId } from "./queued-request.ts";

/** The user is in another annotation, because release d0ec88d refuses a request with an unknown field. */
const ANNOTATIONS = {
  trigger: { request: TRIGGER_ANNOTATION, by: TRIGGER_BY_ANNOTATION },
  backfill: { request: BACKFILL_ANNOTATION, by: BACKFILL_BY_ANNOTATION },
} as const;

/** The API server allows no longer name of a field manager. */
const MAX_NAME = 128;

const short = (name: unknown): string | undefined =>
  typeof name !== "string" || name === ""
    ? undefined
    : (name.length > MAX_NAME ? `${name.slice(0, MAX_NAME - 1)}…` : name).toWellFormed();

/**
 * The annotations that name the user of the requests in a patch. With the id, a later request of kubectl does not get the name.
 * @param uid of the LockedCronJob, to bind the requests to it
 */
export function userAnnotations(
  patch: Annotated,
  user: string | undefined,
  uid?: string,
): Record<string, string | null> {
  const named: Record<string, string | null> = {};
  // The policy compares the whole name, and escapes control characters in another way than JSON.
  const binds =
    uid !== undefined && user !== undefined && short(user) === user && !/\p{Cc}/u.test(user);
  for (const { kind, id } of singleRequests(patch)) {
    if (kind === "retry") continue;
    const request = patch.metadata.annotations?.[ANNOTATIONS[kind].request];
    if (request === undefined) continue;
    const plain = user === undefined ? null : JSON.stringify({ id, user: short(user) });
    const bound = binds && kind === "backfill" ? boundBackfill(uid, id, request, user) : "";
    named[ANNOTATIONS[kind].by] = fieldsOf(bound) === undefined ? plain : bound;
  }
  for (const { annotation } of [...queuedTriggers(patch), ...queuedRequests(patch)]) {
    const text = JSON.stringify({
      ...fieldsOf(patch.metadata.annotations?.[annotation] ?? ""),
      user: short(user),
    });
    // A request that the name would make too long goes without it.
    if (fieldsOf(text) === undefined) continue;
    named[annotation] = binds ? null : text;
    if (binds) named[annotation + boundSuffix(uid)] = text;
  }
  return named;
}

/** undefined when nothing is known. */
export function requestedOf(owner: Annotated, manual: Manual): Requested | undefined {
  const { kind, id, changes } = manual;
  if (kind === "retry") return undefined;
  const { annotation: own } =
    (kind === "trigger"
      ? queuedTriggers(owner).find(({ trigger }) => trigger.ok && trigger.value.id === id)
      : queuedWithId(owner, id)) ?? {};
  const { request, by } = own === undefined ? ANNOTATIONS[kind] : { request: own, by: own };
  // In a fleet, a trigger may come from another cluster.
  const isHere =
    own !== undefined || requestsOf(owner).some((one) => one.kind === kind && one.id === id);
  const said = fieldsOf(owner.metadata.annotations?.[by] ?? "{}");
  // A request that a manifest could have too loses its manager: see managers.ts.
  const byManager = said?.id === id ? managerOf(owner.metadata, by) : undefined;
  const requested = present({
    unverifiedUser: isHere && said?.id === id ? short(said.user) : undefined,
    tool: isHere ? short(managerOf(owner.metadata, request) ?? byManager) : undefined,
    env: orNone(Object.keys(changes?.env ?? {})),
    args: changes?.args === undefined ? undefined : (true as const),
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
