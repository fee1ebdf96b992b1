import type { Timers } from "../../base/clock.ts";
import { notify } from "../../base/notify.ts";
import type { CorrectedClock } from "../ports/clocks.ts";
import { createBackoff } from "./backoff.ts";
import { createPriorityQueue } from "./priority-queue.ts";
import { createWakeups } from "./wakeups.ts";
import { createShares, type ShareOptions, type Shares } from "./shares.ts";

/**
 * The work queue between watches and reconcile. It holds keys, never objects: however many events arrive for a key, one
 * reconcile looks at its newest state. A key that is being reconciled is locked. What arrives for it meanwhile causes one more
 * reconcile afterwards. Higher priorities go first. Within a priority the namespaces take turns, so that none has to wait for
 * all keys of another one.
 */
export interface WorkQueue extends Pick<Shares, "admitted"> {
  add(key: string, priority?: number): void;
  /** Of several such calls for a key the earliest is kept, and a later one if it is more urgent. */
  addAfter(key: string, ms: number, priority?: number): void;
  /** How many keys wait for their turn. */
  waiting(): number;
  /** Whether a key of this namespace waits, with at least this priority. */
  hasWaiting(namespace: string, atLeast: number): boolean;
  /** For how long the oldest reconcile has run, or keys have waited while none began, ms. */
  stalledMs(): number;
  /** `isPaused` may have changed. */
  resume(): void;
  /** `podPriorityOf` has changed. */
  reorder(): void;
  /** Takes and starts nothing more, and waits for what runs. @returns the keys that still run after `timeoutMs` */
  drain(timeoutMs: number): Promise<string[]>;
}

/** How a reconcile ends. There is no fourth way: throwing counts as `retry`. */
export type Outcome =
  | { kind: "done" }
  /** Look again at `at`, corrected clock, ms. Default priority: that of this reconcile. */
  | { kind: "again"; at: number; priority?: number | undefined }
  /** Look again after a back-off, which grows with each failure of the key. */
  | { kind: "retry"; error: unknown };

export const done = (): Outcome => ({ kind: "done" });
export const again = (at: number, priority?: number): Outcome => ({ kind: "again", at, priority });
export const retry = (error: unknown): Outcome => ({ kind: "retry", error });

export interface QueueTime {
  correctedClock: CorrectedClock;
  timers: Timers;
  /** In [0, 1), as Math.random. */
  random: () => number;
}

export interface WorkQueueOptions extends ShareOptions {
  reconcile(key: string): Promise<Outcome>;
  hooks?: {
    /** A key is added, even if it waits already. */
    onAdd?(): void;
    onOutcome?(key: string, outcome: Outcome, runMs: number): void;
    /** A reconcile still runs after a minute; called again each minute. It is not stopped. */
    onStuck?(key: string, runMs: number): void;
  };
}

/**
 * So many keys start in one turn of the event loop. Keys that need no answer of a server end at once, and thousands of them would
 * keep all answers waiting.
 */
const KEYS_PER_TURN = 50;
const STUCK_AFTER_MS = 60_000;

