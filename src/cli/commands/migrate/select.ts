/** Finds the CronJobs and the LockedCronJobs that belong together. */
import { isOfOperator } from "../../../api/cron-job.ts";
import { keyOf, type Key } from "../../../api/names.ts";
import type { LockedCronJob, ObjectMeta } from "../../../api/types.ts";
import { markIn } from "../../../domain/objects/move-mark.ts";
import { undefinedIfGone } from "../../../kube/errors.ts";
import type { KubeClient, Selection } from "../../../kube/index.ts";
import { cronJobs, lockedCronJobs } from "../../cluster/cluster.ts";
import { hasTaken, referenceIn } from "./reference.ts";
import type { Pair } from "./state.ts";
import { find } from "../../../client/facts/find.ts";

/** One job to move. */
export interface Subject extends Pair {
  namespace: string;
  name: string;
}

export interface Found {
  subjects: Subject[];
  /** Whether the cluster knows the kind LockedCronJob. */
  isInstalled: boolean;
}

export interface Search extends Pick<Selection, "namespace" | "labelSelector"> {
  /** Only this one, in `namespace`, whether it exists or not. */
  name?: string | undefined;
  isBack: boolean;
  /** A dry run also works before the installation. */
  isTrial?: boolean;
}

const byKey = <T extends { metadata: ObjectMeta }>(items: readonly T[]): Map<Key, T> =>
  new Map(items.map((item) => [keyOf(item.metadata.namespace, item.metadata.name), item]));

export async function select(client: KubeClient, search: Search): Promise<Found> {
  const { namespace, name, labelSelector, isBack, isTrial } = search;
  const listed = client.list(lockedCronJobs, { namespace });
  const ours = (await (isTrial === true ? undefinedIfGone(listed) : listed))?.items;
  const { items: native } = await client.list(cronJobs, { namespace });
  const [named, cronJobsByKey, references] = [
    byKey(ours ?? []),
    byKey(native),
    referencesIn(ours ?? []),
  ];
  const subjectOf = (namespace: string, name: string): Subject => {
    const key = keyOf(namespace, name);
    const locked = isBack
      ? (named.get(key) ?? references.get(key))
      : (references.get(key) ?? named.get(key));
    const target = (isBack ? referenceIn(locked) : undefined) ?? name;
    return { namespace, name, locked, cronJob: cronJobsByKey.get(keyOf(namespace, target)) };
  };
  const isInstalled = ours !== undefined;
  if (name !== undefined) return { subjects: [subjectOf(namespace ?? "", name)], isInstalled };
  // What has the mark of a move may be all that is left of its pair.
  const objects = isBack
    ? [...named.values(), ...native.filter((one) => markIn(one) === "over")]
    : [
        ...native.filter((one) => !isOfOperator(one)),
        ...(ours ?? []).filter((one) => markIn(one) === "over"),
      ];
  const all = [...byKey<{ metadata: ObjectMeta }>(objects).values()]
    .map(({ metadata }) => subjectOf(metadata.namespace, metadata.name))
    .toSorted((a, b) => a.namespace.localeCompare(b.namespace) || a.name.localeCompare(b.name));
  if (labelSelector === undefined) return { subjects: all, isInstalled };
  const selection = { namespace, labelSelector, metadataOnly: true };
  const { items: chosen } = await client.list(cronJobs, selection);
  const more = isInstalled ? (await client.list(lockedCronJobs, selection)).items : [];
  const uids = new Set([...chosen, ...more].map(({ metadata }) => metadata.uid));
  // A reference lacks some labels of its CronJob, and the same flags must find the way back.
  const subjects = all.filter(({ cronJob, locked }) =>
    (isBack ? [cronJob, locked] : [cronJob ?? locked]).some(
      (one) => one && uids.has(one.metadata.uid),
    ),
  );
  return { subjects, isInstalled };
}

/** By the key of their CronJob. Of several, the one that has it. */
function referencesIn(all: readonly LockedCronJob[]): Map<Key, LockedCronJob> {
  const references = new Map<Key, LockedCronJob>();
  for (const locked of all) {
    const target = referenceIn(locked);
    if (target === undefined) continue;
    const key = keyOf(locked.metadata.namespace, target);
    if (hasTaken(locked) || !references.has(key)) references.set(key, locked);
  }
  return references;
}

/** The same objects as they are now. Its turn may come long after the search. */
export async function readAgain(client: KubeClient, subject: Subject): Promise<Subject> {
  const { namespace, name } = subject;
  const [cronJob, locked] = await Promise.all([
    find({ client, namespace, name: subject.cronJob?.metadata.name ?? name }, cronJobs),
    find({ client, namespace, name: subject.locked?.metadata.name ?? name }, lockedCronJobs),
  ]);
  return { namespace, name, cronJob, locked };
}
