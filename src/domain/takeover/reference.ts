/** spec.cronJobRef: a LockedCronJob that takes its schedule and its template from a CronJob (docs/design/extensions.md#takeovers). Pure. */
import type { CronJob } from "../../api/cron-job.ts";
import { isNativePolicy } from "../../api/native-policy.ts";
import { Reason } from "../../api/reasons.ts";
import type { ReferenceStatus } from "../../api/status.ts";
import type { FieldNameOf, LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import type { HeldCronJob } from "./hold.ts";
import type { JobView } from "../job/job.ts";
import { present } from "../../base/present.ts";
import type { Provided, Provider } from "../job/provider.ts";
import { conditionOf } from "../objects/conditions.ts";
import { givesWay } from "./move.ts";
import { statesPolicy, withStatedPolicy } from "../requests/deploys.ts";

/** Until when the admission policy refuses the CronJob controller: see lease.ts. Both in ms. */
export interface ControllerLease {
  until: number;
  /** As in a hold. */
  settled: number;
}

/** What the operator knows of a CronJob. */
export interface Reference {
  name: string;
  /** undefined: there is none, or it is being deleted. */
  cronJob?: HeldCronJob | undefined;
  /** The LockedCronJob that its Takeover names. */
  holder?: string | undefined;
  /** undefined: the policy always refuses its controller. */
  lease?: ControllerLease | undefined;
  /** The Jobs that it owns, except the runs of this LockedCronJob. */
  jobs: readonly JobView[];
  /** The newest scheduled time of such a Job, also of one that is gone, ms. */
  lastStarted?: number | undefined;
  /** The Jobs that people and tools have created from a CronJob of its name. Those that it controls are in `jobs` too. */
  external?: readonly JobView[];
  /** The last versions of the newest such Jobs that are gone. */
  deletedExternal?: readonly JobView[];
  /** Why none of this is known. */
  unreadable?: string | undefined;
  /** What went wrong last with its watch, its Takeover or its hold. */
  error?: string | undefined;
}

/** As the controller sees a LockedCronJob. With a reference, the spec has the fields of the CronJob. */
export type Resolved = Provided & { reference?: Reference };

export const referenceOf = (owner: Resolved | undefined): Reference | undefined => owner?.reference;

/** The uid of the CronJob, if the operator has created this reference for a label. */
export const labelledUidOf = ({ metadata }: LockedCronJob): string | undefined =>
  metadata.ownerReferences?.find(({ kind, controller }) => kind === "CronJob" && controller)?.uid;

/** A reference that goes with its CronJob starts no run of the next one with that name, because it is about to be deleted. */
export const isMadeFor = (owner: LockedCronJob, { metadata }: CronJob): boolean =>
  (labelledUidOf(owner) ?? metadata.uid) === metadata.uid;

/**
 * The spec that counts, without the template.
 * @param isStated the answer of `statesPolicy`
 */
export function specWith(
  own: LockedCronJobSpec,
  from: Partial<Omit<CronJob["spec"], "jobTemplate">>,
  isStated = false,
): LockedCronJobSpec {
  const isOwn = isStated || !isNativePolicy(own.concurrencyPolicy ?? "Forbid");
  const concurrencyPolicy = isOwn ? own.concurrencyPolicy : from.concurrencyPolicy;
  const { catchUp, ...rest } = own;
  // Each late run would stop the one before it.
  const isPointless = concurrencyPolicy === "Replace" && catchUp?.policy === "All";
  return {
    ...rest,
    ...present({
      schedule: from.schedule,
      timeZone: from.timeZone,
      startingDeadlineSeconds: from.startingDeadlineSeconds,
      successfulJobsHistoryLimit: from.successfulJobsHistoryLimit,
      failedJobsHistoryLimit: from.failedJobsHistoryLimit,
      suspend: from.suspend === true ? true : undefined,
      concurrencyPolicy,
      catchUp: isPointless ? undefined : catchUp,
    } satisfies Record<Exclude<FieldNameOf<"native">, "jobTemplate"> | "catchUp", unknown>),
  };
}

const GIVING_WAY: readonly unknown[] = [Reason.CronJobGivenBack, Reason.CronJobActive];

/** The status says that it starts no scheduled run, because the CronJob of its name is active. */
export const isHeldBack = (object: LockedCronJob): boolean =>
  GIVING_WAY.includes(conditionOf(object, "Ready")?.reason) &&
  conditionOf(object, "Suspended")?.status === "True" &&
  givesWay(object);

/** For the command line and the page: with what the status says of its CronJob. Never write the result back. */
export function withReference(object: LockedCronJob): Provided {
  const { spec, status } = object;
  if (isHeldBack(object) && spec.suspend !== true) {
    return { ...object, spec: { ...spec, suspend: true }, written: spec };
  }
  const told = status?.cronJob;
  return told === undefined || told.name !== spec.cronJobRef?.name
    ? object
    : {
        ...withStatedPolicy(object),
        spec: specWith(spec, told, statesPolicy(object)),
        written: spec,
      };
}

/** Undoes `withReference`. */
export const asWritten = ({ written, ...object }: Provided): LockedCronJob =>
  written === undefined ? object : { ...object, spec: written };

/** The name of its CronJob, while that is suspended. Its chart may own that field, so `resume` does not write it. */
export const suspendedCronJob = ({ status }: LockedCronJob): string | undefined =>
  status?.cronJob?.suspend === true ? status.cronJob.name : undefined;

/** The images of its containers, separated by commas. */
export function imagesOf({ spec, status }: Pick<LockedCronJob, "spec" | "status">): string {
  const { containers } = spec.jobTemplate?.spec.template.spec ?? {};
  return containers?.flatMap(({ image }) => image ?? []).join() ?? status?.cronJob?.images ?? "";
}

export function referenceStatus(owner: Resolved): ReferenceStatus | undefined {
  const { name, cronJob } = referenceOf(owner) ?? {};
  if (name === undefined || cronJob === undefined) return undefined;
  const { schedule, timeZone, concurrencyPolicy, startingDeadlineSeconds, suspend } = cronJob.spec;
  const { generation } = cronJob.metadata;
  return {
    name,
    ...present({ generation, schedule, timeZone, concurrencyPolicy }),
    ...present({ startingDeadlineSeconds, suspend, images: cronJob.images }),
  };
}

export const lastError = ({ error }: Reference): string =>
  error === undefined ? "" : `. Last error: ${error}`;

/** Why it has no schedule and no template. */
export function referenceTrouble(owner: Resolved): Provider["trouble"] {
  const reference = referenceOf(owner);
  if (reference === undefined) return undefined;
  const { name, cronJob, holder = owner.metadata.name, unreadable } = reference;
  if (unreadable !== undefined) {
    const message = `the operator starts no runs, because it cannot take over CronJob ${name}. Upgrade the chart and its CRDs, with rbac.takeover: true. The error: ${unreadable}`;
    return { ok: false, reason: Reason.CronJobNotHeld, message };
  }
  if (cronJob === undefined) {
    const message = `spec.cronJobRef names CronJob ${name}, which does not exist in namespace ${owner.metadata.namespace}. Create it, or delete this LockedCronJob`;
    return { ok: false, reason: Reason.CronJobNotFound, message };
  }
  if (holder === owner.metadata.name) return undefined;
  const message = `LockedCronJob ${holder} has taken over CronJob ${name}, so this one starts no runs. Delete one of the two LockedCronJobs${lastError(reference)}`;
  return { ok: false, reason: Reason.CronJobInUse, message };
}