export function createWorkQueue(time: QueueTime, o: WorkQueueOptions): WorkQueue {
  const { correctedClock: clock, timers } = time;
  const { hooks = {} } = o;
  const waiting = createPriorityQueue(clock, o);
  /** With the highest priority that was added for the key while it runs. */
  const running = new Map<string, number | undefined>();
  const backoff = createBackoff(time, o, add);
  const stalls = createStalls(time, o, () => waiting.size() > 0);
  const wakeups = createWakeups({ clock, timers, wake: add });
  const startMore = createSoon(start);
  const shares = createShares(time, o, waiting, startMore);
  let draining = false;
  let whenIdle: (() => void) | undefined;

  function add(key: string, priority = 0): void {
    if (draining) return;
    hooks.onAdd?.();
    if (running.has(key))
      return void running.set(key, Math.max(priority, running.get(key) ?? -Infinity));
    stalls.queued();
    waiting.push(key, priority);
    startMore();
  }

  /** @returns how many have started */
  function start(): number {
    for (let started = 0; ; started++) {
      const hasRoom = !draining && waiting.size() > 0 && shares.hasWorker();
      const next = hasRoom ? waiting.shift(shares.mayStart) : undefined;
      if (next === undefined) return started;
      void run(next.key, next.priority);
    }
  }

  async function run(key: string, priority: number): Promise<void> {
    running.set(key, undefined);
    const [ended, leave] = [stalls.began(key), shares.began(key)];
    // In an async function, so that an error before the first await counts as well.
    const outcome = await (async () => o.reconcile(key))().catch(retry);
    const runMs = ended();
    const added = running.get(key);
    running.delete(key);
    leave();
    const retryMs = outcome.kind === "retry" ? backoff.failed(key, priority) : undefined;
    if (retryMs === undefined) backoff.succeeded(key);
    const next = outcome.kind === "again" ? outcome : undefined;
    const againMs = next === undefined ? retryMs : next.at - clock.now();
    if (againMs !== undefined && !draining) wakeups.after(key, againMs, next?.priority ?? priority);
    if (added !== undefined && !draining) waiting.push(key, added);
    notify(hooks.onOutcome, key, outcome, runMs);
    if (running.size === 0) whenIdle?.();
    startMore();
  }

  return {
    add,
    addAfter: (key, ms, priority = 0) => void (draining || wakeups.after(key, ms, priority)),
    waiting: waiting.size,
    hasWaiting: (namespace, atLeast) =>
      [false, true].some((isLarge) => waiting.has({ namespace, isLarge }, atLeast)),
    stalledMs: stalls.longestMs,
    resume: startMore,
    admitted: shares.admitted,
    reorder: waiting.reorder,
    async drain(timeoutMs) {
      draining = true;
      wakeups.stop();
      shares.stop();
      waiting.clear();
      if (running.size === 0) return [];
      const { promise, resolve } = Promise.withResolvers<void>();
      whenIdle = resolve;
      const cancel = timers.after(timeoutMs, resolve);
      await promise;
      cancel();
      return [...running.keys()];
    },
  };
}

/** Starts keys after the current code, so that all adds until then (a relist, many runs due at once) are put in order first. */
function createSoon(start: () => number): () => void {
  let isWaiting = false;
  let startedInTurn = 0;
  const run = (): void => {
    isWaiting = false;
    startedInTurn += start();
  };
  return () => {
    if (isWaiting) return;
    isWaiting = true;
    if (startedInTurn < KEYS_PER_TURN) return queueMicrotask(run);
    startedInTurn = 0;
    setImmediate(run);
  };
}

/** Finds reconciles that do not end, and keys that do not get their turn. */
function createStalls(
  { correctedClock: clock, timers }: QueueTime,
  { hooks }: WorkQueueOptions,
  isWaiting: () => boolean,
) {
  const begun = new Map<string, number>();
  let movedAt = clock.monotonic();

  return {
    /** ORDER: before the key is added. */
    queued(): void {
      if (!isWaiting()) movedAt = clock.monotonic();
    },
    /** @returns what to call at the end of the reconcile. That tells how long it has run, ms. */
    began(key: string): () => number {
      const at = (movedAt = clock.monotonic());
      begun.set(key, at);
      let cancel = timers.after(STUCK_AFTER_MS, ring);
      function ring(): void {
        notify(hooks?.onStuck, key, clock.monotonic() - at);
        cancel = timers.after(STUCK_AFTER_MS, ring);
      }
      return () => {
        cancel();
        begun.delete(key);
        movedAt = clock.monotonic();
        return movedAt - at;
      };
    },
    longestMs(): number {
      const now = clock.monotonic();
      return now - Math.min(isWaiting() ? movedAt : now, ...begun.values());
    },
  };
}
