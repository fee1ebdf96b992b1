import type { Timers } from "../base/clock.ts";

export interface Limit {
  ms: number;
  timers: Timers;
  signal?: AbortSignal | undefined;
  /** The error when `ms` have passed, or when the signal aborts. */
  failure(why: "late" | "aborted"): Error;
}

/** The result of `work`, or the limit's error when that comes first. */
export async function within<R>(work: Promise<R>, limit: Limit): Promise<R> {
  const { ms, timers, signal, failure } = limit;
  const { promise, reject } = Promise.withResolvers<never>();
  const onAbort = (): void => reject(failure("aborted"));
  const cancel = timers.after(ms, () => reject(failure("late")));
  signal?.addEventListener("abort", onAbort, { once: true });
  if (signal?.aborted === true) onAbort();
  try {
    return await Promise.race([work, promise]);
  } finally {
    cancel();
    signal?.removeEventListener("abort", onAbort);
  }
}
