/** What is kept of the objects that the watches report. Users write them, and each replica holds all of them in memory. */
import { isToCover, type CronJob } from "../../api/cron-job.ts";
import {
  GROUP,
  HOLD_ANNOTATION,
  LAUNCH_FINALIZER,
  MAX_NAME_LENGTH,
  NAME_LABEL,
  RECEIVER_LABEL,
  SEVERITY_LABEL,
  TAKEOVER_LABEL,
  VELERO_LABEL,
} from "../../api/names.ts";
import type {
  Job,
  JobTemplate,
  KubeObject,
  LockedCronJob,
  ObjectMeta,
  StoredRecord,
} from "../../api/types.ts";
import { holdIn, lastTimeOf, type HeldCronJob, type Hold } from "../../domain/takeover/hold.ts";
import {
  CASCADE_FINALIZERS,
  countsEachPod,
  EXPIRED_SECONDS,
  MAX_TEMPLATE,
} from "../../domain/job/job.ts";
import { present } from "../../base/present.ts";
import { imagesOf } from "../../domain/takeover/reference.ts";
import { withReplaced } from "../../domain/manual/replaced.ts";
import { requestManagers } from "../../domain/manual/requested.ts";
import { cut } from "../../base/text.ts";
import { KubeError } from "../../kube/errors.ts";

/**
 * The Job template is the largest part. As text it needs far less memory. Only a launch reads it, and parses it each time.
 *
 * @param known the version before. Most changes are of the status, and keep the spec.
 */
export function keptOfLockedCronJob(
  { spec, ...rest }: LockedCronJob,
  known?: LockedCronJob,
): LockedCronJob {
  const { uid, generation } = rest.metadata;
  const isSame = known?.metadata.uid === uid && known.metadata.generation === generation;
  const metadata = { ...keptMetadata(rest.metadata), ...requestManagers(rest.metadata) };
  return withReplaced({ ...rest, metadata, spec: isSame ? known.spec : packed(spec) }, known);
}

/** @param known the version before */
export function keptOfCronJob(
  { apiVersion, kind, metadata, spec, status = {} }: CronJob,
  known?: HeldCronJob,
): HeldCronJob {
  const before = known?.metadata.uid === metadata.uid ? known : undefined;
  const { lastScheduleTime, lastSuccessfulTime } = status;
  const active = status.active?.map(({ name, uid }) => ({ name, uid }));
  const ttlSeconds = spec.jobTemplate?.spec["ttlSecondsAfterFinished"] as number | undefined;
  const kept = {
    apiVersion,
    kind,
    metadata: {
      ...keptMetadata(metadata),
      labels: keptOfCronJobName({ metadata }).metadata.labels ?? {},
    },
    spec: before && before.metadata.generation === metadata.generation ? before.spec : packed(spec),
    status: present({ lastScheduleTime, lastSuccessfulTime, active }),
    ...present({ ttlSeconds }),
    images: cut(imagesOf({ spec })),
  };
  const fits = (hold: Hold | undefined): boolean => hold?.until === lastTimeOf(kept);
  const lostHold = before && !fits(holdIn(kept)) && [holdIn(before), before.lostHold].find(fits);
  return lostHold ? { ...kept, lostHold } : kept;
}

/** Whether it is to be taken over, and whether it has a hold. */
export function keptOfCronJobName({ metadata }: Pick<KubeObject, "metadata">): KubeObject {
  const kept = identityOf(metadata);
  const isDeclined = !isToCover({ metadata } as KubeObject);
  const wish = isDeclined ? "false" : metadata.labels?.[TAKEOVER_LABEL];
  const hasHold = metadata.annotations?.[HOLD_ANNOTATION] !== undefined;
  return {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: {
      ...kept,
      labels: { ...kept.labels, ...present({ [TAKEOVER_LABEL]: wish }) },
      ...(hasHold && { annotations: { [HOLD_ANNOTATION]: "" } }),
    },
  };
}

