/** A Job as the operator reads it. Pure. */
import { isHeld } from "../../api/finalizer.ts";
import {
  ATTEMPT_ANNOTATION,
  CHECK_PODS_ANNOTATION,
  KIND,
  LOCK_KEY_ANNOTATION,
  LOCK_TERMS_ANNOTATION,
  LOCK_VALUE_ANNOTATION,
  MANUAL_ANNOTATION,
  NAME_LABEL,
  OWNER_UID_ANNOTATION,
  PENDING_BACKFILL_ANNOTATION,
  PLACEHOLDER_ANNOTATION,
  RUN_ID_ANNOTATION,
  TEMPLATE_HASH_ANNOTATION,
  TICK_ANNOTATION,
  TOKEN_ANNOTATION,
} from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { ActiveJobReference, Job } from "../../api/types.ts";
import { conditionOf } from "../objects/conditions.ts";
import { parseTerms } from "../formats/ledger-schema.ts";
import type { Trace } from "../formats/mark.ts";
import type { LockTerms, Manual } from "../formats/run.ts";
import { isOfTrigger, KUBERNETES_RETRY } from "../ledger/retries.ts";
import { MANUAL_KINDS } from "../ledger/run-kind.ts";
import { hasOnePod } from "./backoff-limit.ts";
import { present } from "../../base/present.ts";

/** What the operator needs to know of a Job; small, so that a cache can hold many. */
export interface JobView {
  namespace: string;
  name: string;
  uid: string;
  /** uid of the LockedCronJob whose run it is. Of other Jobs, that of the controlling owner. */
  ownerUid: string | undefined;
  /** uid of the CronJob that controls it. */
  cronJobUid?: string;
  runId: string | undefined;
  /** The scheduled time, ms. */
  tick: number | undefined;
  /** It is a manual run. */
  manual?: Manual | undefined;
  attempt: number | undefined;
  token: number | undefined;
  lockKey: string | undefined;
  lockValue: string | undefined;
  /** It has the label that our watches select by. */
  labelled: boolean;
  /** spec.lock as its run has it; absent with the defaults. */
  lock?: LockTerms;
  hasLaunchFinalizer: boolean;
  deleting: boolean;
  /** When it was deleted, ms. */
  deletedAt?: number;
  /** Kubernetes is dealing with the pods of the deleted Job. Else they run for as long as a finalizer keeps the Job. */
  cascades?: true;
  /** Kubernetes deletes it soon after its end, and its result with it. */
  shortLived?: true;
  /** It should have a pod that is ready, and has none. */
  unready?: true;
  /** Of the template that it was made from. Only while it is unready, and only if the Job has the annotation. */
  templateHash?: string;
  /** The number of its active pods, if it has provably had no others. Only while it is unready. */
  firstPods?: number;
  /** The Job has not ended, and has `spec.suspend: true`. A queue such as Kueue, a person or the operator has set it. */
  suspended?: true;
  /** The Job was created suspended, and its spec was never changed. So it has had no pod. */
  neverResumed?: true;
  /** It has had no pod so far, as the Job controller reports. If it has failed, it never gets one. */
  podless?: true;
  /** The operator has ended it, because it got no pod. */
  expired?: true;
  /** It goes on, and some of its pods have ended. */
  hasEndedPods?: true;
  /** It goes on, and Kubernetes neither counts nor replaces a pod before that has ended. */
  awaitsPods?: true;
  /** It goes on, and has to lose its pod retries as soon as its program may have finished: see `guardsRetries`. */
  guardsRetries?: true;
  /** It only holds the name of a run that was given up for this reason. */
  placeholder?: string;
  /** The id of a backfill that had asked for its scheduled time before it was created. */
  pendingBackfill?: string;
  /** Its run has succeeded only if the ends of its pods agree with `Complete`: a pod may have been stopped, or repeated. */
  checksPods?: true;
  /** This field and the next three are set only when it has ended. */
  succeededPods?: number;
  failedPods?: number;
  /** Those counts may lack a pod: see `countsEachPod`. */
  mayOmitPods?: true;
  /** The kubelet may restart its containers, which only its pods count. */
  restartsInPlace?: true;
  outcome: "Complete" | "Failed" | undefined;
  /** Why it failed, as the Job controller says. */
  failure?: string;
  /** Milliseconds; undefined while the Job runs. */
  finishedAt: number | undefined;
  createdAt: number;
  /** When its pods could start first, ms. A Job that was created suspended starts later. */
  startedAt: number;
  resourceVersion: string;
}

