import { describe, expect, it } from "vitest";
import { createQuorumLock } from "../../../src/lock/index.ts";
import { redisBed } from "../fixture.ts";
import { type Fault, runHistory } from "./run.ts";

const bed = redisBed(5);
const ALL: readonly Fault[] = ["pause", "cut", "lossy", "delay", "wipe", "bareMajorityThenWipe"];
const LEASE_MS = 500;
const SEEDS = Array.from({ length: 20 }, (_, i) => i + 1);

describe("random faults", () => {
  it.each(SEEDS)("never give a lock to two, seed %i", async (seed) => {
    const result = await runHistory({
      servers: bed.servers,
      createQuorumLock,
      seed,
      leaseMs: LEASE_MS,
      faults: ALL,
      durationMs: 20_000,
      stopEarly: false,
    });
    expect(result.violations).toEqual([]);
    expect(result.badTtls).toEqual([]);
    expect(result.acquired).toBeGreaterThan(0);
  });

  it.each(SEEDS)("leave nothing of an attempt that failed, seed %i", async (seed) => {
    const result = await runHistory({
      servers: bed.servers,
      createQuorumLock,
      seed,
      leaseMs: 300_000,
      faults: ["cut", "lossy"],
      durationMs: 6_000,
      stopEarly: false,
    });
    expect(result.residue).toEqual([]);
    expect(result.violations).toEqual([]);
  });
});
