import type { Timers } from "../../base/clock.ts";
import { backoffMs } from "../../base/backoff.ts";
import { isKubeError } from "../errors.ts";

/** Resolves after `ms`, or at once when the signal aborts. */
export async function pause(
  ms: number,
  timers: Timers,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (signal?.aborted === true) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const onAbort = (): void => resolve();
  const cancel = timers.after(ms, resolve);
  signal?.addEventListener("abort", onAbort, { once: true });
  await promise;
  cancel();
  signal?.removeEventListener("abort", onAbort);
}

/** How long to wait before the next try, ms: as long as the server asks, at least a growing random time. */
export function retryDelayMs(
  error: unknown,
  failures: number,
  { baseMs, maxMs }: { baseMs: number; maxMs: number },
  random: () => number,
): number {
  const full = backoffMs(failures, baseMs, maxMs);
  const asked = isKubeError(error) ? (error.retryAfterMs ?? 0) : 0;
  return Math.max(full / 2 + (full / 2) * random(), asked);
}
