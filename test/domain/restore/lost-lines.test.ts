import { expect, it } from "vitest";
import { timesBetween } from "../../../src/domain/after/needs.ts";
import { resultsOf } from "../../../src/domain/after/results.ts";
import { lineOf, runsOfLines } from "../../../src/domain/formats/past-run.ts";
import { markOf } from "../../../src/domain/restore/mark.ts";
import { fromMark } from "../../../src/domain/restore/succession.ts";
import { aLedger, aLockedCronJob, at } from "../../../tools/samples/objects.ts";
import { aScene, hour } from "../../builders/scene.ts";

it("a period has the times whose lines a deleted job had not written to its History", () => {
  const scene = aScene(aLockedCronJob({}, { uid: "owner-2", creationTimestamp: at(hour(3.5)) }));
  const mark = { ...markOf(aLedger({ lastTick: hour(3) }), 9), endedAt: hour(3.5) };
  const history = [lineOf({ tick: hour(1), outcome: "Succeeded", reason: "", replica: "a" })];
  const results = resultsOf(
    scene.owner,
    fromMark(mark, scene),
    scene.schedule,
    runsOfLines(history),
  );
  expect(timesBetween(results, hour(0), hour(4))).toEqual([1, 2, 3, 4].map(hour));
});
