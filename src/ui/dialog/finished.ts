/** Tells a view that a dialog has done its action, so that a selection ends with it. */
import { useLayoutEffect } from "preact/hooks";

const listeners = new Set<() => void>();

export function reportFinished(): void {
  for (const listener of listeners) listener();
}

export function useAfterAction(listener: () => void): void {
  useLayoutEffect(() => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }, [listener]);
}
