/** What is kept of the objects that the watches report. Users write them, and each replica holds all of them in memory. */
import * as NAMES from "../../api/names.ts";
import {
  LAUNCH_FINALIZER,
  MAX_NAME_LENGTH,
  NAME_LABEL,
  RECEIVER_LABEL,
  SEVERITY_LABEL,
  STOP_ANNOTATION,
  VELERO_LABEL,
} from "../../api/names.ts";
import { IMPLIED } from "../../api/implied.ts";
import type { DetailedPod } from "../../api/pod.ts";
import type {
  Event,
  Job,
  KubeObject,
  LockedCronJob,
  ObjectMeta,
  StoredRecord,
} from "../../api/types.ts";
import {
  CASCADE_FINALIZERS,
  countsEachPod,
  EXPIRED_SECONDS,
  guardsRetries,
  isManagedElsewhere,
  MAX_TEXT,
  restartsInPlace,
} from "../../domain/job/job.ts";
import { JOB_LABEL, mainOf } from "../../domain/job/pods.ts";
import { present } from "../../base/present.ts";
import { labelFacts } from "../../domain/objects/labels.ts";
import { workOf } from "../../domain/objects/work.ts";
import { deployFacts } from "../../domain/requests/deploys.ts";
import { queuedNames } from "../../domain/requests/annotations.ts";
import { requestNames } from "../../domain/requests/queued-request.ts";
import { withReplaced } from "../../domain/requests/replaced.ts";
import { requestManagers } from "../../domain/requests/requested.ts";
import { clipped, cut } from "../../base/text.ts";
import { packed } from "./templates.ts";
import { sizeFacts } from "./size.ts";

/** Of a text that a user has written. Each reader refuses a longer one, and so also its kept beginning. */
const MAX_KEPT_TEXT = MAX_TEXT + 1;
/** The names of as many Jobs as can be active. */
const MAX_KEPT_JOBS = 16_384;
const JOB_LISTS: readonly string[] = [STOP_ANNOTATION, NAMES.CONFIRMED_ANNOTATION];
/** Of all queued requests of one job. The others are read when these have been taken and removed. */
const MAX_KEPT_QUEUE = 32_768;

const KNOWN_ANNOTATIONS: ReadonlySet<unknown> = new Set(
  Object.values(NAMES).filter((name) => String(name).startsWith(`${NAMES.GROUP}/`)),
);

/** For one step. It has all triggers, because after a restore each of them may have run. */
export const readLockedCronJob = (object: LockedCronJob): LockedCronJob =>
  keptOfLockedCronJob(object, undefined, Infinity);

/** @param known the version before. Most changes are of the status, and keep the spec. */
export function keptOfLockedCronJob(
  { spec, ...rest }: LockedCronJob,
  known?: LockedCronJob,
  maxQueue = MAX_KEPT_QUEUE,
): LockedCronJob {
  const { uid, generation } = rest.metadata;
  const isSame = known?.metadata.uid === uid && known.metadata.generation === generation;
  const own = keptMetadata(rest.metadata);
  const annotations = { ...own.annotations, ...keptQueue(rest.metadata, maxQueue) };
  const metadata = { ...own, annotations, ...requestManagers({ ...rest.metadata, annotations }) };
  const kept = {
    ...rest,
    ...deployFacts({ ...rest, spec }),
    ...labelFacts(rest.metadata),
    ...(NAMES.DONE_UNTIL_ANNOTATION in annotations && { work: workOf({ ...rest, spec }) }),
    metadata,
  };
  const keptSpec = isSame ? known.spec : packed(withImplied(spec));
  return withReplaced({ ...kept, spec: keptSpec, ...sizeFacts(rest.metadata, keptSpec) }, known);
}

/**
 * With its defaults, in the order of the API server. A fleet compares hashes of specs, and a job is the same in a cluster whose
 * spec has `concurrencyPolicy: Forbid` and in one whose spec leaves it out.
 */
