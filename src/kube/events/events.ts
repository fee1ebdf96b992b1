import { type Clock, systemClock, systemTimers, type Timers } from "../../base/clock.ts";
import { messageOf } from "../../base/text.ts";
import { hasReason, isKubeError, undefinedIf } from "../errors.ts";
import { createEventQueue } from "./queue.ts";
import { createEventSeries, type EventType, type Series } from "./series.ts";
import { notify } from "../../base/notify.ts";
import { resources } from "../kinds.ts";
import type { KubeObject } from "../resources.ts";
import type { KubeClient } from "../verbs.ts";

/**
 * Events as `kubectl describe` shows them: core/v1, with the fields of CronJob's events. They are written in the background
 * with low priority, merged when they repeat, and dropped when the server refuses them. Nothing waits for them.
 */
export interface EventRecorder extends AsyncDisposable {
  /** Never throws, never waits. `regarding` needs apiVersion and kind. The message is cut to 1,024 bytes. */
  event(regarding: KubeObject, type: EventType, reason: string, message: string): void;
  /** Resolves when all events are written or dropped, or after `timeoutMs`. */
  flush(timeoutMs: number): Promise<void>;
}

export interface EventRecorderOptions {
  client: Pick<KubeClient, "create" | "patch">;
  /** source.component */
  component: string;
  /** reportingInstance: the name of the replica. */
  instance: string;
  clock?: Clock;
  timers?: Timers;
  onDropped?: (reason: string, message: string) => void;
}

/** An event that repeats is written at most this often. */
const REPEAT_INTERVAL_MS = 1000;
const MAX_TRIES = 3;
const RETRY_MS = 1000;
const LOW = { priority: "low", fieldValidation: "Ignore", metadataOnly: true } as const;

export function createEventRecorder(options: EventRecorderOptions): EventRecorder {
  const { client, component, instance, onDropped } = options;
  const { clock = systemClock, timers = systemTimers } = options;
  const seriesOf = createEventSeries({ component, instance, clock });
  const queue = createEventQueue<Series>({
    write,
    timers,
    namespaceOf: ({ event }) => event.metadata.namespace ?? "",
  });
  let closed = false;

  function schedule(entry: Series, waitMs: number): void {
    if (closed) return;
    entry.queued = true;
    queue.add(entry, waitMs);
  }

  async function write(entry: Series): Promise<void> {
    entry.dirty = false;
    entry.lastWritten = clock.monotonic();
    let waitMs = REPEAT_INTERVAL_MS;
    try {
      await send(client, entry);
      entry.exists = true;
      entry.tries = 0;
    } catch (error) {
      entry.tries++;
      entry.dirty = isWorthRepeating(error) && entry.tries < MAX_TRIES;
      waitMs = RETRY_MS * entry.tries;
      if (!entry.dirty) {
        entry.tries = 0;
        notify(onDropped, entry.event.reason, messageOf(error));
      }
    }
    entry.queued = false;
    if (entry.dirty) schedule(entry, waitMs);
  }

  return {
    event(regarding, type, reason, message) {
      if (closed) return;
      try {
        const entry = seriesOf({ regarding, type, reason, message });
        entry.dirty = true;
        if (entry.queued) return;
        if (!queue.hasRoomFor(entry)) notify(onDropped, reason, "too many events are waiting");
        else schedule(entry, entry.lastWritten + REPEAT_INTERVAL_MS - clock.monotonic());
      } catch (error) {
        notify(onDropped, reason, String(error));
      }
    },
    flush: queue.flush,
    async [Symbol.asyncDispose]() {
      closed = true;
      queue.close();
    },
  };
}

async function send(client: EventRecorderOptions["client"], { event, exists }: Series) {
  const { name = "", namespace } = event.metadata;
  const { count, lastTimestamp, message } = event;
  if (exists) {
    const body = { count, lastTimestamp, message };
    try {
      await client.patch(resources.events, { namespace, name }, { type: "merge", body }, LOW);
      return;
    } catch (error) {
      // The server deletes events after an hour.
      if (!hasReason(error, "NotFound")) throw error;
    }
  }
  // An earlier try may have succeeded, and its answer was lost.
  await undefinedIf(["AlreadyExists"], client.create(resources.events, event, LOW));
}

/** A refusal (a namespace that is being deleted, a missing role) would be the same the next time. */
function isWorthRepeating(error: unknown): boolean {
  if (!isKubeError(error)) return false;
  return error.status === 0 || error.status === 429 || error.status >= 500;
}
