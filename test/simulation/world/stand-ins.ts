/**
 * Replaces the parts of Node that take real time, for this whole process. So the simulation has a vitest project of its own. The
 * controller binds some of them when it is loaded: import this file first.
 */
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import zlib from "node:zlib";
import { mulberry32 } from "../../builders/random.ts";
import type { Time } from "./time.ts";

/** Node packs on other threads, which know nothing of virtual time. */
const asItIs = (data: string | Buffer, ...rest: unknown[]): void =>
  (rest.at(-1) as (error: null, result: Buffer) => void)(null, Buffer.from(data));
Object.defineProperties(zlib, { gzip: { value: asItIs }, gunzip: { value: asItIs } });

/** Commands and `until` wait with this. */
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
Object.defineProperty(timers, "setTimeout", { value: sleep });

/** The ids of requests decide the names of Jobs, so each history has the same ones. */
let idDigit = Math.random;
const randomUUID = (): string =>
  "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replaceAll("x", () =>
    Math.floor(idDigit() * 16).toString(16),
  );
Object.defineProperty(crypto, "randomUUID", { value: randomUUID });
syncBuiltinESMExports();

/** Commands ask the machine for the time. @returns how to give the real one back */
export function lendTime(time: Time, random: () => number): () => void {
  const real = [{ setTimeout, clearTimeout }, Date.now, Math.random] as const;
  Object.assign(globalThis, {
    setTimeout: (ring: () => void, ms: number) => time.after(ms, ring),
    clearTimeout: (cancel: () => void) => cancel(),
  });
  Date.now = performance.now = () => time.now;
  Math.random = random;
  idDigit = mulberry32(1);
  return () => {
    Object.assign(globalThis, real[0]);
    [, Date.now, Math.random] = real;
    idDigit = Math.random;
    Reflect.deleteProperty(performance, "now");
  };
}

/** Node keeps each combined signal that has a listener, and with it the whole history. That needs a quarter of the CPU time. */
class PlainAbortController {
  readonly #listeners = new Set<() => void>();
  readonly signal = {
    aborted: false,
    reason: undefined as unknown,
    addEventListener: (_: string, listener: () => void) => void this.#listeners.add(listener),
    removeEventListener: (_: string, listener: () => void) => void this.#listeners.delete(listener),
    throwIfAborted(): void {
      if (this.aborted) throw new Error("aborted");
    },
  };

  abort(reason?: unknown): void {
    if (this.signal.aborted) return;
    Object.assign(this.signal, { aborted: true, reason });
    for (const listener of this.#listeners) listener();
  }
}

globalThis.AbortController = PlainAbortController as never;
AbortSignal.any = (signals) => {
  const combined = new AbortController();
  for (const signal of signals) {
    if (signal.aborted) combined.abort();
    else signal.addEventListener("abort", () => combined.abort());
  }
  return combined.signal;
};

// Most errors are answers of the API server, and nothing reads their stacks.
Error.stackTraceLimit = 0;
