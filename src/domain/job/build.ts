/** The Job of a run. Pure. */
import {
  API_VERSION,
  ATTEMPT_ANNOTATION,
  CHECK_PODS_ANNOTATION,
  INSTANTIATE_ANNOTATION,
  KIND,
  LAST_SUCCESS_TIME_ENV,
  LAUNCH_FINALIZER,
  LOCK_KEY_ANNOTATION,
  LOCK_KEY_ENV,
  LOCK_TERMS_ANNOTATION,
  LOCK_VALUE_ANNOTATION,
  MANUAL_ANNOTATION,
  MOVED_TIME_ENV,
  NAME_LABEL,
  NO_BACKUP_LABEL,
  PENDING_BACKFILL_ANNOTATION,
  PLACEHOLDER_ANNOTATION,
  PREVIOUS_MOVED_TIME_ENV,
  PREVIOUS_TIME_ENV,
  RUN_ID_ANNOTATION,
  RUN_ID_ENV,
  SCHEDULE_NAMES_ANNOTATION,
  SCHEDULE_NAMES_ENV,
  SCHEDULED_DATE_ENV,
  SCHEDULED_TIME_ENV,
  SCHEDULED_TIMESTAMP_ANNOTATION,
  splitKey,
  TEMPLATE_HASH_ANNOTATION,
  TICK_ANNOTATION,
  TOKEN_ANNOTATION,
  TOKEN_ENV,
  TRY_ENV,
  TRY_LABEL,
  type Key,
} from "../../api/names.ts";
import type { LockedCronJobSpec } from "../../api/spec/index.ts";
import type {
  Container,
  EnvVar,
  Job,
  JobTemplate,
  LockedCronJob,
  ObjectMeta,
  PodTemplate,
} from "../../api/types.ts";
import { hash32 } from "../../base/hash.ts";
import { present } from "../../base/present.ts";
import { defaultLimitOf } from "./backoff-limit.ts";
import { withValues } from "./container-changes.ts";
import type { Run } from "../formats/run.ts";
import { attemptOf } from "../ledger/retries.ts";
import type { Schedule } from "../schedule/index.ts";

/** The scheduled time of a run, as its schedule shows it. */
export interface Occasion {
  /** RFC 3339, in the time zone of the schedule. */
  timestamp: string;
  /** Its date, if the job had another zone then. */
  formerDate?: string | undefined;
  /** The names of the schedules that it belongs to. */
  names: readonly string[];
  /** Earlier scheduled times, ms: see periods/period.ts and history/last-success.ts. */
  previous?: number | undefined;
  lastSuccess?: number | undefined;
  /** Where the scheduled time and `previous` have moved to, ms: see periods/moved-periods.ts. */
  moved?: number | undefined;
  previousMoved?: number | undefined;
  /** The id of a backfill that has this time too. A replica may record the Job much later, and then only this tells which came first. */
  backfill?: string | undefined;
}

export function occasionOf(
  { tick, manual }: Run,
  schedule: Pick<Schedule, "timestamp" | "namesAt">,
): Occasion {
  // The time of a triggered run is when it was claimed. A schedule that is due at the same time is not why it runs.
  const names = manual?.kind === "trigger" ? [] : schedule.namesAt(tick);
  return { timestamp: schedule.timestamp(tick), names };
}

/**
 * Jobs store this hash, so another formula would make an upgrade look like an edit of each template.
 * @param json the jobTemplate as the API server sends it, which has a fixed order of keys
 */
export const templateHash = (json: string): string => hash32(json).toString(16);

export type NewJob = Omit<Job, "metadata"> & { metadata: Partial<ObjectMeta> };

/**
 * The Job of one attempt. It is CronJob's Job, plus the launch finalizer, a label and annotations that name its run, and
 * environment variables with the run's data in every container. A variable that the user has set stays as it is.
 */
