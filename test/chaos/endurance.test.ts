/** A short round of `make soak`, with the same faults each time. */
import { expect, it } from "vitest";
import { playRound } from "./endurance/round.ts";
import { openStage } from "./endurance/stage.ts";

it("through faults of all parts, each scheduled time has one Job or a recorded reason", async () => {
  await using stage = await openStage(() => undefined);
  const faults: string[] = [];
  const round = await playRound({
    stage,
    seed: 1975,
    jobs: 6,
    load: 2,
    faults: 4,
    isShort: true,
    progress: (_runs, _faults, next) => void faults.push(next),
  });
  expect(round.violations).toEqual([]);
  // The rest of the verdict depends on the speed of the machine.
  expect(round.verdict.filter(({ kind }) => /twice|missed and started/.test(kind))).toEqual([]);
  expect(round.runs).toBeGreaterThan(0);
  const { heapMb, residentMb } = await stage.measure();
  expect(heapMb).toBeGreaterThan(0);
  expect(residentMb).toBeGreaterThan(heapMb);
  expect(faults).toEqual([
    "Redis failed over: master killed + replica's clock stepped",
    "replica killed + API server restarted",
  ]);
});
