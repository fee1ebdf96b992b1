/** Writes what people ask of a LockedCronJob (domain/requests), and reads what they need to know for it. */
import type { CronJob } from "../../api/cron-job.ts";
import { GROUP, NAME_LABEL, PLURAL } from "../../api/names.ts";
import type { Job, Lease, LockedCronJob, StoredRecord } from "../../api/types.ts";
import { systemClock, systemTimers } from "../../base/clock.ts";
import { present } from "../../base/present.ts";
import { messageOf } from "../../base/text.ts";
import { parseLedger } from "../../domain/formats/ledger-json.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { VARIABLES, variablesOf } from "../../domain/objects/variables.ts";
import { queuedRequests } from "../../domain/requests/queued-request.ts";
import { REPLICAS } from "../../domain/replicas/replica.ts";
import { userAnnotations } from "../../domain/requests/requested.ts";
import type { Manual } from "../../domain/formats/run.ts";
import { asManual, findRequest } from "../../domain/ledger/request-queue.ts";
import type { Annotated } from "../../domain/objects/annotations.ts";
import { isTaken, requestsOf } from "../../domain/requests/taken.ts";
import { patchOf, type Change } from "../../domain/requests/change.ts";
import { asWritten, withReference } from "../../domain/takeover/reference.ts";
import type { Annotations } from "../requests/manual-runs.ts";
import { refuseBeside } from "../requests/resume.ts";
import type { Seen } from "../facts/records.ts";
import { mayLag, startsOfJobs, withStarts } from "../view/starts.ts";
import { hasReason, isUnknown, undefinedIfForbidden, undefinedIfGone } from "../../kube/errors.ts";
import { resources } from "../../kube/kinds.ts";
import { isAllowed, userOf } from "../../kube/auth/rights.ts";
import { createClient } from "../../kube/client.ts";
import type { Transport } from "../../kube/transport/transport.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { knownLedger } from "../facts/requests.ts";
import { find } from "../facts/find.ts";
import { refuseOlderOperator } from "../requests/older-operator.ts";

/** The API server may have stored the request. To ask again with another id could start a second run. */
export class LostReply extends Error {}

/** @throws LostReply if the write may have been done, although it has failed */
export const withLostReply = <T>(write: Promise<T>): Promise<T> =>
  write.catch((cause: unknown) => {
    if (!isUnknown(cause)) throw cause;
    const message = `this may have been requested, but the reply was lost (${messageOf(cause)})`;
    throw new LostReply(message, { cause });
  });

/**
 * @returns the new version
 * @throws Refusal if the operator is older than this program; LostReply
 */
export async function writeChange(
  client: KubeClient,
  object: LockedCronJob,
  body: NonNullable<Change["body"]>,
  fieldManager: string,
): Promise<LockedCronJob> {
  refuseOlderOperator(object, await readLedger(client, object));
  const annotations = await withUser(client, body.annotations, object.metadata.uid);
  const patch = { type: "merge", body: patchOf(object, { ...body, annotations }) } as const;
  return withLostReply(
    client.patch(resources.lockedCronJobs, object.metadata, patch, { fieldManager }),
  );
}

/** Whether the job has the requests of this body, or has had them. False for a body without an id, which can be repeated anyway. */
export function hasRequestsOf(seen: Seen, { annotations }: NonNullable<Change["body"]>): boolean {
  const [asked, ledger] = [idsIn(withAnnotations(annotations)), knownLedger(seen)];
  const isThere = (request: Manual): boolean =>
    idsIn(seen.object).some(({ id }) => id === request.id) ||
    findRequest(ledger, request.id) !== undefined ||
    isTaken(seen.object, ledger, request);
  return asked.length > 0 && asked.every(isThere);
}

const idsIn = (object: Annotated): Manual[] => [
  ...requestsOf(object),
  ...queuedRequests(object).flatMap(({ parsed }) =>
    parsed.ok && "id" in parsed.value ? asManual(parsed.value) : [],
  ),
];

/** An object with the annotations that the patch sets. */
export function withAnnotations(patch: Annotations): Annotated {
  const set = Object.entries(patch).filter((entry): entry is [string, string] => entry[1] !== null);
  return { metadata: { annotations: Object.fromEntries(set) } };
}

/** If the annotations of a patch ask for a manual run, they also get the name of the user. */
export async function withUser(
  client: KubeClient,
  patch: Annotations,
  uid?: string,
): Promise<Annotations> {
  const asked = withAnnotations(patch);
  if (requestsOf(asked).length + queuedRequests(asked).length === 0) return patch;
  return { ...patch, ...userAnnotations(asked, await userOf(client), uid) };
}

const MAX_TRIES = 5;