export function buildJob(
  owner: {
    metadata: Pick<ObjectMeta, "name" | "namespace" | "uid">;
    spec: LockedCronJobSpec;
  },
  run: Run,
  attempt: number,
  occasion: Occasion,
): NewJob {
  const { timestamp, names } = occasion;
  const { name, namespace, uid } = owner.metadata;
  const { jobTemplate } = owner.spec;
  if (jobTemplate === undefined) throw new Error(`the CronJob of ${name} is not known`);
  const { metadata, spec } = jobTemplate;
  const { manual } = run;
  const { [PLACEHOLDER_ANNOTATION]: _, ...annotations } = metadata?.annotations ?? {};
  const podLabels = { [NAME_LABEL]: name, [TRY_LABEL]: String(attemptOf(run)) };
  const { podReplacementPolicy: writtenPolicy } = spec as { podReplacementPolicy?: string };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      name: run.jobName,
      namespace,
      labels: {
        ...NO_BACKUP,
        ...jobLabels(metadata?.labels, spec.template, run.jobName),
        [NAME_LABEL]: name,
      },
      annotations: {
        ...annotations,
        ...(manual?.kind === "trigger" ? {} : { [SCHEDULED_TIMESTAMP_ANNOTATION]: timestamp }),
        ...(manual === undefined
          ? present({ [PENDING_BACKFILL_ANNOTATION]: occasion.backfill })
          : { [INSTANTIATE_ANNOTATION]: "manual" }),
        ...runAnnotations(run, names),
        // Only an author who writes this policy says that exit code 0 always means done. The Job itself has it by default.
        ...(writtenPolicy !== "Failed" && { [CHECK_PODS_ANNOTATION]: "true" }),
        [TEMPLATE_HASH_ANNOTATION]: templateHash(JSON.stringify(jobTemplate)),
        [ATTEMPT_ANNOTATION]: String(attempt),
        [LOCK_VALUE_ANNOTATION]: run.lockValue,
        ...(run.lock === undefined ? {} : { [LOCK_TERMS_ANNOTATION]: JSON.stringify(run.lock) }),
      },
      ownerReferences: [
        {
          apiVersion: API_VERSION,
          kind: KIND,
          name,
          uid,
          controller: true,
          blockOwnerDeletion: true,
        },
      ],
      finalizers: [LAUNCH_FINALIZER],
    },
    spec: {
      ...spec,
      // With Kubernetes' default, a pod that is drained at 02:10:00 gets a successor at once. If it finishes at 02:10:20, both bill.
      podReplacementPolicy: writtenPolicy ?? "Failed",
      ...defaultLimitOf(spec),
      ...deadlineOf(spec, run),
      ...raisedTtl(spec),
      template: withRun(spec.template, podLabels, run, occasion),
    },
  };
}

/** A restored Job or pod has no status, so Kubernetes would run Saturday's failed Job again, long after Saturday was repaired. */
const NO_BACKUP = { [NO_BACKUP_LABEL]: "true" };

/** A finished Job stays at least so long. With a TTL of 0, its pods and their stored ends would be gone before its run is judged. */
const LEAST_TTL_SECONDS = 300;

function raisedTtl(spec: Record<string, unknown>): object {
  const ttl = spec.ttlSecondsAfterFinished;
  return typeof ttl === "number" && ttl < LEAST_TTL_SECONDS
    ? { ttlSecondsAfterFinished: LEAST_TTL_SECONDS }
    : {};
}

/**
 * A Job that takes the name of a run, so that a late POST of the run is refused (docs/design/launch.md#placeholders). It has the
 * user's template, because admission has to accept it. A queue such as Kueue may resume it, and still it gets no pod.
 */
export function buildPlaceholder(
  key: Key,
  owner: LockedCronJob | undefined,
  run: Run,
  reason: string,
): NewJob {
  const occasion = { timestamp: new Date(run.tick).toISOString(), names: [] };
  const source = {
    metadata: owner?.metadata ?? { ...splitKey(key), uid: "" },
    spec: { jobTemplate: owner?.spec.jobTemplate ?? NO_TEMPLATE },
  };
  const { metadata, spec, ...job } = buildJob(source, run, 0, occasion);
  const annotations = { ...metadata.annotations, [PLACEHOLDER_ANNOTATION]: reason };
  return {
    ...job,
    metadata: { ...metadata, annotations, ...(owner === undefined && { ownerReferences: [] }) },
    spec: { ...spec, suspend: true, parallelism: 0 },
  };
}

/** For the placeholder of a LockedCronJob that is gone, or whose CronJob is. */
const NO_TEMPLATE: JobTemplate = {
  spec: {
    template: { spec: { restartPolicy: "Never", containers: [{ name: "none", image: "none" }] } },
  },
};

/**
 * The API server copies the labels of the pods to a Job without labels (batch/v1 defaulting). Ours always has one, so it gets
 * them here; except the Job's uid, which does not exist yet.
 */
function jobLabels(
  own: Record<string, string> = {},
  template: PodTemplate,
  jobName: string,
): Record<string, string> {
  if (Object.keys(own).length > 0) return own;
  return {
    ...template.metadata?.labels,
    "batch.kubernetes.io/job-name": jobName,
    "job-name": jobName,
  };
}

