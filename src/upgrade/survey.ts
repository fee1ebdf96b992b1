/** Finds out whether release 75173a8 has run in this cluster, what it has left, and whether the operator can move that. */
import {
  scopesOf,
  type Scopes,
  COMPONENT_LABEL,
  MIGRATION_LABEL,
  WATCH_NAMESPACES_ANNOTATION,
} from "../api/names.ts";
import type { Lease, LockedCronJob } from "../api/types.ts";
import { REPLICAS, runsIn } from "../domain/replicas/replica.ts";
import { present } from "../base/present.ts";
import { undefinedIfForbidden } from "../kube/errors.ts";
import {
  hasReason,
  KubeError,
  undefinedIfGone,
  type KubeClient,
  type ObjectKey,
  type ResourceType,
} from "../kube/index.ts";
import { resources } from "../kube/kinds.ts";
import { isAllowed } from "../kube/auth/rights.ts";
import { NOT_RETIRED, recordNameOf, type RecordName } from "./leases.ts";

export interface Scope {
  client: KubeClient;
  /** Of the operator. */
  namespace: string;
  watchNamespaces: readonly string[];
  sharedMutexNamespaces: readonly string[];
}

/**
 * SECURITY: it follows only from what tenants cannot write: statuses, and Leases in the namespace of the operator.
 *
 * `none`: release 75173a8 has not run here, or the administrator has ended the migration.
 */
export type Phase = "none" | "begun" | "done";

export interface Survey {
  phase: Phase;
  left: RecordName[];
  /** A namespace was left out, because the operator has no role there. It may get one later. */
  isPartial: boolean;
}

/** A Lease in the namespace of the operator. It keeps the phase when the other signs of release 75173a8 are gone. */
const MARKER = "lockedcron.migration";
const LEASE_VERBS = ["get", "list", "create", "update", "delete"];
/** Without the right to list Leases, each start looks at so many LockedCronJobs. */
const SAMPLE = 500;
/** Enough to learn whether a list is allowed. */
const ONE = { atMost: 1, pageSize: 1, metadataOnly: true };

/** @throws KubeError while the operator must not start */
export async function survey(whole: Scope): Promise<Survey> {
  const left = await leasesLeft(whole);
  const part = left === undefined ? await withRoles(whole) : undefined;
  return part === undefined
    ? { ...(await surveyOf(whole, left)), isPartial: false }
    : { ...(await surveyOf(part, await leasesLeft(part))), isPartial: true };
}

/** One namespace that was deleted, with its role, must not stop the others. undefined when all have a role, or none has. */
async function withRoles(scope: Scope): Promise<Scope | undefined> {
  if (scope.watchNamespaces.length === 0) return undefined;
  const closed = new Set<string | undefined>();
  for (const namespace of ofLeases(scope)) {
    const isRefused = (type: ResourceType): Promise<boolean> =>
      scope.client.list(type, { ...ONE, namespace }).then(
        () => false,
        (error: unknown) => hasReason(error, "Forbidden"),
      );
    const hasRole =
      !(await isRefused(resources.mutexes)) ||
      !(await isRefused(resources.lockedCronJobs)) ||
      (await mayListLeases(scope, namespace));
    if (!hasRole) closed.add(namespace);
  }
  const isOpen = (namespace: string): boolean => !closed.has(namespace);
  const watchNamespaces = scope.watchNamespaces.filter(isOpen);
  if (closed.size === 0 || watchNamespaces.length === 0) return undefined;
  return {
    ...scope,
    watchNamespaces,
    sharedMutexNamespaces: scope.sharedMutexNamespaces.filter(isOpen),
  };
}

async function surveyOf(
  scope: Scope,
  left: RecordName[] | undefined,
): Promise<Omit<Survey, "isPartial">> {
  const { client, namespace } = scope;
  const members = await client.list(resources.leases, { ...REPLICAS, namespace });
  const hasRun = members.items.some(isOldReplica) || (await hasOldJobs(scope, left));
  // ORDER: the marker last. Another replica writes it before it removes the other signs.
  const marker = await undefinedIfGone(client.get(resources.leases, { namespace, name: MARKER }));
  if (marker?.metadata.labels?.[MIGRATION_LABEL] === "done") {
    return left === undefined ? { phase: "none", left: [] } : { phase: "done", left };
  }
  if (marker === undefined && !hasRun) return { phase: "none", left: left ?? [] };
  if (left === undefined) throw mayNotList();
  await mark(scope, "begun");
  return { phase: "begun", left };
}

