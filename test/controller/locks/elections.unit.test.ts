import { describe, expect, it } from "vitest";
import { candidateOf, createElections } from "../../../src/controller/locks/elections.ts";
import { aLockedCronJob, NOON } from "../../../tools/samples/objects.ts";

it("an election asks for the lock and the mark of its run, with a value of its own for each try", async () => {
  const asked: unknown[] = [];
  let nonce = 0;
  const { elect } = createElections(
    {
      locks: {
        async tryAcquire(key, _, leaseMs) {
          asked.push([key, leaseMs]);
          return { outcome: "won", isValid: () => true };
        },
      },
      random: () => ++nonce / 2 ** 48,
      electionLeaseMs: 3_000,
    },
    { recall: async (key) => (asked.push(key), true) },
  );
  const run = { key: "team/job", runId: "job-1.uid", jobName: "job-1", lockKey: "lock:job" };
  const first = await elect(run);
  expect(asked).toEqual([["lock:job", 3_000], "team/job"]);
  expect(first).toMatchObject({ outcome: "won", leaseMs: 3_000 });
  expect(first.lockValue).toMatch(/^job-1\.uid#/);
  expect((await elect(run)).lockValue).not.toBe(first.lockValue);
});

describe("a candidate", () => {
  it.each([
    ["Forbid", "lockedcron:c1:team/report"],
    ["Allow", `lockedcron:c1:team/report@${NOON / 1000}`],
  ] as const)("with policy %s goes for %s", (concurrencyPolicy, lockKey) => {
    const owner = aLockedCronJob({ concurrencyPolicy });
    const { uid } = owner.metadata;
    expect(candidateOf(owner, { tick: NOON }, { subMinute: false }, "lockedcron:c1")).toEqual({
      key: "team/report",
      jobName: `report-${NOON / 60_000}`,
      runId: `report-${NOON / 60_000}.${uid.slice(0, 8)}`,
      lockKey,
    });
  });
});