/** lock.atMostSeconds as the deadline of the Job. Kubernetes stops the run even if no replica of the operator works. */
function deadlineOf(spec: Record<string, unknown>, { lock }: Run): object {
  const { atMostSeconds } = lock ?? {};
  if (atMostSeconds === undefined) return {};
  const own = spec.activeDeadlineSeconds;
  const seconds = typeof own === "number" ? Math.min(own, atMostSeconds) : atMostSeconds;
  return { activeDeadlineSeconds: seconds };
}

const timeEnv = (name: string, ms: number | undefined): EnvVar[] =>
  ms === undefined ? [] : [{ name, value: new Date(ms).toISOString() }];

export function runEnv(
  run: Run,
  { timestamp, formerDate, names, previous, lastSuccess, moved, previousMoved }: Occasion,
): EnvVar[] {
  return [
    { name: RUN_ID_ENV, value: run.runId },
    { name: TOKEN_ENV, value: String(run.token) },
    ...timeEnv(SCHEDULED_TIME_ENV, run.tick),
    { name: LOCK_KEY_ENV, value: run.lockKey },
    ...(run.mayRetry === true || attemptOf(run) > 1
      ? [{ name: TRY_ENV, value: String(attemptOf(run)) }]
      : []),
    ...(names.length === 0 ? [] : [{ name: SCHEDULE_NAMES_ENV, value: names.join() }]),
    { name: SCHEDULED_DATE_ENV, value: formerDate ?? timestamp.slice(0, "2027-01-04".length) },
    ...timeEnv(PREVIOUS_TIME_ENV, previous),
    ...timeEnv(LAST_SUCCESS_TIME_ENV, lastSuccess),
    ...timeEnv(MOVED_TIME_ENV, moved),
    ...timeEnv(PREVIOUS_MOVED_TIME_ENV, previousMoved),
  ];
}

/** Reads back from a Job where its period begins, ms. A template may have set that variable to any text. */
export function previousTimeIn({ metadata, spec }: Job): number | undefined {
  const { env = [] } = (spec as JobTemplate["spec"]).template.spec.containers[0] ?? {};
  const previous = Date.parse(env.find(({ name }) => name === PREVIOUS_TIME_ENV)?.value ?? "");
  return previous < Date.parse(metadata.annotations?.[TICK_ANNOTATION] ?? "")
    ? previous
    : undefined;
}

/** On the Job, and on its pods for the downward API and for other programs. */
function runAnnotations(run: Run, names: readonly string[]): Record<string, string> {
  const { manual } = run;
  return {
    [RUN_ID_ANNOTATION]: run.runId,
    [TOKEN_ANNOTATION]: String(run.token),
    [TICK_ANNOTATION]: new Date(run.tick).toISOString(),
    [LOCK_KEY_ANNOTATION]: run.lockKey,
    ...(names.length > 0 && { [SCHEDULE_NAMES_ANNOTATION]: names.join() }),
    ...(manual && { [MANUAL_ANNOTATION]: `${manual.kind}/${manual.id}` }),
  };
}

function withRun(
  template: PodTemplate,
  labels: Record<string, string>,
  run: Run,
  occasion: Occasion,
): PodTemplate {
  const { spec, metadata } = template;
  const env = runEnv(run, occasion);
  const { env: values, args } = run.manual?.changes ?? {};
  const give = (c: Container): Container => ({
    ...c,
    env: withDefaults(withValues(c.env ?? [], values), env),
  });
  return {
    ...template,
    metadata: {
      ...metadata,
      labels: { ...NO_BACKUP, ...metadata?.labels, ...labels },
      annotations: { ...runAnnotations(run, occasion.names), ...metadata?.annotations },
    },
    spec: {
      ...spec,
      // With 0, an eviction from a lost node would look like a person's --force, and the next run would start beside this one.
      ...(spec["terminationGracePeriodSeconds"] === 0 && { terminationGracePeriodSeconds: 1 }),
      containers: spec.containers.map((container, i) => ({
        ...give(container),
        ...(i === 0 && args !== undefined ? { args } : {}),
      })),
      ...(spec.initContainers === undefined
        ? {}
        : { initContainers: spec.initContainers.map(give) }),
    },
  };
}

/** Ours come first, so that the user's variables can refer to them by $(NAME). */
function withDefaults(own: readonly EnvVar[], added: readonly EnvVar[]): EnvVar[] {
  return [...added.filter((e) => !own.some((o) => o.name === e.name)), ...own];
}
