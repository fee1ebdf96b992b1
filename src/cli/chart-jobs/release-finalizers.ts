/**
 * `lockedcron release-finalizers` does what an uninstalled operator no longer does. Without it, a Job whose creation was
 * not yet recorded could not be deleted, nor its namespace.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { CronJob } from "../../api/cron-job.ts";
import { isHeld, otherFinalizers } from "../../api/finalizer.ts";
import {
  scopesOf,
  type Scopes,
  LAUNCH_FINALIZER,
  MUTEX_KIND,
  NAME_LABEL,
  PROCESS_ANNOTATION,
  splitKey,
} from "../../api/names.ts";
import type { Lease, StoredRecord } from "../../api/types.ts";
import { parseHolder } from "../../domain/ledger/lock-terms.ts";
import { isLive, REPLICAS } from "../../domain/replicas/replica.ts";
import { messageOf } from "../../base/text.ts";
import { hasReason, undefinedIfGone } from "../../kube/errors.ts";
import { objectKey } from "../../kube/resources.ts";
import type { KubeClient, KubeObject, ResourceType, Selection } from "../../kube/index.ts";
import { holderIn, OLD_LEASES } from "../../upgrade/leases.ts";
import { retryConflicts } from "../../client/cluster/ask.ts";
import {
  withCluster,
  cronJobs,
  jobs,
  leases,
  ledgers,
  listIn,
  mutexes,
  type Cluster,
} from "../cluster/cluster.ts";
import type { Call, CommandSpec, ExitCode, Io } from "../framework/command.ts";
import { CREDENTIALS, ofOperator } from "../framework/flags.ts";
import { continueCronJob, isTakenOver } from "./continue-cronjobs.ts";
import { find } from "../../client/facts/find.ts";

/** How often to look whether the last replica has ended, ms. */
const LOOK_MS = 1_000;
const OTHER_OPERATORS = "With --operator-namespace, only the replicas there count. ";

export const releaseFinalizers: CommandSpec = {
  example: "lockedcron release-finalizers --operator-namespace lockedcron-system",
  details:
    "Removes the finalizer lockedcron.io/launch from Jobs, Ledgers, Mutexes and legacy Leases, so that you can delete them without the operator. It also completes the status of each CronJob that was taken over, so that its controller can continue. Stop every replica first. While a replica works, the finalizer prevents a second run of the same scheduled time.",
  flags: [
    {
      name: "namespace",
      value: "NAME,...",
      help: "Namespaces to clean.",
      fallback: "all",
      suggest: "namespace",
    },
    {
      name: "shared-mutex-namespaces",
      value: "NAME,...",
      help: "With --namespace: also release the mutexes that its runs hold in these namespaces.",
      suggest: "namespace",
    },
    {
      ...ofOperator("Expired Leases of its replicas are deleted there."),
      fallback: "look for replicas in all",
    },
    {
      name: "wait-seconds",
      value: "N",
      help: "How long to wait until the last replica has stopped.",
      range: [0, 9999],
      fallback: "0",
    },
    { name: "force", help: "Continue although a replica seems to run." },
    { name: "dry-run", help: "Show what would be released, and change nothing." },
    ...CREDENTIALS,
  ],
  run: withCluster(releaseAll),
};

async function releaseAll({ client }: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const { values, switches } = call;
  const operatorNamespace = values["operator-namespace"];
  const dryRun = switches.has("dry-run");
  const waitMs = Number(values["wait-seconds"] ?? 0) * 1000;
  const members = await afterTheLast(client, io, operatorNamespace, waitMs);
  const running = members.filter((member) => isLive(member, io.now()));
  if (running.length > 0 && !switches.has("force") && !dryRun) {
    io.error(
      `lockedcron release-finalizers: nothing was released, because the operator still runs: ${running.map(processOf).join(", ")}. ` +
        (operatorNamespace === undefined ? OTHER_OPERATORS : "") +
        "Stop every replica first. To release anyway, add --force.\n",
    );
    return 1;
  }
  // Undefined means all.
  const namespaces = scopesOf(values.namespace?.split(",") ?? []);
  const labelled = { labelSelector: NAME_LABEL, metadataOnly: true };
  const held = (await listIn(client, jobs, namespaces, labelled)).filter(isHeld);
  const shared = (values["shared-mutex-namespaces"]?.split(",") ?? []).filter(
    (namespace) => values.namespace !== undefined && !namespaces.includes(namespace),
  );
  const { records, old } = await heldRecords(client, io, namespaces, shared);
  const failures = new Set<KubeObject>();
  const one = async (object: KubeObject, kind: string, drop: () => Promise<unknown>) => {
    try {
      if (!dryRun) await drop();
      await io.out(`${kind} ${objectKey(object)}${dryRun ? " (unchanged: --dry-run)" : ""}\n`);
    } catch (error) {
      if (hasReason(error, "NotFound")) return;
      failures.add(object);
      io.error(`${kind} ${objectKey(object)}: ${messageOf(error)}\n`);
    }
  };
  // ORDER: before the Jobs can go. The status must have their times.
  for (const cronJob of await takenOver(client, io, namespaces)) {
    await one(cronJob, "CronJob", () => continueCronJob(client, cronJob, io.now));
  }
  // ORDER: Jobs before ledgers. If the ledger went first, nothing would record that its Job may go.
  for (const job of held) await one(job, "Job", () => releaseJob(client, job));
  for (const record of records) {
    const type = record.kind === MUTEX_KIND ? mutexes : ledgers;
    await one(record, record.kind, () => releaseRecord(client, type, record));
  }
  for (const lease of old) await one(lease, "Lease", () => releaseRecord(client, leases, lease));
  if (!dryRun && operatorNamespace !== undefined) {
    for (const lease of members) if (!isLive(lease, io.now())) await deleteLease(client, lease);
  }
  const count = (all: readonly KubeObject[]): number =>
    all.filter((it) => !failures.has(it)).length;
  const total = `${count(held)} Jobs, ${count(records)} Ledgers and Mutexes${old.length > 0 ? `, ${count(old)} Leases` : ""}`;
  const failed = failures.size;
  await io.out(
    `${dryRun ? "To be released" : "Released"}: ${total}${failed > 0 ? `; ${failed} failed` : ""}\n`,
  );
  return failed > 0 ? 1 : 0;
}

