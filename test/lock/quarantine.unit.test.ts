import { expect, it } from "vitest";
import { watchQuarantine } from "../../src/lock/hold/quarantine.ts";

it("a node that restarts again and again prolongs a wait by one quarantine", () => {
  const quarantine = watchQuarantine();
  const perNode = [{ node: "a", outcome: "quarantined", remainingMs: 10_000 } as const];
  for (let atMs = 0; atMs < 100_000; atMs += 1_000) {
    quarantine.saw({ outcome: "noQuorum", reason: "nodes", perNode }, atMs);
  }
  expect(quarantine.waitedMs()).toBe(10_000);
});
