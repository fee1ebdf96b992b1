/** `lockedcron fleet drain` and `undrain`: write at each vote what a person orders for a cluster. */
import { clusterNameIn, MEMBERS, orderField, type Order } from "../../../fleet/names.ts";
import { resources } from "../../../kube/kinds.ts";
import { FIELD_MANAGER } from "../../cluster/cluster.ts";
import { explain, quote, type Call, type ExitCode, type Io } from "../../framework/command.ts";
import { openFleet } from "./config.ts";
import { answeredMembers } from "./votes.ts";

export async function writeOrder(call: Call, io: Io, order: Order | null): Promise<ExitCode> {
  const [cluster = ""] = call.operands;
  await using fleet = await openFleet(call);
  const { votes } = fleet;
  const members = await answeredMembers(votes);
  const known = clustersOf(members);
  if (!known.includes(cluster)) {
    const list = known.length === 0 ? "No cluster has joined yet" : `It has ${known.join(", ")}`;
    throw new Error(`${quote(cluster)} is not a cluster of the fleet. ${list}`);
  }
  const patch = { type: "merge", body: { data: { [orderField(cluster)]: order } } } as const;
  const results = await Promise.allSettled(
    votes.map(({ client }) =>
      client.patch(resources.configMaps, MEMBERS, patch, { fieldManager: FIELD_MANAGER }),
    ),
  );
  const silent = results.flatMap((result, i) =>
    result.status === "rejected" ? [`${votes[i]?.name} (${explain(result.reason)})`] : [],
  );
  const isDone = silent.length < votes.length / 2;
  const wasSo = members.every((data) => (data[orderField(cluster)] ?? null) === order);
  if (isDone) await io.out(`${cluster} ${(wasSo ? ALREADY : DONE)[order ?? "none"]}\n`);
  if (silent.length === 0) return 0;
  const effect = isDone ? "Most voters know it, so it works." : "Too few voters know it.";
  io.error(
    `No answer from ${silent.join(", ")}. ${effect} Repeat the command when all voters answer.\n`,
  );
  return 1;
}

const DONE = {
  drained:
    "gets no new runs. Its active runs continue. Until the operators hear of it, within about 10 seconds, a run can still start there.",
  lost: "gets no new runs. The other clusters take over its runs, 5 minutes after its last heartbeat.",
  none: "gets new runs again.",
};

const ALREADY = {
  drained: "is drained already.",
  lost: "is drained as lost already.",
  none: "is not drained.",
};

/** All that gave a sign of life, or have an order. */
function clustersOf(members: readonly Readonly<Record<string, string>>[]): string[] {
  const fields = members.flatMap((data) => Object.keys(data));
  const names = fields.flatMap((field) => clusterNameIn(field) ?? []);
  return [...new Set(names)].toSorted();
}
