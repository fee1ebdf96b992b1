import { CLOSED, NodeError } from "../reasons.ts";

export interface Limit {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** For a time-out: after a pause of the process, two more turns of the event loop read the answers that have come meanwhile. */
export function afterReading(judge: () => void): void {
  setImmediate(() => setImmediate(judge));
}

/** The result of `work`. @throws NodeError as soon as the signal aborts; `late()` when the time is over */
export async function within<T>(
  work: Promise<T>,
  { timeoutMs, signal }: Pick<Limit, "timeoutMs"> & Partial<Limit>,
  late = (): NodeError => new NodeError("TIMEOUT", `no answer within ${timeoutMs} ms`),
): Promise<T> {
  const over = Promise.withResolvers<never>();
  const onAbort = (): void => over.reject(new NodeError(CLOSED.reason, CLOSED.message));
  const onTimeout = (): void => over.reject(late());
  const timer = setTimeout(() => afterReading(onTimeout), timeoutMs);
  signal?.addEventListener("abort", onAbort);
  if (signal?.aborted === true) onAbort();
  try {
    return await Promise.race([work, over.promise]);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", onAbort);
  }
}
