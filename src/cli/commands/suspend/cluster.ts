/** The switch that stops new runs in the whole cluster: a Lease in the namespace of the operator, which each replica watches. */
import {
  COMPONENT_LABEL,
  PAUSE_COMPONENT,
  PAUSE_LEASE,
  SUSPEND_NOTE_ANNOTATION,
  SUSPEND_UNTIL_ANNOTATION,
} from "../../../api/names.ts";
import type { ObjectMeta } from "../../../api/types.ts";
import { present } from "../../../base/present.ts";
import { isLive, REPLICAS } from "../../../domain/replicas/replica.ts";
import {
  pauseOf,
  suspensionOf,
  untilAndWhy,
  type Suspension,
} from "../../../domain/suspend/suspension.ts";
import { rfc3339 } from "../../../base/text.ts";
import { stillRunning } from "../../../client/advice/fleet.ts";
import {
  hasReason,
  isKubeError,
  undefinedIfForbidden,
  undefinedIfGone,
} from "../../../kube/errors.ts";
import { readReplicas, retryConflicts } from "../../../client/cluster/ask.ts";
import { leases, listIn, lockedCronJobs, type Cluster } from "../../cluster/cluster.ts";
import { NOTHING_CHANGED } from "./jobs.ts";
import type { Call, ExitCode, Io } from "../../framework/command.ts";

const keyIn = ({ values }: Call) => ({
  namespace: values["operator-namespace"] ?? "",
  name: PAUSE_LEASE,
});

export async function pauseCluster(
  { client }: Cluster,
  call: Call,
  io: Io,
  wanted: Suspension,
): Promise<ExitCode> {
  const key = keyIn(call);
  const { until, note } = wanted;
  const annotations = present({
    [SUSPEND_NOTE_ANNOTATION]: note,
    [SUSPEND_UNTIL_ANNOTATION]: until === Infinity ? undefined : rfc3339(until),
  });
  const labels = { [COMPONENT_LABEL]: PAUSE_COMPONENT };
  // By PUT, because the role of the operator has no patch on Leases, and the command also works in its pods.
  const before = await retryConflicts(async () => {
    const lease = await undefinedIfGone(client.get(leases, key));
    const pause = pauseOf(lease, io.now());
    if (pause !== undefined && pause.until >= until) return pause;
    if (call.switches.has("dry-run")) return undefined;
    const metadata = { ...lease?.metadata, ...key, labels, annotations } as ObjectMeta;
    const body = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata };
    await (lease === undefined ? client.create(leases, body) : client.update(leases, body));
    return undefined;
  }).catch((error: unknown) => {
    if (!hasReason(error, "NotFound")) throw error;
    throw new Error(`namespace ${key.namespace} does not exist`, { cause: error });
  });
  if (call.switches.has("dry-run")) {
    const is = before === undefined ? "No run of the cluster would start" : "Already paused";
    await io.out(`${is}${untilAndWhy(before ?? wanted)}.\n${NOTHING_CHANGED}`);
    return 0;
  }
  const replicas = await listIn(client, leases, [key.namespace], REPLICAS);
  if (!replicas.some((lease) => isLive(lease, io.now()))) {
    await io.out(
      `The pause is stored in namespace ${key.namespace}${untilAndWhy(before ?? wanted)}.\n`,
    );
    await warnOfFleet(client, io);
    io.error(
      `lockedcron suspend: no replica of the operator runs in namespace ${key.namespace}. ` +
        "If it runs in another one, repeat the command with that namespace.\n",
    );
    return 1;
  }
  await io.out(
    before === undefined
      ? `No run of the cluster starts${untilAndWhy(wanted)}. Active runs continue.\n`
      : `Already paused${untilAndWhy(before)}.\n`,
  );
  await warnOfFleet(client, io);
  return 0;
}

async function warnOfFleet(client: Cluster["client"], io: Io): Promise<void> {
  const all = await listIn(client, lockedCronJobs, [undefined], {}).catch((error: unknown) => {
    // The pause is written. It needs no right to list LockedCronJobs.
    if (isKubeError(error)) return [];
    throw error;
  });
  const text = stillRunning(all.filter((object) => suspensionOf(object, io.now()) === undefined));
  if (text === undefined) return;
  io.error(`${text} To stop all runs, repeat the command with --context for each cluster.\n`);
}

export async function resumeCluster({ client }: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const key = keyIn(call);
  const lease = await undefinedIfForbidden(undefinedIfGone(client.get(leases, key)));
  const hasEnded = lease !== undefined && pauseOf(lease, io.now()) === undefined;
  if (call.switches.has("dry-run")) {
    const pause = pauseOf(await undefinedIfGone(client.get(leases, key)), io.now());
    const text = pause ? `The pause${untilAndWhy(pause)} would end` : "Nothing to resume";
    await io.out(`${text}.\n${NOTHING_CHANGED}`);
    return 0;
  }
  const isDeleted = await undefinedIfGone(client.delete(leases, key).then(() => true));
  const other = await otherPause(client, key.namespace, io.now());
  if (other !== undefined) {
    io.error(
      `lockedcron resume: namespace ${key.namespace} has no sign of an operator, and the one in ${other} is still paused. ` +
        `If you mean that one, repeat the command with --operator-namespace ${other}.\n`,
    );
    return 1;
  }
  await io.out(
    isDeleted === undefined || hasEnded
      ? `Nothing to resume: there is no pause in namespace ${key.namespace}.\n`
      : "Runs start again. For missed runs, spec.catchUp decides.\n",
  );
  return 0;
}

/** The namespace of a paused operator, if the given one has no replica. undefined also for a person who may not look. */
async function otherPause(
  client: Cluster["client"],
  given: string,
  now: number,
): Promise<string | undefined> {
  const replicas = (await readReplicas(client)) ?? [];
  const namespaces = new Set(replicas.map(({ metadata }) => metadata.namespace));
  for (const namespace of namespaces.has(given) ? [] : namespaces) {
    const read = client.get(leases, { namespace, name: PAUSE_LEASE });
    if (pauseOf(await undefinedIfForbidden(undefinedIfGone(read)), now)) return namespace;
  }
  return undefined;
}
