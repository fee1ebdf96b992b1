import { expect, it } from "vitest";
import { samples } from "../../../tools/ci/scope.ts";
import { redisBed } from "../fixture.ts";
import { openRounds, violationsOf } from "./faults.ts";
import { instancesOn } from "./instances.ts";

const bed = redisBed(3);
const connect = instancesOn(bed);
const ROUNDS = Number(process.env["ONCE_ROUNDS"] ?? samples(80));

it("under seeded faults, a time starts at most once, and once while a majority is healthy", async () => {
  const play = await openRounds(bed, connect);
  const seen = new Set<boolean | string>();
  for (let seed = 1; seed <= ROUNDS; seed += 1) {
    const round = await play(seed);
    expect(violationsOf(round), `seed ${seed}: ${JSON.stringify(round)}`).toEqual([]);
    for (const outcome of round.outcomes) seen.add(outcome);
  }
  // The faults reach beyond what a majority can bear.
  expect([...seen]).toEqual(expect.arrayContaining([true, false, expect.any(String)]));
});
