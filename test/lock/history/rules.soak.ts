import { afterEach, expect, it } from "vitest";
import { redisBed } from "../fixture.ts";
import { lockWithout, restoreRules } from "./broken.ts";
import { runHistory, type RunOptions } from "./run.ts";

const bed = redisBed(5);
afterEach(restoreRules);

const LEASE_MS = 500;
/** So many runs may pass before a broken rule has to show; most show in the first. */
const SEEDS = Array.from({ length: 50 }, (_, i) => i + 1);

type Search = Partial<RunOptions> & Pick<RunOptions, "faults">;
const TWO_HOLD = /client \d and client \d hold/;

/** The checks of history.soak.ts can fail: without one of the rules, a random history finds the violation. */
it.each([
  ["validity", { faults: ["delay"] }, TWO_HOLD],
  ["cleanup", { faults: ["cut", "lossy"], leaseMs: 300_000, durationMs: 4_000 }, /./],
  ["renewal", { faults: ["pause", "cut"] }, /renewed what|hold/],
  ["quarantine", { faults: ["bareMajorityThenWipe"] }, TWO_HOLD],
] satisfies [string, Search, RegExp][])(
  "without the rule %s a random history finds a violation",
  async (rule, options, violation) => {
    const createQuorumLock = await lockWithout(rule as Parameters<typeof lockWithout>[0]);
    const found: string[] = [];
    // The first run with a violation ends the search: none is hidden by another seed.
    for (const seed of SEEDS) {
      const { violations, residue } = await runHistory({
        servers: bed.servers,
        createQuorumLock,
        seed,
        leaseMs: LEASE_MS,
        durationMs: 7_000,
        stopEarly: true,
        ...options,
      });
      found.push(...(rule === "cleanup" ? residue : violations));
      if (found.length > 0) break;
    }
    expect(found[0]).toMatch(violation);
  },
);