export async function mark({ client, namespace }: Scope, phase: "begun" | "done"): Promise<void> {
  const key = { namespace, name: MARKER };
  const old = await undefinedIfGone(client.get(resources.leases, key));
  const labels: Record<string, string> = { [MIGRATION_LABEL]: phase };
  const marker = { metadata: { ...old?.metadata, ...key, labels } } as Lease;
  try {
    if (old === undefined) await client.create(resources.leases, marker);
    else if (phase === "done") await client.update(resources.leases, marker);
  } catch (error) {
    if (!hasReason(error, "AlreadyExists", "Conflict")) throw error;
  }
}

const ofJobs = ({ watchNamespaces }: Scope): Scopes => scopesOf(watchNamespaces);

const ofLeases = ({ watchNamespaces, sharedMutexNamespaces }: Scope): Scopes =>
  scopesOf(watchNamespaces, sharedMutexNamespaces);

/** undefined when the operator may not list them. */
async function leasesLeft(scope: Scope): Promise<RecordName[] | undefined> {
  // A new installation lacks this right. To try it would put a refused request into the audit log at each start.
  for (const namespace of ofLeases(scope)) {
    if (!(await mayListLeases(scope, namespace))) return undefined;
  }
  // Tenants can write such Leases, so only these short texts are kept.
  const map = ({ metadata: { namespace, name, labels } }: Lease): Lease =>
    ({
      metadata: {
        namespace,
        name,
        labels: present({ [COMPONENT_LABEL]: labels?.[COMPONENT_LABEL] }),
      },
    }) as Lease;
  const lists = [...ofLeases(scope)].map((namespace) =>
    scope.client.list(resources.leases, { ...NOT_RETIRED, namespace, map }),
  );
  // The ledgers beside shared mutexes may be those of another installation.
  const isOurs = ({ component, namespace }: RecordName): boolean =>
    component === "mutex" || runsIn(scope.watchNamespaces, namespace);
  return (await undefinedIfForbidden(Promise.all(lists)))
    ?.flatMap(({ items }) => items)
    .flatMap((lease) => recordNameOf(lease) ?? [])
    .filter(isOurs);
}

const isOldReplica = ({ metadata }: Lease): boolean =>
  metadata.annotations?.[WATCH_NAMESPACES_ANNOTATION] === undefined;

/** Each later release writes status.decisions[].scheduledTime. */
async function hasOldJobs(scope: Scope, left: RecordName[] | undefined): Promise<boolean> {
  if (left?.length === 0) return false;
  const found: ObjectKey[] = [];
  const map = ({ metadata: { namespace, name }, status }: LockedCronJob): LockedCronJob => {
    if (status?.decisions?.some((one) => !("scheduledTime" in one)))
      found.push({ namespace, name });
    return {} as LockedCronJob;
  };
  const atMost = left === undefined ? SAMPLE : Infinity;
  for (const namespace of ofJobs(scope)) {
    await scope.client.list(resources.lockedCronJobs, { namespace, map, atMost });
  }
  if (left !== undefined) return found.length > 0;
  // A status also stays old when the API server refuses to change it. That must not stop the operator.
  for (const key of found) {
    if (!(await undefinedIfGone(scope.client.get(resources.ledgers, key)))) return true;
  }
  return false;
}

const mayListLeases = ({ client }: Scope, namespace = ""): Promise<boolean> =>
  isAllowed(client, { verb: "list", group: "coordination.k8s.io", resource: "leases", namespace });

function mayNotList(): KubeError {
  const message =
    `an earlier release keeps ledgers and mutexes in Leases, and the operator may not list Leases in every namespace that it serves. ` +
    `Set the chart value rbac.leaseMigration to true, apply deploy/lease-migration.yaml, or allow it these verbs: ${LEASE_VERBS.join(", ")}`;
  return new KubeError({ status: 403, reason: "Forbidden", outcome: "rejected", message });
}
