/**
 * A replica of an older release would ignore the fields that move or coordinate runs. So the ledger of such a job has a version that those
 * replicas refuse. Pure.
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
  return (after ?? retry ?? maxActiveRuns ?? lock?.semaphores?.[0]) === undefined
    ? 1
    : COORDINATED_VERSION;
}

/** What `coordinated` of its ledger has to be. */
export const coordinatedOf = ({ metadata, spec }: LockedCronJob): number | undefined =>
  versionFor(spec) < COORDINATED_VERSION ? undefined : (metadata.generation ?? 0);

const notedVersion = ({ needsVersion = COORDINATED_VERSION }: Ledger): number => needsVersion;

/** An older replica notes the generation too, but only the version for the fields that it knows. */
export const isNoted = (owner: LockedCronJob, ledger: Ledger): boolean =>
  coordinatedOf(owner) === ledger.coordinated && versionFor(owner.spec) <= notedVersion(ledger);

export function withCoordinated(ledger: Ledger, owner: LockedCronJob): Ledger {
  const { coordinated: _, needsVersion: __, ...rest } = ledger;
  const [coordinated, needsVersion] = [coordinatedOf(owner), versionFor(owner.spec)];
  if (coordinated === undefined) return rest;
  return { ...rest, coordinated, ...(needsVersion > COORDINATED_VERSION && { needsVersion }) };
}

/** A rollback of the CRD removes the fields from each LockedCronJob. Unlike an edit, that does not raise the generation. */
export const isPruned = ({ metadata, spec }: LockedCronJob, ledger: Ledger): boolean =>
  ledger.coordinated === (metadata.generation ?? 0) && versionFor(spec) < notedVersion(ledger);

export const PRUNED_TEXT =
  "the CRD of an older release has removed businessDays, after, retry, maxActiveRuns or lock.semaphores from this job, so no run starts. " +
  "Upgrade the chart and its CRDs, and apply the manifest again. To continue without these fields, edit anything in spec";
