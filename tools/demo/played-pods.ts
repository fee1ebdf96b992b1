/** Where no node is, somebody has to say that pods have run, or no Job would ever end. */
import { setTimeout as sleep } from "node:timers/promises";
import type { JobTemplate, Pod } from "../../src/api/types.ts";
import { undefinedIfGone, type KubeClient } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { EXIT_CODE } from "../cluster/simulation.ts";
import { openStream } from "../lab/stream.ts";

const RETRY_MS = 250;

/** The status of a pod whose program has ended. */
function endOf({ spec }: Pod, finishedAt: string): object {
  const { containers } = spec as unknown as JobTemplate["spec"]["template"]["spec"];
  const variables = containers.flatMap(({ env = [] }) => env);
  const exitCode = Number(variables.find(({ name }) => name === EXIT_CODE)?.value) || 0;
  // The scheduler has called it unschedulable, which `lockedcron logs` would report.
  if (exitCode === 0) return { phase: "Succeeded", conditions: null };
  // Without an exit code, the operator would doubt whether the work is done.
  const containerStatuses = containers.map(({ name, image }) => ({
    name,
    image,
    imageID: "",
    ready: false,
    restartCount: 0,
    state: { terminated: { exitCode, reason: "Error", finishedAt } },
  }));
  return { phase: "Failed", conditions: null, containerStatuses };
}

/** Each pod runs at once, and ends after `runMs`. */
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

  const end = (pod: Pod): Promise<void> =>
    say(pod.metadata.name, endOf(pod, new Date().toISOString()));

  async function play(pod: Pod): Promise<void> {
    await say(pod.metadata.name, { phase: "Running", startTime: new Date().toISOString() });
    await pause(runMs);
    await end(pod);
  }

  const stream = await openStream(client, resources.pods, namespace, (change, pod) => {
    const { name } = pod.metadata;
    const hasEnded = ["Succeeded", "Failed"].includes(pod.status?.phase ?? "");
    if (change === "DELETED" || hasEnded || playing.has(name)) return;
    // A restore of etcd takes the end of a pod away, and its run would block all later ones.
    const played = change === "ADDED" ? play(pod) : end(pod);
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
