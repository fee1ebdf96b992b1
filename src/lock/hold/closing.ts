import type { Timers } from "../../base/clock.ts";
import type { Alarms } from "./alarms.ts";
import type { LockNode } from "../node/node.ts";
import { CLOSED } from "../reasons.ts";
import type { LockNodes } from "../nodes.ts";
import { checkMs } from "../options/checks.ts";
import type { AcquireResult } from "../types.ts";

export interface CloseOptions {
  /** How long work under a lock may go on, milliseconds. Keep it two seconds below the grace period of the process. */
  readonly waitMs: number;
}

export interface Closing {
  /** No new lock may be taken. */
  readonly hasBegun: () => boolean;
  /** `close({ waitMs })` waits for this call as for a hold, also if its lock was lost. @returns the same promise */
  readonly waitFor: <T>(call: Promise<T>) => Promise<T>;
  readonly close: (options?: CloseOptions) => Promise<void>;
}

/** Work whose signal was aborted has so long to end and release its lock, ms. */
const STOP_MS = 1_000;

const NO_WAIT_TEXT =
  "close() got an argument without waitMs, so it closes at once, and open work loses its locks. To let it finish, write close({ waitMs: 25_000 })";

/** Such as `close(25_000)` and `close({ timeout: 25_000 })`. */
const looksLikeWait = (given: unknown): boolean =>
  typeof given === "number" || (typeof given === "object" && given !== null);

export function createClosing(group: LockNodes, alarms: Alarms, timers: Timers): Closing {
  let state: "open" | "waiting" | "closed" = "open";
  let calls = 0;
  /** Resolves when the last hold or call may have ended, or the lock was closed. */
  let change = Promise.withResolvers<void>();

  function announce(): void {
    change.resolve();
    change = Promise.withResolvers<void>();
  }

  function endCall(): void {
    calls -= 1;
    if (state === "waiting") announce();
  }

  const isBusy = (): boolean => state !== "closed" && alarms.waiting.length + calls > 0;

  async function waitUntilIdle(mostMs: number): Promise<void> {
    const timeout = Promise.withResolvers<"over">();
    const stop =
      mostMs === Infinity ? undefined : timers.after(mostMs, () => timeout.resolve("over"));
    for (;;) {
      // ORDER: before the look. A lock that was granted in this turn of the event loop has its hold only at the end of it.
      await new Promise(setImmediate);
      if (!isBusy() || (await Promise.race([change.promise, timeout.promise])) === "over") break;
    }
    stop?.();
  }

  async function letWorkEnd(waitMs: number): Promise<void> {
    if (waitMs !== Infinity) checkMs("waitMs", waitMs, 0);
    if (state === "open") state = "waiting";
    alarms.whenIdle(announce);
    await waitUntilIdle(waitMs);
    if (!isBusy()) return;
    // The locks are not taken from work that ignores its signal, because another process would work beside it.
    const reason = new Error(`stopped by close(), which has waited for ${waitMs} ms`);
    for (const alarm of alarms.waiting.slice()) alarm.interrupt(reason);
    await waitUntilIdle(STOP_MS);
  }

  return {
    hasBegun: () => state !== "open",
    waitFor(call) {
      calls += 1;
      call.then(endCall, endCall);
      return call;
    },
    async close(options) {
      // Other arguments are not refused, because `process.on("SIGTERM", lock.close)` and `.then(lock.close)` pass what they like.
      const waitMs = options?.waitMs;
      if (waitMs !== undefined) await letWorkEnd(waitMs);
      else if (looksLikeWait(options) && isBusy()) process.emitWarning(NO_WAIT_TEXT);
      state = "closed";
      announce();
      alarms.close();
      await group.close();
    },
  };
}

/** The result of a try that was not sent, because `close` was called. */
export function refusedAsClosed(nodes: readonly LockNode[]): AcquireResult {
  const outcome = "unavailable" as const;
  const perNode = nodes.map(({ name }) => ({ node: name, outcome, ...CLOSED }));
  return { outcome: "noQuorum", reason: "nodes", perNode };
}
