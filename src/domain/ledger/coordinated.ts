/**
 * Releases up to 3fed74e7 would ignore `after`, `retry`, `maxActiveRuns` and `lock.semaphores`, and releases up to bd616cb6 would ignore
 * `businessDays` and `require: All`. So the ledger of a job with such a field gets a version that their replicas refuse. Pure.
 */
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";

const COORDINATED_VERSION = 5;

/** The first version of the ledger whose release knows all these fields. */
function versionFor({
  businessDays,
  after,
  retry,
  maxActiveRuns,
  lock,
}: LockedCronJobSpec): number {
  if (businessDays !== undefined || after?.some(({ require }) => require === "All")) return 6;
  const isCoordinated =
    after !== undefined ||
    retry !== undefined ||
    maxActiveRuns !== undefined ||
    lock?.semaphores?.[0] !== undefined;
  return isCoordinated ? COORDINATED_VERSION : 1;
}

/** What `coordinated` of the job's ledger has to be: the job's generation, or undefined if it has none of these fields. */
export const coordinatedOf = ({ metadata, spec }: LockedCronJob): number | undefined =>
  versionFor(spec) < COORDINATED_VERSION ? undefined : (metadata.generation ?? 0);

const notedVersion = ({ needsVersion = COORDINATED_VERSION }: Ledger): number => needsVersion;

/**
 * Whether the ledger has the generation and the version that the spec needs. The generation alone does not tell: for a job with
 * `after` and `businessDays`, release bd616cb6 notes it too, but leaves the ledger at version 5.
 */
export const isNoted = (owner: LockedCronJob, ledger: Ledger): boolean =>
  coordinatedOf(owner) === ledger.coordinated && versionFor(owner.spec) <= notedVersion(ledger);

/** The ledger with the generation and the version that the spec needs. */
export function withCoordinated(ledger: Ledger, owner: LockedCronJob): Ledger {
  const { coordinated: _, needsVersion: __, ...rest } = ledger;
  const coordinated = coordinatedOf(owner);
  const needsVersion = versionFor(owner.spec);
  if (coordinated === undefined) return rest;
  return { ...rest, coordinated, ...(needsVersion > COORDINATED_VERSION && { needsVersion }) };
}

/**
 * Whether a rollback of the CRD has removed these fields from the job. Unlike an edit, that does not raise the generation. A follower
 * that has lost `after` in this way would otherwise start without waiting for the job before it.
 */
export const isPruned = ({ metadata, spec }: LockedCronJob, ledger: Ledger): boolean =>
  ledger.coordinated === (metadata.generation ?? 0) && versionFor(spec) < notedVersion(ledger);

export const PRUNED_TEXT =
  "the CRD of an older release has removed businessDays, after, retry, maxActiveRuns or lock.semaphores from this job, so no run starts. " +
  "Upgrade the chart and its CRDs, and apply the manifest again. To continue without these fields, edit anything in spec";
