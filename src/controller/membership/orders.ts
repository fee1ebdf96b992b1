/** The Leases beside those of the replicas: one pauses the cluster, one declares a restore, and one records a gap. */
import { GAP_LEASE, PAUSE_LEASE, RESTORE_LEASE } from "../../api/names.ts";
import type { Lease } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import type { Listener } from "../caches/watches.ts";

export interface Orders extends Listener<Lease> {
  pause(): Lease | undefined;
  /** When the Lease of a restore was created, ms. */
  declaredAt(): number | undefined;
  /** When a replica has last found a gap, ms. */
  gapAt(): number | undefined;
}

/** @param members gets all other Leases */
export function createOrders(
  members: Listener<Lease>,
  on: { clusterPaused(): void; restoreDeclared(): void },
): Orders {
  let pause: Lease | undefined;
  let declaredAt: number | undefined;
  let gapAt: number | undefined;
  return {
    pause: () => pause,
    declaredAt: () => declaredAt,
    gapAt: () => gapAt,
    observe(lease: Lease): void {
      const { name, creationTimestamp } = lease.metadata;
      if (name === PAUSE_LEASE) {
        pause = lease;
        on.clusterPaused();
      } else if (name === RESTORE_LEASE) {
        declaredAt = Date.parse(creationTimestamp);
        on.restoreDeclared();
      } else if (name === GAP_LEASE) {
        gapAt = parseTime(lease.spec?.renewTime ?? undefined);
        on.restoreDeclared();
      } else members.observe(lease);
    },
    observeDeleted(lease: Lease): void {
      const { name } = lease.metadata;
      if (name === PAUSE_LEASE) pause = undefined;
      else if (name === RESTORE_LEASE) declaredAt = undefined;
      else if (name === GAP_LEASE) gapAt = undefined;
      else members.observeDeleted(lease);
    },
  };
}
