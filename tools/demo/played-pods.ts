/** Where no node is, somebody has to say that pods have run, or no Job would ever end. */
import { setTimeout as sleep } from "node:timers/promises";
import { undefinedIfGone, type KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { openStream } from "../lab/stream.ts";

const RETRY_MS = 250;

/** Each pod runs at once, and succeeds after `runMs`. */
export async function playPods(
  client: KubeClient,
  namespace: string,
  runMs: number,
): Promise<AsyncDisposable> {
  const stop = new AbortController();
  const { signal } = stop;
  const playing = new Map<string, Promise<void>>();

  const pause = (ms: number): Promise<void> =>
    sleep(ms, undefined, { signal }).catch(() => undefined);

  async function say(name: string, status: object): Promise<void> {
    const patch = { type: "merge", body: { status } } as const;
    while (!signal.aborted) {
      try {
        const saying = client.patch(resources.pods, { namespace, name }, patch, {
          subresource: "status",
          signal,
        });
        await undefinedIfGone(saying);
        return;
      } catch {
        // The server is away, or its cluster was stopped. As a kubelet does, say it when it is back.
        await pause(RETRY_MS);
      }
    }
  }

  async function play(name: string): Promise<void> {
    await say(name, { phase: "Running", startTime: new Date().toISOString() });
    await pause(runMs);
    await succeed(name);
  }

  // The scheduler has called it unschedulable, which `lockedcron logs` would report.
  const succeed = (name: string): Promise<void> =>
    say(name, { phase: "Succeeded", conditions: null });

  const stream = await openStream(client, resources.pods, namespace, (change, pod) => {
    const { name } = pod.metadata;
    const hasEnded = ["Succeeded", "Failed"].includes(pod.status?.phase ?? "");
    if (change === "DELETED" || hasEnded || playing.has(name)) return;
    // A restore of etcd takes the end of a pod away, and its run would block all later ones.
    const played = change === "ADDED" ? play(name) : succeed(name);
    playing.set(name, played);
    void played.finally(() => playing.delete(name));
  });
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await Promise.all(playing.values());
      await stream.close();
    },
  };
}
