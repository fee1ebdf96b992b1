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
  checkBeforeInternalReads(signal, check);
}

/**
 * `AbortSignal.any` reads a property of Node.js instead of `aborted`. Without this, a request with the signal and a timeout would
 * still begin after the lease has run out. The property is no public API, so the manual promises nothing for derived signals.
 */
function checkBeforeInternalReads(signal: AbortSignal, check: () => void): void {
  const key = Object.getOwnPropertySymbols(signal).find((one) => one.description === "kAborted");
  if (key === undefined) return;
  let isAborted: unknown = Reflect.get(signal, key);
  Object.defineProperty(signal, key, {
    get(): unknown {
      check();
      return isAborted;
    },
    set(value: unknown): void {
      isAborted = value;
    },
  });
}
