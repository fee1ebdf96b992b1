/** The recent changes of a resource, from the watch cache of the API server. It keeps them for about a minute at least, until it restarts. */
import { isExpired } from "../errors.ts";
import type { KubeObject, ResourceType } from "../resources.ts";
import type { KubeClient, WatchRequest } from "../verbs.ts";

const REPLAY_SECONDS = 1;
const MOST_WATCHES = 6;
/** The watch cache names its oldest version only in this refusal. */
const OLDEST = /too old resource version: \d+ \((\d+)\)/;

/** Kubernetes promises no such history, so what is missing in it proves nothing. Rejects if the server offers none. */
export async function replay<T extends KubeObject>(
  client: Pick<KubeClient, "watch">,
  type: ResourceType<T>,
  request: Omit<WatchRequest<T>, "resourceVersion" | "timeoutSeconds">,
): Promise<void> {
  let from = 1n;
  let first: bigint | undefined;
  for (let count = 1; ; count++) {
    try {
      return await client.watch(type, {
        ...request,
        resourceVersion: String(from),
        timeoutSeconds: REPLAY_SECONDS,
      });
    } catch (error) {
      const named = isExpired(error) ? OLDEST.exec(error.message)?.[1] : undefined;
      if (named === undefined || count === MOST_WATCHES) throw error;
      // In a busy cluster the oldest version moves on between two calls, so each call aims further ahead.
      const oldest = BigInt(named);
      first ??= oldest;
      from = oldest + 2n * (oldest - first);
    }
  }
}
