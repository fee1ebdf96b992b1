import { setTimeout as sleep } from "node:timers/promises";
import { HAS_FEW_VARIANTS } from "./ci/scope.ts";

export const PATIENCE_VARIABLE = "TEST_PATIENCE_MS";
/** What tests and their demos set it to. Soak runs, benchmarks and `make e2e` wait for longer things, and keep the default. */
export const TEST_PATIENCE_MS = 240_000;

/**
 * How long a test waits for a fact. It ends only what would hang: no fact takes this long, not even on a machine that is busy
 * with much else. A test that passes because of a shorter limit depends on the speed of the machine.
 */
export const PATIENCE_MS = Number(process.env[PATIENCE_VARIABLE] ?? 900_000);

/**
 * Looks again and again until the fact is there, and returns it.
 * @throws Error with what was seen last when it never comes
 */
export async function until<T>(
  what: string,
  look: () => T | Promise<T>,
  holds: (seen: T) => boolean = Boolean,
): Promise<Exclude<T, false | undefined>> {
  const deadline = performance.now() + PATIENCE_MS;
  for (let pause = 5; ; pause = Math.min(pause * 1.5, 250)) {
    const start = performance.now();
    const seen = await look();
    if (holds(seen)) return seen as Exclude<T, false | undefined>;
    if (performance.now() > deadline) {
      const last = JSON.stringify(seen)?.slice(0, 2_000) ?? String(seen);
      throw new Error(`not within ${PATIENCE_MS / 1000} s: ${what}; last seen: ${last}`);
    }
    // In `make test`, looks that cost much, such as those by kubectl, would take the cores from what they wait for.
    const rest = HAS_FEW_VARIANTS ? Math.min(4 * (performance.now() - start), 1_000) : 0;
    await sleep(Math.max(pause, rest));
  }
}