function withImplied(spec: LockedCronJob["spec"]): LockedCronJob["spec"] {
  if (Object.keys(IMPLIED).every((field) => field in spec)) return spec;
  const fields = Object.entries({ ...IMPLIED, ...spec });
  return Object.fromEntries(fields.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** It stands for each template whose containers may restart. */
const RESTARTING_TEMPLATE = { spec: { restartPolicy: "OnFailure" } };

/** Whose it is, which run it belongs to, and how it ended. */
export function keptOfJob(job: Job): Job {
  const { apiVersion, kind, metadata, spec = {}, status = {} } = job;
  const { conditions, startTime, completionTime, ready, succeeded, failed } = status;
  const { active, terminating, uncountedTerminatedPods: uncounted = {} } = status;
  const kept = present({
    // It stands for each reason why the operator leaves its pod retries alone.
    backoffLimit: completionTime === undefined && !guardsRetries(job) ? 0 : undefined,
    podReplacementPolicy: completionTime === undefined ? spec["podReplacementPolicy"] : undefined,
    ttlSecondsAfterFinished: spec.ttlSecondsAfterFinished,
    suspend: spec["suspend"] === true ? true : undefined,
    activeDeadlineSeconds:
      spec["activeDeadlineSeconds"] === EXPIRED_SECONDS ? EXPIRED_SECONDS : undefined,
    managedBy: isManagedElsewhere(job) ? spec["managedBy"] : undefined,
    // It stands for each reason why the counts of its pods prove nothing.
    parallelism: countsEachPod(job) ? undefined : 0,
    template: restartsInPlace(job) ? RESTARTING_TEMPLATE : undefined,
  });
  const counts = { ready, succeeded, failed, active, terminating };
  const uncountedTerminatedPods = Object.keys(uncounted).length > 0 ? uncounted : undefined;
  return {
    apiVersion,
    kind,
    metadata: keptMetadata(metadata),
    ...(Object.keys(kept).length > 0 && { spec: kept }),
    status: present({ conditions, startTime, completionTime, ...counts, uncountedTerminatedPods }),
  };
}

/** The reflector keeps this of a ledger. The rest is in the store of the ledgers. */
export function keptOfLedger({ apiVersion, kind, metadata }: StoredRecord): StoredRecord {
  return { apiVersion, kind, metadata: identityOf(metadata), spec: {} };
}

export function keptOfPod({ apiVersion, kind, metadata }: KubeObject): KubeObject {
  return { apiVersion, kind, metadata: identityOf(metadata) };
}

/** What tells why a pod waits, or how it ended. Its spec is as large as its author likes. */
export function keptOfListedPod(pod: DetailedPod): DetailedPod {
  const { apiVersion, kind, metadata, spec, status = {} } = pod;
  const { phase, reason, message, conditions, containerStatuses, initContainerStatuses } = status;
  const main = mainOf(pod);
  const initContainers = spec?.initContainers?.map(({ name, restartPolicy }) => ({
    name,
    ...present({ restartPolicy }),
  }));
  const [states, initStates] = [containerStatuses, initContainerStatuses].map((list) =>
    list?.map(({ name, state, lastState }) => ({ name, ...present({ state, lastState }) })),
  );
  return withShortTexts({
    apiVersion,
    kind,
    metadata: {
      ...identityOf(metadata),
      ...present({ deletionTimestamp: metadata.deletionTimestamp }),
      labels: present({ [JOB_LABEL]: metadata.labels?.[JOB_LABEL] }),
    },
    spec: present({
      nodeName: spec?.nodeName,
      restartPolicy: spec?.restartPolicy,
      containers: main === undefined ? undefined : [{ name: main }],
      initContainers,
    }),
    status: {
      ...present({ phase, reason, message, conditions }),
      ...present({ containerStatuses: states, initContainerStatuses: initStates }),
    },
  });
}

export function keptOfEvent(event: Event): Event {
  const { involvedObject, reason, message, lastTimestamp, count } = event;
  const { name, uid, fieldPath } = involvedObject;
  return withShortTexts({
    metadata: {},
    involvedObject: present({ name, uid, fieldPath }),
    ...present({ reason, message, lastTimestamp, count }),
  });
}

const withShortTexts = <T>(value: T): T =>
  JSON.parse(
    JSON.stringify(value, (_, one: unknown) => (typeof one === "string" ? cut(one) : one)),
  ) as T;

function keptQueue({ annotations = {} }: ObjectMeta, maxLength: number): Record<string, string> {
  const kept: Record<string, string> = {};
  let length = 0;
  for (const name of [...requestNames(annotations), ...queuedNames(annotations)]) {
    const text = clipped(annotations[name] ?? "", MAX_KEPT_TEXT);
    length += name.length + text.length;
    if (length > maxLength) break;
    kept[name] = text;
  }
  return kept;
}

function keptAnnotations(annotations: Record<string, string> = {}): Record<string, string> {
  const kept: Record<string, string> = {};
  for (const name in annotations) {
    if (!KNOWN_ANNOTATIONS.has(name)) continue;
    const most = JOB_LISTS.includes(name) ? MAX_KEPT_JOBS : MAX_KEPT_TEXT;
    kept[name] = clipped(annotations[name] ?? "", most);
  }
  return kept;
}

export function keptMetadata(metadata: ObjectMeta): ObjectMeta {
  const { generation, deletionTimestamp, annotations, finalizers, ownerReferences } = metadata;
  return {
    ...identityOf(metadata),
    ...present({
      generation,
      deletionTimestamp,
      annotations: keptAnnotations(annotations),
      finalizers:
        finalizers &&
        [LAUNCH_FINALIZER, ...CASCADE_FINALIZERS].filter((name) => finalizers.includes(name)),
      // The API server allows one controller, and does not limit the length of its texts.
      ownerReferences: ownerReferences?.filter(
        ({ controller, name, apiVersion, kind, uid }) =>
          controller === true &&
          name.length <= MAX_NAME_LENGTH &&
          apiVersion.length + kind.length + uid.length < MAX_KEPT_TEXT,
      ),
    }),
  };
}

export function identityOf(metadata: ObjectMeta): ObjectMeta {
  const { name, namespace, uid, resourceVersion, creationTimestamp, labels = {} } = metadata;
  const kept = present({
    [NAME_LABEL]: labels[NAME_LABEL],
    [SEVERITY_LABEL]: labels[SEVERITY_LABEL],
    [RECEIVER_LABEL]: labels[RECEIVER_LABEL],
    [VELERO_LABEL]: labels[VELERO_LABEL],
  });
  return { name, namespace, uid, resourceVersion, creationTimestamp, labels: kept };
}