/** Reads and writes an object again when another process has changed it in between. */
export async function retryConflicts<T>(readAndWrite: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await readAndWrite();
    } catch (error) {
      if (!hasReason(error, "Conflict") || tries >= MAX_TRIES) throw error;
    }
  }
}

/** undefined when it has none, or the person may not read it. */
export async function readLedger(
  client: KubeClient,
  object: LockedCronJob,
): Promise<Ledger | undefined> {
  const named = { client, ...object.metadata };
  return ownLedger(object, await undefinedIfForbidden(find(named, resources.ledgers)));
}

/** undefined when the record is not valid, or is that of an older LockedCronJob with the same name. */
export function ownLedger({ metadata }: LockedCronJob, record?: StoredRecord): Ledger | undefined {
  const parsed = parseLedger(record?.spec.contents);
  return parsed.ok && parsed.ledger.owner === metadata.uid ? parsed.ledger : undefined;
}

export async function readSeen(
  client: KubeClient,
  { namespace, name }: { namespace: string; name: string },
): Promise<Seen> {
  const object = withReference(await client.get(resources.lockedCronJobs, { namespace, name }));
  return { object, ledger: await readLedger(client, object) };
}

/** Reads the Jobs of those whose status may lag. @returns what adds their starts to one of the objects */
export async function readStarts(
  client: KubeClient,
  objects: readonly LockedCronJob[],
  now: number,
): Promise<(object: LockedCronJob) => LockedCronJob> {
  const lagging = objects.filter((object) => mayLag(object, now)).map(({ metadata }) => metadata);
  const [first] = lagging;
  if (first === undefined) return (object) => object;
  const isNear = lagging.every(({ namespace }) => namespace === first.namespace);
  const selection = {
    namespace: isNear ? first.namespace : undefined,
    labelSelector: lagging.length === 1 ? `${NAME_LABEL}=${first.name}` : NAME_LABEL,
  };
  // The status alone is good enough, for example for a person who may not list Jobs.
  const { items } = await client
    .list(resources.jobs, selection)
    .catch(() => ({ items: [] as Job[] }));
  const byName = Map.groupBy(items, ({ metadata }) => metadata.labels?.[NAME_LABEL]);
  return (object) =>
    mayLag(object, now)
      ? withStarts(object, startsOfJobs(object, byName.get(object.metadata.name) ?? []))
      : object;
}

/** As readStarts, for one object. */
export const readCurrent = async (
  client: KubeClient,
  object: LockedCronJob,
  now: number,
): Promise<LockedCronJob> => (await readStarts(client, [object], now))(object);

/** The Leases of all replicas; undefined when they cannot be read. One namespace would prove nothing: the operator may be in any. */
export const readReplicas = (client: KubeClient): Promise<Lease[] | undefined> =>
  client.list(resources.leases, REPLICAS).then(
    ({ items }) => items,
    () => undefined,
  );

/** @throws Refusal while a CronJob of the same name is active */
export async function refuseBesideCronJob(
  client: KubeClient,
  object: LockedCronJob,
): Promise<void> {
  // A person who may not read CronJobs can still resume it.
  refuseBeside(object, await readCronJob(client, object.metadata));
}

/** undefined when there is none, or the person may not read it. */
const readCronJob = (
  client: KubeClient,
  place: { namespace: string; name: string },
): Promise<CronJob | undefined> =>
  undefinedIfForbidden(undefinedIfGone(client.get(resources.cronJobs, place)));

/**
 * The status of a reference lags behind an edit of its CronJob. A backfill right after it would warn of the old times, and run the new ones.
 * The status also lacks the variables that the template names, by which a manual run is judged.
 */
export async function withPresentSchedule(
  client: KubeClient,
  object: LockedCronJob,
): Promise<LockedCronJob> {
  const { metadata, status } = object;
  if (status?.cronJob === undefined) return object;
  const { timeZone: _, ...told } = status.cronJob;
  const live = await readCronJob(client, { namespace: metadata.namespace, name: told.name });
  if (live === undefined) return object;
  const { schedule, timeZone } = live.spec;
  const cronJob = { ...told, ...present({ schedule, timeZone }) };
  const current = withReference({ ...asWritten(object), status: { ...status, cronJob } });
  const spec = { ...current.spec, [VARIABLES]: variablesOf(live.spec) };
  return { ...current, spec };
}

/** Whether the person may see the LockedCronJobs of all namespaces. */
export function seesAll(transport: Transport): Promise<boolean> {
  const client = createClient(transport, { clock: systemClock, timers: systemTimers });
  return isAllowed(client, { namespace: "", verb: "list", group: GROUP, resource: PLURAL });
}
