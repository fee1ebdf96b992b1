/**
 * The Leases in which release 75173a8 keeps ledgers and mutexes, and their way out of use. Pure.
 *
 * A Lease is  in use -> sealed (replicas of 75173a8 leave it alone) -> retired (it was copied, and only stops a rollback).
 */
import { otherFinalizers } from "../api/finalizer.ts";
import {
  COMPONENT_LABEL,
  LEDGER_ANNOTATION,
  MIGRATION_LABEL,
  ORIGINAL_ANNOTATION,
} from "../api/names.ts";
import type { Lease } from "../api/types.ts";

/** A ledger or a mutex, wherever it is stored. */
export interface RecordName {
  component: "ledger" | "mutex";
  namespace: string;
  name: string;
}

const PREFIXES = { ledger: "lockedcron-", mutex: "lockedcron.mutex." };

export const OLD_LEASES = { labelSelector: `${COMPONENT_LABEL} in (ledger,mutex)` };
export const NOT_RETIRED = {
  labelSelector: `${OLD_LEASES.labelSelector},${MIGRATION_LABEL}!=retired`,
};

/** Release 75173a8 never frees a mutex whose holder it cannot parse. People see this text in `kubectl get leases`. */
const SEALED_HOLDER = "a newer release of the operator: upgrade again";
/** Release 75173a8 starts no run from a ledger of a newer version, and says so in the status. */
const SEALED_LEDGER = JSON.stringify({ version: 1000 });

export const leaseNameOf = ({ component, name }: RecordName): string => PREFIXES[component] + name;

export const leaseKeyOf = (of: RecordName): string => `${of.namespace}/${leaseNameOf(of)}`;

/** undefined for a Lease of another program. */
export function recordNameOf({ metadata }: Lease): RecordName | undefined {
  const { namespace, name, labels, annotations } = metadata;
  // Release 75173a8 also knows a ledger that has lost its labels.
  const component =
    labels?.[COMPONENT_LABEL] ?? (annotations?.[LEDGER_ANNOTATION] === undefined ? "" : "ledger");
  if (component !== "ledger" && component !== "mutex") return undefined;
  if (!name.startsWith(PREFIXES[component])) return undefined;
  return { component, namespace, name: name.slice(PREFIXES[component].length) };
}

export function stageOf({ metadata }: Lease): "in use" | "sealed" | "retired" {
  const stage = metadata.labels?.[MIGRATION_LABEL];
  return stage === "sealed" || stage === "retired" ? stage : "in use";
}

/** What a sealed Lease had before: the JSON of the ledger, or the holder of the mutex. */
export const originalOf = ({ metadata }: Lease): string =>
  metadata.annotations?.[ORIGINAL_ANNOTATION] ?? "";

/** Of a mutex, before and after the seal. */
export const holderIn = (lease: Lease): string =>
  stageOf(lease) === "in use" ? (lease.spec?.holderIdentity ?? "") : originalOf(lease);

export function sealed(lease: Lease, { component }: RecordName): Lease {
  const { metadata, spec } = lease;
  const notes =
    component === "mutex"
      ? { [ORIGINAL_ANNOTATION]: spec?.holderIdentity ?? "" }
      : {
          [ORIGINAL_ANNOTATION]: metadata.annotations?.[LEDGER_ANNOTATION] ?? "",
          [LEDGER_ANNOTATION]: SEALED_LEDGER,
        };
  return {
    ...lease,
    metadata: {
      ...metadata,
      labels: { ...metadata.labels, [COMPONENT_LABEL]: component, [MIGRATION_LABEL]: "sealed" },
      annotations: { ...metadata.annotations, ...notes },
    },
    spec: { ...spec, holderIdentity: SEALED_HOLDER },
  };
}

/** Without an owner, because it also has to stop a LockedCronJob that is deleted and created again. */
export function retired(lease: Lease): Lease {
  const labels = { ...lease.metadata.labels, [MIGRATION_LABEL]: "retired" };
  const finalizers = otherFinalizers(lease);
  return { ...lease, metadata: { ...lease.metadata, labels, finalizers, ownerReferences: [] } };
}

/** For a ledger or mutex that release 75173a8 has never had. Without it, a replica of that release would begin its own. */
export function tombstone(of: RecordName): Lease {
  const metadata = { namespace: of.namespace, name: leaseNameOf(of) };
  return retired(sealed({ metadata } as Lease, of));
}
