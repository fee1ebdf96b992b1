import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../base/text.ts";
import { isKubeError, namespaces, type KubeClient } from "../kube/index.ts";
import type { Logger } from "../telemetry/index.ts";
import type { Troubles } from "./troubles.ts";

const RETRY_MS = 1_000;

/** The uid of kube-system. It separates clusters that share a Redis. */
export async function readClusterId(
  client: KubeClient,
  options: { signal?: AbortSignal } = {},
): Promise<string> {
  const namespace = await client.get(namespaces, { name: "kube-system" }, options);
  return namespace.metadata.uid ?? "unknown";
}

/** Waits until the API server answers. */
export async function clusterId(
  client: KubeClient,
  troubles: Troubles,
  log: Logger,
  signal: AbortSignal,
): Promise<string> {
  let logged = "";
  for (;;) {
    try {
      const id = await readClusterId(client, { signal });
      troubles.clear("cluster id");
      troubles.checked("api-server");
      return id;
    } catch (error) {
      signal.throwIfAborted();
      const reason = messageOf(error);
      const forbidden = isKubeError(error) && error.reason === "Forbidden";
      troubles.set("cluster id", forbidden ? "rbac" : "api-server", reason);
      if (forbidden) troubles.checked("api-server");
      if (logged !== reason) {
        log.warn("cannot read the uid of namespace kube-system from the API server", {
          event: "ApiServerTrouble",
          reason,
          next: "retrying; with --cluster-id the operator does not need it",
        });
      }
      logged = reason;
      await sleep(RETRY_MS, undefined, { signal });
    }
  }
}
