/** The membership Lease of a replica, and what it says. Pure. */
import { createHash } from "node:crypto";
import {
  COMPONENT_LABEL,
  HEALTH_ANNOTATION,
  LEDGER_FORMAT_ANNOTATION,
  POD_ANNOTATION,
  PROCESS_ANNOTATION,
  REPLICA_COMPONENT,
  WATCH_NAMESPACES_ANNOTATION,
} from "../../api/names.ts";
import type { Lease } from "../../api/types.ts";
import { formatText } from "../../domain/replicas/format.ts";
import { FENCED, processOf } from "../../domain/replicas/replica.ts";

/** 128 bits of SHA-256: names of replicas may be longer than those of Leases. */
export function memberLeaseName(replica: string): string {
  return `lockedcron-replica-${createHash("sha256").update(replica).digest("hex").slice(0, 32)}`;
}

export function replicaOf(process: string): string {
  const slash = process.lastIndexOf("/");
  return slash < 0 ? process : process.slice(0, slash);
}

/** The name in the Lease of a process that was fenced. */
export function fenceOf(process: string, by: string): string {
  return `${replicaOf(process)}/${FENCED}by-${by.slice(by.lastIndexOf("/") + 1)}`;
}

/** metav1.MicroTime: RFC 3339 with six digits. */
export function microTime(ms: number): string {
  return new Date(ms).toISOString().replace("Z", "000Z");
}

export interface Holder {
  process: string;
  podName: string | undefined;
  leaseSeconds: number;
  watchNamespaces: readonly string[];
  /** For people; see domain/replicas/replica.ts. Absent: as it is. */
  healthText?: string | undefined;
}

/** The Lease with this process in it, based on the version that was read. */
export function leaseFor(
  { process, podName, leaseSeconds, watchNamespaces, healthText }: Holder,
  namespace: string,
  nowMs: number,
  current: Lease | undefined,
): Lease {
  const now = microTime(nowMs);
  const replica = replicaOf(process);
  const renewed = current !== undefined && processOf(current) === process;
  const metadata = {
    ...current?.metadata,
    name: memberLeaseName(replica),
    namespace,
    labels: { ...current?.metadata.labels, [COMPONENT_LABEL]: REPLICA_COMPONENT },
    annotations: {
      ...current?.metadata.annotations,
      [PROCESS_ANNOTATION]: process,
      [LEDGER_FORMAT_ANNOTATION]: formatText(process),
      [WATCH_NAMESPACES_ANNOTATION]: watchNamespaces.join(),
      ...(podName === undefined ? {} : { [POD_ANNOTATION]: podName }),
      ...(healthText === undefined ? {} : { [HEALTH_ANNOTATION]: healthText }),
    },
  };
  return {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: metadata as Lease["metadata"],
    spec: {
      ...current?.spec,
      holderIdentity: replica,
      leaseDurationSeconds: leaseSeconds,
      renewTime: now,
      acquireTime: renewed ? (current?.spec?.acquireTime ?? now) : now,
    },
  };
}
