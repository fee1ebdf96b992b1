/** Asks all votes what they know of the fleet. */
import type { ConfigMap, LockedCronJob } from "../../../api/types.ts";
import type { Cluster } from "../../../domain/fleet/state.ts";
import type { Data } from "../../../fleet/paxos/answers.ts";
import { clusterOfSpecs, FLEET_NAMESPACE, MEMBERS } from "../../../fleet/names.ts";
import { hasReason, resources } from "../../../kube/index.ts";
import { isAllowed } from "../../../kube/auth/rights.ts";
import { explain } from "../../framework/command.ts";
import { reportOf, type Answer, type Report } from "./report.ts";
import { registersIn, type Vote } from "./votes.ts";

/** @param objects those of one cluster */
export const reportOn = async (
  votes: readonly Vote[],
  now: number,
  objects: readonly LockedCronJob[] = [],
): Promise<Report> => reportOf(await Promise.all(votes.map(ask)), now, objects);

const WATCH = { namespace: FLEET_NAMESPACE, verb: "watch", group: "", resource: "configmaps" };

async function ask({ name: vote, client, skewMs }: Vote): Promise<Answer> {
  try {
    const { items } = await client.list(resources.configMaps, { namespace: FLEET_NAMESPACE });
    // A vote that refuses this question counts all the same.
    const mayWatch = await isAllowed(client, WATCH).catch(() => true);
    return { vote, skewMs: skewMs(), ...contentsOf(items), mayWatch };
  } catch (error) {
    const isRefused = hasReason(error, "Unauthorized", "Forbidden");
    const text = isRefused
      ? "does not know the fleet any more; run: lockedcron fleet join"
      : explain(error);
    return { vote, skewMs: skewMs(), ...contentsOf([]), error: text };
  }
}

function contentsOf(objects: readonly ConfigMap[]) {
  const specs = new Map<Cluster, Data>();
  for (const { metadata, data } of objects) {
    const cluster = clusterOfSpecs(metadata.name);
    // A cluster may have several operators, for different namespaces.
    if (cluster !== undefined) specs.set(cluster, { ...specs.get(cluster), ...data });
  }
  return {
    members: objects.find(({ metadata }) => metadata.name === MEMBERS.name)?.data ?? {},
    registers: registersIn(objects),
    specs,
  };
}
