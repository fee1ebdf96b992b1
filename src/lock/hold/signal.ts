/**
 * Calls `check` before each read of the signal's state, so that it can abort the signal first. A timer cannot do that while the
 * event loop is blocked, or while only promises run.
 */
export function checkBeforeReads(signal: AbortSignal, check: () => void): void {
  const checked = (name: "aborted" | "reason"): PropertyDescriptor => ({
    configurable: true,
    get(): unknown {
      check();
      return Reflect.get(AbortSignal.prototype, name, signal);
    },
  });
  function throwIfAborted(): void {
    if (signal.aborted) throw signal.reason;
  }
  Object.defineProperties(signal, {
    aborted: checked("aborted"),
    reason: checked("reason"),
    throwIfAborted: { configurable: true, writable: true, value: throwIfAborted },
  });
}
