/** Creates and removes the references that the label lockedcron.io/takeover asks for. The rules are in domain/takeover/label.ts. */
import type { CronJob } from "../../api/cron-job.ts";
import { OPERATOR_MANAGER } from "../../api/managers.ts";
import {
  scopesOf,
  API_VERSION,
  KIND,
  splitKey,
  TAKEOVER_LABEL,
  type Key,
} from "../../api/names.ts";
import type { KubeObject, LockedCronJob } from "../../api/types.ts";
import { controlledBy } from "../../domain/takeover/jobs.ts";
import { ALERT_LABELS } from "../../domain/requests/deploys.ts";
import { decideLabel, type LabelStep } from "../../domain/takeover/label.ts";
import { markOf } from "../../domain/objects/move-mark.ts";
import {
  hasReason,
  undefinedIfGone,
  type KubeClient,
  type ResourceType,
} from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";
import { namespaces as NAMESPACES } from "../../kube/resources.ts";
import { keptOfPod } from "../caches/kept.ts";
import type { Membership } from "../membership/membership.ts";
import type { SharedOptions } from "../context/options.ts";
import { again, done, type Outcome } from "../queue/workqueue.ts";
import { createCronJobQueue } from "./queue.ts";
import type { References } from "./references.ts";
import { lazily, type Watch } from "./watches.ts";

export interface LabelTakeovers {
  changed(cronJob: Key): void;
  start(): void;
  stop(): Promise<unknown>;
}

export type LabelOptions = Pick<
  SharedOptions,
  "client" | "localClock" | "correctedClock" | "timers" | "random" | "watchNamespaces" | "hooks"
>;

/** Only the first replica in rank acts. The others look so often whether they have become the first, ms. */
const AGAIN_MS = 5_000;
/** After a failure, such as a quota, ms. */
const RETRY_MS = 30_000;

export function createLabelTakeovers(
  o: LabelOptions,
  references: References,
  members: Pick<Membership, "rank">,
): LabelTakeovers {
  const { client, correctedClock } = o;
  const namespaces = watchNamespaces(o, (namespace) =>
    references
      .cronJobKeys()
      .filter((key) => (namespace ?? splitKey(key).namespace) === splitKey(key).namespace)
      .forEach((key) => queue.add(key)),
  );

  async function reconcile(key: Key): Promise<Outcome> {
    const { cronJob } = references.objectsOf(key) ?? {};
    const isNamespaceLabelled = namespaces.isLabelled(splitKey(key).namespace);
    if (cronJob === undefined || isNamespaceLabelled === undefined) return done();
    const users = references.usersOf(key).flatMap((one) => references.unresolved.cached(one) ?? []);
    const now = correctedClock.now();
    const step = decideLabel({ cronJob, users, isNamespaceLabelled, now });
    if (step === undefined) return done();
    try {
      if (members.rank(key) === 0) await carryOut(client, cronJob, step);
    } catch (error) {
      if (hasReason(error, "Conflict", "AlreadyExists", "NotFound")) return again(now + AGAIN_MS);
      o.hooks.takeoverFailed?.(key, error);
      return again(now + RETRY_MS);
    }
    return again(now + AGAIN_MS);
  }

  const queue = createCronJobQueue(o, references, reconcile);
  return {
    changed: queue.add,
    start() {
      for (const watch of namespaces.all) watch.start();
      queue.start();
    },
    stop: () => Promise.all([queue.drain(0), ...namespaces.all.map((watch) => watch.stop())]),
  };
}

/** The namespaces that have the label. A role can allow a watch of single namespaces only by their names. */
function watchNamespaces(o: LabelOptions, changed: (namespace?: string) => void) {
  const told = ({ metadata }: KubeObject): void => changed(metadata.name);
  const names = scopesOf(o.watchNamespaces);
  const watchOf = (name: string | undefined): Watch<KubeObject> =>
    lazily(
      o,
      { stateChanged: () => changed(name) },
      {
        type: NAMESPACES as ResourceType<KubeObject>,
        labelSelector: `${TAKEOVER_LABEL}=true`,
        fieldSelector: name && `metadata.name=${name}`,
        transform: keptOfPod,
        changed: told,
        deleted: told,
      },
    );
  const watches = new Map(names.map((name) => [name, watchOf(name)]));
  return {
    all: [...watches.values()],
    /** undefined while it is not known. */
    isLabelled(name: string): boolean | undefined {
      const watch = watches.get(undefined) ?? watches.get(name);
      return watch?.isKnown() === true ? watch.store.has(name) : undefined;
    },
  };
}

async function carryOut(client: KubeClient, cronJob: CronJob, step: LabelStep): Promise<unknown> {
  const { namespace, name, labels: own = {} } = cronJob.metadata;
  const { lockedCronJobs } = resources;
  if (step.do === "create") {
    const labels = Object.fromEntries(
      Object.entries(own).filter(([key]) => ALERT_LABELS.includes(key)),
    );
    const metadata = { namespace, name, labels, ownerReferences: [controlledBy(cronJob)] };
    const object = { apiVersion: API_VERSION, kind: KIND, metadata, spec: step.spec };
    return client.create(lockedCronJobs, object as LockedCronJob, {
      fieldManager: OPERATOR_MANAGER,
    });
  }
  const { name: reference, uid, resourceVersion } = step.reference.metadata;
  const place = { namespace, name: reference };
  if (step.do === "delete") {
    return undefinedIfGone(client.delete(lockedCronJobs, place, { preconditions: { uid } }));
  }
  const patch = (body: object): Promise<unknown> =>
    client.patch(lockedCronJobs, place, { type: "merge", body }, { metadataOnly: true });
  if (step.do === "relabel") return patch({ metadata: { uid, labels: step.labels } });
  // Only in this version, because a person may just have written a retry of their own.
  if (step.do === "removeRetry")
    return patch({ metadata: { resourceVersion }, spec: { retry: null } });
  return patch({
    metadata: { resourceVersion, annotations: markOf("back") },
    spec: { suspend: true },
  });
}
