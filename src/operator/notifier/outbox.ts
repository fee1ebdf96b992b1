import type { Clock, Timers } from "../../base/clock.ts";
import { backoffMs } from "../../base/backoff.ts";
import { createEventQueue } from "../../kube/events/queue.ts";
import { splitKey } from "../../api/names.ts";

/** `later`: the receiver is away, so the message is tried again. */
export type Result = "sent" | { failed: string } | { later: unknown };

export interface OutboxOptions<M> {
  /** Never rejects. */
  send(message: M): Promise<Result>;
  onTrouble(message: M, trouble: Exclude<Result, "sent">): void;
  count(outcome: "sent" | "failed" | "dropped"): void;
  clock: Pick<Clock, "monotonic">;
  timers: Timers;
  random: () => number;
}

export interface Outbox<M> {
  /** Never waits. Messages with the same key leave in this order. */
  add(key: string, message: M): void;
  /** Gives the receiver so much time for the rest. @returns how many messages are lost */
  stop(timeoutMs: number): Promise<number>;
}

/** 10,000 runs may be due at once. Each message is a few hundred bytes. */
export const MAX_WAITING = 10_000;
const PAUSE = { baseMs: 1_000, maxMs: 60_000 };
/** After this time a message says nothing about the present, ms. */
const MAX_AGE_MS = 3_600_000;

interface Item<M> {
  key: string;
  message: M;
  since: number;
  failures: number;
}

/** Messages for a receiver that may be slow or dead. When too many wait, the oldest are dropped. */
export function createOutbox<M>(o: OutboxOptions<M>): Outbox<M> {
  /** Oldest first. */
  const all = new Set<Item<M>>();
  /** The same by key. Each line is in the queue once, and so it never sends two messages at a time. */
  const lines = new Map<string, Item<M>[]>();
  const queue = createEventQueue<string>({
    write: sendNext,
    timers: o.timers,
    namespaceOf: (key) => splitKey(key).namespace,
  });
  let stopped = false;

  function remove(item: Item<M> | undefined, outcome: "sent" | "failed" | "dropped"): void {
    // It may have been dropped while it was sent.
    if (item === undefined || !all.delete(item)) return;
    lines.get(item.key)?.shift();
    o.count(outcome);
  }

  async function sendNext(key: string): Promise<void> {
    const line = lines.get(key) ?? [];
    const [item] = line;
    let pauseMs = 0;
    if (item !== undefined && o.clock.monotonic() - item.since > MAX_AGE_MS) remove(item, "failed");
    else if (item !== undefined) {
      const result = await o.send(item.message);
      if (stopped) return;
      if (result !== "sent") o.onTrouble(item.message, result);
      if (result === "sent") remove(item, "sent");
      else if ("failed" in result) remove(item, "failed");
      else {
        item.failures++;
        pauseMs = backoffMs(item.failures, PAUSE.baseMs, PAUSE.maxMs) * (0.5 + o.random() / 2);
      }
    }
    if (line.length > 0) queue.add(key, pauseMs);
    else lines.delete(key);
  }

  return {
    add(key, message) {
      if (stopped) return;
      if (all.size >= MAX_WAITING) remove(all.values().next().value, "dropped");
      const item = { key, message, since: o.clock.monotonic(), failures: 0 };
      all.add(item);
      const line = lines.get(key);
      if (line !== undefined) {
        line.push(item);
        return;
      }
      lines.set(key, [item]);
      queue.add(key, 0);
    },
    async stop(timeoutMs) {
      await queue.flush(timeoutMs);
      stopped = true;
      queue.close();
      return all.size;
    },
  };
}