/** Characters of JSON. Parsed, a template can need twenty times its size, and many are launched at once. `kubectl apply` takes no more either. */
export const MAX_TEMPLATE = 262_144;

/** The operator writes nothing longer. Users may write it too, and the views of all Jobs stay in memory. */
export const MAX_TEXT = 2_048;

/** The operator never counts so far. From here it can still go on counting exactly. */
const MAX_COUNT = 2 ** 52;

export function viewOf(job: Job): JobView {
  const { metadata, status } = job;
  const noted = (name: string) => short(metadata.annotations?.[name]);
  // With `completions: 0`, Kubernetes calls even a placeholder complete.
  const conditions = noted(PLACEHOLDER_ANNOTATION) === undefined ? status?.conditions : [];
  const terminal = conditions?.find(
    (c) => (c.type === "Complete" || c.type === "Failed") && c.status === "True",
  );
  const lock = parseTerms(noted(LOCK_TERMS_ANNOTATION));
  const { manual } = manualOf(noted(MANUAL_ANNOTATION));
  const finished = status?.completionTime ?? terminal?.lastTransitionTime;
  const { kind, uid } = metadata.ownerReferences?.find((o) => o.controller === true) ?? {};
  return {
    namespace: metadata.namespace,
    name: metadata.name,
    uid: metadata.uid,
    ownerUid: (kind === KIND ? undefined : noted(OWNER_UID_ANNOTATION)) ?? short(uid),
    ...present({ cronJobUid: kind === "CronJob" ? short(uid) : undefined }),
    runId: ownRunId(metadata.name, noted(RUN_ID_ANNOTATION), manual),
    tick: time(noted(TICK_ANNOTATION)),
    ...present({ manual }),
    attempt: count(noted(ATTEMPT_ANNOTATION)),
    token: count(noted(TOKEN_ANNOTATION)),
    lockKey: noted(LOCK_KEY_ANNOTATION),
    lockValue: noted(LOCK_VALUE_ANNOTATION),
    labelled: metadata.labels?.[NAME_LABEL] !== undefined,
    ...(lock === undefined ? {} : { lock }),
    hasLaunchFinalizer: isHeld(job),
    deleting: metadata.deletionTimestamp !== undefined,
    outcome: terminal?.type as "Complete" | "Failed" | undefined,
    ...present({ failure: terminal?.type === "Failed" ? terminal.reason : undefined }),
    finishedAt: terminal === undefined ? undefined : (time(finished) ?? 0),
    createdAt: time(metadata.creationTimestamp) ?? 0,
    startedAt: time(status?.startTime) ?? time(metadata.creationTimestamp) ?? 0,
    resourceVersion: metadata.resourceVersion,
    ...rareOf(job, terminal !== undefined),
  };
}

/** Whether a Job or a pod has all that a run in the ledger needs. */
export const describesRun = ({ name, runId, tick, token }: Trace): boolean =>
  runId?.startsWith(`${name}.`) === true && tick !== undefined && token !== undefined;

/** The Job alone shows that its run has succeeded. */
export const provesSuccess = ({ outcome, checksPods }: JobView): boolean =>
  outcome === "Complete" && checksPods !== true;

/** Kubernetes puts one of these on a Job while it deletes its pods, or lets them go. */
export const CASCADE_FINALIZERS: readonly string[] = ["foregroundDeletion", "orphan"];

/** No operator is away for so long without an alert, seconds. */
const SHORT_TTL = 3_600;

/** With this deadline, the operator has the Job controller end a Job that has no pod. */
export const EXPIRED_SECONDS = 1;
const JOB_CONTROLLER = "kubernetes.io/job-controller";

