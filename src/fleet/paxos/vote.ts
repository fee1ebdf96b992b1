/** An API server that votes: it keeps one ConfigMap for each register. */
import type { ConfigMap } from "../../api/types.ts";
import type { FleetState } from "../../domain/fleet/state.ts";
import { hasReason, isKubeError, resources, undefinedIfGone } from "../../kube/index.ts";
import { parseAcceptorState } from "./acceptor-json.ts";
import { EMPTY } from "./acceptor.ts";
import type { Stored, Vote } from "./copies.ts";
import { FLEET_NAMESPACE, registerOf } from "../names.ts";
import type { Signs, VotingServer } from "../membership/signs.ts";

export function createVote(
  { name, client }: VotingServer,
  { lost, ready }: Pick<Signs, "lost" | "ready">,
): Vote<FleetState> {
  async function ask<T>(request: () => Promise<T>): Promise<T> {
    await ready(name);
    try {
      return await request();
    } catch (error) {
      if (isKubeError(error) && error.status === 0) lost(name);
      throw error;
    }
  }

  return {
    name,
    async read(key) {
      const object = await ask(() =>
        undefinedIfGone(client.get(resources.configMaps, registerOf(key))),
      );
      return object === undefined ? { cell: EMPTY } : storedIn(object);
    },
    async write(key, { version }, cell) {
      const metadata = { ...registerOf(key), ...(version && { resourceVersion: version }) };
      const object = { metadata, data: { cell: JSON.stringify(cell) } } as unknown as ConfigMap;
      const isNew = version === undefined;
      const write = isNew ? client.create : client.update;
      try {
        return storedIn(await ask(() => write(resources.configMaps, object)));
      } catch (error) {
        if (hasReason(error, isNew ? "AlreadyExists" : "Conflict")) return undefined;
        if (!isNew && hasReason(error, "NotFound")) return undefined;
        throw error;
      }
    },
  };
}

/** @throws Error when it cannot be read. Then this vote does not count for the register, and nothing writes over it. */
export function storedIn({ metadata, data }: ConfigMap): Stored<FleetState> {
  const parsed = parseAcceptorState(data?.["cell"] ?? "");
  if ("cell" in parsed) return { cell: parsed.cell, version: metadata.resourceVersion };
  // Not the ConfigMap alone: the vote would count again, and would have forgotten its promises.
  throw new Error(
    `ConfigMap ${FLEET_NAMESPACE}/${metadata.name} cannot be read, and is kept: ${parsed.problem}. ` +
      `If a newer release wrote it, upgrade. Else delete the namespace ${FLEET_NAMESPACE} at this voter, and run: lockedcron fleet join`,
  );
}
