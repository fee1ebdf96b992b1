/** Removes the registers of LockedCronJobs that no cluster has any more. */
import type { Key } from "../../api/names.ts";
import type { ConfigMap } from "../../api/types.ts";
import type { FleetState } from "../../domain/fleet/state.ts";
import { resources, undefinedIfGone, type KubeClient } from "../../kube/index.ts";
import { clusterOfSpecs, fieldOf, FLEET_NAMESPACE, keyOfRegister, registerOf } from "../names.ts";
import type { Registers } from "./registers.ts";
import type { VotingServer } from "../membership/signs.ts";
import { storedIn } from "./vote.ts";

/** A register stays for so long after its last change, ms. A LockedCronJob may be deleted, and created again. */
const KEEP_MS = 1_800_000;

/** A register at one vote. */
interface Copy {
  client: KubeClient;
  key: Key;
  version: string | undefined;
  accepted: number;
  /** A ballot is the time of the change, or a little more. */
  promised: number;
  isHeld: boolean;
}

/** ORDER: only what all votes have in the same version. A vote with an older one would bring it back. */
export async function sweepRegisters(
  votes: readonly VotingServer[],
  registers: Registers<FleetState>,
  now: number,
): Promise<void> {
  const known = new Set<string>();
  const copies: Copy[] = [];
  const lists = votes.map(({ client }) =>
    client.list(resources.configMaps, {
      namespace: FLEET_NAMESPACE,
      map(object) {
        const isSpecs = clusterOfSpecs(object.metadata.name) !== undefined;
        if (isSpecs) for (const field in object.data) known.add(field);
        copies.push(...copiesIn(client, object));
        return { ...object, data: {} };
      },
    }),
  );
  await Promise.all(lists);
  for (const [key, all = []] of Object.entries(Object.groupBy(copies, (copy) => copy.key))) {
    const newest = Math.max(...all.map(({ accepted }) => accepted));
    const isInUse = all.some(({ promised, isHeld }) => isHeld || promised > now - KEEP_MS);
    if (isInUse || known.has(fieldOf(key))) continue;
    if (all.some(({ accepted }) => accepted !== newest)) {
      // The next sweep removes it.
      await registers.change(key, (state) => state && { ...state });
    } else {
      await Promise.all(all.map(remove));
    }
  }
}

function copiesIn(client: KubeClient, object: ConfigMap): Copy[] {
  const key = keyOfRegister(object.metadata.name);
  if (key === undefined) return [];
  const { cell, version } = storedIn(object);
  // A turn outside the fleet lasts for ever, and matters only while a cluster has spec.fleet.
  const isHeld = cell.value?.holder !== undefined && cell.value.outside !== true;
  return [{ client, key, version, ...cell, isHeld }];
}

async function remove({ client, key, version }: Copy): Promise<void> {
  const preconditions = version === undefined ? {} : { resourceVersion: version };
  await undefinedIfGone(client.delete(resources.configMaps, registerOf(key), { preconditions }));
}