/** Another controller runs the Job, as MultiKueue does in another cluster. Only its status comes back. */
export const isManagedElsewhere = ({ spec }: Job): boolean =>
  (spec?.["managedBy"] ?? JOB_CONTROLLER) !== JOB_CONTROLLER;

/** The status does not count pods that a podFailurePolicy ignores, or that an edit has ended. Of another controller nothing is known. */
export function countsEachPod(job: Job): boolean {
  const {
    metadata: { generation = 1 },
    spec = {},
  } = job;
  const isEdited = generation > (spec["activeDeadlineSeconds"] === EXPIRED_SECONDS ? 2 : 1);
  return !isEdited && !ignoresPods(job) && !isManagedElsewhere(job) && spec["parallelism"] !== 0;
}

function ignoresPods({ spec }: Job): boolean {
  const { rules = [] } = (spec?.["podFailurePolicy"] ?? {}) as { rules?: { action?: string }[] };
  return rules.some(({ action }) => action === "Ignore");
}

/**
 * Whether Kubernetes may start the program again, and the operator keeps it from that once the program may have finished. It leaves
 * other Jobs alone: one of several pods says nothing of the others, a queue that has suspended the Job and an `Ignore` rule repeat
 * pods without a limit, and TerminatingOrFailed says that a repetition does no harm.
 */
export function guardsRetries(job: Job): boolean {
  const { spec = {}, status = {} } = job;
  const { backoffLimit = KUBERNETES_RETRY.limit, podReplacementPolicy, suspend } = spec;
  if (backoffLimit === 0 || podReplacementPolicy !== "Failed" || !hasOnePod(spec)) return false;
  const isQueued = suspend === true || conditionOf({ status }, "Suspended") !== undefined;
  return !isQueued && !ignoresPods(job) && !isManagedElsewhere(job);
}

/** Whether a pod that exits with 0 has done its work, even if it was told to stop. */
export const trustsExitCode = (job: Job): boolean =>
  job.metadata.annotations?.[CHECK_PODS_ANNOTATION] !== "true" || isManagedElsewhere(job);

function checksPods(job: Job): boolean {
  if (job.metadata.annotations?.[RUN_ID_ANNOTATION] === undefined) return false;
  if ((job.status?.failed ?? 0) > 0 || !trustsExitCode(job)) return true;
  const mayHideRepeats = restartsInPlace(job) || !countsEachPod(job);
  return mayHideRepeats && !isManagedElsewhere(job);
}

interface RestartPolicies {
  restartPolicy?: string;
  containers?: { restartPolicy?: string }[];
}

/** A container with a restartPolicy of its own may have rules that restart it, also with `Never`. */
export function restartsInPlace({ spec }: Job): boolean {
  const template = spec?.["template"] as { spec?: RestartPolicies } | undefined;
  const { restartPolicy, containers = [] } = template?.spec ?? {};
  return restartPolicy === "OnFailure" || containers.some((one) => one.restartPolicy !== undefined);
}

/** The number of its active pods. undefined: one is ready, or the Job may have had others. */
function firstPodsOf(job: Job): number | undefined {
  const { status = {} } = job;
  const { ready = 0, succeeded = 0, failed = 0, active = 0, terminating = 0 } = status;
  const uncounted = Object.values(status.uncountedTerminatedPods ?? {}).flat().length;
  if (ready + terminating + succeeded + failed + uncounted > 0) return undefined;
  const has = (type: string): boolean => conditionOf({ status }, type) !== undefined;
  return !has("Suspended") && !has("Complete") && countsEachPod(job) ? active : undefined;
}

