/** A mirror that needs no socket: it lists its objects at intervals. */
import { signal } from "@preact/signals";
import { systemTimers } from "../../base/clock.ts";
import { messageOf } from "../../base/text.ts";
import { isKubeError } from "../../kube/errors.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeObject, ResourceType } from "../../kube/resources.ts";
import { createGate } from "../../kube/transport/gate.ts";
import { pause, retryDelayMs } from "../../kube/transport/waiting.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { createStore } from "../../kube/watch/store.ts";
import { pauseAfterMs } from "./ask-again.ts";
import type { Health, Mirror, Wanted } from "./mirror.ts";

/** Well below the minute after which an old status would make its job look overdue. */
export const POLL_MS = 20_000;
const TIMEOUT_MS = 15_000;
const BACKOFF = { baseMs: 2_000, maxMs: POLL_MS };

/** A browser has six connections to a server, and what a person does must not wait behind hundreds of lists. */
const gate = createGate(4);

export function poll<T extends KubeObject>(
  client: KubeClient,
  type: ResourceType<T>,
  { transform = (object) => object, ...selection }: Wanted<T>,
): Mirror<T> {
  const ended = new AbortController();
  let hasNews = true;
  const note = (): void => void (hasNews = true);
  const store = createStore<T>({ changed: note, deleted: note });
  const found = signal({ objects: store.objects, isComplete: false });
  const health = signal<Health>();
  let knownAt: number | undefined;

  async function read(): Promise<void> {
    const turn = gate.enter(type.kind === resources.lockedCronJobs.kind ? "high" : "normal");
    try {
      await turn.ready;
      ended.signal.throwIfAborted();
      const how = { signal: ended.signal, timeoutMs: TIMEOUT_MS, map: transform };
      const { items } = await client.list(type, { ...selection, ...how });
      for (const { metadata } of items) delete metadata.managedFields;
      store.replace(items);
    } finally {
      turn.leave();
    }
    if (hasNews) found.value = { objects: store.objects, isComplete: true };
    hasNews = false;
    knownAt = Date.now();
    health.value = undefined;
  }

  async function keep(): Promise<void> {
    let failures = 0;
    let refusals = 0;
    while (!ended.signal.aborted) {
      try {
        await read();
        failures = 0;
        refusals = 0;
        await pause(POLL_MS, systemTimers, ended.signal);
      } catch (error) {
        const reason = isKubeError(error) ? error.reason : "Error";
        health.value = { lastError: { reason, message: messageOf(error) }, knownAt };
        const waitMs =
          reason === "Forbidden"
            ? pauseAfterMs(++refusals)
            : retryDelayMs(error, ++failures, BACKOFF, Math.random);
        await pause(waitMs, systemTimers, ended.signal);
      }
    }
  }
  void keep();
  return { found, health, close: () => ended.abort() };
}