/** A role without rbac.takeover may not list CronJobs. */
async function takenOver(client: KubeClient, io: Io, namespaces: Scopes): Promise<CronJob[]> {
  try {
    return (await listIn(client, cronJobs, namespaces, { metadataOnly: true })).filter(isTakenOver);
  } catch (error) {
    if (!hasReason(error, "Forbidden")) throw error;
    io.error(`Left out: ${messageOf(error)}\n`);
    return [];
  }
}

/** Ledgers and Mutexes, and the Leases that upgrade/ has not copied yet. A role without rbac.leaseMigration may not list those. */
async function heldRecords(
  client: KubeClient,
  io: Io,
  namespaces: Scopes,
  shared: Scopes,
): Promise<{ records: StoredRecord[]; old: Lease[] }> {
  async function heldOf<T extends KubeObject>(
    type: ResourceType<T>,
    where: Scopes,
    selection: Selection = {},
  ): Promise<T[]> {
    try {
      // Their CRD may be deleted already.
      return (await undefinedIfGone(listIn(client, type, where, selection)))?.filter(isHeld) ?? [];
    } catch (error) {
      if (!hasReason(error, "Forbidden") || type.kind !== leases.kind) throw error;
      io.error(`Left out: ${messageOf(error)}\n`);
      return [];
    }
  }
  // All else in a shared namespace may belong to another installation.
  const isOurs = (holder = ""): boolean =>
    namespaces.includes(splitKey(parseHolder(holder)?.key ?? "/").namespace);
  const records = [
    ...(await heldOf(ledgers, namespaces)),
    ...(await heldOf(mutexes, namespaces)),
    ...(await heldOf(mutexes, shared)).filter(({ spec }) => isOurs(spec.holder)),
  ];
  const old = [
    ...(await heldOf(leases, namespaces, OLD_LEASES)),
    ...(await heldOf(leases, shared, OLD_LEASES)).filter((lease) => isOurs(holderIn(lease))),
  ];
  return { records, old };
}

/** Waits for the replicas to stop, as long as the user allows. @returns their Leases */
async function afterTheLast(
  client: KubeClient,
  io: Io,
  namespace: string | undefined,
  waitMs: number,
): Promise<Lease[]> {
  const until = io.now() + waitMs;
  for (;;) {
    const members = await listIn(client, leases, [namespace], REPLICAS);
    if (io.now() >= until || !members.some((lease) => isLive(lease, io.now()))) return members;
    await sleep(LOOK_MS);
  }
}

function processOf({ metadata }: Lease): string {
  return metadata.annotations?.[PROCESS_ANNOTATION] ?? metadata.name;
}

/** For a replica that crashed. The preconditions protect a new Lease of the same name. */
async function deleteLease(client: KubeClient, { metadata }: Lease): Promise<void> {
  const { namespace, name, uid, resourceVersion } = metadata;
  try {
    await client.delete(
      leases,
      { namespace, name },
      { preconditions: { uid, resourceVersion: resourceVersion ?? "" } },
    );
  } catch (error) {
    if (!hasReason(error, "NotFound", "Conflict")) throw error;
  }
}

/** With the uid the API server refuses the change of a new Job under the same name. */
async function releaseJob(client: KubeClient, { metadata }: KubeObject): Promise<void> {
  const { namespace, name = "", uid } = metadata;
  const body = { metadata: { uid, "$deleteFromPrimitiveList/finalizers": [LAUNCH_FINALIZER] } };
  await client.patch(jobs, { namespace, name }, { type: "strategic", body });
}

/** By PUT, because the role of the operator has no patch on them. */
async function releaseRecord<T extends StoredRecord | Lease>(
  client: KubeClient,
  type: ResourceType<T>,
  { metadata }: T,
): Promise<void> {
  const { namespace, name, uid } = metadata;
  await retryConflicts(async () => {
    // A list of one needs no right beyond those that the command has.
    const record = await find({ client, namespace, name }, type);
    if (record?.metadata.uid !== uid || !isHeld(record)) return;
    const finalizers = otherFinalizers(record);
    await client.update(type, { ...record, metadata: { ...record.metadata, finalizers } });
  });
}