/** What few Jobs have. */
function rareOf(job: Job, isOver: boolean): Partial<JobView> {
  const { metadata, spec, status = {} } = job;
  const { ready = 0, succeeded = 0, failed = 0, active = 0 } = status;
  const isElsewhere = isManagedElsewhere(job);
  const isSuspended = conditionOf({ status }, "Suspended")?.status === "True";
  const suspended = !isOver && spec?.["suspend"] === true;
  // A pod in another cluster may be at work without being ready, and no list of pods would show that.
  const mayBeAtWork = ready > 0 || (isElsewhere && active > 0);
  const unready = !isOver && !suspended && !isSuspended && !mayBeAtWork;
  const firstPods = firstPodsOf(job);
  const flag = (is: boolean | undefined): true | undefined => (is === true ? true : undefined);
  return present({
    deletedAt: time(metadata.deletionTimestamp),
    cascades: flag(metadata.finalizers?.some((name) => CASCADE_FINALIZERS.includes(name))),
    shortLived: flag((spec?.ttlSecondsAfterFinished ?? Infinity) < SHORT_TTL),
    ...(unready && {
      unready,
      firstPods,
      templateHash: short(metadata.annotations?.[TEMPLATE_HASH_ANNOTATION]),
    }),
    suspended: flag(suspended),
    // Kubernetes removes status.startTime when it suspends a Job, and does not count the pods that it deletes then.
    neverResumed: flag(suspended && metadata.generation === 1),
    podless: flag(firstPods === 0),
    expired: flag(spec?.["activeDeadlineSeconds"] === EXPIRED_SECONDS && metadata.generation === 2),
    hasEndedPods: flag(!isOver && succeeded + failed > 0),
    awaitsPods: flag(!isOver && spec?.["podReplacementPolicy"] === "Failed"),
    guardsRetries: flag(!isOver && guardsRetries(job)),
    checksPods: flag(checksPods(job)),
    ...(isOver && {
      succeededPods: status.succeeded,
      failedPods: status.failed,
      mayOmitPods: flag(!countsEachPod(job)),
      restartsInPlace: flag(restartsInPlace(job)),
    }),
    placeholder: short(metadata.annotations?.[PLACEHOLDER_ANNOTATION]),
    pendingBackfill: short(metadata.annotations?.[PENDING_BACKFILL_ANNOTATION]),
  });
}

/**
 * The id of a run begins with the name of its Job. A copy under another name gets an id of its own, because it can run beside the
 * original. That of a trigger gets none: by its name, the history would take it for a scheduled run.
 */
function ownRunId(
  job: string,
  id: string | undefined,
  manual: Manual | undefined,
): string | undefined {
  const dot = id?.lastIndexOf(".") ?? -1;
  return id === undefined || dot < 0 || id.startsWith(`${job}.`) || isOfTrigger(manual)
    ? id
    : job + id.slice(dot);
}

function manualOf(text = ""): { manual?: Manual } {
  const slash = text.indexOf("/");
  const kind = MANUAL_KINDS.find((one) => one === text.slice(0, slash));
  return kind === undefined ? {} : { manual: { id: text.slice(slash + 1), kind } };
}

const short = (text: string | undefined): string | undefined =>
  text !== undefined && text.length <= MAX_TEXT ? text : undefined;

function count(text: string | undefined): number | undefined {
  const value = Number(text);
  return Number.isInteger(value) && value > 0 && value <= MAX_COUNT ? value : undefined;
}

function time(text: string | undefined): number | undefined {
  const value = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isNaN(value) ? undefined : value;
}

/** An entry of status.active, of a LockedCronJob or a CronJob. */
export const activeReference = (
  namespace: string,
  name: string,
  uid?: string,
): ActiveJobReference => present({ apiVersion: "batch/v1", kind: "Job", namespace, name, uid });

/** How a run ended, in its history. */
export const finishedText = (job: string, outcome: JobView["outcome"]): string =>
  `Job ${job}: ${outcome}`;

/** Users may write the annotations of a Job. */
export const reasonOfPlaceholder = (text: string): Reason =>
  Object.values(Reason).find((known) => known === text) ?? Reason.TooLate;

/** The Job of a run. A placeholder has the id of the run too, but is not its Job. */
export const jobOf = (jobs: readonly JobView[], runId: string): JobView | undefined =>
  jobs.find((job) => job.runId === runId && job.placeholder === undefined);