const TEMPLATE = Symbol("jobTemplate as JSON");

/** Where all specs have their getter: a getter on each object needs three times the memory. */
const PACKED: object = {
  /** @throws KubeError as the API server does for what is too large */
  get jobTemplate(): JobTemplate | undefined {
    const { [TEMPLATE]: template } = this as { [TEMPLATE]?: string };
    if (template === undefined) return undefined;
    if (template.length <= MAX_TEMPLATE) return JSON.parse(template) as JobTemplate;
    const message = `spec.jobTemplate has ${template.length} characters as JSON, and may have ${MAX_TEMPLATE}. Move data to a ConfigMap`;
    const reason = "RequestEntityTooLarge";
    throw new KubeError({ status: 413, reason, message, outcome: "rejected" });
  },
};

/** Specs with the same text are the same. */
export function specText(spec: LockedCronJob["spec"]): string {
  const { [TEMPLATE]: template } = spec as { [TEMPLATE]?: string };
  return `${JSON.stringify(spec)} ${template}`;
}

/** A copy of the result has no template, so that copying does not parse it. */
function packed<S extends { jobTemplate?: JobTemplate }>({ jobTemplate, ...spec }: S): S {
  const fields = { ...spec, [TEMPLATE]: JSON.stringify(jobTemplate) };
  return Object.assign(Object.create(PACKED) as S, fields);
}

/** @param source a spec that is kept already. Its template is not parsed */
export function withTemplateOf(source: object, spec: LockedCronJob["spec"]): LockedCronJob["spec"] {
  const { [TEMPLATE]: template } = source as { [TEMPLATE]?: string };
  return Object.assign(Object.create(PACKED) as typeof spec, spec, { [TEMPLATE]: template });
}

/** Whose it is, which run it belongs to, and how it ended. */
export function keptOfJob(job: Job): Job {
  const { apiVersion, kind, metadata, spec = {}, status = {} } = job;
  const { conditions, startTime, completionTime, ready, succeeded, failed } = status;
  const { active, terminating, uncountedTerminatedPods: uncounted = {} } = status;
  const kept = present({
    ttlSecondsAfterFinished: spec.ttlSecondsAfterFinished,
    suspend: spec["suspend"] === true ? true : undefined,
    activeDeadlineSeconds:
      spec["activeDeadlineSeconds"] === EXPIRED_SECONDS ? EXPIRED_SECONDS : undefined,
    // It stands for each reason why the counts of its pods prove nothing.
    parallelism: countsEachPod(job) ? undefined : 0,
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

function keptMetadata(metadata: ObjectMeta): ObjectMeta {
  const { generation, deletionTimestamp, annotations = {}, finalizers, ownerReferences } = metadata;
  const ours = Object.entries(annotations).filter(([name]) => name.startsWith(`${GROUP}/`));
  return {
    ...identityOf(metadata),
    ...present({
      generation,
      deletionTimestamp,
      annotations: Object.fromEntries(ours),
      finalizers: finalizers?.filter(
        (name) => name === LAUNCH_FINALIZER || CASCADE_FINALIZERS.includes(name),
      ),
      // The API server does not limit the length of a name here.
      ownerReferences: ownerReferences?.filter(
        ({ controller, name }) => controller === true && name.length <= MAX_NAME_LENGTH,
      ),
    }),
  };
}

function identityOf(metadata: ObjectMeta): ObjectMeta {
  const { name, namespace, uid, resourceVersion, creationTimestamp, labels = {} } = metadata;
  const kept = present({
    [NAME_LABEL]: labels[NAME_LABEL],
    [SEVERITY_LABEL]: labels[SEVERITY_LABEL],
    [RECEIVER_LABEL]: labels[RECEIVER_LABEL],
    [VELERO_LABEL]: labels[VELERO_LABEL],
  });
  return { name, namespace, uid, resourceVersion, creationTimestamp, labels: kept };
}
